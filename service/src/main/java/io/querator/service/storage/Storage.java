package io.querator.service.storage;

import static java.util.Objects.requireNonNull;

import io.querator.storage.PartitionStore;
import io.querator.storage.StorageException;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A configured database.
///
/// @param name the name in the configuration, which is also stored in each partition's record
/// @param source returns the store, and throws [StorageException.Unavailable] until the store has
///   been opened
/// @param affinity the setting for this storage's share of partitions. [Storages#affinities] has
///   the value that applies
/// @param catalogue returns whether the database contains queue definitions, although only those of
///   the first storage are used. It may throw a [StorageException]
/// @param full returns whether the database has no room for new items. Other writes are still
///   allowed
public record Storage(
    String name,
    Supplier<PartitionStore> source,
    double affinity,
    BooleanSupplier catalogue,
    BooleanSupplier full) {
  private static final Logger log = LoggerFactory.getLogger(Storage.class);

  public Storage {
    requireNonNull(name, "name");
    requireNonNull(source, "source");
    requireNonNull(catalogue, "catalogue");
    requireNonNull(full, "full");
    if (!(affinity >= 0) || Double.isInfinite(affinity)) {
      throw new IllegalArgumentException("affinity of storage " + name + ": " + affinity);
    }
  }

  /// Creates a storage that never reports being full.
  public Storage(
      String name, Supplier<PartitionStore> source, double affinity, BooleanSupplier catalogue) {
    this(name, source, affinity, catalogue, () -> false);
  }

  /// Creates a storage from a store that is already open and contains no queue definitions.
  public Storage(String name, PartitionStore store, double affinity) {
    this(name, () -> store, affinity, () -> false);
    requireNonNull(store, "store");
  }

  /// Returns the store that holds this storage's partitions.
  ///
  /// @throws StorageException.Unavailable if the database has not been reached since the node
  ///   started
  public PartitionStore store() {
    return source.get();
  }

  /// Returns whether the database contains queue definitions. Blocks.
  public boolean definesQueues() {
    return catalogue.getAsBoolean();
  }

  /// Asks the store for a problem, or returns empty if the store is not open yet.
  <T> Optional<T> problem(Function<PartitionStore, Optional<T>> question) {
    try {
      return question.apply(store());
    } catch (StorageException.Unavailable notOpenYet) {
      return Optional.empty();
    }
  }

  /// Closes the store, if it is open.
  public void close() {
    PartitionStore store;
    try {
      store = store();
    } catch (StorageException.Unavailable e) {
      log.atDebug().addKeyValue("storage", name).setCause(e).log("storage was never opened");
      return;
    }
    store.close();
  }
}
