package io.querator.simulation.kernel;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ref.Cleaner;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Rewritten classes call these methods instead of the JDK's methods of the same names.
public final class JdkHooks {
  /// It is separate, so that drawing one more number does not change the scheduler's choices.
  private static final SplittableRandom RANDOM = Scheduler.RANDOM.split();

  private JdkHooks() {}

  public static void nextBytes(byte[] bytes) {
    RANDOM.nextBytes(bytes);
  }

  public static long nextSeed() {
    return RANDOM.nextLong();
  }

  public static long pid(ProcessHandle process) {
    return Machine.current().number();
  }

  /// The garbage collector must not run the action, because its timing does not follow the seed.
  public static Cleaner.Cleanable register(Cleaner cleaner, Object watched, Runnable action) {
    return action::run;
  }

  /// A killed process loses its locks.
  public static FileLock tryLock(FileChannel file) throws IOException {
    Machine.current()
        .onExit(() -> {
          try {
            file.close();
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
    return file.tryLock(0, Long.MAX_VALUE, false);
  }

  public static Executor defaultExecutor() {
    return Machine.current()::start;
  }

  public static Executor delayedExecutor(long delay, TimeUnit unit) {
    return delayedExecutor(delay, unit, Runnable::run);
  }

  public static Executor delayedExecutor(long delay, TimeUnit unit, Executor executor) {
    return task -> startAfter(unit.toNanos(delay), () -> executor.execute(task));
  }

  public static <T> CompletableFuture<T> orTimeout(
      CompletableFuture<T> future, long delay, TimeUnit unit) {
    return limit(
        future, unit.toNanos(delay), () -> future.completeExceptionally(new TimeoutException()));
  }

  public static <T> CompletableFuture<T> completeOnTimeout(
      CompletableFuture<T> future, T value, long delay, TimeUnit unit) {
    return limit(future, unit.toNanos(delay), () -> future.complete(value));
  }

  private static <T> CompletableFuture<T> limit(
      CompletableFuture<T> future, long nanos, Runnable timeout) {
    Future<?> timer = startAfter(nanos, timeout);
    var _ = future.whenComplete((_, _) -> timer.cancel(false));
    return future;
  }

  private static Future<?> startAfter(long nanos, Runnable task) {
    Machine machine = Machine.current();
    return Scheduler.after(nanos, () -> machine.start(task));
  }
}
