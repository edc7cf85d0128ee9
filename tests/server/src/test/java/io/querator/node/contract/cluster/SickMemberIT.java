package io.querator.node.contract.cluster;

import static io.querator.node.contract.cluster.LoadedCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.cli.trial.ClusterStatus;
import io.querator.client.ReplyCode;
import io.querator.node.contract.Answer;
import io.querator.node.contract.TestCluster;
import io.querator.node.contract.TestQueue;
import io.querator.storage.CutProxy;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What operators see while one node cannot answer, or keeps failing.
@Tag("long")
final class SickMemberIT {
  /// Less than the 25 seconds for which a change waits for a node that may still answer.
  private static final Duration NOT_THE_FULL_WAIT = Duration.ofSeconds(20);

  /// With this `Accept` header, a response has its warnings, and `force` is not the default.
  private static CompletableFuture<Answer> call(TestCluster cluster, String name, String queue) {
    String request = "{'queue_name': '" + queue + "'}";
    return CompletableFuture.supplyAsync(
        () -> cluster.api("a").json("/v1/" + name, request, "Accept", "application/json"),
        Thread::startVirtualThread);
  }

  @Test
  void aChangeDoesNotWaitForANodeWithoutItsDatabase() throws Exception {
    Map<String, String> urls = new HashMap<>();
    try (TestCluster cluster = new TestCluster(urls::getOrDefault, _ -> List.of());
        CutProxy proxy = CutProxy.before(cluster.database().jdbcUrl())) {
      urls.put("d", proxy.through(cluster.database().jdbcUrl()));
      cluster.start("d");
      proxy.cutAll();
      await()
          .atMost(PATIENCE)
          .until(() -> cluster.page("a").findValuesAsText("storage_reachable").contains("false"));

      CompletableFuture<Answer> put = call(cluster, "queues.put", "orders");

      assertThat(put).succeedsWithin(NOT_THE_FULL_WAIT);
      assertThat(put.join().text()).contains("may still use the old definition: d.");
    }
  }

  @Test
  void anEmptyQueueIsDeletedOrRefusedForNowJustAfterAnOwnerHangs() throws Exception {
    try (TestCluster cluster = new TestCluster()) {
      TestQueue queue = cluster.queue(3);
      cluster.node("c").signal("STOP");

      CompletableFuture<Answer> first = call(cluster, "queues.delete", queue.name());

      assertThat(first).succeedsWithin(NOT_THE_FULL_WAIT);
      assertThat(first.join().status()).as("%s", first).isIn(200, ReplyCode.RETRY_REQUEST.code());
      if (!first.join().ok()) {
        await()
            .atMost(PATIENCE)
            .until(() -> call(cluster, "queues.delete", queue.name()).join().ok());
      }
    }
  }

  @Test
  void theStatusSaysWhyANodeGetsNoPartitions() throws Exception {
    try (TestCluster cluster = new TestCluster()) {
      cluster.start("d");
      for (int failure = 0; failure < 3; failure++) {
        cluster.node("d").signal("STOP");
        await().atMost(PATIENCE).until(() -> cluster.page("a").path("nodes").size() == 3);
        cluster.node("d").signal("CONT");
        await().atMost(PATIENCE).until(() -> cluster.page("a").path("nodes").size() == 4);
      }

      for (String asked : List.of("a", "d")) {
        await()
            .atMost(PATIENCE)
            .untilAsserted(() ->
                assertThat(new ClusterStatus(cluster.page(asked)).text())
                    .containsPattern(
                        "Node d gets no partitions for another \\d+ s, because it has failed repeatedly"));
      }
    }
  }
}
