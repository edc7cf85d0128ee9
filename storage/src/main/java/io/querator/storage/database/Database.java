package io.querator.storage.database;

import static java.util.Objects.requireNonNull;

import io.micrometer.core.instrument.MeterRegistry;
import io.querator.storage.AccessLog;
import io.querator.storage.Markers;
import io.querator.storage.PartitionStore;
import io.querator.storage.StorageException;
import io.querator.storage.catalog.Catalogue;
import io.querator.storage.memory.MemoryAccessLog;
import io.querator.storage.memory.MemoryCatalogue;
import io.querator.storage.memory.MemoryMarkers;
import io.querator.storage.memory.MemoryPartitionStore;
import io.querator.storage.outbox.OutboxName;
import io.querator.storage.outbox.OutboxTable;
import java.time.InstantSource;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An open database of any kind. The catalogue and the access log are used only in the first
/// storage, and are closed with the store.
public record Database(
    PartitionStore store, Catalogue catalogue, AccessLog accessLog, Markers markers)
    implements AutoCloseable {
  /// A pseudo-URL that selects in-memory storage.
  public static final String MEMORY = "memory";

  public Database {
    requireNonNull(store, "store");
    requireNonNull(catalogue, "catalogue");
    requireNonNull(accessLog, "accessLog");
    requireNonNull(markers, "markers");
  }

  /// Lists the supported URL schemes, for messages.
  public static String schemes() {
    return DatabaseKind.allSchemes();
  }

  /// Whether `url` has a supported scheme.
  public static boolean knows(String url) {
    return DatabaseKind.find(url).isPresent();
  }

  /// Validates the settings without connecting.
  ///
  /// @throws IllegalArgumentException if they are invalid. The message contains no password
  public static void check(DatabaseSettings settings) {
    DatabaseKind.of(settings.url()).check(settings);
  }

  /// Returns the names of the URL parameters that are ignored, because they are meant for other
  /// tools or the storage overrides them.
  ///
  /// @throws IllegalArgumentException as [#check]
  public static List<String> passedOver(DatabaseSettings settings) {
    return settings.url().equals(MEMORY)
        ? List.of()
        : DatabaseKind.of(settings.url()).passedOver(settings);
  }

  /// Connects, checks the server, and migrates the schema.
  ///
  /// @param meters the registry for the store's metrics, or null
  /// @throws StorageException.Unavailable if the database cannot be reached
  /// @throws StorageException.Corrupt if an operator must fix something, which the message
  ///   describes
  public static Database open(DatabaseSettings settings, @Nullable MeterRegistry meters) {
    if (settings.url().equals(MEMORY)) {
      return new Database(
          new MemoryPartitionStore(InstantSource.system()),
          new MemoryCatalogue(),
          new MemoryAccessLog(),
          new MemoryMarkers());
    }
    return DatabaseKind.of(settings.url()).open(settings, meters);
  }

  /// Opens one connection to an application's outbox table.
  ///
  /// @throws StorageException if the database cannot be reached, or lacks the table
  public static OutboxTable outbox(DatabaseSettings settings, OutboxName name) {
    return DatabaseKind.of(settings.url()).outbox(settings, name);
  }

  /// Creates the tables of an outbox in the embedded database, unless they exist.
  public static void createOutbox(DatabaseSettings settings, OutboxName name) {
    DatabaseKind.of(settings.url()).createOutbox(settings, name);
  }

  @Override
  public void close() {
    store.close();
  }
}
