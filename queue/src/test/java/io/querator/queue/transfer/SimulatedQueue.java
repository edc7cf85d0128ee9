package io.querator.queue.transfer;

import io.querator.queue.AddCommand;
import io.querator.queue.Outcome;
import io.querator.queue.model.Admission;
import io.querator.queue.model.Layout;
import io.querator.queue.model.Presence;
import io.querator.queue.model.Transfer;
import io.querator.queue.transfer.TransferTargets.Route;
import io.querator.queue.transfer.TransferTargets.Routing;
import io.querator.storage.item.AffinityKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// A target queue of a [TransferHistory], as a node knows it at one moment.
///
/// @param version as in [Layout]
/// @param active how many of `partitions` are not draining
record SimulatedQueue(long version, int active, List<SimulatedPartition> partitions) {
  SimulatedQueue {
    partitions = List.copyOf(partitions);
  }

  boolean isDraining() {
    return active < partitions.size();
  }

  SimulatedQueue withActive(int count, Supplier<SimulatedPartition> create) {
    List<SimulatedPartition> all = new ArrayList<>(partitions);
    while (all.size() < count) {
      all.add(create.get());
    }
    return new SimulatedQueue(version + 1, count, all);
  }

  SimulatedQueue withoutLast() {
    return new SimulatedQueue(version, active, partitions.subList(0, partitions.size() - 1));
  }

  /// Sends each group to the partition that still has it, and otherwise to where it belongs.
  ///
  /// @param ask executes a command in a partition
  Routing route(List<Transfer> transfers, SimulatedNetwork.Calls ask) {
    List<AffinityKey> keys =
        transfers.stream().map(transfer -> AffinityKey.of(transfer.item().content())).toList();
    Set<AffinityKey> groups =
        keys.stream().filter(key -> !key.isNone()).collect(Collectors.toSet());
    Map<AffinityKey, Integer> staying = new HashMap<>();
    for (int index = 0; index < partitions.size() && !groups.isEmpty(); index++) {
      AddCommand.FindAffinityKeys question =
          new AddCommand.FindAffinityKeys(layout(index), groups, Set.of());
      if (!(ask.call(partitions.get(index), question)
              instanceof Outcome.Done<Optional<Presence>>(var presence))
          || presence.isEmpty()) {
        return new Routing.Unavailable();
      }
      for (AffinityKey key : presence.get().displacedKeys()) {
        staying.put(key, index);
      }
    }
    return route(transfers, staying);
  }

  /// @param staying the indexes of the partitions that still have displaced groups
  Routing route(List<Transfer> transfers, Map<AffinityKey, Integer> staying) {
    List<AffinityKey> keys =
        transfers.stream().map(transfer -> AffinityKey.of(transfer.item().content())).toList();
    Map<Integer, List<Integer>> byPartition = new TreeMap<>();
    for (int item = 0; item < keys.size(); item++) {
      AffinityKey key = keys.get(item);
      int index =
          key.isNone()
              ? transfers.get(item).target().partition() % active
              : staying.getOrDefault(key, key.partition(active));
      byPartition.computeIfAbsent(index, _ -> new ArrayList<>()).add(item);
    }
    List<Route> routes = new ArrayList<>();
    byPartition.forEach((index, items) -> {
      List<AffinityKey> some = items.stream().map(keys::get).toList();
      boolean isPlain = some.stream().allMatch(AffinityKey::isNone);
      Admission admission = isPlain ? null : new Admission(layout(index), some, true, Map.of());
      routes.add(new Route(partitions.get(index).key, items, admission));
    });
    return new Routing.Found(routes);
  }

  private Layout layout(int index) {
    return new Layout(version, active, index);
  }
}
