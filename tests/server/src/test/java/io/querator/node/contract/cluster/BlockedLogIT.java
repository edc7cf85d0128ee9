package io.querator.node.contract.cluster;

import static io.querator.node.contract.cluster.LoadedCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.client.message.QueuesPutResponse;
import io.querator.fault.DebugPort;
import io.querator.node.NodeProcess;
import io.querator.node.contract.Answer;
import io.querator.node.contract.ApiClient;
import io.querator.node.contract.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The reader of a node's standard output stops, as a container's log driver can.
final class BlockedLogIT {
  private static final String WARNING = "Querator-Warning";

  @TempDir private Path directory;

  /// Blocks the log, and makes changes until the pipe is full.
  private static void block(NodeProcess node, ApiClient api) {
    node.blockOutput();
    await()
        .atMost(PATIENCE)
        .pollInterval(Duration.ofMillis(1))
        .until(() -> {
          for (int i = 0; i < 20; i++) {
            writeLongAuditLine(api);
          }
          return api.get("/cluster").text().contains("log_blocked");
        });
  }

  /// The call fails at once, and its line quotes the header.
  private static void writeLongAuditLine(ApiClient api) {
    api.json("/v1/cluster.drain", "{'node': ''}", "X-Forwarded-For", "x".repeat(500));
  }

  private static Answer put(ApiClient api, String queue) {
    return api.json(
        "/v1/queues.put", "{'queue_name': '" + queue + "'}", "Accept", "application/json");
  }

  @Test
  void changesSucceedWithAWarningAndTheLinesArriveLater() throws Exception {
    try (NodeProcess node = NodeProcess.start(directory, "--storage=memory").awaitReady();
        ApiClient api = new ApiClient(node::uri)) {
      block(node, api);

      Answer queue = put(api, "orders");
      Answer user = api.json("/v1/users.create", "{'username': 'ann'}");

      assertThat(queue.as(QueuesPutResponse.getDefaultInstance()).getWarningsList())
          .containsExactly(queue.header(WARNING));
      assertThat(user.ok()).as("%s", user).isTrue();
      assertThat(user.header(WARNING)).contains("may be missing from the audit log");

      node.unblockOutput();
      node.awaitOutput("name=orders");
      await().atMost(PATIENCE).until(() -> put(api, "mail").header(WARNING).isEmpty());
      assertThat(node.signal("TERM").awaitEnd()).isZero();
      assertThat(node.output()).endsWith("stopped");
    }
  }

  @Test
  @Tag("long")
  void dropsAndCountsLinesWhenTheBufferIsFullAndStillStops() throws Exception {
    try (NodeProcess node = NodeProcess.start(directory, "--storage=memory").awaitReady();
        ApiClient api = new ApiClient(node::uri)) {
      block(node, api);

      await()
          .atMost(PATIENCE)
          .until(() -> {
            for (int i = 0; i < 500; i++) {
              writeLongAuditLine(api);
            }
            return !api.get("/metrics").text().contains("log_lines_dropped_total 0.0");
          });

      assertThat(api.get("/metrics").text()).containsPattern("log_lines_dropped_total [1-9]");
      assertThat(node.signal("TERM").awaitEnd()).isZero();
    }
  }

  @Test
  @Tag("long")
  void aHungNodeStepsAsideAndALeaderIsElectedWhileAllLogsAreBlocked() throws Exception {
    DebugPort debug = DebugPort.reserve();
    try (LoadedCluster cluster = new LoadedCluster(new TestCluster())) {
      TestCluster nodes = cluster.nodes();
      nodes.stop("a", "TERM");
      nodes.startOne("a", Map.of("JAVA_TOOL_OPTIONS", debug.jvmOption()));
      nodes.awaitReady("a");
      cluster.awaitOwners(TestCluster.SEEDS);
      TestCluster.SEEDS.forEach(name -> block(nodes.node(name), nodes.api(name)));

      try (var _ = debug.suspend("queue-service")) {
        cluster.awaitUnready("a", "node_hung");
        cluster.awaitOwners(List.of("b", "c"));
      }
      await().atMost(PATIENCE).until(() -> cluster.isReady("a"));
      cluster.assertFailsOver(leader(nodes));

      cluster.awaitDiagnosis("b", "log_blocked");
      cluster.assertNothingLost();
    }
  }

  private static String leader(TestCluster nodes) {
    return await()
        .atMost(PATIENCE)
        .until(() -> nodes.page("b").path("leader").asText(), TestCluster.SEEDS::contains);
  }
}
