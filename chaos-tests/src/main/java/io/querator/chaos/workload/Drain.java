package io.querator.chaos.workload;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Empties a queue at the end of a run. This can take minutes, because a long run can leave
/// thousands of items whose leases ran out repeatedly, and those are delivered one at a time.
///
/// @param clock returns the current time in nanoseconds
/// @param timeout how long to continue without a new item. The checker then reports the items that
///   are stuck, or that keep coming back
record Drain(LongSupplier clock, Duration timeout) {
  private static final Duration TOTAL_MAX = Duration.ofMinutes(10);

  /// @param consume leases and completes one batch, and returns its payloads
  void run(BooleanSupplier isEmpty, Supplier<List<String>> consume) {
    Set<String> seen = new HashSet<>();
    long progressAt = clock.getAsLong();
    long end = progressAt + TOTAL_MAX.toNanos();
    while (clock.getAsLong() < Math.min(end, progressAt + timeout.toNanos())
        && !isEmpty.getAsBoolean()) {
      if (seen.addAll(consume.get())) {
        progressAt = clock.getAsLong();
      }
    }
  }
}
