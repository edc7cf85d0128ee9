package io.querator.client.internal.steps;

import io.querator.client.internal.base.Endings;
import io.querator.client.internal.base.ErrorFacts;
import io.querator.client.internal.base.Throwables;
import io.querator.client.message.Checkpoint;
import io.querator.client.message.QueueCheckpointRequest;
import io.querator.client.work.Internals;
import io.querator.client.work.Reject;
import io.querator.client.work.StepFailure;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Stores the errors and rejections of steps, in the records `querator:attempts:STEP` that all SDKs
/// share. Thread-safe.
public record FailedSteps(Attempt attempt, Records records) {
  /// @param count the errors under the step's `attempts`
  /// @param rejection the text of the rejection to which `failure` belongs. A stored step can be
  ///   rejected with another text, whose `failure` is then unknown
  /// @param continued whether the handler tried to continue after the error
  public record Tally(
      int count,
      String error,
      @Nullable StepFailure failure,
      @Nullable String rejection,
      @Nullable Boolean continued) {}

  int count(Step<?> step) {
    return find(step).map(Tally::count).orElse(0);
  }

  private StepFailure describe(Throwable error) {
    return ErrorFacts.of(error, attempt.rules);
  }

  private String exhausted(Step<?> step, int count, Throwable error) {
    return Endings.retried(
            "%s failed after %s attempt%s: %s"
                .formatted(step, count, count == 1 ? "" : "s", text(error)))
        .error();
  }

  void storeCount(Step<?> step, int count, Throwable error) {
    records.write(request(step), new Tally(count, text(error), describe(error), null, null));
  }

  /// Records the error of a step without `attempts`, which only the dashboard and `explain` read.
  void noteError(Step<?> step, Throwable error, boolean continued) {
    records.note(
        request(step),
        new Tally(count(step), text(error), describe(error), null, continued ? true : null));
  }

  Checkpoint storeLastError(Step<?> step, int count, Throwable error) {
    String reason = exhausted(step, count, error);
    records.write(request(step), new Tally(count, text(error), describe(error), reason, null));
    return storeOutcome(step, reason);
  }

  Checkpoint storeRejection(Step<?> step, Reject reject) {
    String reason = Endings.of(reject).error();
    Internals.failure(reject, attempt.rules)
        .ifPresent(failure ->
            records.write(request(step), new Tally(count(step), reason, failure, reason, null)));
    return storeOutcome(step, reason);
  }

  private Checkpoint storeOutcome(Step<?> step, String reason) {
    return records.write(step.scope().request(step.name()).setRejected(true).setValue(reason));
  }

  /// Finishes a rejection whose worker has crashed between its two writes.
  Optional<Checkpoint> finishRejection(Step<?> step) {
    return find(step).map(Tally::rejection).map(reason -> storeOutcome(step, reason));
  }

  /// Returns what a rejected step throws, in its first run and in every replay.
  Reject rejection(Step<?> step, String reason) {
    return Internals.storedReject(
        reason,
        find(step)
            .filter(tally -> reason.equals(tally.rejection()))
            .map(Tally::failure)
            .orElse(null));
  }

  private Optional<Tally> find(Step<?> step) {
    return records.find(step.scope().key(name(step)), Tally.class);
  }

  private static QueueCheckpointRequest.Builder request(Step<?> step) {
    return step.scope().request(name(step)).setReplace(true);
  }

  private static String name(Step<?> step) {
    return Records.fit("querator:attempts:", step.name());
  }

  private String text(Throwable error) {
    return Endings.retried(Throwables.describe(error)).error();
  }
}
