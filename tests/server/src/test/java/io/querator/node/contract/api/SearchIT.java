package io.querator.node.contract.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.querator.client.Call;
import io.querator.client.message.DeadGroup;
import io.querator.client.message.DeadOverviewRequest;
import io.querator.client.message.DeadOverviewResponse;
import io.querator.client.message.DeadQueue;
import io.querator.client.message.FoundItem;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.StorageItemsSearchRequest;
import io.querator.node.contract.SharedServer;
import io.querator.node.contract.TestQueue;
import io.querator.node.contract.TestSchedules;
import io.querator.node.contract.TestServer;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Looking into queues without leasing: storage/items.search and dead.overview.
@ExtendWith(SharedServer.class)
class SearchIT {
  private final TestServer server;

  SearchIT(TestServer server) {
    this.server = server;
  }

  private List<FoundItem> found(
      TestQueue queue, UnaryOperator<StorageItemsSearchRequest.Builder> what) {
    var request = StorageItemsSearchRequest.newBuilder().setQueueName(queue.name());
    return server.api().all(Call.STORAGE_ITEMS_SEARCH, what.apply(request)).getItemsList();
  }

  private List<String> kinds(
      TestQueue queue, UnaryOperator<StorageItemsSearchRequest.Builder> what) {
    return found(queue, what).stream().map(one -> one.getItem().getKind()).toList();
  }

  private static QueueProduceItem.Builder item(String kind, String payload) {
    return QueueProduceItem.newBuilder().setKind(kind).setUtf8(payload);
  }

  @Test
  void findsItemsByStateAndContent() {
    TestQueue queue = server.queue(info -> info.setLeaseTimeout("1h"));
    queue.produce(
        queue
            .produceRequest()
            .addItems(item("failed", "für Bob"))
            .addItems(item("held", "für Ann"))
            .addItems(item("plain", "für Ann").setReference("user-1"))
            .addItems(item("later", "").setDelay("1h")));
    String origin = queue.leaseOne().getId();
    assertThat(queue.retry(TestQueue.retried(origin).setError("timed out")).ok()).isTrue();
    server.api().ok(Call.QUEUE_LEASE, queue.leaseRequest(1, "1m").setClientId("worker"));

    assertThat(kinds(queue, all -> all)).containsExactly("plain", "failed");
    assertThat(kinds(queue, all -> all.setState("scheduled"))).containsExactly("later");
    assertThat(kinds(queue, all -> all.setKind("lai"))).isEmpty();
    assertThat(kinds(queue, all -> all.setKind("plain"))).containsExactly("plain");
    assertThat(kinds(queue, all -> all.setKind("*lai*"))).containsExactly("plain");
    assertThat(kinds(queue, all -> all.setReference("user"))).isEmpty();
    assertThat(kinds(queue, all -> all.setReference("user*"))).containsExactly("plain");
    assertThat(kinds(queue, all -> all.addTexts("user-1"))).containsExactly("plain");
    assertThat(kinds(queue, all -> all.setError("d o"))).containsExactly("failed");
    assertThat(kinds(queue, all -> all.setError("*"))).containsExactly("failed");
    assertThat(kinds(queue, all -> all.addTexts("für").addTexts("Bob"))).containsExactly("failed");
    assertThat(kinds(queue, all -> all.addTexts(origin))).containsExactly("failed");
    assertThat(kinds(queue, all -> all.setOlderThan("8760h"))).isEmpty();
    assertThat(kinds(queue, all -> all.setOlderThan("1us"))).hasSize(2);
    assertThat(found(queue, all -> all.setState("leased")))
        .extracting(
            FoundItem::getClientId,
            FoundItem::getPayloadBytes,
            one -> one.getItem().getPayload().size())
        .containsExactly(tuple("worker", 8, 0));
  }

  @Test
  void returnsTheStartOfTextPayloadsOnRequest() {
    TestQueue queue = server.queue();
    queue.produce("für Ann", "x" + "🎁".repeat(100));
    queue.produce(QueueProduceItem.newBuilder().setBytes(ByteString.fromHex("41c3")).build());

    assertThat(found(queue, all -> all.setPreview(true)))
        .extracting(FoundItem::getPayloadStart)
        .containsExactly("für Ann", "x" + "🎁".repeat(49), "");
    assertThat(found(queue, all -> all)).extracting(FoundItem::getPayloadStart).containsOnly("");
  }

  @Test
  void findsTheRunsOfOneSchedule() {
    TestQueue queue = server.queue();
    TestSchedules schedules = new TestSchedules(server.api(), queue);
    queue.produce("night");
    for (String name : List.of("night", "nightly")) {
      schedules.put(TestSchedules.paused(name).setItem(item(name, "")));
      schedules.run(name);
    }

    assertThat(kinds(queue, all -> all.setSchedule("night"))).containsExactly("night");
  }

  @Test
  void findsLeasedItemsOfAnyPriority() {
    TestQueue queue = server.queue(info -> info.setLeaseTimeout("1h"));
    queue.produce(
        queue
            .produceRequest()
            .addItems(item("plain", ""))
            .addItems(item("urgent", "").setPriority(1))
            .addItems(item("waits", "")));
    server.api().ok(Call.QUEUE_LEASE, queue.leaseRequest(2, "1m"));

    assertThat(kinds(queue, all -> all.setState("leased"))).containsExactly("plain", "urgent");
  }

  @Test
  void groupsDeadItemsByKindAndError() {
    TestQueue dead = server.queue();
    TestQueue queue = server.queue(info -> info.setDeadQueue(dead.name()));
    for (String error : List.of("rare", "often", "often")) {
      queue.produce(item("mail", "").build());
      assertThat(
              queue
                  .retry(TestQueue.retried(queue.leaseOne().getId()).setDead(true).setError(error))
                  .ok())
          .isTrue();
    }
    await().atMost(Duration.ofMinutes(1)).until(() -> dead.total() == 3);

    DeadOverviewResponse counted =
        server.api().ok(Call.DEAD_OVERVIEW, DeadOverviewRequest.newBuilder());
    DeadOverviewResponse grouped =
        server
            .api()
            .ok(
                Call.DEAD_OVERVIEW,
                DeadOverviewRequest.newBuilder().setDeadQueue(dead.name()).setGrouped(true));

    assertThat(counted.getDeadQueuesList())
        .extracting(DeadQueue::getQueueName, DeadQueue::getItems)
        .contains(tuple(dead.name(), 3));
    assertThat(counted.getGroupsList()).isEmpty();
    assertThat(grouped.getGroupsList())
        .extracting(DeadGroup::getKind, DeadGroup::getError, DeadGroup::getCount)
        .containsExactly(tuple("mail", "often", 2), tuple("mail", "rare", 1));
    assertThat(grouped.getGroups(0).getNewestId()).isEqualTo(dead.items().getLast().getId());
  }
}
