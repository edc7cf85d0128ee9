package io.querator.chaos.job;

import io.querator.chaos.history.SagaEntry;
import java.nio.file.Path;
import java.time.Duration;

/// What happens to the saga with this number. The periods of the choices have no common divisor, so
/// they occur in all combinations.
record SagaPlan(int number) {
  static final Duration TIMEOUT = Duration.ofSeconds(2);

  /// When the approver decides.
  enum Timing {
    /// Right after the produce.
    AT_ONCE,
    /// After the worker has read the checkpoints, and before the job begins to wait.
    BEFORE_THE_WAIT,
    /// Within a few seconds, and usually during the wait.
    LATER,
    /// At about the time at which the wait times out.
    AT_THE_TIMEOUT,
    NEVER
  }

  enum Trouble {
    NONE,
    /// The charge throws an ordinary exception once.
    FAILS_ONCE,
    /// The charge rejects the order.
    DECLINED,
    /// The saga writes a checkpoint under a former lease, and repeats one with another value.
    STRAY_WRITES,
    /// A charged saga dies of a bug. It is then redriven, as is a released saga.
    RESUMED,
    /// Like [#RESUMED], but its checkpoints are deleted first, so it must not run again.
    FORGOTTEN,
    /// Its first step stores a rejection, which only a redrive with `"resume": false` discards.
    RESTARTED
  }

  Timing timing() {
    return switch (number % 7) {
      case 0 -> Timing.AT_ONCE;
      case 1 -> Timing.BEFORE_THE_WAIT;
      case 2 -> Timing.AT_THE_TIMEOUT;
      case 3 -> Timing.NEVER;
      default -> Timing.LATER;
    };
  }

  /// Without a timeout, a lost wake-up leaves the saga waiting until the end of the run.
  boolean timesOut() {
    return timing() == Timing.AT_THE_TIMEOUT || timing() == Timing.NEVER;
  }

  String decision() {
    return number % 5 == 4 ? SagaEntry.NO : SagaEntry.YES;
  }

  Trouble trouble() {
    return switch (number % 13) {
      case 0, 1 -> Trouble.RESUMED;
      case 2 -> Trouble.FORGOTTEN;
      // A restart whose request was delayed must not find a second death.
      case 3 -> timesOut() || decision().equals(SagaEntry.NO) ? Trouble.NONE : Trouble.RESTARTED;
      case 4, 5 -> Trouble.FAILS_ONCE;
      case 6 -> Trouble.DECLINED;
      case 7, 8 -> Trouble.STRAY_WRITES;
      default -> Trouble.NONE;
    };
  }

  boolean diesAfterTheCharge() {
    return trouble() == Trouble.RESUMED || trouble() == Trouble.FORGOTTEN;
  }

  /// Whether the saga also has concurrent steps, a gather and a pause.
  boolean ships() {
    return number % 4 == 0;
  }

  /// A saga that is to be resumed has no group, because a group can move to another partition.
  String group() {
    return number % 3 == 0 && !diesAfterTheCharge() ? alias() : "";
  }

  String alias() {
    return "order-" + number;
  }

  /// Returns the file that exists once the saga's trouble is over. A checkpoint cannot record that,
  /// because the checkpoints are what is being tested.
  static Path fix(Path directory, String job) {
    return directory.resolve(job + ".fixed");
  }

  @Override
  public String toString() {
    return "%s: %s %s, %s".formatted(alias(), decision(), timing(), trouble());
  }
}
