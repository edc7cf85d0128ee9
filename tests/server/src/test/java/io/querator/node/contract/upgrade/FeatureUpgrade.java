package io.querator.node.contract.upgrade;

import static io.querator.node.contract.upgrade.Replacements.PARTITIONS;
import static io.querator.node.contract.upgrade.Replacements.replaceUnderLoad;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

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
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/// Replaces the nodes of a loaded cluster one by one, while it holds the data of every feature.
final class FeatureUpgrade {
  /// With this variable, a node compacts its Raft log about every ten seconds.
  private static final Map<String, String> SMALL_RAFT_FILES =
      Map.of("JAVA_TOOL_OPTIONS", "-Dquerator.raft-file-bytes=1024");

  private FeatureUpgrade() {}

  static TestCluster startLastRelease() throws IOException, InterruptedException {
    return new TestCluster(
        Release.LAST.jar(), SMALL_RAFT_FILES, TestCluster.LONG_LEASE, TestReceiver.ALLOW);
  }

  /// Each node keeps its data folder, and the cluster must keep its ownership table, while the
  /// nodes compact their Raft logs. The last release's client starts the workflows.
  ///
  /// @param version a pattern for the start of the version that `to` reports
  static void continuesEveryFeature(TestCluster cluster, Path to, String version)
      throws IOException, InterruptedException {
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
    workflows.fill(Release.LAST, cluster.node("a").uri());
    repairs.fill(Release.LAST, cluster.node("a").uri());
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
