package io.querator.service.health;

import io.querator.cluster.NodeId;
import io.querator.cluster.NodeLoad;
import io.querator.service.finding.Finding;
import io.querator.service.health.ClusterFindings.Reported;
import io.querator.service.health.NodeLoads.Place;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// Reports overloaded nodes, and partitions that are too busy for any node. Owned by the service
/// thread, but any thread may call [#findings].
final class Overloads {
  /// Below this use, a node has spare capacity.
  private static final double USE_LOW = 0.5;

  private static final double NEARLY_ALL = 0.9;

  /// The least busy time for each second of processor time. Below it, something other than the
  /// queues keeps the node busy, such as the JIT compiler.
  private static final double BUSY_MIN = 0.02;

  /// A loop also counts as busy during slow reads, which need far fewer processors than this.
  private static final double LOOP_PROCESSORS_MIN = 0.5;

  private static final int QUEUES_NAMED = 3;

  /// Since when each overloaded [NodeId] and each too busy [Place] was seen, by [System#nanoTime].
  private Map<Object, Long> since = Map.of();

  private volatile List<Reported> findings = List.of();

  /// Returns what has lasted for a further [NodeLoad#WINDOW_MILLIS], which a short burst does not.
  List<Reported> findings() {
    return findings;
  }

  /// @param partitionsMax how many partitions a queue may have
  void see(NodeLoads loads, int partitionsMax, long now) {
    Map<Object, Reported> seen = new HashMap<>();
    loads
        .byNode()
        .forEach((node, load) -> {
          List<Place> tooBusy =
              load.partitions().stream()
                  .filter(one -> isTooBusy(one, load, loads))
                  .flatMap(one -> loads.places().apply(one.key()).stream())
                  .filter(place -> place.partitions() < partitionsMax)
                  .toList();
          for (Place place : tooBusy) {
            int more =
                Math.min(partitionsMax, 2 * Math.max(place.partitions(), loads.byNode().size()));
            seen.put(place, new Reported(node, tooBusy(place, more)));
          }
          if (tooBusy.isEmpty() && isOverloaded(load)) {
            seen.put(node, new Reported(node, overloaded(node, load, loads)));
          }
        });
    Map<Object, Long> still = new HashMap<>();
    List<Reported> lasting = new ArrayList<>();
    seen.forEach((subject, one) -> {
      long began = since.getOrDefault(subject, now);
      still.put(subject, began);
      Duration age = Duration.ofNanos(now - began);
      if (age.toMillis() >= NodeLoad.WINDOW_MILLIS) {
        lasting.add(new Reported(one.node(), one.finding().lasting(age)));
      }
    });
    since = still;
    findings = lasting;
  }

  private static boolean isOverloaded(NodeLoad load) {
    return load.use() >= NodeLoad.USE_HIGH
        && load.busy() >= BUSY_MIN * load.use() * load.processors();
  }

  private static boolean hasSpareCapacity(NodeLoads loads) {
    return loads.byNode().values().stream().anyMatch(load -> load.use() < USE_LOW);
  }

  /// More partitions help only if some processor is free, and are needed only if a move to a larger
  /// node would not do.
  private static boolean isTooBusy(NodeLoad.Partition partition, NodeLoad load, NodeLoads loads) {
    double processors = load.useOf(partition) * load.processors();
    boolean neverWaits = partition.busy() >= NEARLY_ALL && processors >= LOOP_PROCESSORS_MIN;
    if (!isOverloaded(load)) {
      return neverWaits;
    }
    boolean fillsAnyNode =
        partition.busy() >= NEARLY_ALL * load.busy()
            && loads.byNode().values().stream()
                .allMatch(
                    other -> processors >= NEARLY_ALL * NodeLoad.USE_HIGH * other.processors());
    return (neverWaits || fillsAnyNode) && hasSpareCapacity(loads);
  }

  private static Finding tooBusy(Place place, int partitions) {
    return Finding.warning(
            "partition_too_busy",
            "The partition gets more work than any one node can do for it.",
            "Spread the queue over more partitions with %s. Items are then ordered only within each partition, and a tenant or group stays in one partition."
                .formatted(
                    Remedies.command(
                        "queues edit", " --partitions " + partitions, List.of(place.queue()))))
        .inPartition(place.queue(), place.index());
  }

  private static Finding overloaded(NodeId node, NodeLoad load, NodeLoads loads) {
    String queues =
        loads.busiestQueues(load).stream()
            .limit(QUEUES_NAMED)
            .map(NodeLoads.QueueLoad::queue)
            .collect(Collectors.joining(", "));
    return Finding.warning(
        "node_overloaded",
        "Node %s uses %d%% of its CPU.".formatted(node.value(), Math.round(100 * load.use()))
            + (queues.isEmpty() ? "" : " Its busiest queues: " + queues),
        hasSpareCapacity(loads)
            ? "The cluster moves busy partitions to nodes with spare capacity, unless cluster.balance-load is off. If the use stays above 85%, check that clients spread their connections over all nodes."
            : "Add a node, or give the nodes more CPU.");
  }
}
