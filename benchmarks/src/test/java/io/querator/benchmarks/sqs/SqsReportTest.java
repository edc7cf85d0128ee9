package io.querator.benchmarks.sqs;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.benchmarks.sides.Measured;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class SqsReportTest {
  private final SqsReport report = new SqsReport(List.of(1));

  private void add(Side side, int cpuMillis, long... messages) {
    for (long count : messages) {
      Duration cpu = Duration.ofMillis(cpuMillis);
      report.add(side, 1, new Measured(1, count, cpu, Duration.ZERO, Duration.ZERO));
    }
  }

  @Test
  void comparesSidesWithinEachRound() {
    add(Side.JSON, 1_000, 1_000, 4_000, 2_000);
    add(Side.ELASTICMQ, 2_000, 2_000, 1_000, 4_000);
    for (Side side : List.of(Side.SIGNED, Side.QUERY, Side.FIFO)) {
      add(side, 1_000, 1_000, 1_000, 1_000);
    }

    assertThat(report.text().replaceAll(" +", " "))
        .contains(
            "Querator, SQS JSON 2,000 (500)",
            "ElasticMQ in memory, messages per second 0.50 (0.50 to 4.00)",
            "ElasticMQ in memory, messages per CPU second 1.00 (1.00 to 8.00)")
        .doesNotContain("persistent");
    assertThat(report.json().at("/sides/0/messages_per_second").asDouble()).isEqualTo(2_000);
    assertThat(report.json().at("/ratios/0/min").asDouble()).isEqualTo(0.25);
  }
}
