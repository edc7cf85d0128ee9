package io.querator.client.work.legacy;

import io.querator.client.message.Checkpoint;
import io.querator.client.work.GiveBack;
import io.querator.client.work.legacy.Host.StepRun;
import org.jspecify.annotations.Nullable;

/// Decides what a step's error means in the modes before 0.6. Thread-safe.
public record LegacyErrors(Host host, CaughtErrors caught) {
  /// The handler has called a step, save, wait or loop.
  public void beforeAction(boolean insideStep) {
    if (!insideStep) {
      warnIfContinued();
      caught.store();
    }
  }

  private void warnIfContinued() {
    if (!caught.areAllStored()) {
      host.warnOnce(
          "the handler continued after a step's error, so a replay may take another path; use Strictness.V0_6, give the step attempts and catch Reject");
    }
  }

  /// Returns the step's stored rejection, or throws.
  ///
  /// @param mark the [CaughtErrors#mark] from when the step started
  public Checkpoint stepThrew(StepRun step, long mark, Throwable error) {
    caught.withdrawNested(error, mark);
    if (step.attempts() > 0) {
      return countError(step, host.normalize(error));
    }
    step.freeNames();
    if (step.isNested()) {
      step.warnIfOuterStepReturns(
          "a step continued after the error of an inner step; use Strictness.V0_6, give the inner step attempts and catch Reject");
    } else {
      caught.add(step, error);
    }
    throw host.rethrow(error);
  }

  /// Stores the step as rejected if this was its last error, and otherwise fails the attempt.
  private Checkpoint countError(StepRun step, Throwable error) {
    if (error instanceof GiveBack) {
      throw host.fail(error);
    }
    int count = step.errorCount() + 1;
    if (count < step.attempts() && !host.isLastAttempt()) {
      step.storeCount(count, error);
      throw host.fail(error);
    }
    if (count < step.attempts()) {
      host.warnOnce(
          "a step is rejected before its last attempt, because its job has no attempts left; use Strictness.V0_6");
    }
    return step.storeRejection(count, error);
  }

  /// @param thrown null if the handler has returned
  public void conclude(@Nullable Throwable thrown, boolean waiting) {
    if (waiting) {
      caught.beforeWait(thrown);
    } else if (thrown != null) {
      caught.handlerThrew(thrown);
    } else {
      warnIfContinued();
    }
  }
}
