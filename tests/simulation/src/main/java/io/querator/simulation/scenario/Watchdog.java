package io.querator.simulation.scenario;

import io.querator.simulation.kernel.Scheduler;
import java.time.Duration;

/// A real thread that ends a run which would never end by itself.
final class Watchdog {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private static final Duration PROGRESS_MIN = Duration.ofSeconds(1);

  private Watchdog() {}

  static void start() {
    new Thread(Watchdog::watch, "watchdog").start();
  }

  private static void watch() {
    try {
      long before;
      do {
        before = Scheduler.now();
        Thread.sleep(PATIENCE); // Nothing signals that a thread is spinning.
      } while (Scheduler.now() - before >= PROGRESS_MIN.toNanos());
    } catch (InterruptedException e) {
      Scheduler.abort(e);
    }
    Throwable stuck = new IllegalStateException("a thread spins, so simulated time stands still");
    if (Scheduler.runningThread() instanceof Thread running) {
      stuck.setStackTrace(running.getStackTrace());
    }
    Scheduler.abort(stuck);
  }
}
