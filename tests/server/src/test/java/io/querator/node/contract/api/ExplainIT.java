package io.querator.node.contract.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.querator.client.Call;
import io.querator.client.message.LineupTenant;
import io.querator.client.message.QueueExplainRequest;
import io.querator.client.message.QueueExplainResponse;
import io.querator.client.message.QueueFlow;
import io.querator.client.message.QueueHolder;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.message.QueuePartition;
import io.querator.client.message.QueuePauseRequest;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueReason;
import io.querator.client.message.QueueReleaseRequest;
import io.querator.client.message.QueueTenant;
import io.querator.client.message.Reply;
import io.querator.client.message.StorageItem;
import io.querator.node.contract.Answer;
import io.querator.node.contract.ApiClient;
import io.querator.node.contract.Contract;
import io.querator.node.contract.Encoding;
import io.querator.node.contract.SharedServer;
import io.querator.node.contract.TestQueue;
import io.querator.node.contract.TestServer;
import io.querator.node.contract.queue.TenantItemsIT;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Brings a queue into each state and checks how `queue.explain` says why nothing is delivered.
@ExtendWith(SharedServer.class)
public class ExplainIT {
  private final TestServer server;

  ExplainIT(TestServer server) {
    this.server = server;
  }

  /// The whole answer, with the fields that come only on request.
  public static QueueExplainResponse explain(ApiClient api, TestQueue queue, String id) {
    Answer told =
        api.send(
            Call.QUEUE_EXPLAIN,
            QueueExplainRequest.newBuilder().setQueueName(queue.name()).setId(id),
            Encoding.any(),
            Encoding.PROTOBUF.type());
    assertThat(told.status()).as(told.toString()).isEqualTo(200);
    QueueExplainResponse answer = told.as(QueueExplainResponse.getDefaultInstance());
    assertThat(answer.getQueueName()).isEqualTo(queue.name());
    assertThat(answer.getAnswer()).isNotEmpty();
    return answer;
  }

  public static List<String> codes(QueueExplainResponse answer) {
    return answer.getReasonsList().stream().map(QueueReason::getCode).toList();
  }

  private List<String> codes(TestQueue queue, String id) {
    return codes(explain(server.api(), queue, id));
  }

  @Test
  void followsTheQueueFromStateToState() {
    TestQueue queue = server.queue(info -> info.setRequestedPartitions(2));
    assertThat(codes(queue, "")).containsExactly("no_items");

    queue.produce(QueueProduceItem.newBuilder().setUtf8("later").setDelay("5m").build());
    assertThat(codes(queue, "")).containsExactly("scheduled");

    queue.produce("a");
    QueueExplainResponse ready = explain(server.api(), queue, "");
    assertThat(codes(ready)).containsExactly("no_consumer", "scheduled");
    assertThat(ready.getReasons(0).getCount()).isEqualTo(1);

    Reply _ =
        server
            .api()
            .ok(
                Call.QUEUE_PAUSE,
                QueuePauseRequest.newBuilder()
                    .setQueueName(queue.name())
                    .setLease(true)
                    .setNote("<b>year end</b>"));
    QueueExplainResponse paused = explain(server.api(), queue, "");
    assertThat(codes(paused)).containsExactly("paused", "scheduled");
    assertThat(paused.getReasons(0).getText()).endsWith("The note says: <b>year end</b>");
  }

  @Test
  void namesTheKindThatWorkersKeepReleasing() {
    TestQueue queue = server.queue();
    queue.produce(TestQueue.item("a").toBuilder().setKind("purge").build());
    QueueReleaseRequest.Builder release =
        QueueReleaseRequest.newBuilder().setQueueName(queue.name());
    for (String delay : List.of("200ms", "200ms", "1h")) {
      assertThat(codes(queue, "")).doesNotContain("given_back");
      release.clearIds().addIds(queue.leaseOne().getId()).setDelay(delay);
      Reply _ = server.api().ok(Call.QUEUE_RELEASE, release);
    }
    queue.produce("b");

    for (String id : List.of("", queue.scheduled().getFirst().getId())) {
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() ->
              assertThat(explain(server.api(), queue, id).getReasonsList())
                  .noneMatch(reason -> reason.getAdvice().contains("Start"))
                  .anySatisfy(reason ->
                      assertThat(reason.getAdvice())
                          .contains(
                              "logs name that kind or argument",
                              "retired",
                              "rate limit",
                              "has no keep"))
                  .extracting(QueueReason::getText)
                  .contains("Workers have given back 1 item of the kind 'purge', up to 3 times."));
    }
  }

  @Test
  void doesNotAdviseStartingAWorkerWhenWorkersAreStuck() {
    TestQueue queue = server.queue();
    queue.produce("hangs", "healthy");
    String error = "an earlier attempt of this job is still running in this worker";

    Answer _ =
        queue.retry(TestQueue.retried(queue.leaseOne().getId()).setError(error).setDelay("1h"));

    for (String id : List.of("", queue.items().getFirst().getId())) {
      assertThat(explain(server.api(), queue, id).getReasonsList())
          .extracting(QueueReason::getAdvice)
          .anyMatch(advice -> advice.contains("handlers that are stuck"))
          .noneMatch(advice -> advice.contains("Start"));
    }
  }

  @Test
  void reportsWhichConsumersHoldTheItems() {
    TestQueue queue = server.queue();
    queue.produce("a");
    Reply _ = Reply.getDefaultInstance();
    server.api().ok(Call.QUEUE_LEASE, queue.leaseRequest(1, "20s").setClientId("gpu-2"));

    QueueExplainResponse leased = explain(server.api(), queue, "");

    assertThat(codes(leased)).containsExactly("leased");
    assertThat(leased.getReasons(0).getText()).startsWith("1 item is leased by 'gpu-2' for ");
    assertThat(leased.getHoldersList())
        .extracting(QueueHolder::getClientId, QueueHolder::getItems)
        .containsExactly(tuple("gpu-2", 1));
  }

  @Test
  void includesStatisticsSettingsAndPartitionsInTheResponse() {
    TestQueue dead = server.queue();
    dead.produce("x");
    TestQueue queue =
        server.queue(info -> info.setDeadQueue(dead.name()).setRequestedPartitions(2));
    queue.produce("a", "b");

    QueueExplainResponse answer = explain(server.api(), queue, "");

    assertThat(answer.getFigures().getWaiting()).isEqualTo(2);
    assertThat(answer.getFigures().getDead()).isEqualTo(1);
    assertThat(answer.getInfo().getDeadQueue()).isEqualTo(dead.name());
    assertThat(answer.getPartitionsList())
        .extracting(QueuePartition::getPartition, QueuePartition::getNotServed)
        .containsExactly(tuple(0, false), tuple(1, false));
    assertThat(answer.getPartitionsList()).noneMatch(one -> one.getNode().isEmpty());
    assertThat(answer.getPartitionsList().stream().mapToInt(QueuePartition::getWaiting).sum())
        .isEqualTo(2);
  }

  @Test
  void reportsTheStateAndPositionOfAnItem() {
    TestQueue queue = server.queue();
    queue.produce("a", "b");
    QueueLeaseResponse leased = queue.lease(2);
    String first = leased.getItems(0).getId();
    String second = leased.getItems(1).getId();
    QueueExplainResponse told = explain(server.api(), queue, second);
    assertThat(codes(told)).containsExactly("leased");
    assertThat(told.getItem().getState()).isEqualTo("leased");
    assertThat(told.getItem().getItem().getId()).isEqualTo(second);

    server
        .api()
        .ok(
            Call.QUEUE_RELEASE,
            QueueReleaseRequest.newBuilder()
                .setQueueName(queue.name())
                .addIds(first)
                .addIds(second));
    assertThat(codes(queue, second)).startsWith("waiting").hasSize(2);
    // what came back to its place is read into memory again
    await()
        .until(() ->
            explain(server.api(), queue, second)
                .getAnswer()
                .equals("It waits in partition 0 behind 1 item."));

    queue.complete(queue.lease(2));
    assertThat(codes(queue, second)).containsExactly("gone");
    assertThat(codes(queue, Contract.FOREIGN_ID)).containsExactly("gone");
  }

  @Test
  void saysWhichLimitOrGroupHoldsItemsBack() {
    TestQueue queue =
        server.queue(info ->
            info.setLeaseTimeout("5m")
                .setFlow(
                    QueueFlow.newBuilder()
                        .addTenants(QueueTenant.newBuilder().setName("off").setPaused(true))
                        .addTenants(QueueTenant.newBuilder().setName("full").setMaxLeased(1))));
    TenantItemsIT.produce(queue, "off//1", "full//1", "full//2", "a/g/1", "a/g/2");
    assertThat(queue.lease(10).getItemsList()).hasSize(2);
    List<StorageItem> items = queue.items();

    QueueExplainResponse held = explain(server.api(), queue, "");
    assertThat(held.getAnswer()).startsWith("Limits or groups hold back all items");
    assertThat(codes(held)).containsExactly("tenant_paused", "tenant_limit", "group", "leased");
    assertThat(held.getReasons(1).getText())
        .startsWith("Tenant 'full' has 1 of 1 item leased, the longest for ");
    assertThat(held.getReasons(2).getText())
        .startsWith("The group 'g' of tenant 'a' waits for item " + items.get(3).getId());

    TenantItemsIT.produce(queue, "free//1");
    assertThat(explain(server.api(), queue, "").getLineup().getTenantsList())
        .extracting(LineupTenant::getName)
        .containsExactly("free", "off", "full", "a");
    assertThat(codes(queue, items.getFirst().getId())).containsExactly("waiting", "tenant_paused");
    assertThat(codes(queue, items.getLast().getId())).containsExactly("waiting", "group");
    assertThat(codes(queue, queue.items().getLast().getId())).containsExactly("waiting", "busy");
  }

  @Test
  void saysThatTheQueueIsAtItsLimit() {
    TestQueue queue =
        server.queue(
            info -> info.setLeaseTimeout("5m").setFlow(QueueFlow.newBuilder().setMaxLeased(2)));
    queue.produce("a", "b", "c");
    assertThat(explain(server.api(), queue, "").hasLineup()).isFalse();

    queue.lease(10);

    assertThat(codes(queue, queue.items().getLast().getId()))
        .containsExactly("waiting", "queue_limit");
    assertThat(explain(server.api(), queue, "").getReasons(0).getText())
        .isEqualTo("The queue has 2 of 2 items leased.");
  }
}
