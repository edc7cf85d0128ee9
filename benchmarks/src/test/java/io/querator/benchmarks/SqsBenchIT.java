package io.querator.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.benchmarks.sqs.SqsBench;
import io.querator.benchmarks.sqs.SqsFlags;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("measurement")
final class SqsBenchIT extends BenchFixture {
  @Test
  void measuresEverySideAndLeavesNothing() throws Exception {
    SqsFlags flags = oneRound(new SqsFlags(), "--depth=2000");

    JsonNode report = SqsBench.run(flags, ComparisonIT.JAR, _ -> {}).json();

    System.out.println(report);
    assertThat(report.path("sides"))
        .hasSize(18)
        .allMatch(side -> side.path("messages_per_second").asDouble() > 0);
    assertThat(report.path("ratios")).hasSize(20);
  }
}
