package io.querator.node.contract.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.client.Call;
import io.querator.client.message.QueueExplainRequest;
import io.querator.client.message.QueueOverview;
import io.querator.client.message.QueuePauseRequest;
import io.querator.client.message.QueueReason;
import io.querator.client.message.QueuesOverviewRequest;
import io.querator.client.message.QueuesOverviewResponse;
import io.querator.node.contract.SharedServer;
import io.querator.node.contract.TestQueue;
import io.querator.node.contract.TestServer;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// What a dashboard shows of all queues.
@ExtendWith(SharedServer.class)
class OverviewIT {
  private final TestServer server;

  OverviewIT(TestServer server) {
    this.server = server;
  }

  private QueuesOverviewResponse overview(String filter, String sort, String pivot, int limit) {
    return server
        .api()
        .ok(
            Call.QUEUES_OVERVIEW,
            QueuesOverviewRequest.newBuilder()
                .setFilter(filter)
                .setSort(sort)
                .setPivot(pivot)
                .setLimit(limit));
  }

  private static List<String> names(QueuesOverviewResponse overview) {
    return overview.getItemsList().stream().map(QueueOverview::getQueueName).toList();
  }

  @Test
  void hasALineForEachQueue() {
    TestQueue dead = server.queue();
    TestQueue queue =
        server.queue(info -> info.setDeadQueue(dead.name()).setRequestedPartitions(3));
    queue.produce("a", "b", "c");
    String first = queue.leaseOne().getId();
    dead.produce("x", "y");

    QueueOverview line = overview(queue.name(), "", "", 0).getItems(0);

    assertThat(
            line.toBuilder()
                .clearOldestSeconds()
                .clearProduced()
                .clearWaited()
                .clearInRate()
                .build())
        .isEqualTo(
            QueueOverview.newBuilder()
                .setQueueName(queue.name())
                .setWaiting(2)
                .setLeased(1)
                .setConsumers(1)
                .setDeadQueue(dead.name())
                .setDead(2)
                .setPartitions(3)
                .build());
    assertThat(first).isNotEmpty();
    await()
        .atMost(Duration.ofSeconds(30))
        .untilAsserted(() -> {
          QueueOverview later = overview(queue.name(), "", "", 0).getItems(0);
          assertThat(later.getProducedCount()).isEqualTo(60);
          assertThat(later.getProducedList().stream().mapToInt(count -> count).sum()).isEqualTo(3);
          assertThat(later.getInRate()).isEqualTo(3 / 60.0);
        });
  }

  @Test
  void recognizesDeadLettersAfterTheirQueueWasDeleted() {
    TestQueue dead = server.queue();
    TestQueue queue = server.queue(info -> info.setDeadQueue(dead.name()));
    TestQueue ordinary = server.queue();
    ordinary.produce("b");
    queue.produce("a");
    queue.retry(TestQueue.retried(queue.leaseOne().getId()).setDead(true));
    await().atMost(Duration.ofSeconds(30)).until(() -> dead.total() == 1);

    queue.delete();

    await()
        .atMost(Duration.ofSeconds(30))
        .until(() -> overview(dead.name(), "", "", 0).getItems(0).getIsDeadQueue());
    assertThat(overview(ordinary.name(), "", "", 0).getItems(0).getIsDeadQueue()).isFalse();
    assertThat(
            server
                .api()
                .ok(Call.QUEUE_EXPLAIN, QueueExplainRequest.newBuilder().setQueueName(dead.name()))
                .getReasonsList())
        .extracting(QueueReason::getCode)
        .containsExactly("dead_queue");
  }

  @Test
  void sortsPagesAndFilters() {
    String prefix = TestServer.freshName();
    List<TestQueue> queues =
        Stream.of("-a", "-b", "-c").map(end -> server.queue(info -> info, prefix + end)).toList();
    queues.get(1).produce("1", "2");
    queues.get(2).produce("1");
    server
        .api()
        .ok(
            Call.QUEUE_PAUSE,
            QueuePauseRequest.newBuilder()
                .setQueueName(prefix + "-c")
                .setLease(true)
                .setNote("year end"));

    assertThat(names(overview(prefix, "", "", 0)))
        .containsExactly(prefix + "-a", prefix + "-b", prefix + "-c");
    assertThat(names(overview(prefix, "waiting", "", 0)))
        .containsExactly(prefix + "-b", prefix + "-c", prefix + "-a");
    assertThat(names(overview(prefix, "waiting", prefix + "-c", 1))).containsExactly(prefix + "-c");
    assertThat(names(overview(prefix, "notice", "", 0)))
        .containsExactly(prefix + "-c", prefix + "-a", prefix + "-b");
    assertThat(names(overview(prefix, "name", prefix + "-aa", 0)))
        .containsExactly(prefix + "-b", prefix + "-c");
    QueuesOverviewResponse paused =
        overview(prefix.toUpperCase(Locale.ROOT) + " ~paused", "", "", 0);
    assertThat(names(paused)).containsExactly(prefix + "-c");
    assertThat(paused.getItems(0).getNoticesList()).containsExactly("paused");
    var onlyPaused = QueuesOverviewRequest.newBuilder().setFilter(prefix + " ~paused").build();
    assertThat(server.client().overview(onlyPaused).getItems(0).getTitle()).endsWith(" is paused");
    assertThat(paused.getItems(0).getPaused().getNote()).isEqualTo("year end");
    assertThat(paused.getMatching()).isEqualTo(1);
    assertThat(paused.getQueues()).isGreaterThanOrEqualTo(3);
    assertThat(paused.getAll().getWaiting()).isGreaterThanOrEqualTo(3);
    assertThat(paused.getNoticesList()).anyMatch(one -> one.getNotice().equals("paused"));
  }
}
