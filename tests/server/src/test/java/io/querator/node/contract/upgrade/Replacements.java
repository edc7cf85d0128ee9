package io.querator.node.contract.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.node.NodeProcess;
import io.querator.node.contract.TestCluster;
import io.querator.node.contract.TestQueue;
import io.querator.node.contract.Traffic;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/// Replaces the nodes of a cluster with those of another version.
final class Replacements {
  /// The number of partitions that [#replaceUnderLoad] expects its queue to have.
  static final int PARTITIONS = 3;

  private static final int MANY = 100;

  private Replacements() {}

  /// Upgrades the nodes `a` and `b` of a released cluster. Node `c` keeps the upgrade unfinished.
  static void beginUpgrade(TestCluster cluster) throws IOException, InterruptedException {
    cluster.install(NodeProcess.JAR);
    for (String name : List.of("a", "b")) {
      assertThat(cluster.stop(name, "TERM")).isZero();
      cluster.start(name);
    }
  }

  /// Replaces the nodes `a`, `b` and `c` in this order, and checks that no item is lost.
  ///
  /// @param replaced is called with the name of each node once it runs `jar`
  static void replaceUnderLoad(
      TestCluster cluster, Path jar, TestQueue queue, Consumer<String> replaced)
      throws IOException, InterruptedException {
    Traffic traffic =
        new Traffic(cluster.api(), queue, PARTITIONS, Duration.ofSeconds(10)).start(2);
    cluster.install(jar);
    try {
      for (String name : cluster.names()) {
        traffic.awaitMore(MANY);
        assertThat(cluster.stop(name, "TERM")).isZero();
        cluster.start(name);
        replaced.accept(name);
      }
      traffic.awaitMore(MANY);
    } finally {
      traffic.stop();
    }
    traffic.assertNothingLost();
  }
}
