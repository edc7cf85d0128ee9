package io.querator.node.contract.upgrade;

import static io.querator.node.contract.upgrade.Replacements.PARTITIONS;
import static io.querator.node.contract.upgrade.Replacements.replaceAll;
import static io.querator.node.contract.upgrade.Replacements.replaceUnderLoad;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.node.NodeProcess;
import io.querator.node.contract.TestCluster;
import io.querator.node.contract.TestQueue;
import io.querator.node.contract.TestReceiver;
import io.querator.node.recorded.ChainQueues;
import io.querator.node.recorded.ConnectorQueues;
import io.querator.node.recorded.FeatureQueues;
import io.querator.node.recorded.JobQueues;
import io.querator.node.recorded.Release;
import io.querator.node.recorded.RepairQueues;
import io.querator.node.recorded.WorkflowQueues;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Upgrades a cluster of the latest release to this build, and goes back.
final class LatestReleaseUpgradeIT {
  /// With this variable, this build compacts its Raft log about every ten seconds. Released nodes
  /// ignore it.
  private static final Map<String, String> SMALL_RAFT_FILES =
      Map.of("JAVA_TOOL_OPTIONS", "-Dquerator.raft-file-bytes=1024");

  @Test
  void version060IsUpgradedNodeByNodeUnderLoad() throws IOException, InterruptedException {
    continuesEveryFeatureNodeByNode(Release.V0_6_0.jar(), NodeProcess.JAR, "(?!0\\.6\\.0)");
  }

  @Test
  @Tag("long")
  void goesBackToVersion060NodeByNodeUnderLoad() throws IOException, InterruptedException {
    continuesEveryFeatureNodeByNode(NodeProcess.JAR, Release.V0_6_0.jar(), "0\\.6\\.0");
  }

  /// The nodes of this build swap partitions every second, but only while all seeds know swaps. A
  /// seed node of 0.6.0 logs an error if it meets a swap in its Raft log.
  @Test
  @Tag("long")
  void swapsAfterAnUpgradeFromVersion060AndGoesBackAgain()
      throws IOException, InterruptedException {
    Map<String, String> swapping = Map.of("JAVA_TOOL_OPTIONS", "-Dquerator.swap-millis=1000");
    try (TestCluster cluster =
        new TestCluster(Release.V0_6_0.jar(), swapping, TestCluster.LONG_LEASE)) {
      TestQueue queue = cluster.queue(PARTITIONS);
      TestQueue second = cluster.queue(PARTITIONS);
      Consumer<String> understoodItsLog =
          _ -> assertThat(cluster.output()).doesNotContain("ignoring a Raft log entry");

      replaceUnderLoad(cluster, NodeProcess.JAR, queue, understoodItsLog);
      await()
          .atMost(Duration.ofMinutes(2))
          .until(() -> cluster.output().split("swapping partitions", -1).length > 5);
      // The traffic uses the same idempotency keys again, so it needs another queue.
      replaceUnderLoad(cluster, Release.V0_6_0.jar(), second, understoodItsLog);

      cluster.awaitServing(queue, PARTITIONS);
      understoodItsLog.accept("");
    }
  }

  /// Node `a` gets the table from a leader of this build. Then all seed nodes stop together, so the
  /// table can come only from their folders.
  @Test
  @Tag("long")
  void goesBackToVersion060AfterACompactionOfTheRaftLog() throws IOException, InterruptedException {
    Path released = Release.V0_6_0.jar();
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

  /// Each node keeps its data folder, and the cluster must keep its ownership table, while the
  /// nodes of this build compact their Raft logs.
  ///
  /// @param version a pattern for the start of the version that `to` reports
  private static void continuesEveryFeatureNodeByNode(Path from, Path to, String version)
      throws IOException, InterruptedException {
    try (TestCluster cluster =
        new TestCluster(from, SMALL_RAFT_FILES, TestCluster.LONG_LEASE, TestReceiver.ALLOW)) {
      TestQueue queue = cluster.queue(PARTITIONS);
      FeatureQueues features = new FeatureQueues(cluster.api("a"));
      ChainQueues chains = new ChainQueues(cluster.api("a"));
      ConnectorQueues connectors = new ConnectorQueues(cluster.api("a"));
      JobQueues jobs = new JobQueues(cluster.api("a"));
      WorkflowQueues workflows = new WorkflowQueues(cluster.api("a"));
      RepairQueues repairs = new RepairQueues(cluster.api("a"));
      features.fill();
      chains.fill();
      connectors.fill();
      jobs.fill();
      workflows.fill(Release.V0_6_0, cluster.node("a").uri());
      repairs.fill(Release.V0_6_0, cluster.node("a").uri());
      long generation = cluster.page("a").required("generation").asLong();

      replaceUnderLoad(
          cluster,
          to,
          queue,
          name -> {
            assertThat(cluster.api(name).get("/metrics").text())
                .containsPattern("queue_build_info.version=\"" + version);
            for (String asked : cluster.names()) {
              // A lookup gets 454 while a partition changes its owner.
              await()
                  .atMost(Duration.ofMinutes(1))
                  .untilAsserted(() -> {
                    new JobQueues(cluster.api(asked)).checkStatuses();
                    new WorkflowQueues(cluster.api(asked)).checkStatuses();
                    new RepairQueues(cluster.api(asked)).checkStatuses();
                  });
            }
          });

      assertThat(cluster.page("a").required("generation").asLong()).isEqualTo(generation);
      features.finish();
      chains.finish();
      connectors.finish();
      jobs.finish();
      workflows.finish(cluster.node("a").uri());
      repairs.finish(cluster.node("a").uri());
    }
  }
}
