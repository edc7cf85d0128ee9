package io.querator.service.catalog;

import io.querator.service.finding.Finding;
import io.querator.service.storage.Storage;
import io.querator.service.storage.Storages;
import io.querator.service.thread.ServiceThread;
import io.querator.storage.Claim;
import io.querator.storage.Epoch;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionKey;
import io.querator.storage.StorageException;
import io.querator.storage.catalog.Catalogue;
import io.querator.storage.catalog.Location;
import io.querator.storage.catalog.PartitionRecord;
import io.querator.storage.catalog.QueueRecord;
import io.querator.storage.catalog.Relocation;
import io.querator.storage.state.LowWater;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Drops stored partitions that belong to no queue. A process leaves such orphans behind if it
/// stops in the middle of a change.
///
/// An orphan that has ever been served is only reported, because its queue's definition may have
/// been lost. It is removed after an operator has dropped its table. Nothing is dropped while a
/// definition is damaged. Thread-safe.
///
/// All orphans are also kept in two cases, because their queues may be defined in another
/// catalogue:
///
/// - Their storage is not the first but has its own queue definitions, so it is or was the first
///   storage of another configuration.
/// - The catalogue is empty, so the real first storage may be missing from this configuration.
public final class OrphanCleaner {
  /// The minimum age of an orphan. A younger partition may belong to a queue that is being created.
  private static final Duration AGE_MIN = Duration.ofHours(1);

  private static final Duration INTERVAL = Duration.ofMinutes(1);
  private static final int NAMED_MAX = 20;
  private static final Logger log = LoggerFactory.getLogger(OrphanCleaner.class);

  private final Storages storages;
  private final Catalogue catalogue;
  private final StoredPartitions stored;
  private final CatalogueFollower follower;

  /// The orphans that have been served, by storage name.
  private final Map<String, Set<PartitionKey>> kept = new ConcurrentHashMap<>();

  private final Set<Location> dropping = ConcurrentHashMap.newKeySet();

  public OrphanCleaner(
      Storages storages, Catalogue catalogue, StoredPartitions stored, CatalogueFollower follower) {
    this.storages = storages;
    this.catalogue = catalogue;
    this.stored = stored;
    this.follower = follower;
  }

  /// Searches in the background, now and then every minute.
  public void begin(ServiceThread thread) {
    thread.runInBackground(() -> {
      try {
        drop();
      } finally {
        thread.runAfter(INTERVAL, () -> begin(thread));
      }
    });
  }

  public List<Finding> findings() {
    return kept.entrySet().stream()
        .filter(storage -> !storage.getValue().isEmpty())
        .map(storage ->
            Finding.warning(
                    "definition_missing",
                    "These tables may hold items, but belong to no queue: "
                        + names(storage.getValue())
                        + ".",
                    "If a queue's definition was lost, copy it from a backup. If you do not need the items, drop the tables.")
                .inStorage(storage.getKey()))
        .toList();
  }

  private static String names(Set<PartitionKey> keys) {
    String more = keys.size() > NAMED_MAX ? " and " + (keys.size() - NAMED_MAX) + " more" : "";
    return keys.stream()
        .sorted()
        .limit(NAMED_MAX)
        .map(key -> "q_" + key)
        .collect(Collectors.joining(", ", "", more));
  }

  /// Searches each storage once, and drops the orphans. Blocks.
  public void drop() {
    for (Storage storage : storages.all()) {
      try {
        drop(storage);
      } catch (StorageException e) {
        log.atWarn()
            .addKeyValue("storage", storage.name())
            .setCause(e)
            .log("could not look for partitions without a queue");
      }
    }
  }

  private void drop(Storage storage) {
    // The age is measured by the database's clock. The partitions are listed before the catalogue
    // is read, so that a partition which is in use is certain to be in the catalogue.
    Instant before = storage.store().databaseTime().minus(AGE_MIN);
    Set<PartitionKey> orphans = new HashSet<>(storage.store().created(before));
    Set<String> unreadable =
        new HashSet<>(orphans.isEmpty() ? Set.of() : catalogue.versions().keySet());
    List<QueueRecord> known = catalogue.queues();
    follower.checkForDamage(known);
    known.forEach(queue -> unreadable.remove(queue.name()));
    known.forEach(queue -> queue.partitions().forEach(partition -> keep(partition, orphans)));
    if (orphans.isEmpty() || !unreadable.isEmpty()) {
      kept.remove(storage.name());
      return;
    }
    if (known.isEmpty() || (storage != storages.all().getFirst() && storage.definesQueues())) {
      log.atError()
          .addKeyValue("storage", storage.name())
          .addKeyValue("partitions", orphans.size())
          .addKeyValue("queues", known.size())
          .log(
              "keeping partitions whose queues are not defined in the first storage;"
                  + " check whether a storage is missing from the configuration or out of order");
      return;
    }
    Set<PartitionKey> served =
        orphans.stream()
            .filter(key -> hasTable(storage, key) && stored.wasServed(storage, key))
            .collect(Collectors.toUnmodifiableSet());
    if (!served.equals(kept.put(storage.name(), served)) && !served.isEmpty()) {
      log.atWarn()
          .addKeyValue("storage", storage.name())
          .addKeyValue("tables", names(served))
          .log("keeping tables that may hold items but belong to no queue");
    }
    orphans.removeAll(served);
    orphans.forEach(key -> drop(new Location(storage.name(), key)));
  }

  private void drop(Location orphan) {
    if (dropping.add(orphan)) {
      log.atWarn()
          .addKeyValue("storage", orphan.storage())
          .addKeyValue("partition", orphan.key())
          .log("dropping a partition that belongs to no queue");
      stored.drop(orphan).thenRun(() -> dropping.remove(orphan));
    }
  }

  /// Reads without a takeover, which is possible because reads are not fenced.
  static boolean hasTable(Storage storage, PartitionKey key) {
    Claim nobody = new Claim("cleanup", new UUID(0, 0), 0, 0);
    Opened reader = new Opened(key, nobody, Epoch.NONE, Instant.EPOCH, LowWater.NONE, false, false);
    try {
      var _ = storage.store().heads(reader, new long[] {1});
      return true;
    } catch (StorageException.Fenced e) {
      return false;
    }
  }

  /// Removes a partition and its copy from `orphans`. The storage name is ignored, because two
  /// names may refer to the same database.
  private static void keep(PartitionRecord partition, Set<PartitionKey> orphans) {
    orphans.remove(partition.location().key());
    Relocation relocation = partition.relocation();
    if (relocation != null && relocation.copy() != null) {
      orphans.remove(relocation.copy());
    }
  }
}
