package io.querator.client.internal.tasks;

import static java.util.Objects.requireNonNullElse;

import io.querator.client.http.Threads;
import io.querator.client.internal.base.Throwables;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// The declarations that a worker makes once, before its first lease. Thread-safe.
public final class PendingDeclarations {
  private final FutureTask<Boolean> task;

  /// @param declarations null if there are none
  public PendingDeclarations(@Nullable Runnable declarations) {
    task = new FutureTask<>(requireNonNullElse(declarations, () -> {}), true);
    if (declarations == null) {
      task.run();
    }
  }

  /// Uses another thread, so that neither a hanging call nor its interrupt can affect a stop.
  public void runUntilCancelled() throws InterruptedException {
    if (!task.isDone()) {
      Threads.daemon("querator-declarations", task).start();
    }
    await(Duration.ofNanos(Long.MAX_VALUE));
  }

  public void runOnThisThread() {
    task.run();
    try {
      await(Duration.ofNanos(Long.MAX_VALUE));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while the worker declares its queues", e);
    }
  }

  /// Returns whether the declarations were made, and throws what they have thrown.
  public boolean await(Duration timeout) throws InterruptedException {
    try {
      return task.get(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
    } catch (TimeoutException | CancellationException e) {
      return false;
    } catch (ExecutionException e) {
      throw Throwables.rethrow(Throwables.unwrap(e));
    }
  }

  public void cancel() {
    task.cancel(true);
  }
}
