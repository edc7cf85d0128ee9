package io.querator.node.contract.queue;

import static io.querator.node.contract.InTime.inTime;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import io.querator.client.Call;
import io.querator.client.GoDuration;
import io.querator.client.message.QueueCompleteRequest;
import io.querator.client.message.QueueExtendRequest;
import io.querator.client.message.QueueExtendResponse;
import io.querator.client.message.QueueExtendedItem;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.message.QueueLogicalStats;
import io.querator.client.message.QueueNextRequest;
import io.querator.client.message.QueuePauseRequest;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueProduceRequest;
import io.querator.client.message.QueueReleaseRequest;
import io.querator.client.message.QueueResumeRequest;
import io.querator.client.message.QueueRetryItem;
import io.querator.client.message.QueueStatsRequest;
import io.querator.client.message.QueuesInfoRequest;
import io.querator.client.message.Reply;
import io.querator.client.message.StorageItem;
import io.querator.node.contract.Answer;
import io.querator.node.contract.Contract;
import io.querator.node.contract.Encoding;
import io.querator.node.contract.SharedServer;
import io.querator.node.contract.TestQueue;
import io.querator.node.contract.TestServer;
import io.querator.node.contract.Times;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The calls that a worker needs besides lease, complete and retry.
@ExtendWith(SharedServer.class)
@Tag("basic")
class WorkerCallsIT {
  private static final String ALL = "application/json";

  private final TestServer server;

  WorkerCallsIT(TestServer server) {
    this.server = server;
  }

  private QueueExtendResponse extend(TestQueue queue, String lease, String... ids) {
    return server
        .api()
        .ok(
            Call.QUEUE_EXTEND,
            QueueExtendRequest.newBuilder()
                .setQueueName(queue.name())
                .setLeaseTimeout(lease)
                .addAllIds(List.of(ids)));
  }

  private QueueNextRequest.Builder next(TestQueue queue, String... completed) {
    return QueueNextRequest.newBuilder()
        .setQueueName(queue.name())
        .setClientId("worker")
        .setBatchSize(1)
        .addAllIds(List.of(completed));
  }

  private QueueLeaseResponse next(QueueNextRequest.Builder request) {
    return server.api().ok(Call.QUEUE_NEXT, request);
  }

  private QueueInfo info(TestQueue queue) {
    return all(Call.QUEUES_INFO, QueuesInfoRequest.newBuilder().setQueueName(queue.name()));
  }

  private QueueLogicalStats stats(TestQueue queue) {
    return all(Call.QUEUE_STATS, QueueStatsRequest.newBuilder().setQueueName(queue.name()))
        .getLogicalQueues(0);
  }

  /// With the fields that are numbered from 100 on.
  private <A extends Message> A all(Call<?, A> call, MessageOrBuilder request) {
    return server.api().send(call, request, Encoding.any(), ALL).as(call.answer());
  }

  private static Duration left(String text) {
    return GoDuration.parse(text);
  }

  @Test
  void extendsALeaseBeyondItsOriginalDeadline() {
    record Extended(TestQueue queue, QueueExtendResponse answer) {}
    Extended inTime =
        inTime(
            Duration.ofSeconds(2),
            time -> {
              TestQueue leased = server.queue(info -> info.setLeaseTimeout(Times.text(time)));
              leased.produce("long");
              String id = leased.leaseOne().getId();
              return new Extended(leased, extend(leased, "10m", id, Contract.FOREIGN_ID));
            });
    TestQueue queue = inTime.queue();
    QueueExtendResponse extended = inTime.answer();
    String id = extended.getItems(0).getId();

    assertThat(extended.getItemsList())
        .extracting(QueueExtendedItem::getLost)
        .containsExactly(false, true);
    assertThat(left(extended.getItems(0).getLeaseLeft()))
        .isBetween(Duration.ofMinutes(9), Duration.ofMinutes(10));
    // comes again when its lease has run out, later than the first one's would have
    queue.produce("short");
    assertThat(queue.leaseOne().getId()).isNotEqualTo(id);
    assertThat(TestQueue.payloads(queue.lease(1))).containsExactly("short");
    assertThat(queue.complete(id).status()).isEqualTo(200);
  }

  @Test
  void nextSwitchesToOlderItemsOfAnotherPartitionBeforeItsOwnIsEmpty() {
    TestQueue queue = server.queue(info -> info.setRequestedPartitions(2));
    queue.produce("old");
    queue.produceKinds(300);

    QueueLeaseResponse got = queue.lease(1);
    for (int i = 0; i < 200 && !TestQueue.payloads(got).contains("old"); i++) {
      QueueNextRequest.Builder request = next(queue, got.getItems(0).getId());
      got = next(request.setPartition(got.getPartition()).setRequestTimeout("1m"));
    }

    assertThat(TestQueue.payloads(got)).containsExactly("old");
  }

  @Test
  void neverShortensALease() {
    TestQueue queue = server.queue();
    queue.produce("a");
    QueueLeaseItem item = queue.leaseOne();

    QueueExtendedItem extended = extend(queue, "1s", item.getId()).getItems(0);

    assertThat(extended.getLeaseDeadline()).isEqualTo(item.getLeaseDeadline());
  }

  @Test
  void releasesItemsToTheirOriginalPositions() {
    TestQueue queue = server.queue(info -> info.setMaxAttempts(1));
    queue.produce("a", "b", "c");
    QueueLeaseResponse leased = queue.lease(2);

    Reply reply =
        server
            .api()
            .ok(
                Call.QUEUE_RELEASE,
                QueueReleaseRequest.newBuilder()
                    .setQueueName(queue.name())
                    .addAllIds(TestQueue.ids(leased))
                    .addIds(Contract.FOREIGN_ID));

    assertThat(reply.getDetailsMap()).containsOnlyKeys("ids").containsValue(Contract.FOREIGN_ID);
    QueueLeaseResponse again = queue.lease(3);
    assertThat(TestQueue.payloads(again)).containsExactly("a", "b", "c");
    assertThat(again.getItemsList()).extracting(QueueLeaseItem::getAttempts).containsOnly(1);
    assertThat(queue.releases()).containsExactly(1, 1, 0);
  }

  @Test
  void returnsTheReleaseCountToTheNextConsumer() {
    TestQueue queue = server.queue();
    queue.produce("a");
    queue.release(queue.leaseOne().getId());

    QueueLeaseResponse leased = all(Call.QUEUE_LEASE, queue.leaseRequest(1, "20s"));

    assertThat(leased.getItemsList()).extracting(QueueLeaseItem::getReleases).containsExactly(1);
  }

  @Test
  void completesAnItemAndLeasesTheNextInOneCall() {
    TestQueue queue = server.queue();
    queue.produce("a", "b", "c");

    QueueLeaseResponse first = next(next(queue).setRequestTimeout("1m"));
    QueueLeaseResponse second = next(next(queue, first.getItems(0).getId()));
    QueueLeaseResponse third =
        next(
            next(queue)
                .addFailed(
                    QueueRetryItem.newBuilder().setId(second.getItems(0).getId()).setDelay("1h")));
    QueueLeaseResponse none = next(next(queue, third.getItems(0).getId()));

    assertThat(TestQueue.payloads(first)).containsExactly("a");
    assertThat(TestQueue.payloads(second)).containsExactly("b");
    assertThat(TestQueue.payloads(third)).containsExactly("c");
    assertThat(none.getItemsList()).isEmpty();
    assertThat(queue.total()).isZero();
    assertThat(TestQueue.payloads(queue.scheduled())).containsExactly("b");
  }

  @Test
  void waitsForTheNextItemAndReportsLostLeases() {
    TestQueue queue = server.queue();
    queue.produce("a");
    String id = queue.leaseOne().getId();

    CompletableFuture<Answer> waiting =
        server
            .api()
            .later(Call.QUEUE_NEXT, next(queue, id, Contract.FOREIGN_ID).setRequestTimeout("1m"));
    await().until(() -> queue.total() == 0);
    queue.produce("b");

    QueueLeaseResponse got = waiting.join().as(QueueLeaseResponse.getDefaultInstance());
    assertThat(TestQueue.payloads(got)).containsExactly("b");
    assertThat(got.getLostList()).containsExactly(Contract.FOREIGN_ID);
  }

  @Test
  void completesPartiallyOnRequest() {
    TestQueue queue = server.queue();
    queue.produce("a");
    String id = queue.leaseOne().getId();

    Reply reply =
        server
            .api()
            .ok(
                Call.QUEUE_COMPLETE,
                QueueCompleteRequest.newBuilder()
                    .setQueueName(queue.name())
                    .setRequestTimeout("1m")
                    .addIds(Contract.FOREIGN_ID)
                    .addIds(id)
                    .setPartial(true));

    assertThat(reply.getDetailsOrThrow("ids")).isEqualTo(Contract.FOREIGN_ID);
    assertThat(queue.total()).isZero();
  }

  /// Through a retry and into the dead queue.
  @Test
  void keepsHeadersOriginAndTheLastErrorWithAnItem() {
    TestQueue dead = server.queue();
    TestQueue queue = server.queue(info -> info.setDeadQueue(dead.name()));
    queue.produce(QueueProduceItem.newBuilder().setUtf8("a").putHeaders("trace-id", "7 ü").build());
    QueueLeaseItem leased = next(next(queue).setRequestTimeout("1m")).getItems(0);
    String first = leased.getId();

    queue.retry(TestQueue.retried(first).setError("é".repeat(1_001)));
    QueueLeaseItem again = next(next(queue).setRequestTimeout("1m")).getItems(0);
    assertThat(again.getId()).isNotEqualTo(first);
    assertThat(again.getOrigin()).isEqualTo(first);
    assertThat(again.getCreatedAt()).isEqualTo(leased.getCreatedAt());
    assertThat(Times.instant(again.getCreatedAt()))
        .isBetween(Instant.now().minusSeconds(60), Instant.now().plusSeconds(1));
    assertThat(again.getHeadersMap()).containsExactly(Map.entry("trace-id", "7 ü"));
    assertThat(again.getError()).isEqualTo("é".repeat(1_000));

    queue.retry(TestQueue.retried(again.getId()).setDead(true).setError("hopeless"));
    QueueLeaseItem died = next(next(dead).setRequestTimeout("20s")).getItems(0);
    assertThat(died.getOrigin()).isEqualTo(first);
    assertThat(died.getHeadersMap()).containsExactly(Map.entry("trace-id", "7 ü"));
    assertThat(died.getError()).isEqualTo("hopeless");
    StorageItem stored = all(Call.STORAGE_ITEMS_LIST, dead.listRequest()).getItems(0);
    assertThat(stored.getDeadFrom()).isEqualTo(queue.name());
    assertThat(stored.getDeadReason()).isEqualTo("rejected");
  }

  @ParameterizedTest
  @CsvSource(
      nullValues = "none",
      textBlock =
          """
          00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01, \
          00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01
          what is this, none
          """)
  void keepsTheTraceOfARequestWithItemsThatHaveNone(String sent, @Nullable String kept) {
    TestQueue queue = server.queue();
    QueueProduceRequest.Builder request =
        queue
            .produceRequest("a")
            .addItems(TestQueue.item("b").toBuilder().putHeaders("traceparent", "its own"))
            .addItems(TestQueue.item("c").toBuilder().putHeaders("tenant", "7"));

    Answer answer =
        server
            .api()
            .exchange(
                "POST",
                Call.QUEUE_PRODUCE.path(),
                Encoding.JSON.encode(request),
                "traceparent",
                sent);

    assertThat(answer.ok()).isTrue();
    Map<String, String> trace = kept == null ? Map.of() : Map.of("traceparent", kept);
    Map<String, String> both = new HashMap<>(trace);
    both.put("tenant", "7");
    assertThat(next(next(queue).setBatchSize(3).setRequestTimeout("1m")).getItemsList())
        .extracting(QueueLeaseItem::getHeadersMap)
        .containsExactly(trace, Map.of("traceparent", "its own"), both);
  }

  @Test
  void hidesAnItemForItsDelay() {
    TestQueue queue = server.queue();

    queue.produce(QueueProduceItem.newBuilder().setUtf8("late").setDelay("1h").build());

    assertThat(queue.isEmpty()).isTrue();
    assertThat(TestQueue.payloads(queue.scheduled())).containsExactly("late");
  }

  @Test
  void delaysRetriesByTheQueuesBackOffSettings() {
    TestQueue queue =
        server.queue(info ->
            info.setRetryDelay("24h").setRetryFactor(2).setMaxAttempts(2).setCountRetries(true));
    QueueInfo info = info(queue);
    assertThat(info.getRetryDelay()).isEqualTo("24h0m0s");
    assertThat(info.getRetryFactor()).isEqualTo(2);
    assertThat(info.getCountRetries()).isTrue();
    queue.update(changed -> changed.clearRetryDelay().setReference("changed"));
    assertThat(info(queue).getRetryDelay()).isEqualTo("24h0m0s");
    queue.produce("a");

    queue.retry(TestQueue.retried(queue.leaseOne().getId()));

    assertThat(queue.isEmpty()).isTrue();
    assertThat(queue.scheduled()).hasSize(1);
  }

  @Test
  void blocksLeasesAndProducesWhilePaused() {
    TestQueue queue = server.queue();
    queue.produce("a");
    QueuePauseRequest.Builder pause =
        QueuePauseRequest.newBuilder().setQueueName(queue.name()).setLease(true).setProduce(true);
    Reply _ = server.api().ok(Call.QUEUE_PAUSE, pause.setNote("until four"));

    assertThat(queue.isEmpty()).isTrue();
    Answer refused = server.api().send(Call.QUEUE_PRODUCE, queue.produceRequest("b"));
    assertThat(refused.reply().getMessage()).isEqualTo("queue is paused; until four");
    assertThat(refused.reply().getDetailsMap())
        .containsEntry("reason", "paused")
        .containsEntry("outcome", "not-executed");
    assertThat(info(queue).getPaused().getNote()).isEqualTo("until four");
    assertThat(stats(queue).getPaused().getNote()).isEqualTo("until four");

    CompletableFuture<QueueLeaseResponse> waiting = queue.leaseWaiting(1);
    Reply _ =
        server
            .api()
            .ok(Call.QUEUE_RESUME, QueueResumeRequest.newBuilder().setQueueName(queue.name()));
    assertThat(TestQueue.payloads(waiting.join())).containsExactly("a");
    queue.produce("b");
    assertThat(info(queue).hasPaused()).isFalse();
    assertThat(stats(queue).hasPaused()).isFalse();
  }

  @Test
  void returnsAllFieldsInPlainJson() {
    TestQueue queue = server.queue(info -> info.setRetryDelay("1s"));
    queue.produce("a", "b");

    Answer plain =
        server
            .api()
            .send(
                Call.QUEUE_LEASE,
                queue.leaseRequest(1, "1m").build(),
                Encoding.JSON,
                "application/json");

    assertThat(plain.text()).contains("\"lease_left\":\"").contains("\"created_at\":\"");
  }
}
