package io.querator.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.benchmarks.chains.ChainsBench;
import io.querator.benchmarks.chains.ChainsFlags;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The benchmark itself checks the result of each join and of each kept item that it reads.
@Tag("measurement")
final class ChainsBenchIT extends BenchFixture {
  @Test
  void measuresEverythingAndLeavesNothing() throws Exception {
    ChainsFlags flags =
        oneRound(
            new ChainsFlags(),
            "--items=1000",
            "--samples=3",
            "--kept=20000",
            "--parts=50",
            "--splits=4",
            "--peer-rounds=0");

    List<String> facts = ChainsBench.run(flags, ComparisonIT.JAR, _ -> {});

    assertThat(String.join("\n", facts))
        .containsPattern("heap after a restart with 20,000 kept items: [1-9]")
        .containsPattern("scheduled.list with 20,000 kept items: .* of scheduled.list with 1 kept")
        .containsPattern("keep and results with 20,000 kept items: [1-9].* of plain items")
        .containsPattern("keep and results, 10 kB: [1-9].* of plain items of 10 kB")
        .containsPattern("two steps by then, batch 1: [1-9]")
        .containsPattern("a topic with three subscriptions: [1-9]")
        .containsPattern("complete to lease of the follow-up: .* of produce to lease")
        .containsPattern("a join of 200 parts: [1-9].* of a join of 50 parts")
        .containsPattern("expiry of 21,100 kept items: [1-9]");
  }
}
