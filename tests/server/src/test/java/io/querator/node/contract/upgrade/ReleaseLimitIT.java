package io.querator.node.contract.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.cluster.Release;
import io.querator.node.NodeProcess;
import io.querator.node.contract.TestCluster;
import io.querator.node.contract.TestQueue;
import io.querator.node.contract.TestServer;
import io.querator.storage.TestPostgres;
import io.querator.storage.mongo.TestMongo;
import java.io.IOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A rolling upgrade spans one release. The old nodes are of this build, and announce the feature
/// level of the release before the previous one.
final class ReleaseLimitIT {
  private static final int TOO_OLD = Release.CURRENT.featureLevel() - 2;
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  @Test
  void aNewNodeWaitsForTheOldOnesToStopBeforeItLocksThemOut()
      throws IOException, InterruptedException, SQLException {
    TestPostgres.Database database = TestPostgres.database();
    List<String> storage =
        TestServer.storage(0, database.jdbcUrl(), database.user(), database.password());
    try (TestCluster cluster = stoppedCluster(storage);
        Connection connection = database.connect();
        Statement sql = connection.createStatement()) {
      TestQueue queue = startOldNodes(cluster);
      // Unlike real old nodes, these have raised it.
      sql.execute("UPDATE querator.schema_version SET oldest_reader = 1");

      startNewNodeThatWaits(cluster);
      assertThat(oldestReader(sql)).isOne();

      finishWithAFullStop(cluster, queue);
      assertThat(oldestReader(sql)).as("the schema of 0.7.0 is 6").isGreaterThan(6);
    }
  }

  @Test
  @Tag("long")
  void anOldNodeThatNoSchemaVersionStopsIsDrained() throws IOException, InterruptedException {
    List<String> storage = TestServer.storage(0, TestMongo.databaseUrl(), "", "");
    try (TestCluster cluster = stoppedCluster(storage)) {
      TestQueue queue = startOldNodes(cluster);
      startNewNodeThatWaits(cluster);
      finishWithAFullStop(cluster, queue);

      cluster.startOneOfLevel("c", TOO_OLD);

      cluster.node("c").awaitReady();
      awaitFinding(cluster, "a", "Node c is more than one release older than node a");
      await().atMost(PATIENCE).until(() -> cluster.api("c").get("/health/ready").status() == 503);
      await()
          .atMost(PATIENCE)
          .untilAsserted(() ->
              assertThat(cluster.page("a").path("nodes").get(2).path("state").asText())
                  .isEqualTo("draining"));
      assertThat(cluster.output()).contains("drained a node that is more than one release older");
      assertThat(cluster.owners(queue)).doesNotContainValue("c");
    }
  }

  private static TestCluster stoppedCluster(List<String> storage) throws IOException {
    List<String> flags = new ArrayList<>(storage);
    flags.add(TestCluster.LONG_LEASE);
    return TestCluster.stopped(NodeProcess.JAR, Map.of(), flags);
  }

  /// Leaves the cluster as it is after the first step of a rolling upgrade, with `a` stopped.
  private static TestQueue startOldNodes(TestCluster cluster) {
    List<String> old = List.of("b", "c");
    old.forEach(name -> cluster.startOneOfLevel(name, TOO_OLD));
    old.forEach(cluster::awaitReady);
    TestQueue queue =
        TestQueue.create(cluster.api(), "orders", info -> info.setRequestedPartitions(3));
    queue.produce("kept");
    return queue;
  }

  private static void startNewNodeThatWaits(TestCluster cluster) {
    cluster.startOne("a");

    cluster.node("a").awaitOutput("A rolling upgrade spans one release.");
    awaitFinding(cluster, "b", "these nodes are more than one release older: b, c.");
    // The last step of the start before the node would join.
    cluster.node("a").awaitOutput("warming up before joining the cluster");
    await()
        .atMost(PATIENCE)
        .during(Duration.ofSeconds(2))
        .failFast(() -> cluster.node("a").output().contains("Node: ready"))
        .until(() -> cluster.api("a").get("/health/ready").status() == 503);
    assertThat(cluster.page("b").path("nodes").findValuesAsText("name")).containsExactly("b", "c");
    assertThat(cluster.page("b").path("nodes").findValuesAsText("state")).containsOnly("active");
  }

  private static void finishWithAFullStop(TestCluster cluster, TestQueue queue)
      throws IOException, InterruptedException {
    cluster.stop("b", "KILL");
    cluster.stop("c", "KILL");
    cluster.start("b").awaitReady("a");

    assertThat(TestQueue.payloads(queue.lease(1))).containsExactly("kept");
  }

  private static void awaitFinding(TestCluster cluster, String node, String cause) {
    await()
        .atMost(PATIENCE)
        .untilAsserted(() ->
            assertThat(cluster.page(node).path("findings"))
                .filteredOn((JsonNode one) -> one.path("kind").asText().equals("node_too_old"))
                .anyMatch(one -> one.path("cause").asText().contains(cause)));
  }

  private static int oldestReader(Statement sql) throws SQLException {
    try (ResultSet row =
        sql.executeQuery("SELECT MAX(oldest_reader) FROM querator.schema_version")) {
      row.next();
      return row.getInt(1);
    }
  }
}
