package io.querator.client.internal.steps;

import static java.util.Objects.requireNonNullElse;

import io.querator.client.internal.base.Log;
import io.querator.client.internal.base.Throwables;
import io.querator.client.message.Checkpoint;
import io.querator.client.work.GiveBack;
import io.querator.client.work.Internals;
import io.querator.client.work.Reject;
import io.querator.client.work.Verdict;
import java.time.Duration;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Makes a step's error end the [Attempt], whatever the handler catches. The handler can recover
/// only from a stored [Reject].
///
/// The error of a step without `attempts` fails the attempt as the handler's own error would. The
/// error of a step with `attempts` gives the job back, until the last error becomes a rejection.
///
/// Thread-safe.
final class StepErrors {
  private final Attempt attempt;
  private final FailedSteps failedSteps;
  private final FailedRecords failedRecords;
  private final Queue<Failure> failures = new ConcurrentLinkedQueue<>();

  /// The longest delay that a step with `attempts` has asked for.
  private final AtomicReference<@Nullable Duration> backOff = new AtomicReference<>();

  private final AtomicBoolean recorded = new AtomicBoolean();
  private volatile boolean continued;

  /// A step whose error the handler has caught in vain.
  private volatile @Nullable Step<?> caught;

  /// The error of an outermost step without `attempts`.
  private record Failure(RunningStep running, Throwable error) {}

  StepErrors(Attempt attempt, FailedSteps failedSteps, FailedRecords failedRecords) {
    this.attempt = attempt;
    this.failedSteps = failedSteps;
    this.failedRecords = failedRecords;
  }

  /// See [FailedRecords#replay].
  Optional<Throwable> replay(Step<?> step, int call) {
    return failedRecords.replay(step, call);
  }

  /// The handler has called a step, save, wait or loop.
  void beforeAction() {
    RunningStep enclosing = RunningStep.current();
    if (enclosing != null) {
      if (enclosing.innerError != null) {
        throw new Attempt.Unwind();
      }
      return;
    }
    boolean onHandlerThread = Attempt.current().isPresent();
    if (!attempt.isHalted()) {
      // After Future.cancel, the handler is usually here before the step has noticed its interrupt.
      attempt
          .findSteps(RunningStep::wasCancelled)
          .forEach(
              running -> end(running, new CancellationException(running.step + " was cancelled")));
    }
    for (Failure failure : failures) {
      if (onHandlerThread || failure.running().thread.equals(Thread.currentThread())) {
        continued = true;
      }
    }
  }

  /// Handles what a step has thrown, other than a [Reject]. Returns the step's stored rejection, or
  /// throws.
  Checkpoint stepThrew(RunningStep running, Throwable error) {
    if (running.step.attempts() > 0) {
      return countError(running, Throwables.normalize(Throwables.unwrapVerdict(error)));
    }
    if (running.outer == null) {
      end(running, error);
    } else {
      running.outer.innerError = error;
    }
    throw Throwables.rethrow(error);
  }

  private void end(RunningStep running, Throwable error) {
    failures.add(new Failure(running, error));
    attempt.halt();
  }

  private Checkpoint countError(RunningStep running, Throwable error) {
    Step<?> step = running.step;

    // An inner step on another thread looked like an outermost one, and has halted the attempt.
    if (failures.removeIf(
        inner ->
            running.equals(inner.running().creator)
                || Throwables.causes(error).anyMatch(inner.error()::equals))) {
      giveBack(Duration.ZERO);
    }
    Duration asked = error instanceof Verdict verdict ? Internals.endingOf(verdict).delay() : null;
    if (error instanceof GiveBack) {
      attempt.noteHold(error);
      giveBack(requireNonNullElse(asked, Duration.ZERO));
      throw Attempt.unwind();
    }
    int count = failedSteps.count(step) + 1;
    Log.stepFailed(attempt, step, count, error);
    if (count >= step.attempts()) {
      return failedSteps.storeLastError(step, count, error);
    }
    // No other step may start while the error is being stored.
    giveBack(Duration.ZERO);
    failedSteps.storeCount(step, count, error);
    giveBack(
        asked != null ? asked : attempt.store.times().backOff(count, ThreadLocalRandom.current()));
    throw Attempt.unwind();
  }

  private void giveBack(Duration delay) {
    backOff.updateAndGet(other -> other == null || other.compareTo(delay) < 0 ? delay : other);
    attempt.halt();
  }

  /// Stores what the next attempt has to know. It is called again after each layer of middleware.
  ///
  /// @param thrown null if the handler has returned
  void conclude(@Nullable Throwable thrown) {
    if (thrown != null) {
      failedRecords.rejectIfEscaped(thrown);
    }
    if (failures.isEmpty() || recorded.getAndSet(true)) {
      return;
    }
    for (Failure failure : failures) {
      Step<?> step = failure.running().step;
      boolean ignored = continued || thrown == null || failure.running().caughtInnerError;
      if (ignored) {
        caught = step;
        Log.aboutStep(
            "the handler tried to continue after a step failed, but a step's error ends the attempt; to recover, give the step attempts and catch Reject",
            attempt,
            step);
      }
      if (Throwables.verdictIn(failure.error()).isEmpty()) {
        if (!ignored) {
          Log.aboutStep("the attempt ends with the error of a step", attempt, step);
        }
        failedSteps.noteError(step, failure.error(), ignored);
      }
    }
  }

  /// Explains, in the job's error, why the handler's fallback has not run.
  Optional<String> note() {
    return Optional.ofNullable(caught)
        .map(step ->
            "a step's error ends the attempt, but the handler caught that of %s and tried to continue. To recover, give that step attempts and catch Reject."
                .formatted(step));
  }

  /// Returns what ends the attempt, given what the handler has thrown.
  @Nullable Throwable outcome(@Nullable Throwable thrown) {
    Failure first = failures.peek();
    if (first == null) {
      Duration delay = backOff.get();
      return delay == null ? thrown : new GiveBack(delay);
    }
    return thrown == null || Throwables.isUnwind(thrown)
        ? first.error()
        : Throwables.unwrap(thrown);
  }
}
