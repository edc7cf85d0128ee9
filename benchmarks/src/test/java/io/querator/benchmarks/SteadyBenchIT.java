package io.querator.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.querator.benchmarks.steady.SteadyBench;
import io.querator.benchmarks.steady.SteadyFlags;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The benchmark itself checks each result that it reads.
@Tag("long")
final class SteadyBenchIT extends BenchFixture {
  private List<String> run(String arguments) throws Exception {
    return SteadyBench.run(
        parse(new SteadyFlags(), arguments.split(" ")), ComparisonIT.JAR, _ -> {});
  }

  @Test
  void reportsEachIntervalAndHoldsASnapshotInBetween() throws Exception {
    List<String> lines =
        run("--seconds=3 --interval=1 --keep=1 --snapshot-at=1 --snapshot-for=1 --rate=200");

    assertThat(lines).endsWith("failed calls: 0");
    assertThat(
            lines.stream()
                .map(line -> line.replace(" ", ""))
                .filter(line -> line.startsWith("|0:")))
        .satisfiesExactly(
            row -> assertThat(row).startsWith("|0:01|-|"),
            row -> assertThat(row).startsWith("|0:02|held|"),
            row -> assertThat(row).startsWith("|0:03|-|"));
  }

  @Test
  void refusesASnapshotThatOutlastsTheRun() {
    assertThatThrownBy(() -> run("--seconds=60"))
        .hasMessage("--snapshot-at plus --snapshot-for must be at most --seconds (60), not 1080");
  }
}
