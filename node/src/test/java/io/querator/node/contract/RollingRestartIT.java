package io.querator.node.contract;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// Nodes as processes that stop and start in order. None dies, so no outcome may be unknown.
final class RollingRestartIT {
  private static final int PARTITIONS = 6;
  private static final int PAIRS = 3;
  private static final int MANY = 50;
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  @AutoClose private final TestCluster cluster;

  RollingRestartIT() throws IOException {
    cluster = new TestCluster(_ -> List.of(TestCluster.LONG_LEASE));
  }

  @Test
  void refusesNothingWhenNodesLeaveAndJoin() throws IOException, InterruptedException {
    TestQueue queue = cluster.queue(PARTITIONS);
    Traffic traffic = new Traffic(cluster.api(), queue, PARTITIONS, TIMEOUT).start(PAIRS);
    try {
      traffic.awaitMore(MANY);
      cluster.start("d");
      traffic.awaitMore(MANY);
      assertThat(cluster.stop("d", "TERM")).isZero();
      for (String name : cluster.names()) {
        traffic.awaitMore(MANY);
        assertThat(cluster.stop(name, "TERM")).isZero();
        cluster.awaitServing(queue, PARTITIONS);
        cluster.start(name);
      }
      traffic.awaitMore(MANY);
    } finally {
      traffic.stop();
    }

    assertThat(traffic.unknown()).as(cluster::output).isEmpty();
    traffic.assertNothingLost();
  }
}
