package io.querator.benchmarks.features;

import static io.querator.benchmarks.harness.Numbers.format;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.querator.benchmarks.harness.Printable;
import io.querator.cli.shell.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/// A Markdown table for each database, in the form that the manual's performance page has.
///
/// @param databases for each database, the results of this build and then those of the other one
record FeaturesReport(List<List<Results>> databases) implements Printable {
  record Cell(Feature feature, int payloadBytes) {
    @Override
    public String toString() {
      return format("%s with %,d bytes", feature, payloadBytes);
    }
  }

  /// @param usages the sums of all rounds, in the order of the table
  record Results(String build, String database, long peakMebibytes, Map<Cell, Usage> usages) {
    Usage of(Cell cell) {
      return Objects.requireNonNull(usages.get(cell));
    }

    /// Returns the cell's rate as a share of its baseline's.
    String ratio(Cell cell) {
      Usage baseline = of(new Cell(cell.feature().baseline(), cell.payloadBytes()));
      return format("%.2f", of(cell).itemsPerSecond() / baseline.itemsPerSecond());
    }
  }

  @Override
  public String text() {
    return databases.stream().map(FeaturesReport::table).collect(Collectors.joining("\n\n"));
  }

  private static String table(List<Results> builds) {
    Results own = builds.getFirst();
    Results other = builds.getLast();
    boolean compares = builds.size() > 1;
    List<String> lines = new ArrayList<>();
    lines.add(own.database() + ":");
    lines.add("");
    lines.add(
        "| Feature | Bytes | Items/s | Ratio | Node's CPU µs | Database's CPU µs | Rows |"
            + (compares ? " Speed-up | Speed-up by CPU |" : ""));
    lines.add("|---|" + "---:|".repeat(compares ? 8 : 6));
    for (Cell cell : own.usages().keySet()) {
      String row =
          format(
              "| %s | %,d | %s | %s | %s | %s | %s |",
              cell.feature(),
              cell.payloadBytes(),
              column(builds, cell, "%,.0f", Usage::itemsPerSecond),
              column(builds, results -> results.ratio(cell)),
              column(builds, cell, "%,.0f", Usage::nodeMicrosPerItem),
              column(builds, cell, "%,.0f", Usage::databaseMicrosPerItem),
              column(builds, cell, "%.1f", Usage::rowsPerItem));
      lines.add(compares ? row + speedUps(own.of(cell), other.of(cell)) : row);
    }
    lines.add("");
    lines.add(
        format(
            "The node's resident memory peaked at %s MiB.",
            column(builds, results -> format("%,d", results.peakMebibytes()))));
    if (compares) {
      lines.add(format("The figures in parentheses are those of %s.", other.build()));
    }
    return String.join("\n", lines);
  }

  private static String speedUps(Usage own, Usage other) {
    return format(
        " %.2f | %.2f |",
        own.itemsPerSecond() / other.itemsPerSecond(), other.microsPerItem() / own.microsPerItem());
  }

  private static String column(
      List<Results> builds, Cell cell, String pattern, ToDoubleFunction<Usage> figure) {
    return column(builds, results -> format(pattern, figure.applyAsDouble(results.of(cell))));
  }

  private static String column(List<Results> builds, Function<Results, String> figure) {
    String own = figure.apply(builds.getFirst());
    return builds.size() == 1 ? own : own + " (" + figure.apply(builds.getLast()) + ")";
  }

  @Override
  public ObjectNode json() {
    ObjectNode json = Json.object();
    ArrayNode runs = json.putArray("runs");
    for (Results results : databases.stream().flatMap(List::stream).toList()) {
      ArrayNode features =
          runs.addObject()
              .put("build", results.build())
              .put("database", results.database())
              .put("peak_resident_mib", results.peakMebibytes())
              .putArray("features");
      results
          .usages()
          .forEach((cell, usage) ->
              features
                  .addObject()
                  .put("feature", cell.feature().toString())
                  .put("payload_bytes", cell.payloadBytes())
                  .put("items", usage.items())
                  .put("items_per_second", usage.itemsPerSecond())
                  .put("node_cpu_micros_per_item", usage.nodeMicrosPerItem())
                  .put("database_cpu_micros_per_item", usage.databaseMicrosPerItem())
                  .put("rows_per_item", usage.rowsPerItem()));
    }
    return json;
  }
}
