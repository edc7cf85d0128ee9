package io.querator.storage.alarm;

import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Ends waits whose time has come, for the whole process.
///
/// A timed wait of a virtual thread wakes the timer thread of its scheduler to note the limit, and
/// again to drop it, however far off that is. Most waits of a call end long before their limit, so
/// that was most of what a node switched threads for. Here a limit is an entry in a set, and wakes
/// the one thread only if it is earlier than all others.
///
/// Safe for use by many threads.
public final class Alarms {
  /// Alarms within this time go off together, with the last of them.
  private static final long SLACK_NANOS = 5_000_000;

  /// After so long without alarms the thread ends.
  private static final long IDLE_NANOS = 10_000_000_000L;

  /// As good as never, and far from an overflow.
  private static final long LONGEST_NANOS = Long.MAX_VALUE / 4;

  /// No thread is there to look.
  private static final long NEVER = Long.MAX_VALUE;

  private static final Logger log = LoggerFactory.getLogger(Alarms.class);
  private static final Alarms SHARED = new Alarms(IDLE_NANOS);

  private final ConcurrentSkipListSet<Alarm> pending = new ConcurrentSkipListSet<>();
  private final AtomicLong numbers = new AtomicLong();
  private final long origin = System.nanoTime();
  private final long idleNanos;

  /// When the thread looks next. Whoever sets it earlier wakes the thread, or starts one.
  private final AtomicLong looksAt = new AtomicLong(NEVER);

  private volatile @Nullable Thread thread;

  /// @param idleNanos after so long without alarms the thread ends
  Alarms(long idleNanos) {
    this.idleNanos = idleNanos;
  }

  /// Runs `action`, which must be quick, after `nanos` and up to some milliseconds more.
  public static Alarm set(Runnable action, long nanos) {
    return SHARED.add(action, nanos);
  }

  /// @return false if the alarm has rung or is about to
  public static boolean cancel(Alarm alarm) {
    return SHARED.remove(alarm);
  }

  Alarm add(Runnable action, long nanos) {
    long at = now() + Math.min(nanos, LONGEST_NANOS);
    Alarm alarm = new Alarm(at, numbers.incrementAndGet(), action);
    pending.add(alarm);
    lookBy(at + SLACK_NANOS);
    return alarm;
  }

  boolean remove(Alarm alarm) {
    return pending.remove(alarm);
  }

  /// Whether a thread is there, asleep or not.
  boolean isWatched() {
    return looksAt.get() != NEVER;
  }

  private long now() {
    return System.nanoTime() - origin;
  }

  private void lookBy(long time) {
    long next = looksAt.get();
    while (time < next) {
      if (looksAt.compareAndSet(next, time)) {
        if (next == NEVER) {
          Thread.ofPlatform().daemon().name("alarms").start(this::run);
        } else {
          LockSupport.unpark(thread);
        }
        return;
      }
      next = looksAt.get();
    }
  }

  private void run() {
    thread = Thread.currentThread();
    long idleSince = now();
    while (true) {
      long now = now();
      Alarm first = ringUntil(now);
      idleSince = first == null ? idleSince : now;
      long until = first == null ? idleSince + idleNanos : first.at + SLACK_NANOS;
      if (first == null && until <= now) {
        looksAt.set(NEVER);
        // an alarm that was set just before counted on this thread
        if (pending.isEmpty() || !looksAt.compareAndSet(NEVER, now)) {
          return;
        }
        continue;
      }
      looksAt.set(until);
      Alarm meanwhile = first();
      if (meanwhile == null || meanwhile.at + SLACK_NANOS >= until) {
        LockSupport.parkNanos(this, until - now);
      }
    }
  }

  /// @return the first alarm that is later, or null
  private @Nullable Alarm ringUntil(long now) {
    for (Alarm alarm = first(); alarm != null; alarm = first()) {
      if (alarm.at > now) {
        return alarm;
      }
      if (pending.remove(alarm)) {
        ring(alarm);
      }
    }
    return null;
  }

  private @Nullable Alarm first() {
    var all = pending.iterator();
    return all.hasNext() ? all.next() : null;
  }

  private static void ring(Alarm alarm) {
    try {
      alarm.ring();
    } catch (RuntimeException e) {
      log.atError().setCause(e).log("an alarm failed");
    }
  }
}
