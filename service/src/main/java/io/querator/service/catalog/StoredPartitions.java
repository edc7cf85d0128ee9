package io.querator.service.catalog;

import io.querator.service.storage.Storage;
import io.querator.service.storage.Storages;
import io.querator.service.thread.Backoff;
import io.querator.service.thread.ServiceThread;
import io.querator.storage.Claim;
import io.querator.storage.Epoch;
import io.querator.storage.Micros;
import io.querator.storage.OpenResult;
import io.querator.storage.PartitionKey;
import io.querator.storage.StorageException;
import io.querator.storage.catalog.Catalogue;
import io.querator.storage.catalog.Location;
import io.querator.storage.catalog.PartitionRecord;
import io.querator.storage.catalog.QueueRecord;
import io.querator.storage.catalog.Relocation;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates and drops partitions in their databases. The operations run in parallel, with a separate
/// concurrency limit for each storage, so that a storage that hangs does not delay the others.
/// Thread-safe.
public final class StoredPartitions {
  private static final int AT_ONCE = 8;
  private static final Logger log = LoggerFactory.getLogger(StoredPartitions.class);

  private final ServiceThread thread;
  private final Storages storages;
  private final Catalogue catalogue;
  private final InstantSource clock;
  private final Map<String, Semaphore> permits = new ConcurrentHashMap<>();

  public StoredPartitions(
      ServiceThread thread, Storages storages, Catalogue catalogue, InstantSource clock) {
    this.clock = clock;
    this.catalogue = catalogue;
    this.thread = thread;
    this.storages = storages;
  }

  /// Creates empty partitions, and blocks. If any creation fails, all of the partitions are dropped
  /// again in the background.
  ///
  /// @throws StorageException if a storage is unavailable
  void make(List<PartitionRecord> records) {
    List<CompletableFuture<?>> made = new ArrayList<>(records.size());
    for (PartitionRecord record : records) {
      CompletableFuture<Boolean> done = new CompletableFuture<>();
      made.add(done);
      thread.runInBackground(() -> {
        try {
          within(record.location(), storage -> storage.store().create(record.location().key()));
          done.complete(true);
        } catch (RuntimeException e) {
          done.completeExceptionally(e);
        }
      });
    }
    try {
      join(made);
    } catch (RuntimeException e) {
      drop(records);
      throw e;
    }
  }

  private static void join(List<CompletableFuture<?>> futures) {
    StorageException failure = null;
    for (CompletableFuture<?> future : futures) {
      Throwable cause = future.handle((_, e) -> e).join();
      if (cause instanceof StorageException storage) {
        failure = storage;
      } else if (cause != null) {
        throw new IllegalStateException("a partition could not be made", cause);
      }
    }
    if (failure != null) {
      throw failure;
    }
  }

  /// Drops partitions that no longer belong to a queue, together with their unfinished copies on
  /// other storages. Returns immediately, and retries until each is gone or the node shuts down.
  ///
  /// @return completes when all of them are gone
  public CompletableFuture<?> drop(List<PartitionRecord> records) {
    Stream<Location> copies =
        records.stream().map(StoredPartitions::copy).flatMap(Optional::stream);
    return CompletableFuture.allOf(
        Stream.concat(records.stream().map(PartitionRecord::location), copies)
            .map(this::drop)
            .toArray(CompletableFuture[]::new));
  }

  private static Optional<Location> copy(PartitionRecord record) {
    Relocation relocation = record.relocation();
    return relocation == null || relocation.copy() == null
        ? Optional.empty()
        : Optional.of(new Location(relocation.storage(), relocation.copy()));
  }

  /// Drops the data at a location that no partition uses.
  public CompletableFuture<Boolean> drop(Location location) {
    return drop(location, false);
  }

  /// Drops the copy of an unfinished move, unless the copy has ever been served. That happens when
  /// the catalogue's database loses the end of a move, and the copy then has acknowledged items.
  public CompletableFuture<Boolean> dropUnusedCopy(Location copy) {
    return drop(copy, true);
  }

  /// A request to drop a location.
  ///
  /// @param decidedOn the database server whose catalogue showed that the location is unused. After
  ///   a failover to another server, that has to be checked again
  private record Drop(
      Location location, boolean onlyIfUnused, String decidedOn, CompletableFuture<Boolean> gone) {}

  private CompletableFuture<Boolean> drop(Location location, boolean onlyIfUnused) {
    Drop drop =
        new Drop(location, onlyIfUnused, first().store().server(), new CompletableFuture<>());
    drop(drop, 1);
    return drop.gone();
  }

  private void drop(Drop drop, int attempt) {
    Location location = drop.location();
    if (storages.find(location.storage()).isEmpty()) {
      log.atError()
          .addKeyValue("partition", location.key())
          .addKeyValue("storage", location.storage())
          .log("partition cannot be dropped, its storage is not configured");
      drop.gone().complete(false);
      return;
    }
    thread.runInBackground(() -> {
      try {
        within(location, storage -> drop.gone().complete(dropNow(storage, drop)));
      } catch (StorageException e) {
        warn(location.key(), e);
        thread.runAfter(Backoff.STORAGE.after(attempt), () -> drop(drop, attempt + 1));
      }
    });
  }

  /// @return false if the location has to be kept after all
  private boolean dropNow(Storage storage, Drop drop) {
    PartitionKey key = drop.location().key();
    if (!storage.name().equals(first().name())) {
      // Within one database, a failover that undoes the catalogue's change also undoes the drop.
      first().store().confirmWrites();
    }
    if (!first().store().server().equals(drop.decidedOn()) && isInUse(key)) {
      return false;
    }
    if (drop.onlyIfUnused() && wasServed(storage, key)) {
      log.atError()
          .addKeyValue("storage", storage.name())
          .addKeyValue("partition", key)
          .log("the database has lost the end of a move; the copy has newer items and is kept");
      return false;
    }
    storage.store().drop(key);
    return true;
  }

  private boolean isInUse(PartitionKey key) {
    Set<String> unreadable = new HashSet<>(catalogue.versions().keySet());
    List<QueueRecord> queues = catalogue.queues();
    queues.forEach(queue -> unreadable.remove(queue.name()));
    if (!unreadable.isEmpty()) {
      throw new StorageException.Unavailable(
          "a queue whose definition cannot be read may use it", null);
    }
    return queues.stream()
        .flatMap(queue -> queue.partitions().stream())
        .anyMatch(partition -> partition.location().key().equals(key));
  }

  /// A copy is filled under generation 0, and served under a higher one. So a later claim of
  /// generation 0 can take it over only if it was never served.
  boolean wasServed(Storage storage, PartitionKey key) {
    Claim claim = new Claim("cleanup", UUID.randomUUID(), 0, Micros.of(clock.instant()));
    return storage.store().open(Map.of(key, Epoch.NONE), claim).getFirst()
        instanceof OpenResult.Stale;
  }

  private Storage first() {
    return storages.all().getFirst();
  }

  private static void warn(PartitionKey key, StorageException cause) {
    log.atWarn()
        .addKeyValue("partition", key)
        .setCause(cause)
        .log("partition could not be dropped yet");
  }

  private Storage storage(Location location) {
    return storages
        .find(location.storage())
        .orElseThrow(() -> new IllegalStateException("no storage named " + location.storage()));
  }

  private void within(Location location, Consumer<Storage> action) {
    Storage storage = storage(location);
    Semaphore ofStorage = permits.computeIfAbsent(storage.name(), _ -> new Semaphore(AT_ONCE));
    ofStorage.acquireUninterruptibly();
    try {
      action.accept(storage);
    } finally {
      ofStorage.release();
    }
  }
}
