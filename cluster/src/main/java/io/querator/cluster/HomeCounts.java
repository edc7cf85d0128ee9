package io.querator.cluster;

import io.querator.cluster.Balancer.Placed;
import io.querator.storage.PartitionKey;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/// Counts the partitions by their [Placed#home], so that the [Balancer] can place a new partition
/// without reading all the others. Not thread-safe.
final class HomeCounts {
  private record QueueOnNode(long queue, NodeId node) {}

  private final Map<NodeId, Integer> byNode = new HashMap<>();
  private final Map<QueueOnNode, Integer> byQueue = new HashMap<>();
  private final Map<PartitionKey, Placed> homeless = new LinkedHashMap<>();

  void add(Placed partition) {
    NodeId home = partition.home();
    if (home == null) {
      homeless.put(partition.key(), partition);
    } else {
      count(partition.queue(), home, 1);
    }
  }

  void remove(Placed partition) {
    NodeId home = partition.home();
    if (home == null) {
      homeless.remove(partition.key());
    } else {
      count(partition.queue(), home, -1);
    }
  }

  private void count(long queue, NodeId home, int change) {
    byNode.merge(home, change, (a, b) -> a + b == 0 ? null : a + b);
    byQueue.merge(new QueueOnNode(queue, home), change, (a, b) -> a + b == 0 ? null : a + b);
  }

  /// Returns the nodes that have at least one partition.
  Set<NodeId> nodes() {
    return byNode.keySet();
  }

  int on(NodeId node) {
    return byNode.getOrDefault(node, 0);
  }

  int ofQueueOn(long queue, NodeId node) {
    return byQueue.getOrDefault(new QueueOnNode(queue, node), 0);
  }

  Collection<Placed> homeless() {
    return homeless.values();
  }
}
