package io.querator.benchmarks.features;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.querator.benchmarks.features.FeaturesReport.Cell;
import io.querator.benchmarks.features.FeaturesReport.Results;
import io.querator.cli.shell.Arguments;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class FeaturesReportTest {
  private static final long SECOND = 1_000_000_000;

  private static Results results(String build, long topicItems) {
    Map<Cell, Usage> usages = new LinkedHashMap<>();
    usages.put(new Cell(Feature.COPIES, 100), new Usage(4_000, SECOND, SECOND, SECOND, 24_000));
    usages.put(new Cell(Feature.TOPICS, 100), new Usage(topicItems, SECOND, SECOND, 0, 16_000));
    return new Results(build, "PostgreSQL 17, fsync=on", 300, usages);
  }

  private static FeaturesFlags flags(String features) {
    return Arguments.parse(new FeaturesFlags(), List.of("--features", features));
  }

  @Test
  void comparesTopicsWithCopiesAndWithTheOtherBuild() {
    FeaturesReport report =
        new FeaturesReport(List.of(List.of(results("this build", 2_000), results("old", 1_000))));

    assertThat(report.text())
        .contains(
            "| topics | 100 | 2,000 (1,000) | 0.50 (0.25) | 500 (1,000) | 0 (0) | 8.0 (16.0) | 2.00 | 2.00 |",
            "The figures in parentheses are those of old.");
    assertThat(report.json().at("/runs/1/features/1/rows_per_item").asDouble()).isEqualTo(16);
  }

  @Test
  void addsTheBaselinesToTheSelectedFeatures() {
    assertThat(flags("topics").features()).containsExactly(Feature.COPIES, Feature.TOPICS);
    assertThat(flags("dead-letters").features())
        .containsExactly(Feature.PLAIN, Feature.DEAD_LETTERS);
    assertThatThrownBy(() -> flags("dead").features())
        .hasMessageContainingAll("dead-letters", "not 'dead'");
  }
}
