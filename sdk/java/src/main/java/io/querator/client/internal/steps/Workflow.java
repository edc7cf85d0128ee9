package io.querator.client.internal.steps;

import io.querator.client.internal.base.Outputs;
import org.jspecify.annotations.Nullable;

/// The objects that implement the checkpoints of one [Attempt].
public record Workflow(
    Records records,
    StepErrors errors,
    Unreadable unreadable,
    Steps steps,
    Waits waits,
    Gathers gathers,
    Loops loops) {
  static Workflow of(Attempt attempt) {
    Records records = new Records(attempt);
    FailedSteps failed = new FailedSteps(attempt, records);
    StepErrors errors = new StepErrors(attempt, failed, new FailedRecords(attempt, records));
    Steps steps =
        new Steps(
            attempt,
            records,
            errors,
            failed,
            new StraySteps(attempt, records),
            new UnreadRejections(attempt),
            new UnreachedSteps(attempt, records),
            new AcceptedSignals(attempt, records));
    return new Workflow(
        records,
        errors,
        new Unreadable(attempt, records),
        steps,
        new Waits(attempt, records, steps),
        new Gathers(attempt, records, steps),
        new Loops(attempt, records, errors, steps));
  }

  /// Stores what the next attempt has to know, after the handler and its steps have ended.
  ///
  /// @param waiting the split with which the job is going to wait, if any
  public void conclude(@Nullable Throwable thrown, @Nullable Outputs waiting) {
    steps.signals().warnOfChanged();
    unreadable.conclude();
    Attempt attempt = steps.attempt();
    if (attempt.isBroken()) {
      return;
    }
    errors.conclude(thrown);
    if (thrown == null && waiting == null && !attempt.isHalted() && !attempt.outputs.isSplit()) {
      steps.strays().checkNoneSkipped(loops.outside);
      steps.rejections().check(loops.outside);
      steps.unreached().jobCompletes();
    } else if (waiting != null) {
      steps.unreached().jobWaits();
    }
    if (waiting != null && waiting.isGather()) {
      gathers.keepLastResults();
    }
  }
}
