package io.querator.chaos.check;

import io.querator.chaos.history.Span;
import java.util.Locale;

/// Something was late while the machine was starved, so the run cannot tell whose fault that is.
///
/// @param lateness what would be a violation on another machine
/// @param time in which the cluster should have acted
/// @param starvedNanos for how much of that time the machine was starved
/// @param othersPercent the average load meanwhile, without the busiest process of the run, or 0 if
///   only stalls of the recording process show the starvation
public record Inconclusive(Violation lateness, Span time, long starvedNanos, long othersPercent) {
  private static final double NANOS_PER_SECOND = 1e9;

  public String text() {
    return String.format(
        Locale.ROOT,
        "%s (the machine was starved for %.1f of these %.1f s, %s)",
        lateness.text(),
        starvedNanos / NANOS_PER_SECOND,
        time.nanos() / NANOS_PER_SECOND,
        othersPercent == 0
            ? "in which the clients were stalled"
            : "with a load of " + othersPercent + " % apart from the run's busiest process");
  }
}
