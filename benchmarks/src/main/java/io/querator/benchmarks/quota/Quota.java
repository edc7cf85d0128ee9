package io.querator.benchmarks.quota;

import static io.querator.benchmarks.harness.Numbers.format;

/// The CPU time that one node may use.
///
/// @param percent of one core
public record Quota(int percent) {
  /// The kernel accepts no quota below 1 ms per period.
  public static final int PERCENT_MIN = 5;

  public static final int PERCENT_MAX = 3_200;

  /// With the kernel's default of 100 ms, a node that has used its quota would stall for so long
  /// that the stalls decide the result.
  static final int PERIOD_MICROS = 20_000;

  public Quota {
    if (percent < PERCENT_MIN || percent > PERCENT_MAX) {
      throw new IllegalArgumentException("an impossible quota: " + percent + " % of a core");
    }
  }

  public double cores() {
    return percent / 100.0;
  }

  int microsPerPeriod() {
    return PERIOD_MICROS * percent / 100;
  }

  @Override
  public String toString() {
    return format(
        "%d %% of a core (%.1f ms of every %d ms)",
        percent, microsPerPeriod() / 1_000.0, PERIOD_MICROS / 1_000);
  }
}
