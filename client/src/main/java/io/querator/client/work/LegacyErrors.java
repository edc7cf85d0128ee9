package io.querator.client.work;

import io.querator.client.message.Checkpoint;
import io.querator.client.work.legacy.CaughtErrors;
import io.querator.client.work.legacy.Host;
import java.lang.reflect.Type;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Connects an [Attempt] to the package `legacy`, for the modes before 0.6. Thread-safe.
final class LegacyErrors implements StepErrors, Host {
  private final Attempt attempt;
  private final Records records;
  private final FailedSteps failedSteps;
  private final CaughtErrors caught = new CaughtErrors(this);

  LegacyErrors(Attempt attempt, Records records, FailedSteps failedSteps) {
    this.attempt = attempt;
    this.records = records;
    this.failedSteps = failedSteps;
  }

  @Override
  public Optional<Throwable> replay(Step<?> step, int call) {
    return caught.replay(new RecordedCall(step, call));
  }

  /// Rejects the job if `thrown` is an error that [#replay] has returned.
  void rejectIfEscaped(Throwable thrown) {
    caught.rejectIfEscaped(thrown);
  }

  @Override
  public void beforeAction() {
    if (RunningStep.current() == null) {
      warnIfContinued();
      caught.store();
    }
  }

  private void warnIfContinued() {
    if (!caught.areAllStored()) {
      Log.warnOnce(
          "the handler continued after a step's error, so a replay may take another path; use Strictness.V0_6, give the step attempts and catch Reject",
          attempt.queue);
    }
  }

  @Override
  public OnError stepStarts(RunningStep running, int call) {
    Step<?> step = running.step;
    long mark = caught.mark();
    return error -> {
      caught.withdrawNested(error, mark);
      if (step.attempts() > 0) {
        return countError(step, Throwables.normalize(error));
      }
      running.nested.forEach(step.scope()::free);
      step.scope().free(Records.Key.ofStep(step.name()));
      if (running.outer == null) {
        caught.add(new RecordedCall(step, call), error);
      }
      throw Throwables.rethrow(error);
    };
  }

  /// Stores the step as rejected if this was its last error, and otherwise fails the attempt.
  private Checkpoint countError(Step<?> step, Throwable error) {
    if (error instanceof GiveBack) {
      throw attempt.fail(error);
    }
    int count = failedSteps.count(step) + 1;
    if (count >= step.attempts() || attempt.isLast()) {
      return failedSteps.storeOutcome(step, FailedSteps.exhausted(step, count, error));
    }
    failedSteps.storeCount(step, count, error, null);
    throw attempt.fail(error);
  }

  @Override
  public void conclude(@Nullable Throwable thrown, boolean waiting) {
    if (waiting) {
      caught.beforeWait(thrown);
    } else if (thrown != null) {
      caught.handlerThrew(thrown);
    } else {
      warnIfContinued();
    }
  }

  @Override
  public @Nullable Throwable outcome(@Nullable Throwable thrown) {
    return thrown;
  }

  @Override
  public void stepReturned() {
    caught.stepReturned();
  }

  @Override
  public void waitReturned() {
    caught.waitReturned();
  }

  @Override
  public void roundEnded(Scope round) {
    caught.forget(round);
  }

  @Override
  public boolean areAllStored() {
    return caught.areAllStored();
  }

  @Override
  public boolean isWaiting() {
    return attempt.isWaiting();
  }

  @Override
  public boolean isHandlerThread() {
    return Attempt.current().isPresent();
  }

  @Override
  public Error fail(Throwable cause) {
    return attempt.fail(cause);
  }

  @Override
  public boolean isStoredRejection(Throwable thrown) {
    return thrown instanceof Reject reject && reject.isStored();
  }

  @Override
  public boolean isUnstorableResult(Throwable thrown) {
    return thrown.equals(attempt.unstorableResult);
  }

  @Override
  public Throwable unwrap(Throwable thrown) {
    return Throwables.unwrap(thrown);
  }

  @Override
  public Stream<Throwable> causes(Throwable thrown) {
    return Throwables.causes(thrown);
  }

  @Override
  public String describe(Throwable thrown) {
    return Throwables.describe(thrown);
  }

  @Override
  public String delayOf(Verdict verdict) {
    return verdict.ending().delayText();
  }

  @Override
  public @Nullable Integer statusOf(@Nullable Object value) {
    return ErrorFacts.asStatus(value);
  }

  @Override
  public void checkStorable(Object value, int bytesMax) {
    Outputs.storable("an error", Json.text(value), bytesMax);
  }

  @Override
  public @Nullable Object convert(@Nullable Object value, Type type) {
    return Json.convert(value, type);
  }

  private final class RecordedCall implements StepCall {
    private final Step<?> step;
    private final String name;

    RecordedCall(Step<?> step, int call) {
      this.step = step;
      this.name = Records.fit("querator:failed:" + call + ":", step.name());
    }

    @Override
    public String description() {
      return step.toString();
    }

    @Override
    public Object scope() {
      return step.scope();
    }

    @Override
    public @Nullable ClassLoader loader() {
      return step.author().getClassLoader();
    }

    @Override
    public <V> Optional<V> read(Class<V> type) {
      return records.find(step.scope().key(name), type);
    }

    @Override
    public void write(@Nullable Object value) {
      records.write(step.scope().request(name).setReplace(true), value);
    }

    @Override
    public void warn(String message) {
      Log.aboutStep(message, attempt, step);
    }
  }
}
