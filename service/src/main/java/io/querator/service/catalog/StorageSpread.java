package io.querator.service.catalog;

import io.querator.storage.catalog.PartitionRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The rule that distributes partitions among the storages in proportion to their affinities. New
/// queues, drains and rebalances all use it. Not thread-safe.
///
/// Each storage gets its share of a queue's partitions, rounded down. The remaining partitions go
/// to the storages that have the fewest partitions of all queues, relative to their affinity. Many
/// small queues are therefore distributed in the same way as one large queue.
public final class StorageSpread {
  /// Orders places from the best to the worst.
  private static final Comparator<Place> BY_FIT =
      Comparator.comparingInt(Place::excess).thenComparingDouble(Place::load);

  /// The affinities above 0, in the order of the configuration.
  private final Map<String, Double> affinities = new LinkedHashMap<>();

  private final Map<String, Integer> totals;
  private final double sum;

  /// A storage as the place of one partition of a queue.
  ///
  /// @param excess by how many partitions the queue exceeds its rounded share there
  /// @param load how full the storage is without the partition. While there is no excess, only the
  ///   queue's own partitions count, so that consecutive partitions alternate between storages
  private record Place(String storage, int excess, double load) {}

  /// @param affinities by storage name. At least one must be above 0
  /// @param totals how many partitions all queues together have in each storage
  public StorageSpread(Map<String, Double> affinities, Map<String, Integer> totals) {
    this.affinities.putAll(affinities);
    this.affinities.values().removeIf(affinity -> affinity == 0);
    this.totals = new HashMap<>(totals);
    sum = this.affinities.values().stream().mapToDouble(Double::doubleValue).sum();
  }

  /// Counts partitions by storage. A partition that is being moved counts for its target.
  public static Map<String, Integer> counts(List<PartitionRecord> partitions) {
    Map<String, Integer> counts = new LinkedHashMap<>();
    partitions.forEach(partition -> counts.merge(partition.goal(), 1, Integer::sum));
    return counts;
  }

  /// Chooses the storages for additional partitions of a queue, and adds them to the totals.
  ///
  /// @param existing the queue's [#counts] without these partitions
  public List<String> next(Map<String, Integer> existing, int count) {
    Map<String, Integer> queue = new HashMap<>(existing);
    int size = size(queue) + count;
    List<String> chosen = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      String storage = best(queue, size).storage();
      add(queue, storage, 1);
      chosen.add(storage);
    }
    return chosen;
  }

  /// Changes a queue's [#counts] and the totals, until every storage has its rounded share of the
  /// queue or one partition more.
  public void giveShares(Map<String, Integer> queue) {
    int size = size(queue);
    while (!queue.isEmpty()) {
      Place worst =
          Collections.max(
              queue.keySet().stream().map(storage -> place(queue, size, storage, 0)).toList(),
              BY_FIT);
      Place best = best(queue, size);
      if (best.excess() >= worst.excess()) {
        return;
      }
      move(queue, worst, best);
    }
  }

  /// Moves one partition out of `storage` in a queue's [#counts] and in the totals, if it exceeds
  /// the queue's share there and a new partition would get a better place.
  ///
  /// @return whether a partition was moved
  public boolean relieve(Map<String, Integer> queue, String storage) {
    if (!queue.containsKey(storage)) {
      return false;
    }
    int size = size(queue);
    Place current = place(queue, size, storage, 0);
    Place best = best(queue, size);
    boolean isBetter = current.excess() > 0 && BY_FIT.compare(best, current) < 0;
    if (isBetter) {
      move(queue, current, best);
    }
    return isBetter;
  }

  /// Returns the partitions of all queues in a storage, except one, relative to its affinity.
  public double load(String storage) {
    return load(storage, 0);
  }

  private double load(String storage, int added) {
    return (totals.getOrDefault(storage, 0) + added - 1) / affinities.getOrDefault(storage, 0.0);
  }

  private Place best(Map<String, Integer> queue, int size) {
    return Collections.min(
        affinities.keySet().stream().map(storage -> place(queue, size, storage, 1)).toList(),
        BY_FIT);
  }

  /// @param added 1 for a further partition in the storage, or 0 for the last one that is there
  private Place place(Map<String, Integer> queue, int size, String storage, int added) {
    Double affinity = affinities.get(storage);
    if (affinity == null) {
      return new Place(storage, Integer.MAX_VALUE, 0);
    }
    int share = (int) (size * (affinity / sum));
    int count = queue.getOrDefault(storage, 0) + added;
    return count <= share
        ? new Place(storage, 0, (count - 1.0) / share)
        : new Place(storage, count - share, load(storage, added));
  }

  private void move(Map<String, Integer> queue, Place from, Place to) {
    add(queue, from.storage(), -1);
    add(queue, to.storage(), 1);
  }

  private void add(Map<String, Integer> queue, String storage, int change) {
    queue.merge(storage, change, (a, b) -> a + b == 0 ? null : a + b);
    totals.merge(storage, change, Integer::sum);
  }

  private static int size(Map<String, Integer> queue) {
    return queue.values().stream().mapToInt(Integer::intValue).sum();
  }
}
