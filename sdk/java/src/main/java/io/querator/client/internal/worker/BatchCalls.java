package io.querator.client.internal.worker;

import static io.querator.client.work.Internals.attemptOf;

import io.querator.client.internal.base.Endings;
import io.querator.client.work.Ending;
import io.querator.client.work.GiveBack;
import io.querator.client.work.Internals;
import io.querator.client.work.RetryLater;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Decides which calls a batch needs, and which outcome each of its items gets. It does no I/O, so
/// that workers and fakes share it. Used by one thread.
///
/// A call that throws is followed by one call for each half of its items. If `c` is a bad item, the
/// calls are `abcd`, `ab`, `cd`, `c` and `d`. Only `c` fails, in the call in which it is alone.
public final class BatchCalls {
  /// This many calls find one item among 1,000. More of them would hold the slot for too long.
  private static final int TIMEOUTS_MAX = 11;

  final BatchLog log = new BatchLog();

  private final Handlers handlers;
  private final @Nullable BatchRoute<?> route;
  private final List<Held> items = new ArrayList<>();

  /// The items of each call that is still to be made, with the next call first.
  private final Deque<List<Held>> pending = new ArrayDeque<>();

  private boolean begun;
  private int calls;
  private int timeouts;

  /// @param route null if the worker has no handler for the items
  public BatchCalls(Handlers handlers, @Nullable BatchRoute<?> route) {
    this.handlers = handlers;
    this.route = route;
    pending.push(items);
  }

  /// Adds an item before the first call. The item before it in its group has it as its follower.
  public void add(Held held) {
    attemptOf(held.item).joinBatch(log, handlers.rules());
    items.add(held);
  }

  public List<Held> items() {
    return items;
  }

  /// How often the handler has been called and has ended.
  int calls() {
    return calls;
  }

  /// Returns the next call, or null if the batch needs no more.
  ///
  /// @param mayStart is false for the items that are released instead
  public @Nullable BatchCall next(Predicate<Held> mayStart) {
    while (!pending.isEmpty() && timeouts < TIMEOUTS_MAX) {
      List<Held> open = new ArrayList<>(pending.pop());
      for (Held held : open) {
        if (held.outcome == null && !mayStart.test(held)) {
          giveBack(held);
        }
      }
      open.removeIf(held -> held.outcome != null || held.isJobCancelled());
      if (!open.isEmpty()) {
        if (begun) {
          // The marks, the time-out and the changed payloads of an earlier call must not reach this
          // one.
          open.forEach(held -> held.item = Internals.again(held.item, held.sent.toByteArray()));
        }
        begun = true;
        return new BatchCall(handlers, route, open);
      }
    }
    return null;
  }

  public void ended(BatchCall call, BatchCall.Result result) {
    switch (result) {
      case BatchCall.Undecodable undecodable -> {
        undecodable.failures().forEach(BatchCalls::decide);
        pending.push(call.items());
      }
      case BatchCall.Returned returned -> {
        calls++;
        for (Held held : call.items()) {
          held.trace = returned.trace();
          BatchCall.Failure mark = returned.marks().isEmpty() ? null : returned.marks().get(held);
          decide(
              held,
              mark == null ? Endings.COMPLETED : mark.ending(),
              mark == null ? null : mark.error());
        }
      }
      case BatchCall.Thrown thrown -> {
        calls++;
        call.items().forEach(held -> held.trace = thrown.trace());
        Throwable error = thrown.failure().error();
        if (error instanceof RetryLater || error instanceof GiveBack) {
          items.forEach(held -> decide(held, thrown.failure()));
        } else {
          failed(call, thrown.failure().ending(), error);
        }
      }
    }
  }

  /// Records a call that has exceeded the maximum run time, however it has ended.
  void timedOut(BatchCall call, Ending ending) {
    calls++;
    timeouts++;
    failed(call, ending, null);
  }

  private void failed(BatchCall call, Ending ending, @Nullable Throwable error) {
    List<Held> all = call.items();
    if (all.size() == 1) {
      decide(all.get(0), ending, error);
    } else {
      int half = (all.size() + 1) / 2;
      pending.push(all.subList(half, all.size()));
      pending.push(all.subList(0, half));
    }
  }

  private static void decide(Held held, BatchCall.Failure failure) {
    decide(held, failure.ending(), failure.error());
  }

  private static void decide(Held held, Ending ending, @Nullable Throwable error) {
    if (held.outcome == null) {
      held.outcome = ending;
      held.thrown = error;
      if (ending.kind() != Ending.Kind.COMPLETED) {
        attemptOf(held.item).noteHold(error);
        dropFollowers(held);
      }
    }
  }

  /// Replaces the outcome of an item that is lost, cancelled or given back, and keeps it from
  /// further calls.
  static void leaveOut(Held held, Ending ending) {
    held.outcome = ending;
    dropFollowers(held);
  }

  /// Releases an item that may not start, and the later items of its group.
  static void giveBack(Held held) {
    held.dropped = true;
    leaveOut(held, Endings.RELEASED);
  }

  /// The later items of the group must run after `held` does, whatever they have achieved so far.
  private static void dropFollowers(Held held) {
    for (Held next = held.follower; next != null && !next.dropped; next = next.follower) {
      next.dropped = true;
      next.outcome = Endings.RELEASED;
      next.ending = next.ending == null ? null : Endings.RELEASED;
    }
  }

  /// Releases the items that are still open, and makes the outcome of each item its ending.
  public void conclude() {
    for (Held held : items) {
      decide(held, Endings.RELEASED, null);
      held.ending = held.outcome;
    }
  }
}
