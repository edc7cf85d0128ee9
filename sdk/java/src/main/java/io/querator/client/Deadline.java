package io.querator.client;

import java.time.Duration;
import java.util.function.LongSupplier;

/// The time at which a call times out.
///
/// @param clock a monotonic clock like [System#nanoTime()]
record Deadline(LongSupplier clock, long nanoTime) {
  static Deadline after(LongSupplier clock, Duration timeout) {
    return new Deadline(clock, clock.getAsLong() + timeout.toNanos());
  }

  /// Zero or negative once the deadline has passed.
  Duration remaining() {
    return Duration.ofNanos(nanoTime - clock.getAsLong());
  }
}
