package io.querator.benchmarks.scale;

import static io.querator.benchmarks.harness.Numbers.format;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.querator.benchmarks.harness.Printable;
import io.querator.benchmarks.harness.Spread;
import io.querator.benchmarks.quota.Quota;
import io.querator.benchmarks.scale.ScaleOptions.Workload;
import io.querator.cli.shell.Json;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The result of `querator bench scale --quota`.
///
/// @param database its version and durability settings
/// @param rows for each workload, the smallest cluster comes first
record ThroughputReport(String database, Quota quota, List<Row> rows) implements Printable {
  /// Nodes that use less of their quota than this were waiting for something else.
  private static final double USE_SATURATED = 0.9;

  private static final String HEAD =
      """
      | Nodes | Calls | Batch | Items/s | Speed-up | Quota used | Quota used when idle | Speed-up without the idle cost |
      |---:|---|---:|---:|---:|---:|---:|---:|
      """;

  private static final String LEGEND =
      """
      Each node may use %s. The database, HAProxy and the clients are not limited.
      Values are the median and the range of the runs. The speed-up compares with the smallest cluster in the same run.
      The quota that is used, under load and when idle, is the mean of the cluster's nodes.
      The last column is derived: it divides each throughput by the share of the quota that idle nodes leave free.
      Database: %s\
      """;

  private static final String UNSATURATED =
      "\nWarning: some nodes used less than 90 % of their quota, so the quota was not their only"
          + " limit. Lower --quota, or use a machine with more free cores.";

  ThroughputReport {
    rows = List.copyOf(rows);
  }

  /// One run of one cluster.
  ///
  /// @param cores how many cores all its nodes used together
  record Rate(double itemsPerSecond, double cores) {}

  /// @param idleCores how many cores all nodes use together without load
  record Row(int nodes, Workload workload, List<Rate> runs, double idleCores) {
    Row {
      runs = List.copyOf(runs);
    }

    Spread itemsPerSecond() {
      return Spread.of(runs.stream().mapToDouble(Rate::itemsPerSecond));
    }
  }

  double use(Row row) {
    return share(row, row.runs().stream().mapToDouble(Rate::cores).average().orElseThrow());
  }

  private double idleUse(Row row) {
    return share(row, row.idleCores());
  }

  private double share(Row row, double cores) {
    return cores / row.nodes() / quota.cores();
  }

  private Row smallest(Row row) {
    return rows.stream()
        .filter(one -> one.workload().equals(row.workload()))
        .findFirst()
        .orElseThrow();
  }

  private Spread speedUp(Row row) {
    List<Rate> base = smallest(row).runs();
    return Spread.of(
        IntStream.range(0, base.size())
            .mapToDouble(i -> row.runs().get(i).itemsPerSecond() / base.get(i).itemsPerSecond()));
  }

  private double speedUpWithoutIdle(Row row) {
    return speedUp(row).median() * (1 - idleUse(smallest(row))) / (1 - idleUse(row));
  }

  @Override
  public String text() {
    return rows.stream().map(this::text).collect(Collectors.joining("\n", HEAD, "\n\n"))
        + LEGEND.formatted(quota, database)
        + (rows.stream().anyMatch(row -> use(row) < USE_SATURATED) ? UNSATURATED : "");
  }

  private String text(Row row) {
    return format(
        "| %d | %s | %d | %s | %s | %.0f %% | %.1f %% | %.2f |",
        row.nodes(),
        row.workload().style(),
        row.workload().batch(),
        row.itemsPerSecond().text("%,.0f"),
        speedUp(row).text("%.2f"),
        100 * use(row),
        100 * idleUse(row),
        speedUpWithoutIdle(row));
  }

  @Override
  public ObjectNode json() {
    ObjectNode report = Json.object().put("database", database).put("quota_cores", quota.cores());
    report.putArray("measurements").addAll(rows.stream().map(this::json).toList());
    return report;
  }

  private ObjectNode json(Row row) {
    ObjectNode json =
        Json.object()
            .put("nodes", row.nodes())
            .put("calls", row.workload().style().toString())
            .put("batch", row.workload().batch())
            .put("items_per_second", row.itemsPerSecond().median())
            .put("speed_up", speedUp(row).median())
            .put("quota_used", use(row))
            .put("quota_used_when_idle", idleUse(row))
            .put("speed_up_without_idle_cost", speedUpWithoutIdle(row));
    row.runs().stream()
        .mapToDouble(Rate::itemsPerSecond)
        .forEach(json.putArray("items_per_second_by_run")::add);
    return json;
  }
}
