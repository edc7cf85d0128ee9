package io.querator.benchmarks.scale;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.storage.InstalledPrograms;
import io.querator.storage.embedded.TestPrograms;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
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

    ScaleReport report = Scale.measure(options, _ -> {});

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
}
