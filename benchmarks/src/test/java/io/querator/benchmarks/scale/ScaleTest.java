package io.querator.benchmarks.scale;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.querator.benchmarks.quota.Quota;
import io.querator.benchmarks.scale.ScaleOptions.Workload;
import io.querator.benchmarks.scale.ScaleReport.Row;
import io.querator.benchmarks.scale.ThroughputReport.Rate;
import io.querator.benchmarks.scale.Usage.Counters;
import io.querator.cli.process.MetricsPage;
import io.querator.cli.shell.Arguments;
import io.querator.cli.text.UsageException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ScaleTest {
  static ScaleOptions options(String... arguments) {
    Path jar = Path.of("../node/target/querator.jar").toAbsolutePath().normalize();
    return Arguments.parse(new ScaleFlags(), List.of(arguments)).options(jar);
  }

  @Test
  void measuresEachCallStyleWithEachBatchSize() {
    assertThat(options("--calls=next,sdk-next", "--batch=1,10").workloads())
        .containsExactly(
            new Workload(CallStyle.NEXT, 1),
            new Workload(CallStyle.NEXT, 10),
            new Workload(CallStyle.SDK_NEXT, 1),
            new Workload(CallStyle.SDK_NEXT, 10));
  }

  @ParameterizedTest
  @CsvSource({
    "--nodes=9, from 1 to 8",
    "--seconds=21, from 1 to 20",
    "--quota=4, from 5 to",
    "--quota=16 --seconds=11, from 1 to 10",
    "--quota=16 --together, --quota starts none",
    "--calls=grpc, 'plain, next, sdk and sdk-next'",
    "--balance=source, 'leastconn, roundrobin or random'"
  })
  void saysWhatWouldBeRight(String arguments, String expected) {
    assertThatThrownBy(() -> options(arguments.split(" ", -1)))
        .isInstanceOf(UsageException.class)
        .hasMessageContaining(expected);
  }

  @Test
  void saysHowToInstallHaproxy(@TempDir Path empty) {
    assertThatThrownBy(() -> Haproxy.find(empty.toString()))
        .hasMessageContaining("apt install haproxy");
  }

  @Test
  void addsTheCountersOfAllNodes() {
    MetricsPage page =
        new MetricsPage(
            """
            # TYPE cluster_calls_total counter
            cluster_calls_total{path="/peer/queue/hint"} 3.0
            queue_commit_seconds_count 7
            queue_items_completed_total{partition="0",queue="scale"} 1.0E7
            queue_items_completed_total{partition="1",queue="scale"} 5.0
            """);

    assertThat(Counters.of(List.of(page, page), 5).since(Counters.of(List.of(page), 4)))
        .isEqualTo(new Counters(10_000_005, 7, Map.of("/peer/queue/hint", 3L), 6));
  }

  @Test
  void printsCostsPerItemAndTheEfficiency() {
    Usage separate =
        new Usage(
            1_000,
            200_000_000,
            20_000_000,
            500,
            new Counters(2_000, 300, Map.of(), 1_500_000_000),
            0);
    Usage cluster =
        new Usage(
            500,
            125_000_000,
            17_000_000,
            400,
            new Counters(
                600,
                96,
                Map.of(
                    "/v1/queue.complete",
                    24L,
                    "/peer/raft/a",
                    4L,
                    "/peer/cluster/b",
                    2L,
                    "/peer/queue/hint",
                    3L),
                1_500_000_000),
            2);
    Row row = new Row(3, new Workload(CallStyle.PLAIN, 10), separate, cluster);

    assertThat(new ScaleReport("PostgreSQL", List.of(row)).text())
        .contains(
            "| 3 | plain | 10 | 200 / 250 | 0.15 / 0.16 | 0.5 / 0.8 | 0.04 | 0.01 | 0.005 | 6 | 1.25 | 80 % | 1.20 |\n")
        .contains("answered with 454 and repeated: 2");
  }

  @Test
  void printsThroughputsWithAndWithoutTheCostOfIdleNodes() {
    ThroughputReport.Row one = throughput(1, 0.04, new Rate(1_000, 0.2), new Rate(500, 0.2));
    ThroughputReport.Row six = throughput(6, 0.12, new Rate(7_000, 1.14), new Rate(3_250, 1.14));

    ThroughputReport report = new ThroughputReport("PostgreSQL", new Quota(20), List.of(one, six));

    assertThat(report.text())
        .contains(
            """
            | 1 | plain | 10 | 750 (500 to 1,000) | 1.00 (1.00 to 1.00) | 100 % | 20.0 % | 1.00 |
            | 6 | plain | 10 | 5,125 (3,250 to 7,000) | 6.75 (6.50 to 7.00) | 95 % | 10.0 % | 6.00 |
            """)
        .doesNotContain("Warning");
    assertThat(report.json().at("/measurements/1/speed_up").asDouble()).isEqualTo(6.75);
  }

  @Test
  void warnsIfTheNodesCouldNotUseTheirQuota() {
    ThroughputReport.Row row = throughput(3, 0, new Rate(1_000, 0.5));

    assertThat(new ThroughputReport("PostgreSQL", new Quota(20), List.of(row)).text())
        .contains("Warning: some nodes used less than 90 % of their quota");
  }

  private static ThroughputReport.Row throughput(int nodes, double idleCores, Rate... runs) {
    return new ThroughputReport.Row(
        nodes, new Workload(CallStyle.PLAIN, 10), List.of(runs), idleCores);
  }
}
