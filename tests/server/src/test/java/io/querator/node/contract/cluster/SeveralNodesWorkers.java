package io.querator.node.contract.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.client.Call;
import io.querator.client.QueratorClient;
import io.querator.client.message.QueueCheckpointBatchRequest;
import io.querator.client.message.QueueExtendRequest;
import io.querator.client.message.QueueItem;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.message.QueueNextRequest;
import io.querator.client.message.QueuePauseRequest;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueProduceRequest;
import io.querator.client.message.QueueResumeRequest;
import io.querator.client.message.Reply;
import io.querator.client.message.StorageItemsDeleteRequest;
import io.querator.client.message.StorageItemsFindRequest;
import io.querator.node.contract.Contract;
import io.querator.node.contract.Encoding;
import io.querator.node.contract.TestCluster;
import io.querator.node.contract.TestQueue;
import io.querator.node.contract.TestServer;
import io.querator.node.contract.queue.AttributesIT;
import io.querator.node.contract.queue.ExactLeasesIT;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// The calls of workers through any node. Run by [SeveralNodesIT].
abstract class SeveralNodesWorkers extends SeveralNodes {
  SeveralNodesWorkers(TestCluster cluster) {
    super(cluster);
  }

  /// Whichever node is asked, and wherever the partition is.
  @Test
  void extendsCompletesAndLeasesNextThroughAnyNode() {
    TestQueue queue = queue("a");
    List<String> payloads = IntStream.range(0, 12).mapToObj(Integer::toString).toList();
    for (int i = 0; i < payloads.size(); i++) {
      on(NODES.get(i % 3), queue).produce(payloads.get(i));
    }
    List<String> got = new ArrayList<>();
    QueueNextRequest.Builder next =
        QueueNextRequest.newBuilder()
            .setQueueName(queue.name())
            .setClientId("worker")
            .setBatchSize(1)
            .setRequestTimeout("20s");

    for (int i = 0; i < payloads.size(); i++) {
      QueueLeaseResponse leased = cluster.api(NODES.get(i % 3)).ok(Call.QUEUE_NEXT, next);
      got.addAll(TestQueue.payloads(leased));
      next.setPartition(leased.getPartition()).clearIds().addAllIds(TestQueue.ids(leased));
      QueueExtendRequest.Builder extend =
          QueueExtendRequest.newBuilder()
              .setQueueName(queue.name())
              .setPartition(leased.getPartition())
              .addAllIds(next.getIdsList());
      assertThat(cluster.api(NODES.get((i + 1) % 3)).ok(Call.QUEUE_EXTEND, extend).getItemsList())
          .singleElement()
          .matches(item -> !item.getLost());
    }
    QueueLeaseResponse none = cluster.api("a").ok(Call.QUEUE_NEXT, next.clearRequestTimeout());

    assertThat(got).containsExactlyInAnyOrderElementsOf(payloads);
    assertThat(none.getItemsList()).isEmpty();
    assertThat(none.getLostList()).isEmpty();
    assertThat(queue.total()).isZero();
  }

  @Test
  void storesABatchOfStepsThroughAnyNode() {
    TestQueue queue =
        TestQueue.create(
            cluster.api("a"),
            TestServer.freshName(),
            info -> info.setRequestedPartitions(PARTITIONS).setKeep("1h"));
    queue.produce("job");
    QueueLeaseResponse leased = queue.lease(1);

    for (String node : NODES) {
      var batch =
          QueueCheckpointBatchRequest.newBuilder()
              .setQueueName(queue.name())
              .setPartition(leased.getPartition());
      for (String id : List.of(Contract.FOREIGN_ID, leased.getItems(0).getId())) {
        batch.addItemsBuilder().setQueueName(queue.name()).setId(id).setName(node).setRound(1);
      }
      var results = cluster.api(node).all(Call.QUEUE_CHECKPOINT_BATCH, batch);

      assertThat(results.getItems(0).getError().getDetailsMap())
          .containsEntry("ids", Contract.FOREIGN_ID);
      assertThat(results.getItems(1).getCheckpoint().getRound()).isEqualTo(1);
    }
  }

  @Test
  void findsAndFollowsAnItemWithExactLeasesThroughAnyNode() {
    TestQueue queue = queue("a");
    cluster.awaitServing(queue, PARTITIONS);
    queue.produce(AttributesIT.fifo("a", "key"));
    List<QueueLeaseResponse> leases = new ArrayList<>();

    for (int i = 0; i < 9; i++) {
      leases.add(
          cluster.api(NODES.get(i % 3)).ok(Call.QUEUE_LEASE, ExactLeasesIT.shortPoll(queue, "0s")));
    }
    NODES.forEach(node -> on(node, queue).produce(AttributesIT.fifo("a", "key")));
    var _ = cluster.api("c").ok(Call.QUEUE_COMPLETE, ExactLeasesIT.late(queue, leases.getFirst()));

    assertThat(leases.getLast().getItems(0).getAttempts()).isEqualTo(9);
    assertThat(queue.total()).isZero();
  }

  @Test
  void pauseAndResumeApplyOnAllNodesOnceTheCallReturns() {
    TestQueue queue = queue("a");
    IntStream.range(0, PARTITIONS).forEach(partition -> queue.imported(partition, 1));

    cluster
        .api("a")
        .ok(
            Call.QUEUE_PAUSE,
            QueuePauseRequest.newBuilder()
                .setQueueName(queue.name())
                .setLease(true)
                .setProduce(true));

    for (String node : NODES) {
      assertThat(on(node, queue).isEmpty()).as(node).isTrue();
      assertThat(
              cluster.api(node).refused(Call.QUEUE_PRODUCE, queue.produceRequest("a")).getMessage())
          .isEqualTo("queue is paused");
    }
    CompletableFuture<QueueLeaseResponse> waiting = on("b", queue).leaseWaiting(1);
    cluster
        .api("c")
        .ok(Call.QUEUE_RESUME, QueueResumeRequest.newBuilder().setQueueName(queue.name()));
    Set<Integer> served = new HashSet<>(Set.of(waiting.join().getPartition()));
    for (int i = 1; i < PARTITIONS; i++) {
      served.add(on(NODES.get(i % 3), queue).lease(1).getPartition());
    }
    assertThat(served).hasSize(PARTITIONS);
    NODES.forEach(node -> on(node, queue).produce("a"));
  }

  /// A key has one home, so at least two of the nodes ask another one.
  @Test
  void returnsItemIdsThroughAnyNode() {
    TestQueue queue = queue("a");
    QueueProduceRequest.Builder request = queue.produceRequest("a", "b").setIdempotencyKey("key");

    Reply first = produce("a", request, "application/protobuf");

    assertThat(first.getIdsList()).hasSize(2);
    Reply again = first.toBuilder().setRepeated(true).build();
    for (String node : NODES) {
      assertThat(produce(node, request, "application/protobuf")).as(node).isEqualTo(again);
      assertThat(produce(node, request, "application/json")).as(node).isEqualTo(again);
    }
    QueueLeaseResponse leased = on("b", queue).lease(2);
    assertThat(leased.getPartition()).isEqualTo(first.getPartition());
    assertThat(TestQueue.ids(leased)).isEqualTo(first.getIdsList());
  }

  @Test
  void keepsTheTraceOfARequestThroughAnyNode() {
    for (String node : NODES) {
      assertThat(traces(node, queue(node))).as(node).containsOnly(TRACE);
    }
  }

  @Test
  void findsAndDeletesItemsThroughAnyNode() {
    TestQueue dead = queue("a");
    TestQueue queue =
        TestQueue.create(
            cluster.api("a"),
            TestServer.freshName(),
            info -> info.setRequestedPartitions(PARTITIONS).setDeadQueue(dead.name()));
    Reply waiting = produce("a", queue.produceRequest("a"), "application/protobuf");
    Reply died = produce("b", queue.produceRequest("b"), "application/protobuf");
    QueueLeaseResponse leased;
    do {
      leased = queue.lease(1);
      assertThat(
              queue
                  .retry(
                      leased.getPartition(),
                      TestQueue.retried(leased.getItems(0).getId())
                          .setDead(leased.getItems(0).getId().equals(died.getIds(0))))
                  .status())
          .isEqualTo(200);
    } while (!leased.getItems(0).getId().equals(died.getIds(0)));
    await().atMost(PATIENCE).until(() -> dead.total() == 1);

    for (String node : NODES) {
      QueueItem found = find(node, queue, waiting.getIds(0));
      assertThat(found.getPartition()).as(node).isEqualTo(waiting.getPartition());
      assertThat(found.getItem().getPayload().toStringUtf8()).isEqualTo("a");
      assertThat(find(node, dead, died.getIds(0)).getItem().getDeadFrom()).isEqualTo(queue.name());
    }
    for (String node : NODES) {
      StorageItemsDeleteRequest.Builder request =
          StorageItemsDeleteRequest.newBuilder()
              .setQueueName(queue.name())
              .setPartition(waiting.getPartition())
              .addIds(waiting.getIds(0));
      assertThat(
              cluster
                  .api(node)
                  .send(Call.STORAGE_ITEMS_DELETE, request, Encoding.any(), "application/json")
                  .status())
          .isEqualTo(200);
      assertThat(queue.total()).as(node).isZero();
    }
  }

  private QueueItem find(String node, TestQueue queue, String id) {
    return cluster
        .api(node)
        .ok(
            Call.STORAGE_ITEMS_FIND,
            StorageItemsFindRequest.newBuilder().setQueueName(queue.name()).setId(id));
  }

  private Reply produce(String node, QueueProduceRequest.Builder request, String accept) {
    return cluster.api(node).send(Call.QUEUE_PRODUCE, request, Encoding.any(), accept).reply();
  }

  @Test
  void findsEveryAcknowledgedItemWithoutWaiting() {
    TestQueue queue = queue("a");
    QueueNextRequest.Builder next =
        QueueNextRequest.newBuilder()
            .setQueueName(queue.name())
            .setClientId("worker")
            .setBatchSize(1);

    for (int i = 0; i < 30; i++) {
      on(NODES.get(i % 3), queue).produce("item " + i);
      QueueLeaseResponse leased = cluster.api(NODES.get((i + 1) % 3)).ok(Call.QUEUE_NEXT, next);
      assertThat(TestQueue.payloads(leased)).containsExactly("item " + i);
      queue.complete(leased);
    }
  }

  /// The client sends `unique_key` with a content type of its own, which a node passes on.
  @Test
  void deduplicatesForTheJavaClientThroughAnyNode() {
    TestQueue queue = queue("a");
    var keyed =
        queue
            .produceRequest()
            .addItems(QueueProduceItem.newBuilder().setUniqueKey("k").setUnique("done"));

    for (String node : NODES) {
      try (QueratorClient client = QueratorClient.to(cluster.node(node).uri())) {
        client.produce(keyed.build());
      }
    }

    assertThat(queue.total()).isEqualTo(1);
  }
}
