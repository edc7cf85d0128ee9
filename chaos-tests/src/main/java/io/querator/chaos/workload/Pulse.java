package io.querator.chaos.workload;

import io.querator.chaos.history.Entry;
import io.querator.chaos.history.History;
import io.querator.chaos.history.Span;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/// Records when this process, with all clients in it, did not get to run.
record Pulse(History history, LongSupplier clock) {
  private static final long BEAT_NANOS = 20_000_000;
  private static final long LATE_NANOS = 100_000_000;

  /// Records stalls until the thread is interrupted.
  void watch() {
    long now = clock.getAsLong();
    while (!Thread.currentThread().isInterrupted()) {
      // Counting from the last beat also covers a stall while the history was being written.
      long due = now + BEAT_NANOS;
      LockSupport.parkNanos(BEAT_NANOS);
      now = clock.getAsLong();
      if (now > due + LATE_NANOS) {
        history.add(new Entry.Standstill(new Span(due, now), true));
      }
    }
  }
}
