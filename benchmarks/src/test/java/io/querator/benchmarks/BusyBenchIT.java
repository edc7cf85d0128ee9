package io.querator.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.benchmarks.busy.BusyBench;
import io.querator.benchmarks.busy.BusyFlags;
import io.querator.benchmarks.quota.TestCgroups;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("measurement")
final class BusyBenchIT extends BenchFixture {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"shared-3 | off | [3,0,0] | [1,1,1]", "join-4 | on | [2,1,1,0] | [1,1,1,1]"})
  void comparesAnUnevenStartWithSpreadQueuesAndLeavesNothing(
      String scenario, String balanceLoad, String uneven, String spread) throws Exception {
    Path parent = TestCgroups.assume();
    List<Path> others = TestCgroups.in(parent);
    BusyFlags flags =
        parse(
            new BusyFlags(),
            "--scenarios=" + scenario,
            "--balance-load=" + balanceLoad,
            "--quota=50",
            "--warm-up=0",
            "--reference=1",
            "--rest=0",
            "--seconds=2",
            "--seconds-off=2",
            "--interval=1");

    JsonNode trial =
        BusyBench.run(flags, Path.of("../node/target/querator.jar"), _ -> {})
            .json()
            .at("/measurements/0");

    assertThat(trial.at("/spread_before/busy_queues_by_node")).hasToString(spread);
    assertThat(trial.at("/spread_before/items_per_second").asDouble()).isPositive();
    assertThat(trial.path("intervals")).hasSize(2);
    assertThat(trial.at("/intervals/0/busy_queues_by_node")).hasToString(uneven);
    assertThat(trial.at("/spread_after/busy_queues_by_node")).hasToString(spread);
    assertThat(TestCgroups.in(parent)).isSubsetOf(others);
  }
}
