package io.querator.simulation.kernel;

import java.time.Instant;

/// Replaces the JDK's clocks. It has no static initializer, because the JDK reads it while it
/// boots. That also fixes the iteration order of `Set.of` and `Map.of`.
public final class SimulatedClock {
  /// 2027-01-01T00:00:00Z.
  private static final long START_SECONDS = 1_798_761_600L;

  /// Nanoseconds since the start of the run.
  static long now;

  /// By how much the wall clock of the running thread's machine is ahead.
  static long wallOffset;

  private SimulatedClock() {}

  /// Never returns 0, which some code uses for "not set".
  public static long nanoTime() {
    return now + 1;
  }

  public static long currentTimeMillis() {
    return START_SECONDS * 1_000 + Math.floorDiv(now + wallOffset, 1_000_000);
  }

  public static Instant currentInstant() {
    return Instant.ofEpochSecond(START_SECONDS, now + wallOffset);
  }
}
