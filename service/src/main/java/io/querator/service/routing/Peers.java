package io.querator.service.routing;

import io.querator.cluster.NodeId;
import io.querator.queue.Command;
import io.querator.queue.Outcome;
import io.querator.storage.PartitionKey;
import java.util.List;

/// The other nodes of the cluster. A package that sends messages of its own declares them in an
/// interface that extends this one.
///
/// Thread-safe. Methods that return a result block, unless the result is a future. A call to a node
/// that no longer owns the partition fails with [Outcome.Reason#MOVED].
public interface Peers {
  /// A partition on another node.
  ///
  /// @param queue the name of the partition's queue
  record Target(NodeId owner, String queue, PartitionKey partition) {
    public static Target of(NodeId owner, PartitionSlot slot) {
      return new Target(owner, slot.queue(), slot.key());
    }
  }

  /// Returns all nodes of the cluster except this node.
  List<NodeId> others();

  /// Executes a command in a partition of another node.
  ///
  /// @throws IllegalArgumentException if commands of that kind are not sent between nodes
  <R> Outcome<R> execute(Target target, Command<R> command, long deadline);
}
