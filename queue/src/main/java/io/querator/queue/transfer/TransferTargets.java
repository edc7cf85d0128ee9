package io.querator.queue.transfer;

import io.querator.queue.DropReason;
import io.querator.queue.Outcome;
import io.querator.queue.TransferCommand;
import io.querator.queue.cancel.CancelTargets;
import io.querator.queue.model.Admission;
import io.querator.queue.model.Transfer;
import io.querator.queue.model.TransferTarget;
import io.querator.queue.transfer.legacy.LegacyTransfers;
import io.querator.storage.PartitionKey;
import io.querator.storage.state.BatchDecision;
import io.querator.storage.state.TransferSender;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// How a partition reaches the partitions that it transfers items to, on this node or another.
/// Implementations are thread-safe.
public interface TransferTargets extends CancelTargets {
  /// Whether new rows are sent in numbered batches. Only tests return false, to store rows as the
  /// per-item protocol did.
  default boolean startsBatches() {
    return true;
  }

  /// Whether every node of the cluster runs this release. Must not block.
  default boolean allNodesAreNew() {
    return true;
  }

  /// Whether the sender's partition still exists, as far as this node knows. Must not block.
  boolean exists(TransferSender sender);

  /// Chooses a partition of `queue` for each item. Blocks.
  Routing route(String queue, List<Transfer> transfers);

  /// Like [#route], but must not block. The queue counts as unavailable if a partition would have
  /// to be asked, which is the case for a while after the number of partitions has changed.
  default Routing routeAtOnce(String queue, List<Transfer> transfers) {
    return new Routing.Unavailable();
  }

  /// Finds out whether follow-ups or reports can be sent to a queue. May block.
  ///
  /// @param anchor see [io.querator.storage.item.ItemChain.Send#anchor]
  default Availability availability(String queue, PartitionKey anchor) {
    return Availability.OPEN;
  }

  /// Chooses the partition for a subscription's next copies. Must not block.
  ///
  /// @return the partition's index, or -1 if the queue does not accept copies now
  default int partitionForCopies(String queue, PartitionKey anchor) {
    return 0;
  }

  /// Whether an item for `target` that has no tenant or group goes to `partition`, and its queue
  /// accepts it now. False if that is not known. Must not block.
  default boolean leadsTo(TransferTarget target, PartitionKey anchor, PartitionKey partition) {
    return false;
  }

  /// Whether a queue is paused for producers, as far as this node knows. Must not block.
  default boolean isPaused(String queue) {
    return false;
  }

  /// Gives a queue that has dead items its default dead-letter queue, if that is possible now. The
  /// queue's partitions then get new settings. Blocks.
  default void provideDeadQueue(String queue) {}

  /// Sends each offer once, and waits for the outcomes. [Outcome.Reason#DELETED] means that the
  /// target partition is gone for certain.
  ///
  /// @return the outcomes, in the order of `offers`
  List<Outcome<BatchDecision>> send(List<Offer> offers);

  /// Delivers the rows that come before the partition's [TransferStart].
  LegacyTransfers legacy();

  /// Reports items that were deleted because their queue deletes dead items. Must not block.
  void dropped(PartitionKey partition, Map<DropReason, Integer> counts);

  /// The result of [#availability].
  enum Availability {
    OPEN,

    /// The queue is paused for produce.
    PAUSED,

    /// The queue, or the anchor, certainly does not exist.
    GONE,

    UNKNOWN
  }

  /// The result of [#route].
  sealed interface Routing {
    /// @param routes at most one for each partition. Every item is in exactly one route
    record Found(List<Route> routes) implements Routing {}

    /// The queue does not exist for certain.
    record NoSuchQueue() implements Routing {}

    /// The partitions cannot be determined now.
    record Unavailable() implements Routing {}
  }

  /// The items that go to one partition.
  ///
  /// @param items their indexes in the list that was routed, in ascending order
  /// @param admission null if none of these items has a tenant or group
  record Route(PartitionKey partition, List<Integer> items, @Nullable Admission admission) {}

  /// A command for one partition of `queue`.
  record Offer(String queue, PartitionKey partition, TransferCommand.Accept command) {}
}
