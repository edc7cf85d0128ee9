package io.querator.client.internal.worker;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/// Runs tasks concurrently without waking a thread for each, which would cost more than a short
/// handler does. Thread-safe.
///
/// While tasks are queued, one additional thread is always being started. A single thread can thus
/// run many short tasks, and a task that blocks does not hold up the others.
final class OnDemandExecutor implements Executor {
  private final Executor threads;
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean threadComing = new AtomicBoolean();

  /// @param threads must run each task immediately on a separate thread
  OnDemandExecutor(Executor threads) {
    this.threads = threads;
  }

  @Override
  public void execute(Runnable task) {
    tasks.add(task);
    callThread();
  }

  private void callThread() {
    if (!tasks.isEmpty() && threadComing.compareAndSet(false, true)) {
      threads.execute(this::runTasks);
    }
  }

  private void runTasks() {
    threadComing.set(false);
    for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
      callThread();
      task.run();
      // Clear the interrupt flag, so that it does not affect the next task.
      Thread.interrupted();
    }
  }
}
