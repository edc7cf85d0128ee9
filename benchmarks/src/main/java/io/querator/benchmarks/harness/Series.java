package io.querator.benchmarks.harness;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The values of one measurement, and the series that they are compared with.
public final class Series {
  private final String name;
  private final Measurement measurement;
  private final @Nullable Series baseline;
  private final List<Double> taken = new ArrayList<>();

  public Series(String name, Measurement measurement, @Nullable Series baseline) {
    this.name = name;
    this.measurement = measurement;
    this.baseline = baseline;
  }

  /// Runs the measurements in turn for this long, and discards their values.
  public static void warmUp(int seconds, Series... all) throws SQLException, InterruptedException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    for (int i = 0; System.nanoTime() < end; i++) {
      all[i % all.length].measurement.take();
    }
  }

  /// Measures the series in turn, so that a change in the machine's speed affects all of them.
  public static void alternate(int times, Series... all) throws SQLException, InterruptedException {
    for (int i = 0; i < times; i++) {
      for (Series series : all) {
        series.taken.add(series.measurement.take());
      }
    }
  }

  public Spread spread() {
    return Spread.of(taken.stream().mapToDouble(value -> value));
  }

  /// Returns a line with the median, the range, and the ratio to the baseline's median.
  ///
  /// @param number the format of a value
  public String fact(String number, String unit) {
    String summary =
        taken.size() == 1
            ? String.format(Locale.ROOT, number, taken.getFirst())
            : spread().text(number);
    String fact = "%s: %s %s".formatted(name, summary, unit);
    if (baseline == null) {
      return fact;
    }
    double ratio = spread().median() / baseline.spread().median();
    return String.format(Locale.ROOT, "%s, %.2f of %s", fact, ratio, baseline.name);
  }

  /// Returns a line with the median and the range of the ratios within each round, if there is a
  /// baseline. The series must have [alternated][#alternate] with it. A change in the machine's
  /// speed between rounds affects these ratios less than the ratio of the medians.
  Optional<String> ratiosWithinRounds() {
    if (baseline == null) {
      return Optional.empty();
    }
    List<Double> others = baseline.taken;
    Spread ratios =
        Spread.of(IntStream.range(0, taken.size()).mapToDouble(i -> taken.get(i) / others.get(i)));
    return Optional.of("%s, ratio within a round: %s".formatted(name, ratios.text("%.2f")));
  }
}
