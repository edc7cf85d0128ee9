package io.querator.node.contract.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.node.NodeProcess;
import io.querator.node.contract.TestCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The setting `cluster.balance-load`, on nodes that swap partitions every second without any load.
@Tag("long")
final class BalanceLoadIT {
  private static final int PARTITIONS = 6;
  private static final String SWAP = "swapping partitions";

  @Test
  void swapsNothingWhileOneNodeHasItTurnedOff() throws IOException, InterruptedException {
    Map<String, String> swapping = Map.of("JAVA_TOOL_OPTIONS", "-Dquerator.swap-millis=1000");
    try (TestCluster cluster = new TestCluster(NodeProcess.JAR, swapping, TestCluster.LONG_LEASE)) {
      assertThat(cluster.stop("c", "TERM")).isZero();
      cluster.start("c", "--cluster-balance-load=false");
      cluster.awaitSpread(cluster.queue(PARTITIONS), PARTITIONS);

      await()
          .during(Duration.ofSeconds(15))
          .atMost(Duration.ofSeconds(30))
          .until(() -> !cluster.output().contains(SWAP));

      assertThat(cluster.stop("c", "TERM")).isZero();
      cluster.start("c");
      await().atMost(Duration.ofMinutes(2)).until(() -> cluster.output().contains(SWAP));
    }
  }
}
