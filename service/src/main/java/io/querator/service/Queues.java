package io.querator.service;

import static java.util.Objects.requireNonNull;

import io.querator.service.lease.LeasedQueue;
import io.querator.storage.catalog.DeadLetterRule;
import io.querator.storage.catalog.PartitionRecord;
import io.querator.storage.catalog.QueueDefinition;
import io.querator.storage.catalog.QueueRecord;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// This node's in-memory registry of all queues in the catalogue. Any thread may read it, but only
/// the `ServiceThread` changes it.
public final class Queues implements LeasedQueue.Lookup {
  /// Orders names by their UTF-8 bytes. This differs from [String#compareTo], which compares UTF-16
  /// code units.
  public static final Comparator<String> BY_NAME =
      (a, b) ->
          Arrays.compareUnsigned(
              a.getBytes(StandardCharsets.UTF_8), b.getBytes(StandardCharsets.UTF_8));

  private final ConcurrentMap<String, ServedQueue> byName = new ConcurrentHashMap<>();
  private final ConcurrentSkipListMap<String, ServedQueue> inOrder =
      new ConcurrentSkipListMap<>(BY_NAME);

  /// The queues by the name of their dead-letter queue, each sorted by name.
  private final Map<String, Map<String, ServedQueue>> byDeadQueue = new ConcurrentHashMap<>();

  private final Map<String, Integer> partitionsByStorage = new ConcurrentHashMap<>();

  /// The records that those two maps reflect, by name. Owned by the service thread.
  private final Map<String, QueueRecord> indexed = new HashMap<>();

  private record Selection(Predicate<ServedQueue> includes, Map<String, ServedQueue> queues) {
    void follow(ServedQueue queue) {
      queues.compute(queue.name(), (_, _) -> includes.test(queue) ? queue : null);
    }
  }

  /// Owned by the service thread.
  private final List<Selection> selections = new ArrayList<>();

  private final AtomicLong removals = new AtomicLong();
  private final AtomicLong placements = new AtomicLong();
  private final DamagedDefinitions damaged = new DamagedDefinitions();
  private volatile boolean loaded;
  private volatile Consumer<ServedQueue> removalListener = _ -> {};

  public Queues() {}

  /// Returns whether the catalogue has been read. Until then, a queue may exist even though it is
  /// not found here.
  public boolean isLoaded() {
    return loaded;
  }

  @Override
  public @Nullable ServedQueue find(String name) {
    return byName.get(name);
  }

  /// Returns the queues that exist although they are not found here.
  public DamagedDefinitions damaged() {
    return damaged;
  }

  public boolean isDamaged(String name) {
    return damaged.names().contains(name);
  }

  /// Returns all queues, sorted by name.
  public Collection<ServedQueue> all() {
    return inOrder.values();
  }

  /// Returns up to `max` queues of a namespace, sorted by name.
  ///
  /// @param from the name to start at, which does not have to exist. An empty name starts at the
  ///   first queue
  /// @param shown selects the queues to include, by name
  public List<ServedQueue> list(String namespace, String from, Predicate<String> shown, int max) {
    return inOrder.tailMap(from, true).values().stream()
        .filter(queue -> queue.record().namespace().equals(namespace))
        .filter(queue -> shown.test(queue.name()))
        .limit(max)
        .toList();
  }

  /// Returns the queues that use `name` as their dead-letter queue.
  public List<ServedQueue> withDeadQueue(String name) {
    return List.copyOf(byDeadQueue.getOrDefault(name, Map.of()).values());
  }

  /// Whether a queue is a dead-letter queue: another queue uses it as one, or its name says so.
  public boolean isDeadQueue(String name) {
    return name.endsWith(DeadLetterRule.SUFFIX) || byDeadQueue.containsKey(name);
  }

  /// Returns the settings that apply if the queue `name` has this stored definition.
  public QueueDefinition effective(String name, QueueDefinition stored) {
    return isDeadQueue(name) ? stored.asDeadQueue() : stored;
  }

  /// Returns the name of the first queue that uses `name` as its dead-letter queue, or an empty
  /// string if there is none.
  public String deadQueueOf(String name) {
    List<ServedQueue> queues = withDeadQueue(name);
    return queues.isEmpty() ? "" : queues.getFirst().name();
  }

  /// Returns a number that increases whenever a queue is deleted.
  public long removals() {
    return removals.get();
  }

  /// Raises [#removals] while a deleted queue's tables still exist, so that its watchers check
  /// again. Any thread may call this.
  public void removalContinues() {
    removals.incrementAndGet();
  }

  /// Sets the listener that gets each queue just before it is removed.
  public void beforeRemoval(Consumer<ServedQueue> listener) {
    removalListener = listener;
  }

  public int size() {
    return byName.size();
  }

  public int partitions() {
    return partitionsByStorage.values().stream().mapToInt(Integer::intValue).sum();
  }

  /// Counts the partitions by storage name. A partition that is being moved counts for its target
  /// storage.
  public Map<String, Integer> partitionsByStorage() {
    return new HashMap<>(partitionsByStorage);
  }

  /// Returns a number that increases after the partitions of any queue have changed.
  public long placements() {
    return placements.get();
  }

  // Changes, which only the service thread makes

  public void loaded() {
    loaded = true;
  }

  /// Returns a live view of some queues, sorted by name. Only the service thread may read it.
  ///
  /// @param includes asked whenever a queue's record changes, so it must depend on nothing else
  public Collection<ServedQueue> select(Predicate<ServedQueue> includes) {
    Selection selection = new Selection(includes, new TreeMap<>(BY_NAME));
    all().forEach(selection::follow);
    selections.add(selection);
    return selection.queues().values();
  }

  /// Adds a queue. It must be called again when the queue has followed a new record.
  public void put(ServedQueue queue) {
    byName.put(queue.name(), queue);
    inOrder.put(queue.name(), queue);
    selections.forEach(selection -> selection.follow(queue));
    QueueRecord record = queue.record();
    String deadQueue = record.definition().deadQueue();
    byDeadQueue
        .computeIfAbsent(deadQueue, _ -> new ConcurrentSkipListMap<>(BY_NAME))
        .put(queue.name(), queue);
    QueueRecord before = indexed.put(queue.name(), record);
    if (before != null && !before.definition().deadQueue().equals(deadQueue)) {
      removeFromDeadQueue(before);
    }
    count(before == null ? List.of() : before.partitions(), record.partitions());
    if (before == null || !before.partitions().equals(record.partitions())) {
      placements.incrementAndGet();
    }
  }

  public void remove(ServedQueue queue) {
    removalListener.accept(queue);
    if (byName.remove(queue.name(), queue)) {
      QueueRecord before = requireNonNull(indexed.remove(queue.name()));
      removeFromDeadQueue(before);
      count(before.partitions(), List.of());
      selections.forEach(selection -> selection.queues().remove(queue.name()));
    }
    inOrder.computeIfPresent(
        queue.name(), (_, there) -> Objects.equals(there, queue) ? null : there);
    placements.incrementAndGet();
    removals.incrementAndGet();
  }

  private void removeFromDeadQueue(QueueRecord record) {
    byDeadQueue.computeIfPresent(
        record.definition().deadQueue(),
        (_, users) -> {
          users.remove(record.name());
          return users.isEmpty() ? null : users;
        });
  }

  /// Applies only the difference, so that no reader sees a partition twice or not at all.
  private void count(List<PartitionRecord> before, List<PartitionRecord> after) {
    Map<String, Integer> changes = new HashMap<>();
    before.forEach(partition -> changes.merge(partition.goal(), -1, Integer::sum));
    after.forEach(partition -> changes.merge(partition.goal(), 1, Integer::sum));
    changes.forEach((storage, change) ->
        partitionsByStorage.merge(storage, change, (a, b) -> a + b == 0 ? null : a + b));
  }
}
