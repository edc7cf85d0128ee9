package io.querator.service.thread;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The single thread that adds, changes and removes queues and partition slots. State that only
/// this thread uses needs no locks.
///
/// Its tasks must be short, and must never wait for a storage. Blocking work runs through
/// [#runInBackground], or through [#readCatalogue] if the order of reads matters, and hands its
/// result back with [#run].
public final class ServiceThread implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ServiceThread.class);

  private static final int END_SECONDS = 10;

  private final AtomicReference<@Nullable Thread> started = new AtomicReference<>();
  private final AtomicLong tasksEnded = new AtomicLong();
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(worker ->
          started.updateAndGet(
              _ -> Thread.ofPlatform().name("queue-service").daemon().unstarted(worker)));
  private final ExecutorService catalogue =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().name("queue-catalogue").daemon().factory());
  private volatile boolean closed;

  /// Runs `task` on this thread as soon as possible. Does nothing after [#close].
  public void run(Runnable task) {
    runAfter(Duration.ZERO, task);
  }

  /// Runs `task` on this thread after `delay`, unless the thread is closed first.
  public void runAfter(Duration delay, Runnable task) {
    try {
      thread.schedule(
          () -> counted(task), TimeUnit.NANOSECONDS.convert(delay), TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException e) {
      log.atDebug().log("the service is closed");
    }
  }

  /// Runs `task` at the next multiple of `interval`. This aligns periodic tasks, so that the thread
  /// wakes up once for all of them.
  public void runOnBeat(Duration interval, Runnable task) {
    runAfter(interval.minusNanos(Math.floorMod(System.nanoTime(), interval.toNanos())), task);
  }

  /// Runs `task` on a new virtual thread.
  public void runInBackground(Runnable task) {
    Thread.ofVirtual().name("queue-work").start(() -> guarded(task));
  }

  /// Runs `task` on one of `threads`, for work that must not wait behind clients' requests.
  public void runInBackground(Executor threads, Runnable task) {
    threads.execute(() -> guarded(task));
  }

  /// Runs a task that reads the catalogue. These tasks run one after another on a separate thread,
  /// so the results that they pass to [#run] arrive in the order in which they were read. Does
  /// nothing after [#close].
  public void readCatalogue(Runnable task) {
    try {
      catalogue.execute(() -> guarded(task));
    } catch (RejectedExecutionException e) {
      log.atDebug().log("the service is closed");
    }
  }

  public boolean isClosed() {
    return closed;
  }

  long tasksEnded() {
    return tasksEnded.get();
  }

  /// Must not be called before the first task was submitted.
  Thread thread() {
    return requireNonNull(started.get(), "no task was submitted");
  }

  private void counted(Runnable task) {
    guarded(task);
    tasksEnded.incrementAndGet();
  }

  private void guarded(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException e) {
      if (closed) {
        log.atDebug().setCause(e).log("a task failed while the node closes");
      } else {
        log.atError().setCause(e).log("a task of the service failed");
      }
    }
  }

  /// Stops starting tasks, and waits for the current task to end. It does not wait for a catalogue
  /// read, which may hang if the storage does.
  @Override
  public void close() {
    closed = true;
    catalogue.shutdownNow();
    thread.shutdownNow();
    try {
      if (!thread.awaitTermination(END_SECONDS, TimeUnit.SECONDS)) {
        log.atWarn().log("timed out waiting for the service thread to stop");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
