package io.querator.queue.loop;

import io.querator.queue.cancel.OutgoingCancellations;
import io.querator.queue.transfer.TransferEvent;
import io.querator.storage.Counting.Counts;
import io.querator.storage.item.Due;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.PositionRange;
import io.querator.storage.item.StoredItem;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of a background task, which the task's thread posts to the loop's [Mailbox].
public sealed interface LoopMessage {
  /// Rows from `range` that refill the window of a priority backlog. The stored value `dueAt`
  /// encodes which priority that is.
  ///
  /// @param complete whether the range has no further rows
  record Refilled(long dueAt, PositionRange range, List<StoredItem> rows, boolean complete)
      implements LoopMessage {}

  /// The next scheduled rows.
  ///
  /// @param to the point up to which all scheduled rows have now been read
  record DueLoaded(List<ItemHead> rows, Due to) implements LoopMessage {}

  /// Expired rows that were found beyond the window of a priority backlog. The stored value `dueAt`
  /// encodes which priority that is.
  ///
  /// @param range the range of which the scan has read the first rows
  /// @param firstExpiry the earliest stored expiry time of the rows that were read
  /// @param next the position at which the next scan starts
  /// @param more whether the next scan should start at once
  record ExpiredFound(
      long dueAt,
      PositionRange range,
      List<ItemHead> rows,
      long firstExpiry,
      long next,
      boolean more)
      implements LoopMessage {}

  /// Rows below a low-water mark, which can be deleted.
  ///
  /// @param rest the range that remains to be scanned
  record GarbageFound(List<ItemHead> rows, PositionRange rest) implements LoopMessage {}

  /// The row counts at the time when counting began. A null count was not part of this task.
  record Counted(@Nullable Counts queued, @Nullable Counts notQueued) implements LoopMessage {}

  /// The result of the task of one of the [io.querator.queue.transfer.TransferLanes].
  record LaneStep(long dueAt, List<TransferEvent> events) implements LoopMessage {}

  /// The result of sending cancellations to the partitions of parts.
  record CancellationsSent(OutgoingCancellations.Progress progress) implements LoopMessage {}

  /// The work threw an exception, and is retried after a pause.
  record Failed() implements LoopMessage {}

  /// A message with the generation of the memory that started its task. The loop drops messages
  /// from before a reload.
  ///
  /// @param rangeGeneration the [PartitionMemory#rangeGeneration] when the task started
  /// @param work null for the task of a lane
  record Sent(long generation, long rangeGeneration, @Nullable Work work, LoopMessage message) {}

  /// The kinds of background task besides transfers. At most one task of each kind runs at a time.
  enum Work {
    REFILL,
    LOAD_DUE,
    SCAN_EXPIRED,
    SCAN_GARBAGE,
    SEND_CANCELLATIONS,
    RETRY_CANCELLATIONS,
    COUNT
  }
}
