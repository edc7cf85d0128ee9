package io.querator.node.contract.upgrade;

import static io.querator.node.contract.upgrade.FeatureUpgrade.SMALL_RAFT_FILES;
import static io.querator.node.contract.upgrade.Replacements.PARTITIONS;
import static io.querator.node.contract.upgrade.Replacements.replaceAll;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.node.NodeProcess;
import io.querator.node.contract.TestCluster;
import io.querator.node.contract.TestQueue;
import io.querator.node.recorded.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Upgrades a cluster of the latest release to this build, and goes back.
final class LatestReleaseUpgradeIT {
  @Test
  void version080IsUpgradedNodeByNodeUnderLoad() throws IOException, InterruptedException {
    FeatureUpgrade.upgradeWithEveryFeature(Release.LAST);
  }

  @Test
  @Tag("long")
  void goesBackToVersion080NodeByNodeUnderLoad() throws IOException, InterruptedException {
    FeatureUpgrade.goBackWithEveryFeature(Release.LAST);
  }

  /// Node `a` gets the table from a leader of this build. Then all seed nodes stop together, so the
  /// table can come only from their folders.
  @Test
  @Tag("long")
  void goesBackAfterACompactionOfTheRaftLog() throws IOException, InterruptedException {
    Path released = Release.LAST.jar();
    try (TestCluster cluster =
        new TestCluster(NodeProcess.JAR, SMALL_RAFT_FILES, TestCluster.LONG_LEASE)) {
      TestQueue queue = cluster.queue(PARTITIONS);
      queue.produce("item");
      long generation = cluster.page("a").required("generation").asLong();
      for (String name : cluster.names()) {
        Path first = cluster.folder(name).resolve("raft/ownership-1.log");
        await().atMost(Duration.ofMinutes(2)).until(() -> Files.notExists(first));
      }

      assertThat(cluster.stop("a", "TERM")).isZero();
      cluster.wipe("a");
      cluster.install(released);
      cluster.start("a");
      assertThat(cluster.folder("a").resolve("raft")).isDirectoryContaining("glob:**.snapshot");

      for (Path jar : List.of(released, NodeProcess.JAR)) {
        replaceAll(cluster, jar);
        cluster.awaitServing(queue, PARTITIONS);

        assertThat(queue.total()).isOne();
        for (String name : cluster.names()) {
          assertThat(cluster.page(name).required("generation").asLong()).isEqualTo(generation);
        }
      }
      assertThat(cluster.output()).doesNotContain("Raft log is corrupt", "cannot decode");
    }
  }
}
