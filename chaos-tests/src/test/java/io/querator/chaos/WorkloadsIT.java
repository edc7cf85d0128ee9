package io.querator.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.chaos.fault.FaultKind;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A short run of each workload that neither [ChaosIT] nor [JobsIT] has, and of each mistake.
@Tag("faults")
final class WorkloadsIT {
  private static final String KILLS = " --faults kill-node,kill-leader,kill-database";

  @Test
  void keepsOrdersWebhooksWorkflowsAndSqsMessagesBesideTheBasicClients() throws Exception {
    JsonNode report = run("--load 5 --orders 1200 --webhooks 600 --workflows 60 --sqs" + KILLS);

    assertThat(report.requiredAt("/orders/jobs").asInt()).isPositive();
    assertThat(report.requiredAt("/webhooks/arrived").asInt()).isPositive();
    assertThat(report.requiredAt("/workflows/joins").asInt()).isPositive();
    assertThat(report.requiredAt("/sqs/deliveries").asInt()).isPositive();
  }

  @Test
  void copiesOrdersToATopicThroughPgpool() throws Exception {
    JsonNode report = run("--load 0 --orders 1200 --pgpool --topic" + KILLS);

    assertThat(report.requiredAt("/orders/pushed")).isNotEmpty();
  }

  @Test
  void accountsForEveryItemWhileAnOperatorRecreatesQueues() throws Exception {
    JsonNode report = run("--load 0 --deletions 40" + KILLS);

    assertThat(report.requiredAt("/operator/recreations").asInt()).isGreaterThanOrEqualTo(40);
    assertThat(report.requiredAt("/operator/items").asInt()).isPositive();
  }

  @Test
  void handsEveryDeadLetterToAWorkerWhileNodesFreezeAndLinksAreReset() throws Exception {
    JsonNode report =
        ChaosCommand.passing(
            "--minutes 1 --seed 2 --load 0 --single-attempts 3000"
                + " --faults pause-mid-call,reset-mid-call");

    assertThat(report.requiredAt("/single_attempts/dead").asInt()).isPositive();
    assertThat(report.requiredAt("/single_attempts/dead_undelivered").asInt()).isZero();
  }

  @Test
  void keepsItemsWhilePartitionsAreSwappedDuringFaults() throws Exception {
    Path report = Path.of("target", "swaps");
    System.setProperty("querator.swap-millis", "1000");
    try {
      run("--load 25 --report " + report);
    } finally {
      System.clearProperty("querator.swap-millis");
    }

    long swaps = 0;
    for (String node : List.of("n1", "n2", "n3")) {
      swaps +=
          Files.readAllLines(report.resolve("nodes", node + ".log")).stream()
              .filter(line -> line.contains("swapping partitions"))
              .count();
    }
    assertThat(swaps).isGreaterThanOrEqualTo(5);
  }

  /// Such a run continues until it has made each mistake once.
  @Test
  void keepsItemsThroughEachMistakeOfAnOperator() throws Exception {
    JsonNode report = ChaosCommand.passing("--minutes 2 --seed 1 --load 5 --faults mistakes");

    assertThat(report.required("faults").asLong())
        .isGreaterThanOrEqualTo(FaultKind.all().stream().filter(FaultKind::isMistake).count());
  }

  private static JsonNode run(String options) throws InterruptedException {
    return ChaosCommand.passing("--minutes 1 --seed 1 " + options);
  }
}
