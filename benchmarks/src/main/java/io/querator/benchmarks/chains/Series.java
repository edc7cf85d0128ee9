package io.querator.benchmarks.chains;

import io.querator.benchmarks.sides.Samples;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The values of one measurement, and the series that they are compared with.
final class Series {
  private final String name;
  private final Measurement measurement;
  private final @Nullable Series baseline;
  private final List<Double> taken = new ArrayList<>();

  Series(String name, Measurement measurement, @Nullable Series baseline) {
    this.name = name;
    this.measurement = measurement;
    this.baseline = baseline;
  }

  void warmUp() throws InterruptedException {
    measurement.take();
  }

  void measure() throws InterruptedException {
    taken.add(measurement.take());
  }

  /// Returns a line with the median, the range, and the ratio to the baseline's median.
  ///
  /// @param number the format of a value
  String fact(String number, String unit) {
    String summary =
        taken.size() == 1
            ? String.format(Locale.ROOT, number, taken.getFirst())
            : Samples.spread(values(), number);
    String fact = "%s: %s %s".formatted(name, summary, unit);
    if (baseline == null) {
      return fact;
    }
    double ratio = Samples.median(values()) / Samples.median(baseline.values());
    return String.format(Locale.ROOT, "%s, %.2f of %s", fact, ratio, baseline.name);
  }

  private double[] values() {
    return taken.stream().mapToDouble(value -> value).toArray();
  }
}
