package io.querator.queue.loop;

import io.querator.queue.transfer.TransferEvent;
import io.querator.storage.Counting.Counts;
import io.querator.storage.item.Due;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.PositionRange;
import io.querator.storage.item.StoredItem;
import io.querator.storage.state.TransferSource;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of a background task, which the task's thread posts to the loop's [Mailbox].
public sealed interface LoopMessage {
  Work work();

  /// Rows from `range` that refill the window of a priority backlog. The stored value `dueAt`
  /// encodes which priority that is.
  ///
  /// @param complete whether the range has no further rows
  record Refilled(long dueAt, PositionRange range, List<StoredItem> rows, boolean complete)
      implements LoopMessage {
    @Override
    public Work work() {
      return Work.REFILL;
    }
  }

  /// The next scheduled rows.
  ///
  /// @param to the point up to which all scheduled rows have now been read
  record DueLoaded(List<ItemHead> rows, Due to) implements LoopMessage {
    @Override
    public Work work() {
      return Work.LOAD_DUE;
    }
  }

  /// Expired rows that were found beyond the window of a priority backlog. The stored value `dueAt`
  /// encodes which priority that is.
  ///
  /// @param next the position at which the next scan starts
  /// @param more whether the next scan should start at once
  record ExpiredFound(long dueAt, List<ItemHead> rows, long next, boolean more)
      implements LoopMessage {
    @Override
    public Work work() {
      return Work.SCAN_EXPIRED;
    }
  }

  /// Rows below a low-water mark, which can be deleted.
  ///
  /// @param rest the range that remains to be scanned
  record GarbageFound(List<ItemHead> rows, PositionRange rest) implements LoopMessage {
    @Override
    public Work work() {
      return Work.SCAN_GARBAGE;
    }
  }

  /// The row counts at the time when counting began. A null count was not part of this task.
  record Counted(@Nullable Counts queued, @Nullable Counts notQueued) implements LoopMessage {
    @Override
    public Work work() {
      return Work.COUNT;
    }
  }

  /// Rows that wait to be transferred.
  ///
  /// @param complete whether there are no further rows
  record OutgoingFound(TransferSource source, List<ItemHead> rows, boolean complete)
      implements LoopMessage {
    @Override
    public Work work() {
      return Work.load(source);
    }
  }

  /// The result of one of the [TransferTasks].
  record TransferStep(TransferSource source, List<TransferEvent> events) implements LoopMessage {
    @Override
    public Work work() {
      return Work.deliver(source);
    }
  }

  /// The result of the task of one of the [io.querator.queue.transfer.TransferLanes].
  ///
  /// @param events null if the task threw an exception
  record LaneStep(long dueAt, @Nullable List<TransferEvent> events) implements LoopMessage {
    @Override
    public Work work() {
      return Work.LANES;
    }
  }

  /// The work threw an exception, and is retried after a pause.
  record Failed(Work work) implements LoopMessage {}

  /// A message with the generation of the memory that started its task. The loop drops messages
  /// from before a reload.
  ///
  /// @param rangeGeneration the [PartitionMemory#rangeGeneration] when the task started
  record Sent(long generation, long rangeGeneration, LoopMessage message) {}

  /// The kinds of background task. Except for [#LANES], at most one task of each kind runs at a
  /// time.
  enum Work {
    REFILL,
    LOAD_DUE,
    SCAN_EXPIRED,
    SCAN_GARBAGE,
    COUNT,
    LOAD_DEAD,
    DELIVER_DEAD,
    LOAD_REDRIVEN,
    DELIVER_REDRIVEN,

    /// The tasks of all lanes, several of which can run at once.
    LANES;

    static Work load(TransferSource source) {
      return switch (source) {
        case DEAD -> LOAD_DEAD;
        case REDRIVEN -> LOAD_REDRIVEN;
        case OUTGOING, REPORTS -> LANES;
      };
    }

    static Work deliver(TransferSource source) {
      return switch (source) {
        case DEAD -> DELIVER_DEAD;
        case REDRIVEN -> DELIVER_REDRIVEN;
        case OUTGOING, REPORTS -> LANES;
      };
    }
  }
}
