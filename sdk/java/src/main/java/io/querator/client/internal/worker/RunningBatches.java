package io.querator.client.internal.worker;

import static io.querator.client.work.Internals.attemptOf;
import static java.util.Objects.requireNonNull;

import io.querator.client.internal.base.Endings;
import io.querator.client.internal.base.Log;
import io.querator.client.internal.transport.Queues;
import io.querator.client.work.Cancellation;
import io.querator.client.work.Ending;
import io.querator.client.work.Verdict;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Runs the calls of the batches that have a slot, one after another, and cancels or abandons them.
/// Owned by the [WorkLoop].
final class RunningBatches {
  private final Mailbox mailbox;
  private final Queues queues;
  private final WorkerSettings settings;
  private final BatchLoop loop;
  private final StuckHandlers stuck;
  private final Map<LeasedBatch, Running> running = new LinkedHashMap<>();

  /// The jobs and groups of the running calls, except for those of [#unlisted].
  private final Map<Exclusive, Held> inCalls = new HashMap<>();

  /// The running calls during which no item has arrived, so that nobody has needed their jobs.
  private final Set<Running> unlisted = new LinkedHashSet<>();

  /// Whether the grace period of a stop has ended.
  private boolean stopped;

  /// A call that has not returned.
  private static final class Running {
    final LeasedBatch batch;
    final BatchCall call;
    final Mailbox.Errand handler;
    final long startedAt;

    /// The number of its items that are neither lost nor cancelled.
    int wanted;

    /// When the call exceeds its run time or, after cancellation, when the worker abandons it.
    long overdueAt = Mailbox.NEVER;

    /// Why the call will be abandoned at [#overdueAt].
    @Nullable Cancellation abandonFor;

    Running(LeasedBatch batch, BatchCall call, Mailbox.Errand handler, long startedAt) {
      this.batch = batch;
      this.call = call;
      this.handler = handler;
      this.startedAt = startedAt;
      this.wanted = call.items().size();
    }
  }

  RunningBatches(Mailbox mailbox, Queues queues, WorkerSettings settings, BatchLoop loop) {
    this.mailbox = mailbox;
    this.queues = queues;
    this.settings = settings;
    this.loop = loop;
    this.stuck = new StuckHandlers(mailbox, settings);
  }

  /// Starts the next call of a batch, or ends the batch if it needs none.
  void proceed(LeasedBatch batch) {
    BatchCall call = stopped ? null : batch.calls.next(loop::mayStart);
    if (call == null) {
      loop.end(batch);
      return;
    }
    Running started =
        new Running(batch, call, mailbox.run(() -> handle(batch, call)), mailbox.now());
    started.overdueAt = mailbox.wakeAfter(settings.patience().overdueAfter());
    running.put(batch, started);
    batch.inCall = true;
    unlisted.add(started);
    for (Held held : call.items()) {
      held.handler = started.handler;
    }
  }

  /// Runs on the handler's thread, and returns the action with which the loop records the result.
  private Runnable handle(LeasedBatch batch, BatchCall call) {
    BatchCall.Result result = call.run(queues.of(batch.queue).telemetry(), settings.stackTraces());
    if (result instanceof BatchCall.Thrown thrown
        && !(thrown.failure().error() instanceof Verdict)
        && call.items().stream().anyMatch(held -> held.item.cancellation().isEmpty())
        && batch.calls.log.traces(thrown.failure().error())) {
      Log.handlerFailed(call.items(), thrown.failure().error());
    }
    return () -> returned(requireNonNull(running.remove(batch)), result);
  }

  private void returned(Running one, BatchCall.Result result) {
    one.batch.inCall = false;
    stuck.ended(one.handler);
    boolean listed = !unlisted.remove(one);
    for (Held held : one.call.items()) {
      held.handler = null;
      if (listed) {
        inCalls.remove(Exclusive.of(held.item), held);
      }
    }
    if (one.batch.ended) {
      loop.retireIfDone(one.batch);
      return;
    }
    if (one.abandonFor == null) {
      one.batch.calls.ended(one.call, result);
      loop.beginHolds(one.batch.items());
    } else if (one.abandonFor == Cancellation.MAX_RUNTIME) {
      one.batch.calls.timedOut(one.call, settings.patience().after(Cancellation.MAX_RUNTIME));
    }
    proceed(one.batch);
  }

  /// Whether a running call has an earlier delivery of this item's job, or an item of its group.
  boolean blocks(Held held) {
    return blockerOf(held) != null;
  }

  private @Nullable Held blockerOf(Held held) {
    if (!unlisted.isEmpty()) {
      for (Running one : unlisted) {
        one.call.items().forEach(other -> inCalls.putIfAbsent(Exclusive.of(other.item), other));
      }
      unlisted.clear();
    }
    return inCalls.isEmpty() ? null : inCalls.get(Exclusive.of(held.item));
  }

  /// Returns the ending of an item that was [blocked][#blocks]. Only a job that was alone in a call
  /// is known to be the cause, and can fail.
  Ending refuse(Held held) {
    Held blocker = blockerOf(held);
    Running one = blocker == null ? null : running.get(blocker.batch);
    return blocker == null || one == null || one.call.items().size() > 1
        ? Endings.RELEASED
        : Exclusive.refuse(held.item, blocker);
  }

  /// Cancels an item that is lost, or whose job was cancelled. Its call is interrupted once this
  /// has happened to all its items.
  void withdraw(Held held) {
    Running one = held.handler == null ? null : running.get(held.batch);
    if (one != null && held.item.cancellation().isEmpty()) {
      one.wanted--;
    }
    attemptOf(held.item).cancel(Cancellation.LEASE_LOST);
    if (one == null || one.wanted > 0) {
      return;
    }
    // A cancelled job keeps its lease until the handler returns, so that its group cannot continue.
    if (one.call.items().stream().allMatch(other -> other.settled)) {
      cancel(one, Cancellation.LEASE_LOST);
    } else {
      interrupt(one, Cancellation.LEASE_LOST);
    }
  }

  /// Cancels all calls, and starts no more.
  void cancelAll() {
    stopped = true;
    running.values().forEach(one -> cancel(one, Cancellation.STOPPING));
  }

  private void cancel(Running one, Cancellation reason) {
    if (one.abandonFor == null) {
      one.abandonFor = reason;
      one.overdueAt = mailbox.after(settings.patience().cancelTimeout());
      interrupt(one, reason);
    }
  }

  private void interrupt(Running one, Cancellation reason) {
    if (!one.handler.isInterrupted()) {
      one.call.items().forEach(held -> attemptOf(held.item).cancel(reason));
      stuck.interrupt(
          one.handler,
          one.call.items().get(0).item,
          one.startedAt,
          () -> one.abandonFor == Cancellation.LEASE_LOST);
    }
  }

  /// Warns about, cancels or abandons the calls that are overdue.
  void turn() {
    for (Running one : running.values()) {
      while (mailbox.due(one.overdueAt)) {
        one.overdueAt = Mailbox.NEVER;
        if (one.abandonFor != null) {
          abandon(one, one.abandonFor);
        } else if (settings.patience().maxRuntime() == null) {
          Log.aboutCall("handler has run for an hour", one.call.items());
        } else {
          Log.aboutCall("handler cancelled, since it has run too long", one.call.items());
          cancel(one, Cancellation.MAX_RUNTIME);
        }
      }
    }
    stuck.turn();
  }

  /// The item that has caused a call of several to hang is unknown. Their leases are left to
  /// expire, so that the node isolates them as it does after a crash.
  private void abandon(Running one, Cancellation reason) {
    if (reason == Cancellation.MAX_RUNTIME && one.call.items().size() == 1) {
      one.batch.calls.timedOut(one.call, settings.patience().after(reason));
    } else if (reason == Cancellation.MAX_RUNTIME) {
      one.call.items().forEach(loop::lose);
    }
    loop.end(one.batch);
  }

  boolean areAllStuck() {
    return stuck.areAllStuck();
  }
}
