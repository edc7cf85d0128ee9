package io.querator.service.thread;

import java.time.Duration;

/// An exponential backoff: the delay starts at `first` and doubles after each failure, up to `max`.
public record Backoff(Duration first, Duration max) {
  /// The backoff for retrying an operation on a storage that is unavailable.
  public static final Backoff STORAGE = new Backoff(Duration.ofMillis(250), Duration.ofSeconds(5));

  /// Returns the delay before the next attempt.
  ///
  /// @param failures the number of consecutive failures, at least 1
  public Duration after(int failures) {
    int doublings = Math.min(failures - 1, 20);
    Duration delay = first.multipliedBy(1L << doublings);
    return delay.compareTo(max) < 0 ? delay : max;
  }
}
