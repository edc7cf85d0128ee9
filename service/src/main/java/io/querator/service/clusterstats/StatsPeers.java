package io.querator.service.clusterstats;

import io.querator.cluster.NodeId;
import io.querator.queue.inspect.LeaseHolder;
import io.querator.service.routing.Peers;
import io.querator.service.stats.QueueStats;
import io.querator.service.stats.WorkHistory;
import java.util.List;
import java.util.Optional;

/// The messages with which this node collects the statistics of other nodes.
public interface StatsPeers extends Peers {
  /// Returns another node's queue statistics, or empty if that node is unreachable or runs a
  /// version that does not provide them.
  ///
  /// @param queue the name of a queue, or an empty string for all queues
  Optional<List<QueueStats>> stats(NodeId other, String queue);

  /// Returns the clients that hold leases in a queue's partitions on another node. The list is
  /// empty if that node does not answer.
  List<LeaseHolder> holders(NodeId other, String queue);

  /// Returns a queue's activity on another node, which is empty if that node does not answer.
  QueueActivity activity(NodeId other, String queue, WorkHistory.Reach reach);
}
