package io.querator.service.thread;

import java.time.Instant;
import java.time.InstantSource;
import java.util.function.LongSupplier;

/// A monotonic clock that returns the wall-clock time of its creation plus the time that has
/// elapsed since. It never goes backwards, and it ignores later adjustments of the wall clock.
/// Thread-safe.
public final class SteadyClock implements InstantSource {
  private final Instant start;
  private final LongSupplier nanoTime;
  private final long startNanos;

  /// @param wallClock is read only once, by this constructor
  public SteadyClock(InstantSource wallClock) {
    this(wallClock, System::nanoTime);
  }

  /// @param nanoTime replaces [System#nanoTime]
  public SteadyClock(InstantSource wallClock, LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    start = wallClock.instant();
    startNanos = nanoTime.getAsLong();
  }

  @Override
  public Instant instant() {
    return start.plusNanos(nanoTime.getAsLong() - startNanos);
  }
}
