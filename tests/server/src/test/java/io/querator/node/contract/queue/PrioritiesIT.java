package io.querator.node.contract.queue;

import static io.querator.node.contract.TestQueue.payloads;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import io.querator.client.Call;
import io.querator.client.message.QueueExplainRequest;
import io.querator.client.message.QueueFlow;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.message.QueueRedriveRequest;
import io.querator.client.message.QueuesInfoRequest;
import io.querator.client.message.Reply;
import io.querator.client.message.StorageItem;
import io.querator.node.contract.Answer;
import io.querator.node.contract.Encoding;
import io.querator.node.contract.SharedServer;
import io.querator.node.contract.TestQueue;
import io.querator.node.contract.TestServer;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Item priorities in every call that handles them.
@ExtendWith(SharedServer.class)
class PrioritiesIT {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private final TestServer server;

  PrioritiesIT(TestServer server) {
    this.server = server;
  }

  /// With the fields that are numbered from 100 on.
  private <A extends Message> A all(Call<?, A> call, MessageOrBuilder request) {
    Answer answer = server.api().send(call, request, Encoding.any(), "application/json");
    assertThat(answer.status()).as(answer.toString()).isEqualTo(200);
    return answer.as(call.answer());
  }

  @Test
  void leasesByPriorityAndExplainsTheOrder() {
    TestQueue queue = server.queue();
    String last = all(Call.QUEUE_PRODUCE, queue.ranked("5", "3", "1")).getIds(0);
    QueueExplainRequest.Builder why =
        QueueExplainRequest.newBuilder().setQueueName(queue.name()).setId(last);
    assertThat(all(Call.QUEUE_EXPLAIN, why).toString())
        .contains("behind 2 items, 2 of higher priority");
    assertThat(queue.total()).isEqualTo(3);
    assertThat(queue.scheduled()).isEmpty();
    assertThat(queue.complete(last).as(Reply.getDefaultInstance()).getMessage())
        .contains("is not marked as leased");

    QueueLeaseResponse leased = all(Call.QUEUE_LEASE, queue.leaseRequest(10, "1m"));

    assertThat(payloads(leased)).containsExactly("1", "3", "5");
    assertThat(leased.getItemsList())
        .extracting(QueueLeaseItem::getPriority)
        .containsExactly(1, 0, 5);
    queue.complete(leased);
    assertThat(queue.total()).isZero();
  }

  @Test
  void keepsPrioritiesThroughAListAndAnImport() {
    TestQueue from = server.queue();
    TestQueue to = server.queue();
    from.produce(from.ranked("4a", "3a", "2a", "4b"));
    List<StorageItem> listed = all(Call.STORAGE_ITEMS_LIST, from.listRequest()).getItemsList();

    to.imported(listed.stream().map(StorageItem::toBuilder).toArray(StorageItem.Builder[]::new));

    assertThat(listed).noneMatch(StorageItem::hasEnqueueAt);
    assertThat(payloads(to.lease(10))).containsExactly("2a", "3a", "4a", "4b");
  }

  @Test
  void restoresThePriorityAfterARedrive() {
    TestQueue dead = server.queue();
    TestQueue queue = server.queue(info -> info.setDeadQueue(dead.name()));
    queue.produce(queue.ranked("3", "1"));
    queue.retry(TestQueue.retried(queue.leaseOne().getId()).setDead(true));
    await().atMost(PATIENCE).until(() -> dead.total() == 1);

    all(Call.QUEUE_REDRIVE, QueueRedriveRequest.newBuilder().setDeadQueue(dead.name()));

    await().atMost(PATIENCE).until(() -> queue.total() == 2);
    assertThat(payloads(queue.lease(10))).containsExactly("1", "3");
  }

  @Test
  void refusesAnIdempotencyKeyThatWasUsedWithAnotherPriority() {
    TestQueue queue = server.queue();
    queue.produce(queue.ranked("1").setIdempotencyKey("key"));

    assertThat(
            server
                .api()
                .refused(Call.QUEUE_PRODUCE, queue.produceRequest("1").setIdempotencyKey("key"))
                .getMessage())
        .endsWith("a request with other items");
  }

  @Test
  void keepsThePatienceSettingUntilAnUpdateReplacesIt() {
    TestQueue queue = server.queue(info -> info.setFlow(QueueFlow.newBuilder().setPatience("1ms")));
    QueuesInfoRequest.Builder ask = QueuesInfoRequest.newBuilder().setQueueName(queue.name());
    queue.produce(queue.ranked("5"));

    queue.update(info -> info.clearFlow());

    assertThat(all(Call.QUEUES_INFO, ask).getFlow().getPatience()).isEqualTo("1ms");
    await()
        .atMost(PATIENCE)
        .until(() -> {
          queue.produce(queue.ranked("1", "1", "1", "1", "1", "1", "1", "1"));
          return payloads(queue.lease(8)).contains("5");
        });
    queue.update(info -> info.setFlow(QueueFlow.getDefaultInstance()));
    assertThat(all(Call.QUEUES_INFO, ask).hasFlow()).isFalse();
  }
}
