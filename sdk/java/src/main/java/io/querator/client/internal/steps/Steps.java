package io.querator.client.internal.steps;

import io.querator.client.internal.base.Log;
import io.querator.client.internal.base.Throwables;
import io.querator.client.internal.steps.Records.Key;
import io.querator.client.internal.steps.Scope.Use;
import io.querator.client.internal.values.ValueChange;
import io.querator.client.internal.worker.Interrupts;
import io.querator.client.message.Checkpoint;
import io.querator.client.work.Cancellation;
import io.querator.client.work.Loop;
import io.querator.client.work.Reject;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/// Runs the steps of one [Attempt], or returns their stored outcomes. Thread-safe.
///
/// Every attempt runs the handler from its first line. A step claims its name, and looks it up in
/// the job's checkpoints ([Records]). A stored outcome is returned or thrown at once. Otherwise the
/// step runs, its outcome is stored, and only then does the handler get it, decoded from the stored
/// text. The first run and a replay therefore see the same thing, and a crash repeats only the
/// steps that were running. Steps are matched by name and not by position, so they can run
/// concurrently, and a deploy can add one.
///
/// An outcome is a value or a [Reject]. Any other error is not replayed, so no step may follow from
/// it. For example, `reserve` is stored, `charge` times out, and the handler catches that and calls
/// `invoice`. That call is refused, and the next attempt replays `reserve` and runs `charge` again.
/// [StepErrors] has this rule.
///
/// A wait or a failure leaves the handler as an exception, which the handler could catch. The
/// ending is therefore recorded in the [Attempt] first, and [Attempt#supervise] applies it after
/// the running steps have ended.
///
/// A replay skips everything inside a stored step or a finished round. So a step's value is not
/// stored if an inner step has failed, and a loop advances only after its round has ended. A pool's
/// thread does not show for which step it works, so [StraySteps] and [UnreadRejections] look for
/// what has gone wrong on other threads.
public record Steps(
    Attempt attempt,
    Records records,
    StepErrors errors,
    FailedSteps failed,
    StraySteps strays,
    UnreadRejections rejections,
    UnreachedSteps unreached,
    AcceptedSignals signals) {
  public <R> R once(Step<R> step, Callable<?> code) throws Exception {
    strays.called(step);
    try {
      begin(step);
      return finish(step, code);
    } finally {
      strays.ended(step);
    }
  }

  /// Claims a step's name, and throws the error that [FailedRecords] has for this call.
  void begin(Step<?> step) throws Exception {
    checkNotCancelled(step);
    claim(step.scope(), Key.ofStep(step.name()), Use.ONCE);
    rejections.called(step);
    Optional<Throwable> copy = errors.replay(step, step.scope().countCall(step.name()));
    if (copy.isPresent()) {
      step.scope().free(Key.ofStep(step.name()));
      throw Throwables.rethrow(copy.get());
    }
  }

  /// Returns the stored value of a step that has [begun][#begin], after running it if necessary.
  <R> R finish(Step<R> step, Callable<?> code) throws Exception {
    Optional<Checkpoint> found =
        records.find(step.scope().key(step.name())).or(() -> failed.finishRejection(step));
    if (found.isEmpty()) {
      return execute(step, code);
    }
    attempt.probe.replaying(step.toString());
    return read(step, found.get());
  }

  private <R> R read(Step<R> step, Checkpoint outcome) {
    records.trail.skipTo(Key.of(outcome));
    if (outcome.getRejected()) {
      throw rejections.watch(step, failed.rejection(step, outcome.getValue()));
    }
    return StoredValues.decodeEarlier(attempt, step.toString(), outcome.getValue(), step.type());
  }

  private <R> R execute(Step<R> step, Callable<?> code) throws Exception {
    StoredValues.checkType(attempt, step.toString(), step.type());
    attempt.probe.before(step.toString());
    checkNotCancelled(step);
    checkNoTransaction();
    RunningStep running = new RunningStep(attempt, step);
    int others = attempt.stepStarts(running);
    try {
      checkRoundIsOpen(step.scope(), step.name());
      signals.record();
      checkRoom(step, others);
      running.watchInterrupts();
      strays.starts(running);
      Object value;
      try {
        value = running.call(code);
      } catch (Exception | Error e) {
        checkNotInterrupted(step, running.unwound || Throwables.isUnwind(e));
        return read(
            step,
            Throwables.unwrap(Throwables.unwrapVerdict(e)) instanceof Reject reject
                ? failed.storeRejection(step, reject)
                : errors.stepThrew(running, e));
      }
      checkNotInterrupted(step, running.unwound || running.incomplete);
      if (value instanceof Loop.Next) {
        throw attempt.reject(
            step + " has returned Loop.again or Loop.done; return that from the round itself");
      }
      assert running.innerError == null : "an inner step's error is also that of its outer step";
      rejections.checkInside(running);
      R stored = StoredValues.store(attempt, step, value);
      unreached.stepStored();
      return stored;
    } finally {
      end(running);
    }
  }

  /// The attempt may close as soon as the step has ended, so a stray step is recorded first.
  private void end(RunningStep running) {
    try {
      strays.ended(running.step);
    } finally {
      attempt.stepEnded(running);
      Optional.ofNullable(running.interrupts).ifPresent(Interrupts::stopWatching);
    }
  }

  private void checkNoTransaction() {
    boolean open;
    try {
      open = attempt.inTransaction.getAsBoolean();
    } catch (RuntimeException e) {
      throw attempt.fail(e);
    }
    if (open) {
      throw attempt.reject(
          "a step runs inside a database transaction, whose rollback would undo the work of a stored step; move the transaction into the step");
    }
  }

  public void save(Scope scope, String name, @Nullable Object value) {
    // A handler may save its position after it was interrupted for a shutdown.
    boolean interrupted = Thread.interrupted();
    try {
      claim(scope, Key.ofStep(name), Use.REPEATEDLY);
      records.load();
      records.trail.reach(scope.key(name));
      checkNoTransaction();
      String json = records.encode(scope.storedName(name), value, "");
      StoredValues.check(
          attempt,
          scope.describe("saved value", name),
          ValueChange.inCheckpoint(attempt, value, json, ValueChange.typeOf(value)));
      records.write(scope.request(name).setReplace(true).setValue(json));
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  public <V> Optional<V> saved(Scope scope, String name, Class<V> type) {
    Scope owner = records.find(scope.key(name)).isPresent() ? scope : Scope.outside();
    Optional<Checkpoint> found = records.find(owner.key(name));
    if (found.isPresent() && found.get().getRejected()) {
      throw failed.rejection(new Step<>(owner, name, type, 0, type), found.get().getValue());
    }
    return found.map(saved ->
        StoredValues.decodeSaved(attempt, scope.describe("saved value", name), saved, type));
  }

  /// Begins every step, save, wait and loop.
  void claim(Scope scope, Key key, Use use) {
    unreached.callBegins();
    errors.beforeAction();
    if (attempt.isWaiting() && use == Use.ONCE && scope.isClaimed(key)) {
      attempt.warnOfRepeat(key.name());
    }
    attempt.checkNotEnded();
    checkRoundIsOpen(scope, key.name());
    if (!scope.claim(key, use)) {
      throw attempt.reject(
          "the name '%s' is used twice in one attempt; use item.loop, or add a number or an id to the name"
              .formatted(key.name()));
    }
  }

  private void checkRoundIsOpen(Scope scope, String name) {
    if (scope.ended) {
      throw attempt.reject(
          scope.describe("step", name)
              + " cannot start, because its round has ended; join a round's threads before it returns");
    }
  }

  void checkRoom(Step<?> step, int running) {
    if (records.isFull(running)) {
      throw attempt.reject(
          step
              + " cannot start, because the job's checkpoints are full; use item.loop, or store large data elsewhere");
    }
  }

  private void checkNotCancelled(Step<?> step) {
    if (attempt.cancelled.isDone()) {
      Log.aboutStep(
          attempt.cancelMessage == null
              ? "a step does not run because its attempt has ended; a retry resumes from the stored steps"
              : "a step does not run because its job is cancelled; clean up without a step, or in a failure handler",
          attempt,
          step);
      throw Attempt.unwind();
    }
  }

  /// A step that was interrupted may have returned before its work was complete.
  private void checkNotInterrupted(Step<?> step, boolean unwound) {
    if (attempt.cancelled.isDone() && attempt.cancelled.join() == Cancellation.MAX_RUNTIME) {
      Log.aboutStep(
          "a step ran past maxRuntime, so it is not stored and will run again; raise maxRuntime or divide the step",
          attempt,
          step);
    }
    if (unwound || attempt.cancelled.isDone()) {
      throw Attempt.unwind();
    }
  }
}
