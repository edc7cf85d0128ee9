package io.querator.service.ownership;

import io.querator.service.QueuePartition;
import io.querator.service.Queues;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.storage.Storage;
import io.querator.service.storage.Storages;
import io.querator.service.thread.ServiceThread;
import io.querator.storage.PartitionKey;
import io.querator.storage.StorageException;
import io.querator.storage.catalog.Location;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tracks the partitions that are in the catalogue but that this node cannot find. Either their
/// storage is not configured on this node, or the storage does not contain them, for example
/// because its URL now points to another database. Each missing partition is logged once.
/// Thread-safe.
public final class MissingPartitions {
  /// The maximum number of partitions that one message lists.
  private static final int NAMED_MAX = 20;

  /// How often to check whether the missing partitions have reappeared.
  private static final Duration RECHECK_INTERVAL = Duration.ofSeconds(5);

  private static final Logger log = LoggerFactory.getLogger(MissingPartitions.class);

  private final Storages storages;
  private final Queues queues;
  private final ServiceThread thread;
  private final Map<PartitionKey, Missing> missing = new ConcurrentHashMap<>();

  /// The storages that lacked most of their partitions at the last check.
  private final Set<String> mostlyMissing = ConcurrentHashMap.newKeySet();

  /// @param location where the catalogue says that the partition is stored
  /// @param configured whether this node has a storage with that name
  private record Missing(String queue, int index, Location location, boolean configured) {
    String name() {
      return queue + "/" + index;
    }

    String storage() {
      return location.storage();
    }
  }

  public MissingPartitions(Storages storages, Queues queues, ServiceThread thread) {
    this.queues = queues;
    this.storages = storages;
    this.thread = thread;
  }

  /// Starts to check periodically whether missing partitions have reappeared, for example because a
  /// backup was restored.
  public void begin() {
    thread.runAfter(
        RECHECK_INTERVAL,
        () ->
            thread.runInBackground(() -> {
              try {
                recheck();
              } finally {
                begin();
              }
            }));
  }

  /// Checks new or moved partitions, and records those whose storage is not configured on this
  /// node.
  public void appeared(List<QueuePartition> partitions) {
    for (QueuePartition one : partitions) {
      Location location = one.slot().record().location();
      missing.computeIfPresent(
          one.slot().key(), (_, before) -> before.location().equals(location) ? before : null);
    }
    add(partitions.stream().filter(one -> storage(one).isEmpty()).toList(), false);
  }

  /// Records partitions that their storage does not contain.
  public void unknown(Collection<QueuePartition> partitions) {
    boolean isFirst = missing.isEmpty();
    add(partitions, true);
    if (isFirst) {
      thread.runInBackground(this::recheck);
    }
  }

  private Optional<Storage> storage(QueuePartition partition) {
    return storages.find(partition.slot().record().storage());
  }

  private void add(Collection<QueuePartition> partitions, boolean configured) {
    Map<String, List<Missing>> newlyMissing = new TreeMap<>();
    for (QueuePartition one : partitions) {
      PartitionSlot slot = one.slot();
      Missing entry =
          new Missing(one.queue().name(), slot.index(), slot.record().location(), configured);
      if (missing.putIfAbsent(slot.key(), entry) == null) {
        newlyMissing.computeIfAbsent(entry.storage(), _ -> new ArrayList<>()).add(entry);
      }
    }
    newlyMissing.forEach((storage, found) ->
        log.atError()
            .addKeyValue("storage", storage)
            .addKeyValue("count", found.size())
            .addKeyValue("partitions", names(found))
            .log(
                configured
                    ? "partitions are not in their storage: is it another database?"
                    : "partitions lie on a storage that is not configured"));
  }

  private static String names(Collection<Missing> partitions) {
    String names =
        partitions.stream()
            .sorted(Comparator.comparing(Missing::queue).thenComparingInt(Missing::index))
            .limit(NAMED_MAX)
            .map(Missing::name)
            .collect(Collectors.joining(", "));
    int more = partitions.size() - NAMED_MAX;
    return more > 0 ? names + " and " + more + " more" : names;
  }

  /// Forgets a partition that has been opened on this node, or that no longer belongs to a queue.
  public void remove(PartitionKey partition) {
    missing.remove(partition);
  }

  /// Whether this node seems to lack a database, which other nodes may have. If only a few
  /// partitions are missing from a database, they are missing for all nodes.
  public boolean lacksDatabase() {
    return missing.values().stream()
        .anyMatch(one -> !one.configured() || mostlyMissing.contains(one.storage()));
  }

  /// Returns the number of missing partitions.
  public int size() {
    return missing.size();
  }

  /// Returns a message for operators about each storage that has missing partitions, by storage
  /// name.
  public Map<String, String> problems() {
    Map<String, List<Missing>> byStorage = new TreeMap<>();
    missing
        .values()
        .forEach(one -> byStorage.computeIfAbsent(one.storage(), _ -> new ArrayList<>()).add(one));
    Map<String, String> problems = new TreeMap<>();
    byStorage.forEach((storage, found) ->
        problems.put(
            storage,
            (found.getFirst().configured()
                    ? "does not have partitions that lie on it: "
                    : "is not configured, but partitions lie on it: ")
                + names(found)));
    return problems;
  }

  private void recheck() {
    Map<Storage, Set<Location>> asked = new HashMap<>();
    missing
        .values()
        .forEach(one ->
            storages
                .find(one.storage())
                .ifPresent(storage ->
                    asked.computeIfAbsent(storage, _ -> new HashSet<>()).add(one.location())));
    asked.forEach((storage, locations) -> {
      try {
        Instant soon = storage.store().databaseTime().plus(RECHECK_INTERVAL);
        Set<PartitionKey> there = storage.store().created(soon);
        if (lacksMost(storage, there)) {
          mostlyMissing.add(storage.name());
        } else {
          mostlyMissing.remove(storage.name());
        }
        locations.removeIf(location -> !there.contains(location.key()));
        missing.values().removeIf(one -> locations.contains(one.location()));
      } catch (StorageException e) {
        log.atDebug()
            .addKeyValue("storage", storage.name())
            .setCause(e)
            .log("partition check failed");
      }
    });
  }

  private boolean lacksMost(Storage storage, Set<PartitionKey> there) {
    List<PartitionKey> expected =
        queues.all().stream()
            .flatMap(queue -> queue.record().partitions().stream())
            .filter(partition -> partition.storage().equals(storage.name()))
            .map(partition -> partition.location().key())
            .toList();
    return 2 * expected.stream().filter(there::contains).count() < expected.size();
  }
}
