package io.querator.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.benchmarks.outbox.OutboxBench;
import io.querator.benchmarks.outbox.OutboxFlags;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("measurement")
final class OutboxBenchIT extends BenchFixture {
  @Test
  void measuresEverythingAndLeavesNothing() throws Exception {
    OutboxFlags flags =
        oneRound(new OutboxFlags(), "--rows=1000", "--samples=3", "--obstacles=1000");

    List<String> facts = OutboxBench.run(flags, ComparisonIT.JAR, _ -> {});

    assertThat(String.join("\n", facts))
        .containsPattern("commit to lease: [0-9.,]+ ")
        .containsPattern("idle outbox: [1-9]")
        .containsPattern("querator, 1 job per transaction: [1-9]")
        .containsPattern("pg-boss, commit to handler: [1-9]")
        .containsPattern("outbox behind 1,000 deleted rows: [1-9]")
        .containsPattern("outbox behind 1,000 held rows: [1-9]");
  }
}
