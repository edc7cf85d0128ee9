package io.querator.client;

import java.time.Duration;
import java.util.function.LongSupplier;

/// When the time of a call is over.
///
/// @param clock as [System#nanoTime()]
record Deadline(LongSupplier clock, long nanoTime) {
  static Deadline after(LongSupplier clock, Duration timeout) {
    return new Deadline(clock, clock.getAsLong() + timeout.toNanos());
  }

  /// Zero or negative once it is over.
  Duration remaining() {
    return Duration.ofNanos(nanoTime - clock.getAsLong());
  }
}
