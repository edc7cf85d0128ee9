package io.querator.client.work.legacy;

import static java.util.Objects.requireNonNull;

import io.querator.client.work.GiveBack;
import io.querator.client.work.Reject;
import io.querator.client.work.legacy.Host.StepCall;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Remembers the errors of steps after which the handler has continued, so that a replay takes the
/// same path. Without this, a replay would try a declined card again after its fallback has paid.
///
/// A failure is stored before the next step or wait, and becomes permanent when the job waits. It
/// is withdrawn if the handler's own code throws, so that a retry runs the step again.
///
/// Thread-safe. The lock is held while failures are written, because no thread may start a step
/// before that has finished.
public final class CaughtErrors {
  private static final String RUNS_AGAIN =
      "a retry will run a failed step again, although later steps have run; if they undo or replace work, give the step attempts and catch Reject";

  private final Host host;
  private final ErrorCopies copies;
  private final List<Failure> failures = new ArrayList<>();

  /// How many failures were ever added.
  private long added;

  /// Whether the handler's exception has been judged. Middleware may turn it into another one.
  private boolean judged;

  /// An error that a step has thrown in this attempt, either itself or as a copy.
  private final class Failure {
    final StepCall step;

    final Throwable error;
    final long number = added++;
    final boolean besideWait = host.isWaiting();
    final Thread thread = Thread.currentThread();
    final boolean onHandlerThread = host.isHandlerThread();

    /// Null until it has been written.
    @Nullable StoredError stored;

    boolean replayed;
    boolean incomplete;

    /// Whether a step has returned since the error.
    boolean followed;

    /// Whether such a step was on a thread that may have caught the error, and not beside it.
    boolean handled;

    /// Whether a wait has returned since the error.
    boolean waited;

    Failure(StepCall step, Throwable error) {
      this.step = step;

      this.error = error;
    }

    /// Whether a fallback may have succeeded. A replay can end before it reaches that step again.
    boolean mayHaveFallback() {
      return followed || replayed;
    }

    boolean isPermanent() {
      return stored != null && stored.permanent();
    }

    /// Whether `thrown` is this error, possibly as a future has passed it on.
    boolean is(@Nullable Throwable thrown) {
      return thrown != null && host.unwrap(thrown) == host.unwrap(error);
    }
  }

  public CaughtErrors(Host host) {
    this.host = host;
    this.copies = new ErrorCopies(host);
  }

  public synchronized void add(StepCall step, Throwable error) {
    failures.add(new Failure(step, error));
    judged = false;
  }

  /// Returns a copy of the error that an earlier attempt has stored for this call of a step.
  public synchronized Optional<Throwable> replay(StepCall step) {
    Optional<StoredError> stored = step.read(StoredError.class);
    if (stored.isEmpty()) {
      return Optional.empty();
    }
    ErrorCopies.Copy copy = copies.restore(stored.get(), step.loader());
    Failure failure = new Failure(step, copy.error());
    failure.stored = stored.get();
    failure.replayed = true;
    failure.incomplete = !copy.complete();
    failures.add(failure);
    return Optional.of(copy.error());
  }

  /// Stores the new failures, because the handler has continued after them.
  public synchronized void store() {
    for (Failure failure : failures) {
      if (failure.stored == null) {
        write(failure, copies.describe(failure.error));
      }
    }
  }

  public synchronized void stepReturned() {
    for (Failure failure : failures) {
      failure.followed = true;
      failure.handled |= failure.thread.equals(Thread.currentThread()) || host.isHandlerThread();
    }
  }

  public synchronized void waitReturned() {
    failures.forEach(failure -> failure.waited = true);
  }

  public synchronized void forget(Object round) {
    failures.removeIf(failure -> failure.step.scope().equals(round));
  }

  public synchronized boolean areAllStored() {
    return failures.stream().allMatch(failure -> failure.stored != null);
  }

  /// Returns a position for [#withdrawNested].
  public synchronized long mark() {
    return added;
  }

  /// Withdraws the failures since `mark` that have caused a step's error. They belong to steps that
  /// it has run on other threads, where their nesting could not be seen.
  public synchronized void withdrawNested(Throwable error, long mark) {
    withdraw(failure -> failure.number >= mark && host.causes(error).anyMatch(failure::is));
  }

  /// Makes all failures permanent. An error that nobody has handled fails the attempt instead,
  /// because the signal for which another thread waits may depend on that step.
  public synchronized void beforeWait(@Nullable Throwable thrown) {
    for (Failure failure : failures) {
      if (failure.is(thrown) || (failure.besideWait && failure.stored == null)) {
        handlerThrew(failure.error);
        throw host.fail(failure.error);
      }
    }
    store();
    for (Failure failure : failures) {
      if (!failure.isPermanent()) {
        write(failure, requireNonNull(failure.stored).asPermanent());
      }
    }
  }

  /// Decides which steps run again in the next attempt.
  public synchronized void handlerThrew(Throwable thrown) {
    if (judged) {
      return;
    }
    judged = true;
    if (host.isStoredRejection(host.unwrap(thrown))
        || host.isUnstorableResult(thrown)
        || failures.stream().anyMatch(failure -> failure.stored == null && failure.is(thrown))) {
      return;
    }
    failures.forEach(failure -> checkRetryIsSafe(failure, thrown));
    Failure cause =
        host.causes(thrown)
            .flatMap(each -> failures.stream().filter(failure -> failure.is(each)))
            .findFirst()
            .orElse(null);
    boolean fromStep = cause != null || host.causes(thrown).anyMatch(host::isStoredRejection);
    boolean onlyReplayed = failures.stream().allMatch(failure -> failure.replayed);
    boolean mayBeBatch =
        cause != null && (!cause.onHandlerThread || (cause.is(thrown) && !cause.isPermanent()));
    // A fallback that has succeeded is kept if the error of another step has ended the attempt.
    Predicate<Failure> runsAgain =
        failure ->
            failure.is(thrown)
                || (!failure.isPermanent()
                    && !failure.waited
                    && (!fromStep || cause == failure || !failure.mayHaveFallback()));
    failures.stream()
        .filter(runsAgain.and(failure -> failure.stored != null && failure.followed))
        .findFirst()
        .ifPresent(failure -> failure.step.warn(RUNS_AGAIN));
    withdraw(runsAgain);
    // A batch throws only one of its errors in each replay, so such a replay uses no attempt.
    // This ends, because it stores no failure and withdraws one.
    if (onlyReplayed && mayBeBatch && !failures.contains(cause)) {
      throw host.fail(new GiveBack());
    }
  }

  private Error reject(String reason) {
    return host.fail(new Reject(reason));
  }

  private void checkRetryIsSafe(Failure failure, Throwable thrown) {
    if (failure.incomplete
        && (failure.is(thrown) || !failure.waited)
        && !(host.unwrap(thrown) instanceof Reject)) {
      throw reject(
          "the handler failed on an incomplete copy of the error of %s (%s); catch the error inside the step, or give the step attempts and catch Reject"
              .formatted(failure.step.description(), host.describe(thrown)));
    }
    if (failure.is(thrown) && failure.isPermanent() && failure.handled) {
      throw reject(
          "%s cannot run again, because the job has handled its error and waited (%s); give the step attempts"
              .formatted(failure.step.description(), host.describe(thrown)));
    }
  }

  private void withdraw(Predicate<Failure> selected) {
    for (Failure failure : failures.stream().filter(selected).toList()) {
      failures.remove(failure);
      if (failure.stored != null) {
        write(failure, null);
      }
    }
  }

  private void write(Failure failure, @Nullable StoredError value) {
    failure.step.write(value);
    failure.stored = value;
  }
}
