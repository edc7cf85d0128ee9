package io.querator.benchmarks.steady;

import io.querator.benchmarks.harness.Report;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.HdrHistogram.Histogram;

/// One row of the report.
///
/// @param second when the interval ended, counted from the start of the load
/// @param snapshot whether the long transaction held its snapshot at that time
record Interval(int second, boolean snapshot, Reading before, Reading after) {
  record Reading(
      SteadyLoad.Sample load,
      Duration nodeCpu,
      Duration databaseCpu,
      Optional<Integer> kept,
      TableTotals tables) {}

  private record Column(String title, Function<Interval, String> value) {}

  private static final String NONE = "-";

  private static final List<Column> COLUMNS =
      List.of(
          new Column("Until", one -> Report.format("%d:%02d", one.second / 60, one.second % 60)),
          new Column("Snapshot", one -> one.snapshot ? "held" : NONE),
          new Column("Items/s", one -> whole(one.completed() / one.seconds())),
          new Column("Backlog", one -> whole(one.after.load.backlog())),
          new Column("Median ms", one -> millis(one.after.load.completions(), 50)),
          new Column("p99 ms", one -> millis(one.after.load.completions(), 99)),
          new Column("Lookup ms", one -> millis(one.after.load.lookups(), 50)),
          new Column("Lookup p99", one -> millis(one.after.load.lookups(), 99)),
          new Column("Node µs", one -> one.microsPerItem(Reading::nodeCpu)),
          new Column("Database µs", one -> one.microsPerItem(Reading::databaseCpu)),
          new Column("Kept rows", one -> one.after.kept.map(Interval::whole).orElse(NONE)),
          new Column("Dead rows", one -> whole(one.after.tables.deadRows())),
          new Column("Total MB", one -> whole(one.after.tables.bytes() / 1e6)),
          new Column("Index MB", one -> whole(one.after.tables.indexBytes() / 1e6)),
          new Column(
              "Vacuums", one -> whole(one.after.tables.vacuums() - one.before.tables.vacuums())));

  static List<String> header() {
    return List.of(
        line(Column::title), line(column -> "-".repeat(column.title.length() - 1) + ":"));
  }

  String row() {
    return line(
        column -> Report.format("%" + column.title.length() + "s", column.value.apply(this)));
  }

  private static String line(Function<Column, String> cell) {
    return COLUMNS.stream().map(cell).collect(Collectors.joining(" | ", "| ", " |"));
  }

  private long completed() {
    return after.load.completed() - before.load.completed();
  }

  private double seconds() {
    return (after.load.atNanos() - before.load.atNanos()) / 1e9;
  }

  private String microsPerItem(Function<Reading, Duration> cpu) {
    Duration used = cpu.apply(after).minus(cpu.apply(before));
    return completed() == 0 ? NONE : whole(used.toNanos() / 1e3 / completed());
  }

  private static String millis(Histogram nanos, double percentile) {
    return nanos.getTotalCount() == 0
        ? NONE
        : Report.format("%,.1f", nanos.getValueAtPercentile(percentile) / 1e6);
  }

  private static String whole(Number number) {
    return Report.format("%,.0f", number.doubleValue());
  }
}
