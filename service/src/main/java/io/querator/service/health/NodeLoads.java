package io.querator.service.health;

import io.querator.cluster.NodeId;
import io.querator.cluster.NodeLoad;
import io.querator.service.QueuePartition;
import io.querator.storage.PartitionKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/// The load of each node that has reported one, with the means to name its partitions.
public record NodeLoads(
    Map<NodeId, NodeLoad> byNode, Function<PartitionKey, Optional<Place>> places) {
  private static final int QUEUES_MAX = 10;

  /// A smaller share would be shown as 0 %.
  private static final double USE_MIN = 0.005;

  /// A partition, and how many partitions its queue has.
  public record Place(String queue, int index, int partitions) {
    static Place of(QueuePartition one) {
      return new Place(
          one.queue().name(), one.slot().index(), one.queue().record().definition().partitions());
    }
  }

  /// @param use the estimated share of a node's processors that is used for the queue
  public record QueueLoad(String queue, double use) {}

  /// Returns up to ten queues of a node, the busiest first.
  public List<QueueLoad> busiestQueues(NodeLoad load) {
    Map<String, Double> uses = new HashMap<>();
    for (NodeLoad.Partition one : load.partitions()) {
      places
          .apply(one.key())
          .ifPresent(place -> uses.merge(place.queue(), load.useOf(one), Double::sum));
    }
    return uses.entrySet().stream()
        .filter(one -> one.getValue() >= USE_MIN)
        .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
        .limit(QUEUES_MAX)
        .map(one -> new QueueLoad(one.getKey(), one.getValue()))
        .toList();
  }
}
