package io.querator.client.internal.steps;

import io.querator.client.internal.base.Throwables;
import io.querator.client.internal.worker.Interrupts;
import io.querator.client.work.Reject;
import java.lang.ref.WeakReference;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadPoolExecutor;
import org.jspecify.annotations.Nullable;

/// A step whose code is executing. Owned by the thread that executes it.
public final class RunningStep {
  private static final ThreadLocal<@Nullable RunningStep> CURRENT = new ThreadLocal<>();

  /// Unlike [#CURRENT], this passes to the threads that a step creates. They may outlive the job.
  private static final ThreadLocal<@Nullable WeakReference<RunningStep>> CREATOR =
      new InheritableThreadLocal<>();

  public final Attempt attempt;
  final Step<?> step;
  final Thread thread = Thread.currentThread();
  final boolean onHandlerThread = Attempt.current().isPresent();

  /// The step in which this one is nested.
  final @Nullable RunningStep outer = CURRENT.get();

  /// The step that has created this step's thread.
  final @Nullable RunningStep creator = creatorOfThread();

  /// The attempt was ended inside the step, so what the step returns or throws is not its outcome.
  volatile boolean unwound;

  /// The error of a step inside this one, which is also this step's error.
  volatile @Nullable Throwable innerError;

  boolean caughtInnerError;

  /// An inner step on another thread has failed or could not start.
  volatile boolean incomplete;

  /// Null unless the handler could cancel this step, because it runs on another thread.
  volatile @Nullable Interrupts interrupts;

  RunningStep(Attempt attempt, Step<?> step) {
    this.attempt = attempt;
    this.step = step;
  }

  /// Returns the step that has created the current thread, unless the thread is inside a step
  /// itself.
  static @Nullable RunningStep creatorOfThread() {
    WeakReference<RunningStep> creator = CREATOR.get();
    return creator == null || current() != null ? null : creator.get();
  }

  /// Whether the current thread was created for a single task. A pool's thread may have been
  /// created by one step, and then work for any code.
  static boolean isThreadOfOneTask() {
    return Thread.currentThread().isVirtual()
        && StackWalker.getInstance()
            .walk(frames ->
                frames.noneMatch(
                    frame -> frame.getClassName().equals(ThreadPoolExecutor.class.getName())));
  }

  void watchInterrupts() {
    if (!onHandlerThread && outer == null) {
      interrupts = new Interrupts();
    }
  }

  boolean wasCancelled() {
    Interrupts watched = interrupts;
    return watched != null && watched.happened();
  }

  /// Returns the innermost step that the current thread is executing.
  public static @Nullable RunningStep current() {
    return CURRENT.get();
  }

  /// Runs the step's code, and throws an inner step's error unless the code has rejected instead.
  @Nullable Object call(Callable<?> code) throws Exception {
    try {
      Object value = callAsCurrent(code);
      if (innerError == null) {
        return value;
      }
      caughtInnerError = true;
    } catch (Exception | Error e) {
      if (innerError == null || Throwables.unwrapVerdict(e) instanceof Reject) {
        throw e;
      }
      caughtInnerError = Throwables.isUnwind(e);
    }
    throw Throwables.rethrow(innerError);
  }

  private @Nullable Object callAsCurrent(Callable<?> code) throws Exception {
    WeakReference<RunningStep> before = CREATOR.get();
    try {
      CURRENT.set(this);
      CREATOR.set(new WeakReference<>(this));
      return code.call();
    } finally {
      CURRENT.set(outer);
      CREATOR.set(before);
    }
  }
}
