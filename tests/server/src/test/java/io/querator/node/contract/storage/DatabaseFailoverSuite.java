package io.querator.node.contract.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.client.Call;
import io.querator.client.message.APIKeyCreateRequest;
import io.querator.client.message.APIKeyCreateResponse;
import io.querator.client.message.APIKeysListRequest;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.message.QueuePauseRequest;
import io.querator.client.message.QueueResumeRequest;
import io.querator.client.message.QueuesInfoRequest;
import io.querator.node.contract.Answer;
import io.querator.node.contract.TestQueue;
import io.querator.node.contract.TestServer;
import io.querator.node.log.HeardLog;
import io.querator.storage.ReplicatedSql;
import io.querator.storage.Replication;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// One node on a SQL primary whose standby lags, is unavailable, or takes over.
abstract class DatabaseFailoverSuite {
  private static final String WAITING = "synchronous standby";

  abstract ReplicatedSql start(Replication replication);

  /// Counts the server's sessions of the node's database user.
  String sessionsQuery() {
    return "SELECT COUNT(*) FROM information_schema.processlist WHERE user = '"
        + ReplicatedSql.USER
        + "'";
  }

  /// Prepares the primary for the test of cancelled waits, before the node connects.
  void hideWarnings(ReplicatedSql database) throws SQLException {}

  /// All cases share one failover, because setting up a standby takes most of the time.
  @Test
  void followsAPromotedStandbyThatLagged() throws Exception {
    try (ReplicatedSql database = start(Replication.ASYNCHRONOUS);
        TestServer node = node(database);
        HeardLog log = new HeardLog("io.querator.service.ownership.HistoryLosses")) {
      TestQueue retried = node.queue();
      TestQueue counted = node.queue();
      TestQueue paused = node.queue();
      TestQueue deleted = node.queue();
      TestQueue untouched = node.queue();
      TestQueue scheduled = node.queue();
      TestQueue repartitioned = node.queue(info -> info.setRequestedPartitions(2));
      List.of(retried, paused, deleted, untouched).forEach(queue -> queue.produce("old"));
      putSchedule(node, scheduled, "0 3 1 1 *");
      database.hold();
      assertThat(
              retried.retry(TestQueue.retried(retried.leaseOne().getId()).setDelay("1h")).status())
          .isEqualTo(200);
      counted.produce("lost", "also lost");
      node.api()
          .ok(
              Call.QUEUE_PAUSE,
              QueuePauseRequest.newBuilder().setQueueName(paused.name()).setLease(true));
      paused.update(info -> info.setReference("lost"));
      deleted.delete();
      repartitioned.update(info -> info.setRequestedPartitions(3));
      putSchedule(node, scheduled, "0 4 1 1 *");
      TestQueue created = node.queue();
      created.produce("lost");
      APIKeyCreateResponse key =
          node.api()
              .ok(
                  Call.APIKEYS_CREATE,
                  APIKeyCreateRequest.newBuilder().addPermissions("queue.list"));

      database.failOver();

      soon().untilAsserted(() -> assertThat(counted.total()).isZero());
      soon().untilAsserted(() -> assertThat(paused.info().getReference()).isEmpty());
      soon().untilAsserted(() -> assertThat(deleted.total()).isEqualTo(1));
      soon().untilAsserted(() -> assertThat(repartitioned.counted()).hasSize(2));
      soon()
          .until(() ->
              node.api()
                      .send(
                          Call.QUEUES_INFO,
                          QueuesInfoRequest.newBuilder().setQueueName(created.name()))
                      .status()
                  == 400);
      soon()
          .untilAsserted(() ->
              assertThat(
                      node.api()
                          .ok(Call.APIKEYS_LIST, APIKeysListRequest.newBuilder())
                          .getItemsList())
                  .noneMatch(one -> one.getId().equals(key.getId())));
      assertThat(call(node, "schedules.list", "{'queue_name': '" + scheduled.name() + "'}"))
          .contains("0 3 1 1 *");
      for (TestQueue queue : List.of(retried, paused, deleted, untouched)) {
        assertThat(drain(queue)).containsExactly("old");
      }
      repartitioned.produce(TestQueue.item("grouped").toBuilder().setGroup("order-17").build());
      assertThat(drain(repartitioned)).containsExactly("grouped");
      node.api()
          .ok(
              Call.QUEUE_PAUSE,
              QueuePauseRequest.newBuilder().setQueueName(paused.name()).setLease(true));
      paused.produce("new");
      assertThat(paused.isEmpty()).isTrue();
      node.api().ok(Call.QUEUE_RESUME, QueueResumeRequest.newBuilder().setQueueName(paused.name()));
      assertThat(drain(paused)).containsExactly("new");

      for (TestQueue queue : List.of(retried, counted, paused, scheduled, created)) {
        assertThat(log.lines())
            .filteredOn(line -> line.contains(queue.name()))
            .singleElement()
            .asString()
            .startsWith("ERROR storage_history_lost");
      }
      assertThat(log.lines())
          .anyMatch(line -> line.contains("lost=access"))
          .noneMatch(line -> line.contains(untouched.name()));
      assertThat(node.api().get("/metrics").text())
          .containsPattern("queue_storage_history_lost_total [1-9]");
      assertThat(call(node, "queues.overview", "{}")).contains("history-lost");
    }
  }

  @Test
  void acknowledgesNothingThatTheStandbyDidNotConfirm() throws Exception {
    try (ReplicatedSql database = start(Replication.SYNCHRONOUS)) {
      hideWarnings(database);
      try (TestServer node = node(database)) {
        TestQueue queue = node.queue();
        queue.produce("confirmed");
        database.hold();

        List<CompletableFuture<Answer>> calls =
            List.of(
                node.api()
                    .later(
                        Call.QUEUE_PRODUCE,
                        queue.produceRequest("unconfirmed").setRequestTimeout("3s")),
                node.api()
                    .later(
                        Call.QUEUE_PAUSE,
                        QueuePauseRequest.newBuilder().setQueueName(queue.name()).setProduce(true)),
                node.api()
                    .later(
                        Call.APIKEYS_CREATE,
                        APIKeyCreateRequest.newBuilder().addPermissions("queue.list")));
        soon()
            .until(() -> {
              database.cancelWaits();
              return calls.stream().allMatch(CompletableFuture::isDone);
            });

        assertThat(calls).extracting(call -> call.join().status()).containsOnly(454);
        database.failOver();
        soon()
            .untilAsserted(
                () -> assertThat(TestQueue.payloads(queue.items())).containsExactly("confirmed"));
      }
    }
  }

  @Tag("long")
  @Test
  void failsItsHealthCheckAndKeepsFewSessionsWhileTheStandbyIsUnavailable() throws Exception {
    try (ReplicatedSql database = start(Replication.SYNCHRONOUS);
        TestServer node = node(database)) {
      TestQueue queue = node.queue(info -> info.setRequestedPartitions(40));
      database.hold();

      soon()
          .untilAsserted(
              () -> assertThat(node.api().get("/health").text()).contains("\"fail\"", WAITING));
      await()
          .during(Duration.ofSeconds(40))
          .atMost(Duration.ofMinutes(2))
          .pollInterval(Duration.ofMillis(200))
          .failFast(() -> sessions(database) > 24)
          .until(() -> {
            var _ =
                node.api()
                    .later(
                        Call.QUEUE_PRODUCE, queue.produceRequest("waits").setRequestTimeout("2s"));
            return true;
          });
      assertThat(node.api().get("/health").status()).isEqualTo(503);

      database.release();
      soon().until(() -> node.api().get("/health").status() == 200);
      soon().untilAsserted(() -> queue.produce("again"));
    }
  }

  @Tag("long")
  @Test
  void leavesAFrozenPrimaryThatIsFirstInTheUrl() throws Exception {
    try (ReplicatedSql database = start(Replication.SYNCHRONOUS);
        TestServer node = node(database);
        HeardLog log = new HeardLog("io.querator.service.ownership.HistoryLosses")) {
      TestQueue queue = node.queue();
      queue.produce("before");
      database.freezePrimary();
      soon()
          .until(() ->
              node.api()
                      .send(
                          Call.QUEUE_PRODUCE,
                          queue.produceRequest("unknown").setRequestTimeout("1s"))
                      .status()
                  == 454);

      database.promote();

      await().atMost(Duration.ofSeconds(12)).untilAsserted(() -> queue.produce("after"));
      assertThat(TestQueue.payloads(queue.items())).contains("before", "after");
      assertThat(log.lines()).isEmpty();
    }
  }

  private TestServer node(ReplicatedSql database) {
    List<String> flags = new ArrayList<>(TestServer.storage(0, database.url(), "", ""));
    flags.add("--access-mode=keys");
    return TestServer.onStorages(flags);
  }

  private static void putSchedule(TestServer node, TestQueue queue, String cron) {
    call(
        node,
        "schedules.put",
        "{'queue_name': '%s', 'name': 'yearly', 'cron': '%s', 'item': {'utf8': 'x'}}"
            .formatted(queue.name(), cron));
  }

  private static String call(TestServer node, String call, String json) {
    Answer answer = node.api().json("/v1/" + call, json, "Accept", "application/json");
    assertThat(answer.status()).as(answer.toString()).isEqualTo(200);
    return answer.text();
  }

  private static List<String> drain(TestQueue queue) {
    QueueLeaseResponse leased = queue.lease(10);
    queue.complete(leased);
    return TestQueue.payloads(leased);
  }

  private int sessions(ReplicatedSql database) throws SQLException {
    try (Connection connection = database.connect();
        Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(sessionsQuery())) {
      row.next();
      return row.getInt(1);
    }
  }

  private static ConditionFactory soon() {
    return await().atMost(Duration.ofSeconds(60));
  }
}
