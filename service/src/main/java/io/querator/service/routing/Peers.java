package io.querator.service.routing;

import io.querator.cluster.NodeId;
import io.querator.queue.Command;
import io.querator.queue.ItemId;
import io.querator.queue.Outcome;
import io.querator.queue.budget.Reservation;
import io.querator.queue.inspect.LeaseHolder;
import io.querator.queue.waiting.LeaseAnswer;
import io.querator.queue.waiting.Waiter;
import io.querator.service.catalog.QueueSeals;
import io.querator.service.job.Job;
import io.querator.service.job.JobQuery;
import io.querator.service.join.PartSearch;
import io.querator.service.lease.ForwardedLeases;
import io.querator.service.lease.WaitingCall;
import io.querator.service.stats.NodeReport;
import io.querator.service.stats.QueueActivity;
import io.querator.service.stats.QueueStats;
import io.querator.service.stats.StorageTrouble;
import io.querator.service.stats.WorkHistory;
import io.querator.storage.PartitionKey;
import io.querator.storage.catalog.QueueRecord;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/// The messages about queues that this node sends to other nodes. Thread-safe. Methods that return
/// a result block, unless the result is a future. A call to a node that no longer owns the
/// partition fails with [io.querator.queue.Outcome.Reason#MOVED].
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

  /// One uninterrupted period in which a node is a member of the cluster.
  ///
  /// @param process changes when the node restarts
  /// @param since changes when the node rejoins after it was considered dead
  record Stay(UUID process, long since) {}

  /// Returns the current [Stay] of this node and of `other`. A node that is not known to be a
  /// member is left out.
  List<Stay> stays(NodeId other);

  /// Notifies the other nodes that a queue's definition has changed, and repeats that for a limited
  /// time until they have applied the change.
  ///
  /// @return for each node, whether it has confirmed the change. A node that leaves the cluster or
  ///   has no database is not waited for
  Map<NodeId, CompletableFuture<Boolean>> announce(String queue);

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
  /// `YES` if that node has left the cluster. See
  /// [io.querator.service.lease.WaiterRegistrations#yields].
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

  /// Executes a command in a partition of another node.
  ///
  /// @throws IllegalArgumentException if commands of that kind are not sent between nodes
  <R> Outcome<R> execute(Target target, Command<R> command, long deadline);

  /// Returns another node's queue statistics, or empty if that node is unreachable or runs a
  /// version that does not provide them.
  ///
  /// @param queue the name of a queue, or an empty string for all queues
  Optional<List<QueueStats>> stats(NodeId other, String queue);

  /// Returns the clients that hold leases in a queue's partitions on another node. The list is
  /// empty if that node does not answer.
  List<LeaseHolder> holders(NodeId other, String queue);

  /// Searches a remote partition for parts. The result is incomplete if its owner does not answer.
  ///
  /// @param memory holds the result
  PartSearch.Found findParts(Target target, PartSearch search, Reservation memory, long deadline);

  /// Returns a queue's activity on another node, which is empty if that node does not answer.
  QueueActivity activity(NodeId other, String queue, WorkHistory.Reach reach);

  /// Returns the storage problems that another node included in its last statistics. Sends no
  /// message.
  List<StorageTrouble> troubles(NodeId other);

  /// Asks another node for its own findings and its load.
  ///
  /// @throws io.querator.cluster.link.PeerException if the node does not answer
  NodeReport report(NodeId other);

  /// Returns whether a remote partition is known for certain to have no items, see
  /// [PartitionSlot#checkEmpty]. An owner that does not answer counts as a move.
  Outcome<Boolean> checkEmpty(Target target, long deadline);

  /// Asks an owner to seal a queue's partitions, see [QueueSeals#seal]. If the owner does not
  /// answer within `timeout`, none of its partitions counts as sealed.
  QueueSeals.Answer seal(NodeId owner, QueueRecord queue, Duration timeout);

  /// Looks for jobs in a remote partition, see [io.querator.service.job.PartitionJobs#answer].
  Outcome<Map<ItemId, Job>> locate(NodeId owner, PartitionSlot slot, JobQuery query, long deadline);
}
