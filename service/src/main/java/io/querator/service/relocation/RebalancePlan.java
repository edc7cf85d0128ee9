package io.querator.service.relocation;

import io.querator.service.catalog.StorageSpread;
import io.querator.storage.PartitionKey;
import io.querator.storage.catalog.PartitionRecord;
import io.querator.storage.catalog.QueueRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/// The moves after which all partitions follow the [StorageSpread]. Once they are requested, the
/// next plan is empty. Partitions in storages that are not configured stay where they are.
///
/// @param byQueue the moves of the queues that have any, in the order of the given queues
public record RebalancePlan(Map<String, List<Move>> byQueue) {
  static final RebalancePlan NONE = new RebalancePlan(Map.of());

  /// @param from the partition's [goal][PartitionRecord#goal] before the move
  public record Move(int index, PartitionKey key, String from, String to) {}

  /// Returns a queue's moves, sorted by partition.
  public List<Move> of(String queue) {
    return byQueue.getOrDefault(queue, List.of());
  }

  /// @param queues all queues, sorted by name, so that all nodes make the same plan
  /// @param affinities of all configured storages
  static RebalancePlan make(List<QueueRecord> queues, Map<String, Double> affinities) {
    if (affinities.values().stream().noneMatch(affinity -> affinity > 0)) {
      return NONE;
    }
    List<List<PartitionRecord>> movable =
        queues.stream()
            .map(queue ->
                queue.partitions().stream()
                    .filter(one -> affinities.containsKey(one.goal()))
                    .toList())
            .toList();
    StorageSpread spread =
        new StorageSpread(
            affinities, StorageSpread.counts(movable.stream().flatMap(List::stream).toList()));
    List<Map<String, Integer>> wanted = movable.stream().map(StorageSpread::counts).toList();
    wanted.forEach(spread::giveShares);
    boolean moved;
    do {
      moved = relieveStorages(spread, wanted, affinities.keySet());
    } while (moved);

    Map<String, List<Move>> byQueue = new LinkedHashMap<>();
    for (int i = 0; i < queues.size(); i++) {
      List<Move> moves = moves(movable.get(i), wanted.get(i));
      if (!moves.isEmpty()) {
        byQueue.put(queues.get(i).name(), moves);
      }
    }
    return new RebalancePlan(Collections.unmodifiableMap(byQueue));
  }

  /// Goes through the queues once for each storage. The fullest storage always continues, because
  /// another one could give up partitions that it would then have to get back.
  ///
  /// @return whether any partition was moved
  private static boolean relieveStorages(
      StorageSpread spread, List<Map<String, Integer>> queues, Collection<String> storages) {
    Map<String, Iterator<Map<String, Integer>>> remaining = new LinkedHashMap<>();
    storages.forEach(storage -> remaining.put(storage, queues.iterator()));
    boolean moved = false;
    while (!remaining.isEmpty()) {
      var fullest =
          Collections.max(
              remaining.entrySet(), Comparator.comparingDouble(one -> spread.load(one.getKey())));
      if (fullest.getValue().hasNext()) {
        moved |= spread.relieve(fullest.getValue().next(), fullest.getKey());
      } else {
        remaining.remove(fullest.getKey());
      }
    }
    return moved;
  }

  /// Returns the fewest moves that lead to the `wanted` counts. Partitions that are already moving
  /// are redirected first, since they have to be copied anyway.
  private static List<Move> moves(List<PartitionRecord> partitions, Map<String, Integer> wanted) {
    Map<String, Integer> room = new LinkedHashMap<>(wanted);
    List<PartitionRecord> leaving = new ArrayList<>();
    for (PartitionRecord partition :
        partitions.stream()
            .sorted(Comparator.comparing(one -> one.relocation() != null))
            .toList()) {
      if (room.merge(partition.goal(), -1, Integer::sum) < 0) {
        leaving.add(partition);
      }
    }
    Queue<String> targets = new ArrayDeque<>();
    room.forEach(
        (storage, free) -> targets.addAll(Collections.nCopies(Math.max(0, free), storage)));
    leaving.sort(Comparator.comparingInt(PartitionRecord::index));
    return leaving.stream()
        .map(one -> new Move(one.index(), one.key(), one.goal(), targets.remove()))
        .toList();
  }
}
