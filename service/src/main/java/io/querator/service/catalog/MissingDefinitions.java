package io.querator.service.catalog;

import io.querator.service.Queues;
import io.querator.service.ServedQueue;
import io.querator.service.finding.Finding;
import io.querator.service.storage.Storage;
import io.querator.service.storage.Storages;
import io.querator.storage.PartitionKey;
import io.querator.storage.StorageException;
import io.querator.storage.catalog.PartitionRecord;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Distinguishes a queue whose definition was lost from a queue that was deleted. A deletion also
/// drops the queue's tables. While they exist, the definition can be restored, so the items that
/// are on their way to the queue wait.
///
/// Thread-safe. Many senders call this class, so its maps are guarded by its lock, which is never
/// held during a read.
public final class MissingDefinitions {
  /// A table that outlives its definition for less than this is probably just being dropped.
  private static final Duration DROP_TIME = Duration.ofSeconds(10);

  /// A table is no longer reported if nothing has asked about it for this long.
  private static final Duration REPORT_TIME = Duration.ofMinutes(2);

  private static final int REMEMBERED_MAX = 10_000;
  private static final String REMEDY =
      "Copy the queue's definition from a backup. If you no longer need the queue, drop its tables.";
  private static final Logger log = LoggerFactory.getLogger(MissingDefinitions.class);

  private final Storages storages;
  private final Queues queues;
  private final InstantSource clock;

  /// The tables of removed queues, by partition. Only the table of a moved partition has another
  /// key than the partition.
  private final SequencedMap<PartitionKey, PartitionKey> movedTables = new LinkedHashMap<>();

  /// The tables for which items wait.
  private final SequencedMap<PartitionKey, Wait> waits = new LinkedHashMap<>();

  private record Wait(
      String queue, String storage, PartitionKey table, Instant since, Instant checkedAt) {
    boolean mayBeDropping() {
      return checkedAt.isBefore(since.plus(DROP_TIME));
    }

    Finding finding() {
      String name = queue.isEmpty() ? "a queue" : "the queue '" + queue + "'";
      String cause =
          "The definition of %s is missing, but its table q_%s exists. Work that depends on the queue waits."
              .formatted(name, table);
      return Finding.critical("definition_missing", cause, REMEDY).inStorage(storage);
    }
  }

  public MissingDefinitions(Storages storages, Queues queues, InstantSource clock) {
    this.storages = storages;
    this.queues = queues;
    this.clock = clock;
  }

  /// Remembers where a queue that is about to be removed from [Queues] has its tables.
  public synchronized void removing(ServedQueue queue) {
    for (PartitionRecord partition : queue.record().partitions()) {
      waits.remove(partition.location().key());
      if (!partition.key().equals(partition.location().key())) {
        remember(movedTables, partition.key(), partition.location().key());
      }
    }
  }

  /// Whether a partition that the catalogue does not have may come back with its queue. Blocks.
  ///
  /// @param queue the queue's name, or empty if that is unknown
  public boolean mayReturn(String queue, PartitionKey partition) {
    ServedQueue served = queues.find(queue);
    if (served != null) {
      return served.partition(partition) != null;
    }
    PartitionKey table = tableOf(partition);
    try {
      for (Storage storage : storages.all()) {
        if (exists(storage, table)) {
          found(queue, storage, table);
          return true;
        }
      }
    } catch (StorageException e) {
      log.atDebug().setCause(e).log("cannot check whether a queue's table still exists");
      return true;
    }
    forget(table);
    return false;
  }

  private static boolean exists(Storage storage, PartitionKey table) {
    Instant soon = storage.store().databaseTime().plus(DROP_TIME);
    return storage.store().created(soon).contains(table) && OrphanCleaner.hasTable(storage, table);
  }

  private synchronized PartitionKey tableOf(PartitionKey partition) {
    return movedTables.getOrDefault(partition, partition);
  }

  private synchronized void found(String queue, Storage storage, PartitionKey table) {
    Instant now = clock.instant();
    Wait known = waits.get(table);
    Wait wait = new Wait(queue, storage.name(), table, known == null ? now : known.since(), now);
    remember(waits, table, wait);
    if (wait.mayBeDropping()) {
      queues.removalContinues();
    }
  }

  private synchronized void forget(PartitionKey table) {
    waits.remove(table);
  }

  private static <V> void remember(SequencedMap<PartitionKey, V> map, PartitionKey key, V value) {
    map.putLast(key, value);
    if (map.size() > REMEMBERED_MAX) {
      map.pollFirstEntry();
    }
  }

  public synchronized List<Finding> findings() {
    Instant oldest = clock.instant().minus(REPORT_TIME);
    return waits.values().stream()
        .filter(wait -> !wait.mayBeDropping() && wait.checkedAt().isAfter(oldest))
        .filter(wait -> queues.find(wait.queue()) == null)
        .map(Wait::finding)
        .toList();
  }
}
