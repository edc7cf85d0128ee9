package io.querator.node.contract.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.client.Call;
import io.querator.client.message.QueueExplainRequest;
import io.querator.client.message.QueueItem;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.Reply;
import io.querator.client.message.StorageItemsDeleteRequest;
import io.querator.client.message.StorageItemsFindRequest;
import io.querator.node.contract.Answer;
import io.querator.node.contract.Contract;
import io.querator.node.contract.Encoding;
import io.querator.node.contract.SharedServer;
import io.querator.node.contract.TestQueue;
import io.querator.node.contract.TestServer;
import io.querator.node.contract.Times;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Looking at items, and deleting them, by the ids that they were produced with.
@ExtendWith(SharedServer.class)
class FindItemIT {
  private final TestServer server;

  FindItemIT(TestServer server) {
    this.server = server;
  }

  private static StorageItemsFindRequest request(TestQueue queue, String id) {
    return StorageItemsFindRequest.newBuilder().setQueueName(queue.name()).setId(id).build();
  }

  private QueueItem find(TestQueue queue, String id) {
    return server.api().all(Call.STORAGE_ITEMS_FIND, request(queue, id));
  }

  private String produced(TestQueue queue, QueueProduceItem item) {
    return server
        .api()
        .send(
            Call.QUEUE_PRODUCE,
            queue.produceRequest().addItems(item),
            Encoding.any(),
            "application/protobuf")
        .reply()
        .getIds(0);
  }

  /// What is done with an item before it is looked for.
  private enum Before {
    NOTHING,
    SCHEDULE,
    LEASE,
    RETRY,
    RETRY_LATER,
    RETRY_AND_LEASE,
    DIE_WITHOUT_DEAD_QUEUE
  }

  @ParameterizedTest
  @CsvSource({
    "NOTHING,waiting,false",
    "SCHEDULE,scheduled,false",
    "LEASE,leased,false",
    "RETRY,waiting,true",
    "RETRY_LATER,scheduled,true",
    "RETRY_AND_LEASE,leased,true",
    "DIE_WITHOUT_DEAD_QUEUE,dead,true"
  })
  void findsAnItemInEveryState(Before before, String state, boolean moved) {
    TestQueue dead = server.queue();
    TestQueue queue = server.queue(info -> info.setDeadQueue(dead.name()));
    QueueProduceItem item = TestQueue.item("a").toBuilder().putHeaders("tenant", "7").build();

    String id = produced(queue, before == Before.SCHEDULE ? Times.later(item) : item);
    queue.produce("b");
    switch (before) {
      case NOTHING, SCHEDULE -> {}
      case LEASE -> queue.lease(1);
      case RETRY -> retry(queue, "", false);
      case RETRY_LATER -> retry(queue, "1h", false);
      case RETRY_AND_LEASE -> {
        retry(queue, "", false);
        queue.lease(2);
      }
      case DIE_WITHOUT_DEAD_QUEUE -> {
        dead.delete();
        retry(queue, "", true);
      }
    }

    QueueItem found = find(queue, id);
    assertThat(found.getState()).isEqualTo(state).isEqualTo(found.getStatus());
    assertThat(found.getItem().getPayload().toStringUtf8()).isEqualTo("a");
    assertThat(found.getItem().getOrigin()).isEqualTo(id);
    assertThat(found.getItem().getHeadersMap()).containsEntry("tenant", "7");
    assertThat(!found.getItem().getId().equals(id)).isEqualTo(moved);
    assertThat(find(queue, found.getItem().getId())).isEqualTo(found);
  }

  private static void retry(TestQueue queue, String delay, boolean dead) {
    Answer answer =
        queue.retry(TestQueue.retried(queue.leaseOne().getId()).setDelay(delay).setDead(dead));
    assertThat(answer.status()).isEqualTo(200);
  }

  @Test
  void findsADeadLetterByItsOriginalId() {
    TestQueue dead = server.queue(info -> info.setRequestedPartitions(3));
    TestQueue queue = server.queue(info -> info.setDeadQueue(dead.name()));
    String id = produced(queue, TestQueue.item("a"));
    retry(queue, "", false);

    retry(queue, "", true);
    await().until(() -> dead.total() == 1 && queue.scheduled().isEmpty());

    QueueItem found = find(dead, id);
    assertThat(found.getState()).isEqualTo("waiting");
    assertThat(found.getItem().getDeadFrom()).isEqualTo(queue.name());
    assertThat(find(queue, id))
        .isEqualTo(
            found.toBuilder()
                .setState("dead")
                .setStatus("dead")
                .setDeadQueue(dead.name())
                .setItem(found.getItem().toBuilder().setPhase("dead"))
                .build());
    TestQueue neighbour = server.queue(info -> info.setDeadQueue(dead.name()));
    assertThat(refusal(neighbour, id)).isEqualTo("invalid storage id; '" + id + "' does not exist");
    QueueExplainRequest.Builder explain =
        QueueExplainRequest.newBuilder().setQueueName(queue.name());
    await()
        .untilAsserted(() ->
            assertThat(
                    server
                        .api()
                        .ok(Call.QUEUE_EXPLAIN, explain)
                        .getReasonsList()
                        .getLast()
                        .getText())
                .isEqualTo("The dead-letter queue '" + dead.name() + "' has 1 item."));
    assertThat(server.api().refused(Call.QUEUE_EXPLAIN, explain.setId("order-17")).getDetailsMap())
        .hasEntrySatisfying(
            "advice",
            advice ->
                assertThat(advice).contains("by its reference").doesNotContain("storage/items"));
  }

  private String refusal(TestQueue queue, String id) {
    return server.api().refused(Call.STORAGE_ITEMS_FIND, request(queue, id)).getMessage();
  }

  @Test
  void rejectsCompletedUnknownAndMalformedIds() {
    TestQueue queue = server.queue(info -> info.setRequestedPartitions(2));
    String done = produced(queue, TestQueue.item("a"));
    queue.complete(queue.lease(1));

    for (String id : List.of(done, Contract.FOREIGN_ID)) {
      assertThat(refusal(queue, id)).isEqualTo("invalid storage id; '" + id + "' does not exist");
    }
    assertThat(refusal(queue, "7"))
        .isEqualTo("invalid storage id; '7': Valid encoded KSUIDs are 27 characters");
  }

  @ParameterizedTest
  @ValueSource(strings = {"application/json", "application/protobuf"})
  void deletesItemsByTheirOriginalIds(String accept) {
    TestQueue queue = server.queue();
    String moved = produced(queue, TestQueue.item("moved"));
    retry(queue, "", false);
    String there = produced(queue, TestQueue.item("there"));
    queue.produce("other");
    StorageItemsDeleteRequest request =
        StorageItemsDeleteRequest.newBuilder()
            .setQueueName(queue.name())
            .addAllIds(List.of(there, Contract.FOREIGN_ID, moved))
            .build();

    Reply reply =
        server.api().send(Call.STORAGE_ITEMS_DELETE, request, Encoding.any(), accept).reply();

    assertThat(reply.getNotFoundList()).containsExactly(Contract.FOREIGN_ID);
    assertThat(TestQueue.payloads(queue.items())).containsExactly("other");
  }
}
