package io.querator.service.catalog;

import io.querator.cluster.NodeId;
import io.querator.queue.Outcome;
import io.querator.service.routing.Peers;
import io.querator.storage.catalog.QueueRecord;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// The messages with which this node changes and deletes queues on other nodes.
public interface CataloguePeers extends Peers {
  /// Notifies the other nodes that a queue's definition has changed, and repeats that for a limited
  /// time until they have applied the change.
  ///
  /// @return for each node, whether it has confirmed the change. A node that leaves the cluster or
  ///   has no database is not waited for
  Map<NodeId, CompletableFuture<Boolean>> announce(String queue);

  /// Returns whether a remote partition is known for certain to have no items, see
  /// `PartitionSlot.checkEmpty`. An owner that does not answer counts as a move.
  Outcome<Boolean> checkEmpty(Target target, long deadline);

  /// Asks an owner to seal a queue's partitions, see [QueueSeals#seal]. If the owner does not
  /// answer within `timeout`, none of its partitions counts as sealed.
  QueueSeals.Answer seal(NodeId owner, QueueRecord queue, Duration timeout);
}
