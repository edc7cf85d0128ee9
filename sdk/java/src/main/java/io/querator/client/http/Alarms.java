package io.querator.client.http;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// Runs short actions at their deadlines, on a daemon thread that exists only while alarms are set.
/// Thread-safe.
///
/// Nearly every alarm is cancelled within milliseconds. A `ScheduledExecutorService` wakes its
/// thread whenever a new task is the earliest one. This class wakes its thread only if the new
/// deadline is earlier than the time until which the thread already sleeps.
final class Alarms {
  private final Set<Alarm> alarms = new HashSet<>();
  private boolean running;
  private long wakeAtNanos;

  /// Compared by identity.
  final class Alarm {
    private final long atNanos;
    private final Runnable action;

    private Alarm(long atNanos, Runnable action) {
      this.atNanos = atNanos;
      this.action = action;
    }

    /// @return false if the action has run or is about to
    boolean cancel() {
      synchronized (Alarms.this) {
        return alarms.remove(this);
      }
    }
  }

  /// @param atNanos a value of [System#nanoTime()]
  synchronized Alarm set(long atNanos, Runnable action) {
    if (!running) {
      Threads.daemon("querator-http-timer", this::run).start();
      running = true;
      wakeAtNanos = atNanos;
    } else if (atNanos - wakeAtNanos < 0) {
      wakeAtNanos = atNanos;
      notifyAll();
    }
    Alarm alarm = new Alarm(atNanos, action);
    alarms.add(alarm);
    return alarm;
  }

  /// Lets the thread end now if no alarm is set.
  synchronized void wake() {
    notifyAll();
  }

  private void run() {
    for (List<Alarm> due = awaitDue(); !due.isEmpty(); due = awaitDue()) {
      due.forEach(alarm -> alarm.action.run());
    }
  }

  /// Returns an empty list when no alarm is left.
  private synchronized List<Alarm> awaitDue() {
    List<Alarm> due = new ArrayList<>();
    while (!alarms.isEmpty()) {
      long now = System.nanoTime();
      long waitNanos = Long.MAX_VALUE;
      for (Alarm alarm : alarms) {
        waitNanos = Math.min(waitNanos, alarm.atNanos - now);
        if (alarm.atNanos - now <= 0) {
          due.add(alarm);
        }
      }
      if (!due.isEmpty()) {
        due.forEach(alarms::remove);
        return due;
      }
      wakeAtNanos = now + waitNanos;
      try {
        TimeUnit.NANOSECONDS.timedWait(this, waitNanos);
      } catch (InterruptedException e) {
        // Some containers interrupt every thread. Requests in flight still need their deadlines.
        continue;
      }
    }
    running = false;
    return due;
  }
}
