package io.querator.client.work;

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

/// What a [WorkLoop] waits for: messages of other threads, and points in time.
///
/// Any thread may [#post]; all else is the loop's. The items in hand bound messages and threads. By
/// default they are platform threads, since a few virtual ones that compute hold up all others, and
/// with them the extension of leases.
final class Mailbox implements AutoCloseable {
  /// A time that does not come.
  static final long NEVER = Long.MAX_VALUE;

  private final BlockingQueue<Runnable> messages = new LinkedBlockingQueue<>();
  private final AtomicInteger threadCount = new AtomicInteger();
  private final ExecutorService threads;
  private final Relay relay = new Relay(this::onThread);
  private final long originNanos = System.nanoTime();
  private long nowNanos;
  private long wakeAtNanos = NEVER;

  Mailbox() {
    this(null);
  }

  /// @param factory null for platform threads
  Mailbox(@Nullable ThreadFactory factory) {
    threads = Executors.newCachedThreadPool(requireNonNullElse(factory, this::platformThread));
  }

  private Thread platformThread(Runnable task) {
    return Threads.daemon("querator-work-" + threadCount.incrementAndGet(), task);
  }

  /// The time of this turn, in nanoseconds from 0 on, whatever the wall clock does.
  long now() {
    return nowNanos;
  }

  long after(Duration time) {
    return nowNanos + time.toNanos();
  }

  /// Whether a time has come. If not, the next turn is no later than that.
  boolean due(long atNanos) {
    if (atNanos > nowNanos) {
      wakeAtNanos = Math.min(wakeAtNanos, atNanos);
    }
    return atNanos <= nowNanos;
  }

  void post(Runnable message) {
    messages.add(message);
  }

  /// Waits for a message or a time that was not [#due], and executes all messages.
  void receive() throws InterruptedException {
    Runnable message = messages.poll(wakeAtNanos - elapsedNanos(), TimeUnit.NANOSECONDS);
    wakeAtNanos = NEVER;
    nowNanos = elapsedNanos();
    for (; message != null; message = messages.poll()) {
      message.run();
    }
  }

  private long elapsedNanos() {
    return System.nanoTime() - originNanos;
  }

  /// Has another thread do `work`, and the loop then execute the message that it returns.
  Errand run(Supplier<Runnable> work) {
    return runBy(relay, work);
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

  /// Has another thread make a call, and the loop then take its answer or failure.
  <A> Errand call(Supplier<A> call, Consumer<A> answered, Consumer<QueratorException> failed) {
    // Not by the relay: an extension must not wait until a thousand handlers have their threads.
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

  /// Work on another thread. Unlike a cancelled `Future`, it still runs and reports when it is
  /// interrupted early. The lock keeps an interrupt from hitting the thread's next work.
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
