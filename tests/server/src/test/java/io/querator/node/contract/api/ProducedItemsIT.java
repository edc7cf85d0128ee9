package io.querator.node.contract.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.client.Call;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueProduceRequest;
import io.querator.client.message.Reply;
import io.querator.node.contract.Encoding;
import io.querator.node.contract.SharedServer;
import io.querator.node.contract.TestQueue;
import io.querator.node.contract.TestServer;
import io.querator.node.contract.Times;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The partition and item ids that a produce returns to clients that opt in.
@ExtendWith(SharedServer.class)
@Tag("basic")
class ProducedItemsIT {
  private final TestServer server;

  ProducedItemsIT(TestServer server) {
    this.server = server;
  }

  private Reply produce(QueueProduceRequest.Builder request, String accept) {
    return server.api().send(Call.QUEUE_PRODUCE, request, Encoding.any(), accept).reply();
  }

  @ParameterizedTest
  @ValueSource(strings = {"application/json", "application/protobuf"})
  void namesThePartitionAndTheIds(String accept) {
    TestQueue queue = server.queue(info -> info.setRequestedPartitions(2));

    List<Reply> replies =
        List.of(
            produce(queue.produceRequest("a", "b"), accept),
            produce(queue.produceRequest("c"), accept));

    assertThat(replies).extracting(Reply::getPartition).containsExactlyInAnyOrder(0, 1);
    for (Reply reply : replies) {
      assertThat(reply.getRepeated()).isFalse();
      assertThat(queue.items(queue.listRequest().setPartition(reply.getPartition())))
          .extracting(item -> item.getId())
          .containsExactlyElementsOf(reply.getIdsList());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"application/json", "application/protobuf"})
  void returnsTheOriginalIdsForARepeatedRequest(String accept) {
    TestQueue queue = server.queue();
    QueueProduceItem delayed = TestQueue.item("b").toBuilder().setDelay("1h").build();
    QueueProduceRequest.Builder request =
        queue
            .produceRequest("a")
            .addItems(delayed)
            .addItems(Times.scheduled(TestQueue.item("c"), Duration.ofHours(2)))
            .addItems(TestQueue.item("d"))
            .setIdempotencyKey("key");

    Reply first = produce(request, accept);
    queue.complete(queue.lease(2));
    Reply again = produce(request, accept);

    assertThat(first.getIdsList()).hasSize(4);
    assertThat(queue.scheduled())
        .extracting(item -> item.getId())
        .containsExactly(first.getIds(1), first.getIds(2));
    assertThat(again).isEqualTo(first.toBuilder().setRepeated(true).build());
    Reply other = produce(request.setItems(1, delayed.toBuilder().setDelay("2h")), accept);
    assertThat(other.getMessage())
        .isEqualTo("idempotency key is invalid; it has been used for a request with other items");
  }
}
