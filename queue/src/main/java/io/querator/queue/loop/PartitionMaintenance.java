package io.querator.queue.loop;

import io.querator.queue.Command;
import io.querator.queue.ControlCommand;
import io.querator.queue.PartitionContext;
import io.querator.queue.QueueSettings;
import io.querator.queue.RemovalCommand;
import io.querator.queue.TransferCommand;
import io.querator.queue.memory.PartitionMemory;
import io.querator.queue.turn.Turn;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionStore;
import java.util.List;

/// The housekeeping of a partition: starts [BackgroundTasks] and applies their results, advances
/// the low-water mark, and deletes old idempotency keys. Owned by the partition loop.
public final class PartitionMaintenance {
  /// The low-water mark is advanced after this many deleted rows, or after the time below.
  private static final long LOW_WATER_REMOVALS = 100_000;

  private static final long LOW_WATER_MICROS = 10_000_000;

  /// The deletion of rows below the low-water mark starts after a random delay of one to two times
  /// this value, so that it does not slow down a node that opens thousands of partitions.
  private static final int GARBAGE_DELAY_MICROS = 30_000_000;

  private static final long PRUNE_MICROS = 60_000_000;

  /// A partition without keys deletes its superseded low-water marks after writing this many.
  private static final int PRUNE_MARKS = 100;

  private final PartitionStore store;
  private final PartitionContext context;
  private final BackgroundTasks background;
  private long removalsSinceMark;
  private long markedAt;
  private boolean hasKeys;
  private long prunedAt;
  private int marksSincePrune;

  PartitionMaintenance(PartitionStore store, PartitionContext context, Mailbox mailbox) {
    this.store = store;
    this.context = context;
    background = new BackgroundTasks(store, context, mailbox);
  }

  /// Resets the housekeeping after the memory has been loaded.
  void restart(PartitionMemory memory, long now) {
    markedAt = now;
    long garbageAt = now + GARBAGE_DELAY_MICROS + context.random().nextInt(GARBAGE_DELAY_MICROS);
    background.restart(memory, garbageAt);
  }

  /// Returns when the next background task is due, or [Long#MAX_VALUE].
  long nextBegin(PartitionMemory memory, QueueSettings settings) {
    return background.nextBegin(memory, settings);
  }

  /// Returns when the partition next looks for expired items or leases, or [Long#MAX_VALUE].
  long nextExpiryCheck(PartitionMemory memory) {
    long cached = Math.min(memory.backlogs.expiresNotBefore(), memory.leases.firstExpiry());
    long subqueues = memory.hasFlow() ? memory.flow().expiry.nextStep() : Long.MAX_VALUE;
    return Math.min(cached, Math.min(subqueues, background.nextExpiryScan(memory)));
  }

  /// Starts the background tasks that are due. Called after each turn.
  void begin(PartitionMemory memory, QueueSettings settings, long now) {
    background.begin(memory, settings, now);
    if ((hasKeys || marksSincePrune >= PRUNE_MARKS) && now - prunedAt > PRUNE_MICROS) {
      marksSincePrune = 0;
      prunedAt = now;
      Opened at = memory.opened();
      int before = memory.firstKeyMinute(now) - 1;
      context.background().execute(() -> store.pruneKeys(at, before));
    }
  }

  /// Records that commands use keys, so that old keys must be deleted from now on.
  void keysAsked() {
    hasKeys = true;
  }

  /// Triggers the housekeeping that a command of the current turn makes necessary.
  public void decided(Command<?> command, PartitionMemory memory, long now) {
    if (command instanceof TransferCommand.WakeDead
        || command instanceof ControlCommand.Configure) {
      memory.lanes.dead.wake(now);
    }
    if (command instanceof RemovalCommand.Clear) {
      background.collectGarbage(memory, now);
    }
    if (command instanceof RemovalCommand.AwaitPurge) {
      background.hurryGarbage();
    }
  }

  // Results of background tasks

  /// Applies the results of background tasks, and drops those that are outdated.
  ///
  /// @return whether a refill of a window was dropped
  public boolean accept(List<LoopMessage.Sent> messages, Turn turn, long now) {
    boolean outdated = false;
    for (LoopMessage.Sent sent : messages) {
      if (background.accept(sent, turn.memory(), now)) {
        take(sent.message(), turn, now);
      } else {
        outdated |= sent.message() instanceof LoopMessage.Refilled;
      }
    }
    return outdated;
  }

  private void take(LoopMessage message, Turn turn, long now) {
    PartitionMemory memory = turn.memory();
    switch (message) {
      case LoopMessage.Refilled(var dueAt, var range, var rows, var complete) ->
          memory.backlogs.of(dueAt).refill(rows, range.to(), complete);
      case LoopMessage.DueLoaded(var rows, var to) ->
          memory.delayed.load(memory.withoutCleared(rows), to);
      case LoopMessage.ExpiredFound found -> {
        turn.time().expireBeyond(found.rows());
        if (!turn.changes().isFull()) { // Otherwise the same scan runs again.
          background.scannedExpired(found, now);
        }
      }
      case LoopMessage.GarbageFound(var rows, var rest) -> {
        turn.time().removeGarbage(rows);
        if (!turn.changes().isFull()) {
          background.scannedGarbage(rest, memory);
        }
      }
      case LoopMessage.Counted(var queued, var notQueued) -> {
        if (queued != null) {
          memory.counts.counted(queued.items(), queued.createdSumMillis());
        }
        if (notQueued != null) {
          memory.counts.countedScheduled(notQueued.items(), notQueued.retrying());
        }
      }
      case LoopMessage.LaneStep(var dueAt, var events) -> turn.transfers().apply(dueAt, events);
      case LoopMessage.CancellationsSent(var progress) ->
          memory.cancels.outgoing.apply(progress, turn.changes(), now);
      case LoopMessage.Failed _ -> throw new IllegalStateException("a failed work is not accepted");
    }
  }

  // Low-water marks

  /// Advances the low-water mark if that is due and the turn needs a commit anyway.
  public void markLowWater(Turn turn, long now) {
    boolean due =
        removalsSinceMark >= LOW_WATER_REMOVALS
            || (removalsSinceMark > 0 && now - markedAt >= LOW_WATER_MICROS);
    if (due && !turn.changes().isEmpty()) {
      turn.lowWater(turn.memory().raiseLowWater());
      removalsSinceMark = 0;
      marksSincePrune++;
      markedAt = now;
    }
  }

  void removed(int rows) {
    removalsSinceMark += rows;
  }
}
