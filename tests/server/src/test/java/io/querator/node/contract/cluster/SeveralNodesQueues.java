package io.querator.node.contract.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.client.Call;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueueLeaseRequest;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.message.QueueProduceRequest;
import io.querator.client.message.QueuesInfoRequest;
import io.querator.client.message.QueuesPutRequest;
import io.querator.node.contract.Answer;
import io.querator.node.contract.ApiClient;
import io.querator.node.contract.Encoding;
import io.querator.node.contract.TestCluster;
import io.querator.node.contract.TestQueue;
import io.querator.node.contract.TestServer;
import io.querator.node.contract.api.PutQueueIT;
import java.time.Duration;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Queues and waiting clients over all nodes. Run by [SeveralNodesIT].
abstract class SeveralNodesQueues extends SeveralNodes {
  SeveralNodesQueues(TestCluster cluster) {
    super(cluster);
  }

  @Test
  void everyNodeSeesChangesMadeThroughAnotherNode() {
    TestQueue made = queue("a");

    on("b", made).produce("at once");
    assertThat(on("c", made).lease(1).getItemsCount()).isEqualTo(1);

    on("b", made).update(info -> info.setMaxAttempts(7));
    for (String node : NODES) {
      assertThat(on(node, made).info().getMaxAttempts()).as(node).isEqualTo(7);
    }
    on("c", made).delete();
    for (String node : NODES) {
      var request = QueuesInfoRequest.newBuilder().setQueueName(made.name());
      assertThat(cluster.api(node).refused(Call.QUEUES_INFO, request).getMessage())
          .isEqualTo("queue does not exist; no such queue named '" + made.name() + "'");
    }
  }

  @Test
  void countsTheItemsOfAllNodes() {
    TestQueue queue = queue("a");
    for (String node : NODES) {
      on(node, queue).produceKinds(5);
    }

    for (String node : NODES) {
      assertThat(on(node, queue).total()).as(node).isEqualTo(15);
    }
  }

  @Test
  void keepsExistingOwnersWhenPartitionsAreAdded() {
    TestQueue queue = queue("a");
    // a node that did not answer for some seconds owns nothing for up to five minutes
    await()
        .atMost(Duration.ofMinutes(6))
        .until(() -> cluster.owners(queue).size() == PARTITIONS && isBalanced());
    Map<Integer, String> before = cluster.owners(queue);

    queue.update(info -> info.setRequestedPartitions(PARTITIONS + 3));

    await().atMost(PATIENCE).until(() -> cluster.owners(queue).size() == PARTITIONS + 3);
    assertThat(cluster.owners(queue)).containsAllEntriesOf(before);
  }

  @Test
  void deduplicatesAProduceThatIsRepeatedOnAnyNode() {
    TestQueue queue = queue("a");
    List<QueueProduceRequest.Builder> requests = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      requests.add(queue.produceRequest("item " + i).setIdempotencyKey("key " + i));
      on(NODES.get(i % 3), queue).produce(requests.get(i));
    }

    repeat(queue, requests);
    assertThat(queue.total()).isEqualTo(20);

    queue.update(info -> info.setRequestedPartitions(PARTITIONS + 3));
    repeat(queue, requests);
    assertThat(queue.total()).isEqualTo(20);

    queue.update(info -> info.setRequestedPartitions(2));
    repeat(queue, requests);
    assertThat(queue.total()).isEqualTo(20);
  }

  /// Whether no partition has a reason to move: other tests may have stopped nodes just before.
  private boolean isBalanced() {
    IntSummaryStatistics owned = NODES.stream().mapToInt(this::owned).summaryStatistics();
    return owned.getMax() - owned.getMin() <= 1;
  }

  private void repeat(TestQueue queue, List<QueueProduceRequest.Builder> requests) {
    for (String node : NODES) {
      requests.forEach(on(node, queue)::produce);
    }
  }

  /// A large request is forwarded over HTTP, and a small one in a frame.
  @ParameterizedTest
  @ValueSource(ints = {1, 100_000})
  void forwardsANonAsciiIdempotencyKeyUnchanged(int payloadBytes) {
    TestQueue queue = queue("a");
    QueueProduceRequest.Builder request = queue.produceRequest("a".repeat(payloadBytes));
    byte[] body = Encoding.JSON.encode(request);

    for (String node : NODES) {
      for (String key : List.of("Größe É", ApiClient.inUtf8("заказ-17"))) {
        Answer answer =
            cluster
                .api(node)
                .exchange("POST", Call.QUEUE_PRODUCE.path(), body, "Idempotency-Key", key);
        assertThat(answer.status()).isEqualTo(200);
      }
    }
    queue.produce(request.setIdempotencyKey("заказ-17"));

    assertThat(queue.total()).isEqualTo(2);
  }

  @Test
  void allowsOneLongPollPerClientAcrossAllNodes() {
    TestQueue queue = queue("a");
    QueueLeaseRequest.Builder request = queue.leaseRequest(1, "1m");
    CompletableFuture<Answer> waiting = waitKnownOn("c", queue, request);

    for (String node : NODES) {
      assertThat(cluster.api(node).refused(Call.QUEUE_LEASE, request).getMessage())
          .isEqualTo(
              "duplicate client id; a client cannot make multiple leased requests to the same queue");
    }

    queue.produce("for who waits");
    assertThat(waiting.join().status()).isEqualTo(200);
  }

  @Test
  void losesNoItemWhenAWaitingClientDisconnects() {
    TestQueue queue = queue("a");
    for (int i = 0; i < 10; i++) {
      CompletableFuture<Answer> waiting =
          cluster.api("b").later(Call.QUEUE_LEASE, queue.leaseRequest(1, "1m"));
      await().atMost(PATIENCE).until(() -> queue.stats().getLeaseWaiting() == 1);

      waiting.cancel(true);
      on(NODES.get(i % 3), queue).produce("item " + i);

      await().atMost(PATIENCE).until(() -> queue.stats().getLeaseWaiting() == 0);
      QueueLeaseResponse leased = on("c", queue).lease(1);
      assertThat(TestQueue.payloads(leased)).containsExactly("item " + i);
      on("a", queue).complete(leased);
    }
  }

  /// Consumers on one node only, whose own partitions never run dry.
  @Test
  void starvesNoPartition() {
    TestQueue queue = queue("a");
    await().atMost(PATIENCE).until(() -> cluster.owners(queue).size() == PARTITIONS);
    for (String node : NODES) {
      for (int i = 0; i < PARTITIONS; i++) {
        on(node, queue).produce("old");
      }
    }
    int old = NODES.size() * PARTITIONS;

    int leases = 0;
    while (old > 0) {
      on("a", queue).produce("new");
      QueueLeaseResponse leased = on("a", queue).lease(1);
      for (QueueLeaseItem item : leased.getItemsList()) {
        old -= item.getBytes().toStringUtf8().equals("old") ? 1 : 0;
      }
      on("a", queue).complete(leased);
      leases++;
      assertThat(leases).isLessThan(1_000);
    }
  }

  @Test
  void deliversAnItemToAConsumerWaitingOnAnyNode() {
    TestQueue queue = TestQueue.create(cluster.api(), TestServer.freshName(), info -> info);
    for (int i = 0; i < 9; i++) {
      // the partition is on one of them
      CompletableFuture<Answer> waiting =
          cluster.api(NODES.get(i % 3)).later(Call.QUEUE_LEASE, queue.leaseRequest(1, "1m"));
      await().atMost(PATIENCE).until(() -> queue.stats().getLeaseWaiting() == 1);

      on(NODES.get((i + i / 3) % 3), queue).produce("item " + i);

      assertThat(waiting.join().status()).isEqualTo(200);
    }
  }

  @Test
  void leasesEachItemToExactlyOneOfManyWaitingConsumers() {
    TestQueue queue = queue("a");
    List<CompletableFuture<Answer>> waiting = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      waiting.add(
          cluster.api(NODES.get(i % 3)).later(Call.QUEUE_LEASE, queue.leaseRequest(1, "1m")));
    }
    await().atMost(PATIENCE).until(() -> queue.stats().getLeaseWaiting() == 30);

    for (int i = 0; i < 30; i++) {
      on(NODES.get(i % 2), queue).produce("item " + i);
    }

    List<String> payloads = new ArrayList<>();
    for (CompletableFuture<Answer> answer : waiting) {
      payloads.addAll(
          TestQueue.payloads(
              answer
                  .orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS)
                  .join()
                  .as(QueueLeaseResponse.getDefaultInstance())));
    }
    assertThat(payloads).hasSize(30).doesNotHaveDuplicates();
  }

  @Test
  void declaresOneQueueThroughAllNodesAtOnce() {
    List<ApiClient> nodes = NODES.stream().map(cluster::api).toList();
    var queue = QueuesPutRequest.newBuilder().setQueueName(TestServer.freshName());

    assertThat(PutQueueIT.putTogether(nodes, queue))
        .containsOnly("created", "unchanged")
        .containsOnlyOnce("created");
    nodes.forEach(node -> PutQueueIT.assertDefaults(node, queue.getQueueName()));
    assertThat(PutQueueIT.putTogether(nodes, queue.setMaxAttempts(3)))
        .containsOnly("updated", "unchanged")
        .containsOnlyOnce("updated");
  }
}
