package io.querator.client.internal.steps;

import io.querator.client.internal.base.Throwables;
import io.querator.client.work.Reject;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/// Reads the checkpoints `querator:failed:N:STEP`, which stored jobs can have although no worker
/// writes them. Thread-safe.
///
/// Such a checkpoint has the error of the Nth call of a step, after which the handler continued. A
/// replay must take the same path, or it would try a declined card again after its fallback has
/// paid. The value null stands for an error that was withdrawn, whose step has to run.
final class FailedRecords {
  private final Attempt attempt;
  private final Records records;
  private final Queue<Replayed> replayed = new ConcurrentLinkedQueue<>();

  private record Replayed(Step<?> step, Throwable copy) {}

  FailedRecords(Attempt attempt, Records records) {
    this.attempt = attempt;
    this.records = records;
  }

  /// Returns a copy of the error that is stored for this call of a step.
  Optional<Throwable> replay(Step<?> step, int call) {
    String name = Records.fit("querator:failed:" + call + ":", step.name());
    Optional<Throwable> copy =
        records
            .find(step.scope().key(name), FailedRecord.class)
            .map(stored -> stored.toThrowable(step.author().getClassLoader()));
    copy.ifPresent(error -> replayed.add(new Replayed(step, error)));
    return copy;
  }

  /// Rejects the job if the handler has let a copy escape, because each retry would do the same.
  void rejectIfEscaped(Throwable thrown) {
    if (thrown instanceof Reject) {
      return;
    }
    for (Replayed one : replayed) {
      Throwable copy = Throwables.unwrap(one.copy());
      if (Throwables.causes(thrown).anyMatch(copy::equals)) {
        throw attempt.reject(
            "%s cannot run again, because an earlier attempt has caught its error and continued (%s); catch that error, or restart the job"
                .formatted(one.step(), Throwables.describe(one.copy())));
      }
    }
  }
}
