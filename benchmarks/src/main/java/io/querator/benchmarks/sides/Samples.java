package io.querator.benchmarks.sides;

import java.util.Arrays;
import java.util.Locale;

/// Summarizes repeated measurements.
public final class Samples {
  private Samples() {}

  public static double median(double[] values) {
    double[] sorted = Arrays.stream(values).sorted().toArray();
    return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
  }

  /// Returns the median and the range, such as `5 (3 to 9)`.
  ///
  /// @param number the format of each of the three numbers
  public static String spread(double[] values, String number) {
    double[] sorted = Arrays.stream(values).sorted().toArray();
    return String.format(
        Locale.ROOT,
        number + " (" + number + " to " + number + ")",
        median(values),
        sorted[0],
        sorted[sorted.length - 1]);
  }
}
