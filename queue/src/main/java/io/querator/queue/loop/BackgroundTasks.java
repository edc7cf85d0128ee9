package io.querator.queue.loop;

import io.querator.queue.PartitionContext;
import io.querator.queue.QueueSettings;
import io.querator.queue.cancel.OutgoingCancellations;
import io.querator.queue.loop.LoopMessage.Work;
import io.querator.queue.memory.BacklogRows;
import io.querator.queue.memory.DelayedItems;
import io.querator.queue.memory.ExpiryScans;
import io.querator.queue.memory.LowWaterMarks;
import io.querator.queue.memory.PartitionMemory;
import io.querator.queue.memory.PriorityBacklog;
import io.querator.queue.transfer.TransferEvent;
import io.querator.queue.transfer.TransferLane;
import io.querator.queue.transfer.TransferTasks;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionStore;
import io.querator.storage.StorageException;
import io.querator.storage.item.Due;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.PageLimit;
import io.querator.storage.item.Position;
import io.querator.storage.item.PositionRange;
import io.querator.storage.item.StoredItem;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts the reads and deliveries that a partition needs outside of its turns. Owned by the
/// partition loop. The work runs on other threads, without access to the loop's state, and sends
/// its result back as a [LoopMessage].
final class BackgroundTasks {
  private static final long RETRY_MICROS = 500_000;

  private static final Logger log = LoggerFactory.getLogger(BackgroundTasks.class);

  private final PartitionStore store;
  private final PartitionContext context;
  private final Mailbox mailbox;
  private final Set<Work> underWay = EnumSet.noneOf(Work.class);
  private final Map<Work, Long> notBefore = new EnumMap<>(Work.class);

  private final ArrayDeque<PositionRange> garbage = new ArrayDeque<>();
  private final ExpiryScans expiry = new ExpiryScans();

  BackgroundTasks(PartitionStore store, PartitionContext context, Mailbox mailbox) {
    this.store = store;
    this.context = context;
    this.mailbox = mailbox;
  }

  /// Forgets the tasks of the previous memory after a reload.
  ///
  /// @param garbageAt when to start deleting the rows below the low-water marks, and the expired
  ///   rows beyond the windows
  void restart(PartitionMemory memory, long garbageAt) {
    underWay.clear();
    // Only the first load delays the scan, so that frequent reloads cannot prevent it.
    long scanAt = notBefore.getOrDefault(Work.SCAN_EXPIRED, garbageAt);
    notBefore.clear();
    notBefore.put(Work.SCAN_EXPIRED, scanAt);
    garbage.clear();
    expiry.clear();
    collectGarbage(memory, garbageAt);
  }

  /// Schedules the deletion of the rows below the low-water marks, starting at the time `at`.
  void collectGarbage(PartitionMemory memory, long at) {
    LowWaterMarks marks = memory.marks();
    long ready = marks.ready();
    PositionRange notReady = memory.chains.cleared.rest(marks);
    garbage.clear();
    if (ready > 0) {
      garbage.add(new PositionRange(0, ready - 1));
    }
    if (!notReady.isEmpty()) {
      garbage.add(notReady);
    }
    notBefore.put(Work.SCAN_GARBAGE, at);
    memory.chains.cleared.setPurging(!garbage.isEmpty());
  }

  /// Ends the pause before the deletion that [#collectGarbage] has scheduled.
  void hurryGarbage() {
    notBefore.remove(Work.SCAN_GARBAGE);
  }

  /// Marks the task that `sent` belongs to as finished.
  ///
  /// @return false if the task failed or its result is outdated
  boolean accept(LoopMessage.Sent sent, PartitionMemory memory, long now) {
    if (sent.generation() != memory.generation) {
      return false;
    }
    Work work = sent.work();
    if (work == null) {
      return true; // A lane keeps track of its own task.
    }
    underWay.remove(work);
    boolean failed = sent.message() instanceof LoopMessage.Failed;
    if (failed) {
      notBefore.put(work, now + RETRY_MICROS);
    }
    boolean isUsable =
        !failed
            && (sent.rangeGeneration() == memory.rangeGeneration()
                || isStillValid(sent.message(), memory));
    if (!isUsable && work == Work.REFILL) {
      Arrays.stream(memory.backlogs.all()).forEach(PriorityBacklog::endRefill);
    }
    return isUsable;
  }

  /// Whether a result can be used although rows outside the cache have changed. An outdated read is
  /// repeated at once, so steady deletes in a long backlog must not make every read outdated.
  private static boolean isStillValid(LoopMessage message, PartitionMemory memory) {
    return switch (message) {
      case LoopMessage.Counted _, LoopMessage.CancellationsSent _, LoopMessage.LaneStep _ -> true;
      case LoopMessage.Refilled refilled ->
          !refilled.complete() && memory.isUntouchedUpTo(refilled.rows().getLast().position());
      case LoopMessage.ExpiredFound found -> found.rows().isEmpty();
      case LoopMessage.DueLoaded _, LoopMessage.GarbageFound _, LoopMessage.Failed _ -> false;
    };
  }

  void scannedExpired(LoopMessage.ExpiredFound found, long now) {
    expiry.scanned(found, now);
  }

  void scannedGarbage(PositionRange rest, PartitionMemory memory) {
    if (!Position.isReady(garbage.removeFirst().from()) && memory.chains.isInUse()) {
      memory.chains.cleared.deletedBelow(rest.from(), memory.marks());
    }
    if (!rest.isEmpty()) {
      garbage.addFirst(rest);
    }
    memory.chains.cleared.setPurging(!garbage.isEmpty());
  }

  /// Starts every task that is needed, due and not already running.
  void begin(PartitionMemory memory, QueueSettings settings, long now) {
    for (Work work : Work.values()) {
      if (wanted(work, memory) && !underWay.contains(work) && notBefore(work, memory) <= now) {
        begin(work, memory, settings, now);
      }
    }
    if (memory.damage.holdsTransfers()) {
      return;
    }
    for (TransferLane lane : memory.lanes.begin(settings, now)) {
      runLane(lane, memory, settings);
    }
  }

  /// Returns when the next needed task is due, or [Long#MAX_VALUE].
  long nextBegin(PartitionMemory memory, QueueSettings settings) {
    long next = memory.damage.holdsTransfers() ? Long.MAX_VALUE : memory.lanes.nextBegin(settings);
    for (Work work : Work.values()) {
      if (wanted(work, memory) && !underWay.contains(work)) {
        next = Math.min(next, notBefore(work, memory));
      }
    }
    return next;
  }

  /// Returns when the rows beyond the windows are next scanned for expiry, or [Long#MAX_VALUE].
  long nextExpiryScan(PartitionMemory memory) {
    return wanted(Work.SCAN_EXPIRED, memory)
        ? notBefore(Work.SCAN_EXPIRED, memory)
        : Long.MAX_VALUE;
  }

  private long notBefore(Work work, PartitionMemory memory) {
    long time = notBefore.getOrDefault(work, Long.MIN_VALUE);
    if (work == Work.RETRY_CANCELLATIONS) {
      return Math.max(time, memory.cancels.outgoing.retryAt());
    }
    return work == Work.SCAN_EXPIRED
        ? Math.max(time, expiry.notBefore(expiry.next(memory.backlogs)))
        : time;
  }

  private boolean wanted(Work work, PartitionMemory memory) {
    return switch (work) {
      case REFILL -> memory.backlogs.toRefill() != null;
      case LOAD_DUE -> !memory.delayed.isComplete() && memory.delayed.size() == 0;
      case SCAN_EXPIRED -> memory.backlogs.hasBeyond();
      case SCAN_GARBAGE -> !garbage.isEmpty();
      case SEND_CANCELLATIONS -> memory.cancels.outgoing.hasNew();
      case RETRY_CANCELLATIONS -> memory.cancels.outgoing.hasFailed();
      case COUNT -> !memory.counts.isExact();
    };
  }

  private void begin(Work work, PartitionMemory memory, QueueSettings settings, long now) {
    Opened opened = memory.opened();
    int chunk = context.limits().chunkItems();
    switch (work) {
      case REFILL -> refill(memory);
      case LOAD_DUE -> loadDue(memory);
      case SCAN_EXPIRED -> {
        PriorityBacklog backlog = expiry.next(memory.backlogs);
        PositionRange range = expiry.range(backlog);
        BacklogRows rows = new BacklogRows(store, opened, backlog.dueAt);
        long expiredBy = memory.clock.hold().expiredBy(now);
        run(work, memory, () -> ExpiryScans.scan(rows, range, chunk, settings, expiredBy));
      }
      case SCAN_GARBAGE -> {
        PositionRange range = garbage.getFirst();
        run(work, memory, () -> scanGarbage(opened, range, chunk));
      }
      case SEND_CANCELLATIONS, RETRY_CANCELLATIONS -> {
        Supplier<OutgoingCancellations.Progress> task =
            memory.cancels.outgoing.task(
                work == Work.RETRY_CANCELLATIONS, store, opened, context.transfers());
        run(work, memory, () -> new LoopMessage.CancellationsSent(task.get()));
      }
      case COUNT -> count(memory, now);
    }
  }

  private void refill(PartitionMemory memory) {
    PriorityBacklog backlog = memory.backlogs.toRefill();
    if (backlog == null) {
      return; // Another partition has just used up the memory budget.
    }
    BacklogRows stored = new BacklogRows(store, memory.opened(), backlog.dueAt);
    PositionRange range = backlog.beyond();
    PageLimit limit = backlog.beginRefill();
    run(
        Work.REFILL,
        memory,
        () -> {
          List<StoredItem> rows = stored.items(range, limit);
          return new LoopMessage.Refilled(stored.dueAt(), range, rows, rows.isEmpty());
        });
  }

  private void loadDue(PartitionMemory memory) {
    Opened opened = memory.opened();
    Due after = memory.delayed.beginLoad();
    int max = memory.heads.delayedMax();
    run(
        Work.LOAD_DUE,
        memory,
        () -> {
          List<ItemHead> rows = store.due(opened, after, DelayedItems.END.dueAt(), max);
          boolean last = rows.size() < max;
          return new LoopMessage.DueLoaded(
              rows, last ? DelayedItems.END : DelayedItems.due(rows.getLast()));
        });
  }

  private void runLane(TransferLane lane, PartitionMemory memory, QueueSettings settings) {
    long dueAt = lane.dueAt();
    TransferTasks.Task task = new TransferTasks(store, context).next(lane, memory, settings);
    Runnable job =
        job(
            "DELIVER_" + lane.source(),
            null,
            memory,
            () -> new LoopMessage.LaneStep(dueAt, task.work().get()),
            new LoopMessage.LaneStep(dueAt, List.of(new TransferEvent.Failed())));
    // The task takes no background thread until it has its memory.
    var _ =
        task.mayStart()
            .thenAccept(allowed -> {
              if (allowed) {
                context.background().execute(job);
              }
            });
  }

  private LoopMessage scanGarbage(Opened opened, PositionRange range, int chunk) {
    List<ItemHead> rows = store.heads(opened, range, chunk);
    long next = rows.size() < chunk ? range.to() : rows.getLast().position();
    return new LoopMessage.GarbageFound(rows, new PositionRange(next + 1, range.to()));
  }

  private void count(PartitionMemory memory, long now) {
    try {
      run(Work.COUNT, memory, RowCounts.begin(store, memory)::await);
    } catch (StorageException e) {
      log.atDebug().addKeyValue("partition", memory.key()).setCause(e).log("cannot count rows yet");
      notBefore.put(Work.COUNT, now + RETRY_MICROS);
    }
  }

  private void run(Work work, PartitionMemory memory, Supplier<LoopMessage> task) {
    underWay.add(work);
    context.background().execute(job(work.name(), work, memory, task, new LoopMessage.Failed()));
  }

  /// Returns a job that runs `task` and posts its result to the mailbox.
  ///
  /// @param failure the message that is posted if `task` throws
  private Runnable job(
      String name,
      @Nullable Work work,
      PartitionMemory memory,
      Supplier<LoopMessage> task,
      LoopMessage failure) {
    long generation = memory.generation;
    long rangeGeneration = memory.rangeGeneration();
    return () -> {
      LoopMessage result = failure;
      try {
        result = task.get();
      } catch (StorageException e) {
        log.atWarn()
            .addKeyValue("partition", memory.key())
            .addKeyValue("work", name)
            .setCause(e)
            .log("background work failed");
      } catch (RuntimeException e) {
        throw new IllegalStateException(name + " of partition " + memory.key() + " failed", e);
      } finally {
        // Always post a message, or the task would count as running forever. The executor logs
        // unexpected exceptions.
        mailbox.post(new LoopMessage.Sent(generation, rangeGeneration, work, result));
      }
    };
  }
}
