package io.querator.node.contract.upgrade;

import static io.querator.node.contract.upgrade.FeatureUpgrade.continuesEveryFeature;
import static io.querator.node.contract.upgrade.FeatureUpgrade.startLastRelease;
import static io.querator.node.contract.upgrade.Replacements.PARTITIONS;
import static io.querator.node.contract.upgrade.Replacements.beginUpgrade;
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
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Upgrades a cluster of the last release to this build, and abandons such an upgrade.
final class LatestReleaseUpgradeIT {
  private static final String RELEASED = Pattern.quote(Release.LAST.version());

  @Test
  void upgradesNodeByNodeUnderLoad() throws IOException, InterruptedException {
    try (TestCluster cluster = startLastRelease()) {
      continuesEveryFeature(cluster, NodeProcess.JAR, "(?!" + RELEASED + ")");
    }
  }

  /// The data of all features is stored through an upgraded node.
  @Test
  @Tag("long")
  void abandonsAnUpgradeNodeByNodeUnderLoad() throws IOException, InterruptedException {
    try (TestCluster cluster = startLastRelease()) {
      beginUpgrade(cluster);

      continuesEveryFeature(cluster, Release.LAST.jar(), RELEASED);
    }
  }

  /// All seed nodes stop together, and `c` loses its folder. The table can then come only from the
  /// snapshots that this build has written.
  @Test
  @Tag("long")
  void abandonsAnUpgradeAfterACompactionOfTheRaftLog() throws IOException, InterruptedException {
    try (TestCluster cluster = startLastRelease()) {
      beginUpgrade(cluster);
      TestQueue queue = cluster.queue(PARTITIONS);
      queue.produce("item");
      long generation = cluster.page("a").required("generation").asLong();
      awaitCompaction(cluster.folder("a"));
      awaitCompaction(cluster.folder("b"));

      cluster.killAll();
      cluster.wipe("c");
      cluster.install(Release.LAST.jar());
      cluster.startAll();

      cluster.awaitServing(queue, PARTITIONS);
      assertThat(queue.total()).isOne();
      for (String name : cluster.names()) {
        assertThat(cluster.page(name).required("generation").asLong()).isEqualTo(generation);
      }
      assertThat(cluster.output()).doesNotContain("Raft log is corrupt", "cannot decode");
    }
  }

  /// Waits until a snapshot has replaced all the log files that a node has now.
  private static void awaitCompaction(Path data) throws IOException {
    try (Stream<Path> files = Files.list(data.resolve("raft"))) {
      List<Path> logs = files.filter(file -> file.toString().endsWith(".log")).toList();
      assertThat(logs).isNotEmpty();
      await().atMost(Duration.ofMinutes(2)).until(() -> logs.stream().allMatch(Files::notExists));
    }
  }
}
