package io.querator.benchmarks.scale;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.benchmarks.quota.TestCgroups;
import io.querator.storage.InstalledPrograms;
import io.querator.storage.embedded.TestPrograms;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("measurement")
final class ScaleIT {
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void comparesAClusterWithSeparateNodesAndLeavesNothing(boolean together, @TempDir Path directory)
      throws Exception {
    InstalledPrograms.assume("haproxy");
    TestPrograms.provide();
    ScaleOptions options =
        ScaleTest.options(
            "--nodes=2",
            "--batch=10",
            "--calls=plain,sdk-next",
            "--balance=roundrobin",
            "--warm-up=0",
            "--runs=2",
            "--together=" + together,
            "--directory=" + directory);

    ScaleReport report = (ScaleReport) Scale.measure(options, _ -> {});

    assertThat(report.rows())
        .hasSize(2)
        .allSatisfy(row -> {
          assertThat(row.cost()).isFinite().isPositive();
          assertThat(row.separate().counters().calls()).isEmpty();
        });
    assertThat(report.rows().getFirst().cluster().counters().calls())
        .containsKey("/v1/queue.complete");
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void keepsEachNodeWithinItsQuotaAndLeavesNothing(@TempDir Path directory) throws Exception {
    InstalledPrograms.assume("haproxy");
    Path parent = TestCgroups.assume();
    List<Path> others = TestCgroups.in(parent);
    TestPrograms.provide();
    ScaleOptions options =
        ScaleTest.options(
            "--quota=15",
            "--nodes=1,2",
            "--batch=10",
            "--calls=plain",
            "--warm-up=1",
            "--idle=1",
            "--seconds=2",
            "--runs=1",
            "--directory=" + directory);

    ThroughputReport report = (ThroughputReport) Scale.measure(options, _ -> {});

    assertThat(report.rows()).extracting(ThroughputReport.Row::nodes).containsExactly(1, 2);
    assertThat(report.rows())
        .allSatisfy(row -> {
          assertThat(row.itemsPerSecond().median()).isPositive();
          assertThat(report.use(row)).isStrictlyBetween(0.0, 1.3);
        });
    assertThat(directory).isEmptyDirectory();
    assertThat(TestCgroups.in(parent)).isSubsetOf(others);
  }
}
