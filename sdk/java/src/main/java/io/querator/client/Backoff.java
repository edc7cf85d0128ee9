package io.querator.client;

import java.time.Duration;
import java.util.random.RandomGenerator;

/// Exponential backoff with jitter. The upper bound of the delay doubles after each attempt.
///
/// @param first the longest delay before the second attempt, at least 1 ms
/// @param max the limit for all delays, at most 1 hour
public record Backoff(Duration first, Duration max) {
  public Backoff {
    boolean ordered =
        first.compareTo(Duration.ofMillis(1)) >= 0
            && first.compareTo(max) <= 0
            && max.compareTo(Duration.ofHours(1)) <= 0;
    if (!ordered) {
      throw new IllegalArgumentException("waits from " + first + " to " + max);
    }
  }

  /// Returns a random delay between half of the current upper bound and that bound.
  ///
  /// @param failedAttempts at least 1
  public Duration after(int failedAttempts, RandomGenerator random) {
    // The exponent is capped at 21, which turns the shortest delay of 1 ms into about 35 minutes.
    long doubled = first.toNanos() << Math.min(failedAttempts - 1, 21);
    long longest = Math.min(doubled < 0 ? Long.MAX_VALUE : doubled, max.toNanos());
    return Duration.ofNanos(random.nextLong(longest / 2, longest + 1));
  }
}
