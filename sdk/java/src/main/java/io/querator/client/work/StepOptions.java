package io.querator.client.work;

import io.querator.client.internal.base.Ranges;

/// Options for a [step][Item#once(String, StepOptions, Item.Action)]. Immutable.
public final class StepOptions {
  static final StepOptions NONE = new StepOptions(0);

  final int attempts;

  private StepOptions(int attempts) {
    this.attempts = attempts;
  }

  /// Gives a step its own limit of attempts, which is counted durably.
  ///
  /// The step's last error is stored and thrown as a [Reject], which the handler can catch to fall
  /// back or to compensate. An earlier error gives the job back with the queue's back-off, and uses
  /// none of the job's attempts.
  public static StepOptions attempts(int limit) {
    return new StepOptions(Ranges.check("attempts", limit, 1, Integer.MAX_VALUE));
  }
}
