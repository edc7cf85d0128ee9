package io.querator.chaos.workload;

import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// A group of virtual threads, which remembers the first failure. Safe for use by many threads.
public final class Tasks implements AutoCloseable {
  private static final Duration THROTTLE = Duration.ofSeconds(1);

  private final Set<Thread> running = ConcurrentHashMap.newKeySet();
  private final Semaphore ended = new Semaphore(0);
  private final AtomicReference<@Nullable Exception> failure = new AtomicReference<>();

  @FunctionalInterface
  public interface Task {
    void run() throws IOException, InterruptedException;
  }

  public void start(Task task) {
    Thread thread = Thread.ofVirtual().unstarted(() -> run(task));
    running.add(thread);
    thread.start();
  }

  private void run(Task task) {
    try {
      task.run();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (IOException | RuntimeException e) {
      failure.compareAndSet(null, e);
    } finally {
      running.remove(Thread.currentThread());
      ended.release();
    }
  }

  /// Waits for the tasks that are running now, and interrupts those that take longer than
  /// `timeout`.
  ///
  /// @throws IllegalStateException if a task has failed
  public void finish(Duration timeout) throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    for (Thread thread : Set.copyOf(running)) {
      if (!thread.join(Duration.ofNanos(deadline - System.nanoTime()))) {
        thread.interrupt();
        thread.join();
      }
    }
    Exception first = failure.get();
    if (first != null) {
      throw new IllegalStateException("a client has failed", first);
    }
  }

  /// Waits for tasks that limit their own time.
  public void finish() throws InterruptedException {
    for (Thread thread : Set.copyOf(running)) {
      thread.join();
    }
    finish(Duration.ZERO);
  }

  /// Slows down a client that starts tasks faster than they end, because their retries would keep
  /// the cluster from recovering. It waits for at most a second, since some tasks may never end.
  public void awaitFewerThan(int tasks) throws InterruptedException {
    long deadline = System.nanoTime() + THROTTLE.toNanos();
    while (running.size() >= tasks
        && ended.tryAcquire(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)) {
      ended.drainPermits();
    }
  }

  /// Like [#finish], but waits as long as at least one task ends in each period of `patience`.
  public void finishUnlessStuck(Duration patience) throws InterruptedException {
    while (!running.isEmpty() && ended.tryAcquire(patience.toNanos(), TimeUnit.NANOSECONDS)) {
      ended.drainPermits();
    }
    close();
    finish(Duration.ZERO);
  }

  @Override
  public void close() {
    running.forEach(Thread::interrupt);
  }
}
