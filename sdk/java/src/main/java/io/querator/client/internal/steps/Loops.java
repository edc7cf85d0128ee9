package io.querator.client.internal.steps;

import static java.util.Objects.requireNonNull;

import io.querator.client.Text;
import io.querator.client.internal.base.Ranges;
import io.querator.client.internal.steps.Records.Key;
import io.querator.client.internal.values.JsonFields;
import io.querator.client.internal.values.ValueChange;
import io.querator.client.message.Checkpoint;
import io.querator.client.work.Internals;
import io.querator.client.work.Item;
import io.querator.client.work.Loop;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Runs the loops of one [Attempt], and decides to which [Scope] a call belongs. Thread-safe.
///
/// A loop has one record with its round and state. The write that advances it also discards the
/// records of the round, so a replay begins in the current round.
public final class Loops {
  private static final int NAME_BYTES_MAX = 128;

  final Scope outside = Scope.outside();

  private final Attempt attempt;
  private final Records records;
  private final StepErrors errors;
  private final Steps steps;
  private final AtomicReference<@Nullable Active> active = new AtomicReference<>();

  /// The loop that is running.
  private record Active(String name, Thread thread, Scope round) {}

  public record Definition<S, R>(String name, Class<S> state, S initial, Class<R> result) {}

  Loops(Attempt attempt, Records records, StepErrors errors, Steps steps) {
    this.attempt = attempt;
    this.records = records;
    this.errors = errors;
    this.steps = steps;
  }

  /// Returns the scope of a call on the handler's own item.
  public Scope currentScope() {
    RunningStep enclosing = RunningStep.current();
    if (enclosing != null) {
      return enclosing.step.scope();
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

  public <T, S, R> R run(Item<T> item, Definition<S, R> loop, Loop<T, S, R> body) throws Exception {
    String name = Key.ofStep(loop.name()).name();
    Ranges.check("the bytes in a loop's name", Text.utf8Bytes(name), 1, NAME_BYTES_MAX);
    enter(name);
    try {
      steps.claim(outside, Key.ofStep(name), Scope.Use.ONCE);
      String what = outside.describe("loop", name);
      Checkpoint stored =
          records.find(Key.ofStep(Scope.LOOP_PREFIX + name)).orElseGet(() -> start(what, loop));
      while (!stored.getFinished()) {
        Scope round = Scope.currentRoundOf(stored);
        active.set(new Active(name, Thread.currentThread(), round));
        JsonFields.Read<S> state = read(what, stored, loop.state());
        String carried = carriedFields(what, stored, state);
        Loop.Next<S, R> next =
            requireNonNull(
                body.run(Internals.inRound(item, round), state.value()),
                "a round must return Loop.again or Loop.done");
        endRound(round);
        steps.unreached().roundEnds(stored);
        Class<?> type = Internals.isLast(next) ? loop.result() : loop.state();
        String json =
            encode(loop, Internals.valueOf(next), type, type == loop.state() ? carried : "");
        assert round.ended : "a round's records are needed until it has ended";
        stored = advance(stored, Internals.isLast(next), json);
      }
      JsonFields.Read<R> result = read(what, stored, loop.result());
      return records.isFresh(stored)
          ? result.value()
          : StoredValues.withoutUnknown(attempt, what, result);
    } finally {
      active.set(null);
    }
  }

  private <V> JsonFields.Read<V> read(String what, Checkpoint stored, Class<V> type) {
    return StoredValues.read(attempt, what, stored.getValue(), type, records.isFresh(stored));
  }

  /// Returns the fields that newer code has added at the top of the state, which must survive this
  /// round. If the state also lacks a field, one was probably renamed, and would be read as null.
  private String carriedFields(String what, Checkpoint stored, JsonFields.Read<?> state) {
    Unreadable unreadable = attempt.workflow().unreadable();
    List<String> names = new ArrayList<>();
    for (List<String> path : state.unknown()) {
      if (path.size() == 1 && stored.getValue().startsWith("{")) {
        names.add(path.get(0));
      } else {
        throw unreadable.reportUnknown(what, String.join(".", path));
      }
    }
    if (names.isEmpty()) {
      return "";
    }
    Optional<String> missing =
        attempt.rules.json().fields.firstMissing(stored.getValue(), state.value());
    if (missing.isPresent()) {
      throw unreadable.report(
          what,
          "the field '%s' is unknown, and '%s' is missing".formatted(names.get(0), missing.get()));
    }
    return JsonFields.select(stored.getValue(), names);
  }

  private String encode(
      Definition<?, ?> loop, @Nullable Object value, Class<?> type, String carried) {
    String json = records.encode(Scope.LOOP_PREFIX + loop.name(), value, carried);
    StoredValues.check(
        attempt,
        "the value of " + outside.describe("loop", loop.name()),
        ValueChange.inCheckpoint(attempt, value, json, type));
    return json;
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
    StoredValues.checkType(attempt, what, loop.state());
    StoredValues.checkType(attempt, what, loop.result());
    return records.write(
        outside
            .request(Scope.LOOP_PREFIX + loop.name())
            .setRound(1)
            .setValue(encode(loop, loop.initial(), loop.state(), "")));
  }

  private void endRound(Scope round) throws InterruptedException {
    // The attempt's lock keeps another step from starting in between.
    synchronized (attempt) {
      attempt.awaitSteps(running -> running.step.scope().equals(round));
      if (attempt.isHalted()) {
        errors.beforeAction();
      }
      if (attempt.isBroken() || attempt.isHalted() || attempt.isWaiting()) {
        throw Attempt.unwind();
      }
      round.ended = true;
    }
    steps.strays().checkNoneSkipped(round);
    steps.rejections().check(round);
  }

  private Checkpoint advance(Checkpoint loop, boolean finished, String json) {
    Checkpoint advanced =
        records.write(
            outside
                .request(loop.getName())
                .setRound(loop.getRound() + 1)
                .setFinished(finished)
                .setValue(json));
    records.dropRound(loop.getName());
    return advanced;
  }
}
