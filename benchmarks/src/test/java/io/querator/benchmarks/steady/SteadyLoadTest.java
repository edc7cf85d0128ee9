package io.querator.benchmarks.steady;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.benchmarks.harness.Calls;
import java.net.URI;
import org.junit.jupiter.api.Test;

final class SteadyLoadTest {
  @Test
  void countsAFailedStatisticsCallInsteadOfEndingTheRun() {
    Calls calls = Calls.to(URI.create("http://node.invalid"), true);
    calls.close(); // A closed client fails each call without connecting.

    try (SteadyLoad load = new SteadyLoad(new SteadyFlags(), calls, _ -> {})) {
      assertThat(load.kept()).isEmpty();
      assertThat(load.failures()).isOne();
    }
  }
}
