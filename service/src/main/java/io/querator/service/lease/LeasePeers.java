package io.querator.service.lease;

import io.querator.cluster.NodeId;
import io.querator.queue.waiting.LeaseAnswer;
import io.querator.queue.waiting.Waiter;
import io.querator.service.routing.Peers;
import io.querator.storage.PartitionKey;
import java.util.List;
import java.util.UUID;

/// The messages about lease requests that this node sends to other nodes.
public interface LeasePeers extends Peers {
  /// One uninterrupted period in which a node is a member of the cluster.
  ///
  /// @param process changes when the node restarts
  /// @param since changes when the node rejoins after it was considered dead
  record Stay(UUID process, long since) {}

  /// Returns the current [Stay] of this node and of `other`. A node that is not known to be a
  /// member is left out.
  List<Stay> stays(NodeId other);

  /// Reports that a client is leasing from a queue on this node. For a while afterwards, this node
  /// keeps itself informed about the queue's ready items on other nodes.
  void notifyLeasing(String queue);

  /// Leases the items that are ready in a remote partition, without waiting for more.
  LeaseAnswer lease(Target target, Waiter waiter, long deadline, ForwardedLeases.Request request);

  /// Withdraws a request whose answer has not arrived; see [ForwardedLeases].
  ///
  /// @return false if the withdrawal must be repeated
  boolean withdraw(NodeId node, long number);

  /// Registers a lease request that waits on this node.
  ///
  /// @param registrar the node that owns the queue's first partition
  /// @return `NO` if the same client has an earlier request waiting on another node
  Answer register(NodeId registrar, WaitingCall call);

  /// Another node's answer to a yes-or-no question.
  enum Answer {
    YES,
    NO,
    /// The node could not be asked.
    UNKNOWN
  }

  /// Removes the registration of a lease request that has stopped waiting.
  void unregister(NodeId registrar, WaitingCall call);

  /// Asks whether `call` may wait although its client may have a request on `holder`. The answer is
  /// `YES` if that node has left the cluster. See [WaiterRegistrations#yields].
  Answer yields(NodeId holder, WaitingCall call);

  /// Reports that lease requests wait for a queue on this node, so that the other nodes send hints
  /// when they have ready items.
  void notifyWaiting(String queue);

  /// Notifies a node with waiting lease requests that a partition on this node has ready items, and
  /// waits until that node has leased what it needs.
  ///
  /// @param ready a lower bound for the number of ready items
  Hinted hint(NodeId waiting, String queue, PartitionKey partition, int ready);

  /// The result of a hint.
  enum Hinted {
    /// The node leased some items.
    TOOK,
    /// The node has waiting requests, but the items were already gone.
    NOTHING,
    /// The node no longer has waiting requests.
    NOBODY
  }
}
