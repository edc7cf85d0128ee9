package io.querator.client.internal.worker;

import static java.util.Objects.requireNonNullElse;

import io.querator.client.QueratorException;
import io.querator.client.http.Threads;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The event source of a [WorkLoop]: messages from other threads, and timers.
///
/// Any thread may call [#post], but only the loop may call the rest. The number of leased items
/// bounds the messages and threads. Platform threads are the default, because a few CPU-bound
/// virtual threads would block all others, including those that extend leases.
public final class Mailbox implements AutoCloseable {
  static final long NEVER = Long.MAX_VALUE;

  private final BlockingQueue<Runnable> messages = new LinkedBlockingQueue<>();
  private final AtomicInteger threadCount = new AtomicInteger();
  private final ExecutorService threads;
  private final OnDemandExecutor onDemand = new OnDemandExecutor(this::onThread);
  private final long originNanos = System.nanoTime();
  private final Pauses pauses = new Pauses();
  private long nowNanos;
  private long wakeAtNanos = NEVER;

  public Mailbox() {
    this(null);
  }

  /// @param factory null for platform threads
  public Mailbox(@Nullable ThreadFactory factory) {
    threads = Executors.newCachedThreadPool(requireNonNullElse(factory, this::platformThread));
  }

  private Thread platformThread(Runnable task) {
    return Threads.daemon("querator-work-" + threadCount.incrementAndGet(), task);
  }

  /// The monotonic time of the current loop iteration, in nanoseconds since this object's creation.
  long now() {
    return nowNanos;
  }

  /// How long the response to a call may have waited for this loop, because the process was frozen.
  long unreadNanos(long callBegunAt) {
    return Math.min(pauses.unreadNanos(), nowNanos - callBegunAt);
  }

  long after(Duration time) {
    return nowNanos + time.toNanos();
  }

  /// Like [#after], and the loop will wake up at that time at the latest.
  long wakeAfter(Duration time) {
    long atNanos = after(time);
    wakeAtNanos = Math.min(wakeAtNanos, atNanos);
    return atNanos;
  }

  /// Whether the time has been reached. If not, the loop will wake up at that time at the latest.
  boolean due(long atNanos) {
    if (atNanos > nowNanos) {
      wakeAtNanos = Math.min(wakeAtNanos, atNanos);
    }
    return atNanos <= nowNanos;
  }

  void post(Runnable message) {
    messages.add(message);
  }

  /// Waits for a message or the earliest time to wake up, then runs all pending messages.
  public void receive() throws InterruptedException {
    Runnable message;
    do {
      long waitNanos = Math.min(wakeAtNanos - elapsedNanos(), Pauses.TICK_NANOS);
      message = messages.poll(waitNanos, TimeUnit.NANOSECONDS);
      nowNanos = elapsedNanos();
      pauses.awake(nowNanos);
    } while (message == null && nowNanos < wakeAtNanos);
    wakeAtNanos = NEVER;
    for (; message != null; message = messages.poll()) {
      message.run();
    }
  }

  private long elapsedNanos() {
    return System.nanoTime() - originNanos;
  }

  /// Runs `work` on another thread, and then runs the action that it returns on the loop's thread.
  Errand run(Supplier<Runnable> work) {
    return runBy(onDemand, work);
  }

  private Errand runBy(Executor executor, Supplier<Runnable> work) {
    Errand errand = new Errand();
    executor.execute(() -> post(errand.execute(work)));
    return errand;
  }

  private void onThread(Runnable task) {
    threads.execute(() -> {
      try {
        task.run();
      } catch (Throwable e) {
        post(() -> {
          throw new IllegalStateException("a thread of the worker has failed", e);
        });
      }
    });
  }

  /// Makes a call on another thread, and then runs one of the callbacks on the loop's thread.
  <A> Errand call(Supplier<A> call, Consumer<A> answered, Consumer<QueratorException> failed) {
    // Bypass `onDemand`, so that an extension does not wait for a thousand handlers to get threads.
    return runBy(
        this::onThread,
        () -> {
          try {
            A answer = call.get();
            return () -> answered.accept(answer);
          } catch (QueratorException e) {
            return () -> failed.accept(e);
          }
        });
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }

  /// A task on another thread. Unlike a cancelled `Future`, it still runs and reports its result if
  /// it is interrupted before it starts. The lock keeps an interrupt from reaching the next task.
  static final class Errand {
    private @Nullable Thread thread;
    private boolean interrupted;

    private Runnable execute(Supplier<Runnable> work) {
      runsOn(Thread.currentThread());
      try {
        return work.get();
      } finally {
        runsOn(null);
      }
    }

    private synchronized void runsOn(@Nullable Thread current) {
      thread = current;
      if (interrupted) {
        interrupt();
      }
    }

    synchronized StackTraceElement[] stackTrace() {
      return thread == null ? new StackTraceElement[0] : thread.getStackTrace();
    }

    synchronized boolean isInterrupted() {
      return interrupted;
    }

    synchronized void interrupt() {
      interrupted = true;
      if (thread != null) {
        thread.interrupt();
      }
    }
  }
}
