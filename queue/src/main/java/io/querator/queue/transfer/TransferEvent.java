package io.querator.queue.transfer;

import io.querator.queue.CronRun;
import io.querator.queue.Outcome;
import io.querator.queue.model.Admission;
import io.querator.queue.model.Transfer;
import io.querator.queue.model.TransferTarget;
import io.querator.storage.PartitionKey;
import io.querator.storage.item.ItemHead;
import io.querator.storage.state.BatchDecision;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What a background task has found out about the rows of a [TransferLane]. The partition loop
/// applies it in its next turn, in [OutgoingTransfers].
public sealed interface TransferEvent {
  /// The next rows of a lane have been read.
  ///
  /// @param last whether there were no further rows
  /// @param rangeGeneration that of the partition's memory when the task began
  record Loaded(List<ItemHead> rows, boolean last, long rangeGeneration) implements TransferEvent {}

  /// The task has thrown an exception.
  record Failed() implements TransferEvent {}

  /// These rows can be sent to one partition as a batch.
  record Routed(
      String queue,
      PartitionKey partition,
      @Nullable Admission admission,
      List<ItemHead> rows,
      List<Transfer> transfers)
      implements TransferEvent {}

  /// The target has answered an offer, or has failed to.
  record Answered(TransferTargets.Offer offer, Outcome<BatchDecision> outcome)
      implements TransferEvent {}

  /// The next rows, up to `position`, wait for a queue that has failed earlier in this pass.
  record Blocked(long position) implements TransferEvent {}

  /// A row must wait for an open batch, because it is in that batch, has the same target partition,
  /// or follows a waiting row of its tenant or group.
  record Held(long position, OutgoingRow.Sequence sequence) implements TransferEvent {}

  /// A single row cannot be sent: the target's database rejects it, or it is no longer stored.
  record Undeliverable(long position) implements TransferEvent {}

  /// Items cannot be sent to `queue` now.
  record Unavailable(String queue) implements TransferEvent {}

  /// The queue that `rows` were meant for does not exist.
  record NoSuchQueue(String queue, List<ItemHead> rows) implements TransferEvent {}

  /// The per-item protocol has delivered these rows.
  ///
  /// @param runs by position, the results of the cron runs among the rows
  record LegacyDelivered(TransferTarget target, List<ItemHead> rows, Map<Long, CronRun.Ended> runs)
      implements TransferEvent {}

  /// The task has called [TransferTargets#provideDeadQueue], which may or may not have succeeded.
  record DeadQueueRequested() implements TransferEvent {}
}
