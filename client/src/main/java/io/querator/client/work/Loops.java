package io.querator.client.work;

import static java.util.Objects.requireNonNull;

import io.querator.client.Text;
import io.querator.client.message.Checkpoint;
import io.querator.client.work.Records.Key;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Runs the loops of one [Attempt], and decides to which [Scope] a call belongs. Thread-safe.
///
/// A loop has one record with its round and state. The write that advances it also discards the
/// records of the round, so a replay begins in the current round.
final class Loops {
  private static final int NAME_BYTES_MAX = 128;

  private final Attempt attempt;
  private final Records records;
  private final CaughtErrors errors;
  private final Steps steps;
  private final Scope outside = Scope.outside();
  private final AtomicReference<@Nullable Active> active = new AtomicReference<>();

  /// The loop that is running.
  private record Active(String name, Thread thread, Scope round) {}

  record Definition<S, R>(String name, Class<S> state, S initial, Class<R> result) {}

  Loops(Attempt attempt, Records records, CaughtErrors errors, Steps steps) {
    this.attempt = attempt;
    this.records = records;
    this.errors = errors;
    this.steps = steps;
  }

  /// Returns the scope of a call on the handler's own item.
  Scope currentScope() {
    RunningStep enclosing = RunningStep.current();
    if (enclosing != null) {
      return enclosing.scope;
    }
    Active loop = active.get();
    if (loop == null) {
      return outside;
    }
    // The thread of a pool may work for the round, or for a branch that began before the loop.
    if (!loop.thread().equals(Thread.currentThread())) {
      throw attempt.reject(
          "another thread uses the handler's item during the loop '%s'; use the item that the round receives, and join other threads before the loop"
              .formatted(loop.name()));
    }
    return loop.round();
  }

  <T, S, R> R run(Item<T> item, Definition<S, R> loop, Loop<T, S, R> body) throws Exception {
    String name = Key.ofStep(loop.name()).name();
    Ranges.check("the bytes in a loop's name", Text.utf8Bytes(name), 1, NAME_BYTES_MAX);
    enter(name);
    try {
      steps.claim(outside, Key.ofStep(name), Scope.Use.ONCE);
      String what = outside.describe("loop", name);
      Checkpoint stored =
          records.find(Key.ofStep(Scope.LOOP_PREFIX + name)).orElseGet(() -> start(what, loop));
      while (!stored.getFinished()) {
        if (stored.getRound() > 1) {
          roundReturned();
        }
        Scope round = Scope.currentRoundOf(stored);
        active.set(new Active(name, Thread.currentThread(), round));
        S state = StoredValues.decode(attempt, what, stored.getValue(), loop.state());
        Loop.Next<S, R> next = body.run(item.in(round), state);
        stored =
            advance(
                stored, round, requireNonNull(next, "a round must return Loop.again or Loop.done"));
      }
      roundReturned();
      return StoredValues.decode(attempt, what, stored.getValue(), loop.result());
    } finally {
      active.set(null);
    }
  }

  /// A replay skips a finished round, which may have contained steps and waits.
  private void roundReturned() {
    errors.stepReturned();
    errors.waitReturned();
  }

  private void enter(String name) {
    if (RunningStep.current() != null) {
      throw attempt.reject(
          "the loop '%s' cannot start inside a step; loops cannot be nested or concurrent"
              .formatted(name));
    }
    Active other =
        active.compareAndExchange(null, new Active(name, Thread.currentThread(), outside));
    if (other != null) {
      throw attempt.reject(
          "the loop '%s' cannot start inside or beside '%s'; loops cannot be nested or concurrent"
              .formatted(name, other.name()));
    }
  }

  private Checkpoint start(String what, Definition<?, ?> loop) {
    if (!attempt.leased.getCanLoop()) {
      throw attempt.fail(new IllegalStateException("item.loop needs Querator 0.5.0 on every node"));
    }
    StoredValues.checkType(attempt, what, loop.state());
    StoredValues.checkType(attempt, what, loop.result());
    return records.write(
        outside.request(Scope.LOOP_PREFIX + loop.name()).setRound(1), loop.initial());
  }

  private Checkpoint advance(Checkpoint loop, Scope round, Loop.Next<?, ?> next)
      throws InterruptedException {
    // The attempt's lock keeps another step from starting in between.
    synchronized (attempt) {
      attempt.awaitSteps(step -> step.scope.equals(round));
      if (attempt.isBroken() || attempt.isWaiting()) {
        throw Attempt.unwind();
      }
      round.ended = true;
    }
    errors.forget(round);
    Checkpoint advanced =
        records.write(
            outside
                .request(loop.getName())
                .setRound(loop.getRound() + 1)
                .setFinished(next.finished),
            next.value);
    records.dropRound(loop.getName());
    return advanced;
  }
}
