package io.querator.client.work;

import org.jspecify.annotations.Nullable;

/// The objects that implement the checkpoints of one [Attempt].
record Workflow(
    Records records, CaughtErrors errors, Steps steps, Waits waits, Gathers gathers, Loops loops) {
  static Workflow of(Attempt attempt) {
    Records records = new Records(attempt);
    CaughtErrors errors = new CaughtErrors(attempt, records);
    Steps steps = new Steps(attempt, records, errors);
    return new Workflow(
        records,
        errors,
        steps,
        new Waits(attempt, records, errors, steps),
        new Gathers(attempt, records, errors, steps),
        new Loops(attempt, records, errors, steps));
  }

  /// Stores what the next attempt has to know, after the handler and its steps have ended.
  ///
  /// @param waiting the split with which the job is going to wait, if any
  void conclude(@Nullable Throwable thrown, @Nullable Outputs waiting) {
    if (waiting != null) {
      errors.beforeWait(thrown);
      if (waiting.isGather()) {
        gathers.keepLastResults();
      }
    } else if (thrown != null) {
      errors.handlerThrew(thrown);
    }
  }
}
