package io.querator.client.work;

import static java.util.Objects.requireNonNull;

import io.querator.client.message.Checkpoint;
import io.querator.client.work.legacy.CaughtErrors;
import io.querator.client.work.legacy.Host;
import io.querator.client.work.legacy.LegacyErrors;
import java.lang.reflect.Type;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Connects an [Attempt] to the package `legacy`, for the modes before 0.6. It only forwards calls,
/// so that the worker's classes need not be public. Thread-safe.
final class LegacyHost implements StepErrors, Host {
  private final Attempt attempt;
  private final Records records;
  private final FailedSteps failedSteps;
  private final CaughtErrors caught = new CaughtErrors(this);
  private final LegacyErrors errors = new LegacyErrors(this, caught);

  LegacyHost(Attempt attempt, Records records, FailedSteps failedSteps) {
    this.attempt = attempt;
    this.records = records;
    this.failedSteps = failedSteps;
  }

  @Override
  public Optional<Throwable> replay(Step<?> step, int call) {
    return caught.replay(new RecordedCall(step, call));
  }

  @Override
  public void beforeAction() {
    errors.beforeAction(RunningStep.current() != null);
  }

  @Override
  public OnError stepStarts(RunningStep running, int call) {
    long mark = caught.mark();
    return error -> errors.stepThrew(new Execution(running, call), mark, error);
  }

  @Override
  public void conclude(@Nullable Throwable thrown, boolean waiting) {
    errors.conclude(thrown, waiting);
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
  public RuntimeException rethrow(Throwable thrown) {
    throw Throwables.rethrow(thrown);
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

  @Override
  public boolean isLastAttempt() {
    return attempt.isLast();
  }

  @Override
  public Throwable normalize(Throwable thrown) {
    return Throwables.normalize(thrown);
  }

  @Override
  public void warnOnce(String message) {
    Log.warnOnce(message, attempt.queue);
  }

  private final class Execution extends RecordedCall implements StepRun {
    private final RunningStep running;

    Execution(RunningStep running, int call) {
      super(running.step, call);
      this.running = running;
    }

    @Override
    public int attempts() {
      return running.step.attempts();
    }

    @Override
    public boolean isNested() {
      return running.outer != null;
    }

    @Override
    public void freeNames() {
      running.nested.forEach(running.step.scope()::free);
      running.step.scope().free(Records.Key.ofStep(running.step.name()));
    }

    @Override
    public void warnIfOuterStepReturns(String message) {
      requireNonNull(running.outer).warningOnReturn = message;
    }

    @Override
    public int errorCount() {
      return failedSteps.count(running.step);
    }

    @Override
    public void storeCount(int count, Throwable error) {
      failedSteps.storeCount(running.step, count, error, null);
    }

    @Override
    public Checkpoint storeRejection(int count, Throwable error) {
      return failedSteps.storeOutcome(
          running.step, failedSteps.exhausted(running.step, count, error));
    }
  }

  private class RecordedCall implements StepCall {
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
