package io.querator.node.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Timestamp;
import io.querator.client.Call;
import io.querator.client.QueratorClient;
import io.querator.client.message.Push;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueProduceRequest;
import io.querator.client.message.QueueReleaseRequest;
import io.querator.client.message.QueuesPutRequest;
import io.querator.client.message.Subscription;
import io.querator.connectors.sqs.SqsTestQueue;
import io.querator.connectors.sqs.SqsWire;
import io.querator.node.contract.ChainCalls;
import io.querator.node.contract.TestQueue;
import io.querator.node.contract.TestReceiver;
import io.querator.node.contract.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What an operator sees of blocked groups, holds, and topics that were set up wrongly.
final class EventsIT {
  @AutoClose
  private final TestServer server =
      TestServer.onStorages(List.of("--storage=memory", TestReceiver.ALLOW));

  @AutoClose private final QueratorClient client = server.client();
  @TempDir private Path home;
  private User user;

  @BeforeEach
  void logIn() {
    user = User.of(server.uri(), home);
  }

  private TestQueue queue(String name) {
    return new TestQueue(server.api(), name);
  }

  private String metrics() {
    return server.api().get("/metrics").text();
  }

  private List<String> subscribe(String name, Instant since) {
    Subscription.Builder request =
        Subscription.newBuilder()
            .setQueueName("events")
            .setName(name)
            .setTo(name)
            .setSince(
                Timestamp.newBuilder()
                    .setSeconds(since.getEpochSecond())
                    .setNanos(since.getNano()));
    user.ok("queues put", name);
    return server.api().all(Call.SUBSCRIPTIONS_PUT, request).getWarningsList();
  }

  @Test
  void findsRetriesAndSkipsTheItemThatBlocksAGroup() {
    user.ok("queues put orders --strict-order true");
    user.ok("produce orders --group order-17 created paid");
    TestQueue orders = queue("orders");
    String first = orders.leaseOne().getId();
    orders.retry(TestQueue.retried(first).setDead(true).setError("bad event"));

    assertThat(user.ok("explain orders").out())
        .contains("group 'order-17' is blocked", "querator cancel orders");
    assertThat(user.run("check orders").with(1).out())
        .contains("CRITICAL orders: group is blocked");
    assertThat(metrics()).containsPattern("queue_blocked_groups\\{.*queue=\"orders\".*} 1");

    user.ok("retry orders", first);
    QueueLeaseItem again = orders.leaseOne();
    assertThat(again.getBytes().toStringUtf8()).isEqualTo("created");
    orders.retry(TestQueue.retried(again.getId()).setDead(true));
    user.ok("cancel orders", first);

    assertThat(TestQueue.payloads(orders.lease(10))).containsExactly("paid");
  }

  @Test
  void theNoticeNamesTheFirstBlockedGroupsAndTheCommandThatListsThem() {
    user.ok("queues put orders --strict-order true");
    block("g1");

    assertThat(awaitTop("1 group is blocked"))
        .contains("1 group is blocked in orders: 'g1'", "`querator explain orders`");

    List.of("g2", "g3", "g4").forEach(this::block);

    assertThat(awaitTop("4 groups are blocked"))
        .containsPattern("4 groups are blocked in orders, including 'g.', 'g.', 'g.'\\s");
  }

  private String awaitTop(String text) {
    return await()
        .atMost(User.PATIENCE)
        .until(() -> user.ok("top --once -o table").out(), out -> out.contains(text));
  }

  private void block(String group) {
    user.ok("produce orders --group", group, "created");
    TestQueue orders = queue("orders");
    orders.retry(TestQueue.retried(orders.leaseOne().getId()).setDead(true));
  }

  @Test
  void aPriorityDoesNotReorderAGroupOnItsWayThroughATopic() {
    user.ok("queues put events --topic");
    subscribe("orders", Instant.now());
    user.ok("queues put orders --strict-order true");
    QueueProduceItem.Builder event = QueueProduceItem.newBuilder().setGroup("order-17");

    client.produce(
        QueueProduceRequest.newBuilder()
            .setQueueName("events")
            .setRequestTimeout("1m")
            .addItems(event.setUtf8("created").setPriority(5).build())
            .addItems(event.setUtf8("paid").setPriority(1).build())
            .build());

    assertThat(TestQueue.payloads(queue("orders").lease(1))).containsExactly("created");
  }

  @Test
  void appliesAndPrintsStrictOrderInADefinitionsFile() throws IOException {
    Path file = home.resolve("queues.yaml");
    user.ok("apply", Files.writeString(file, "queues:\n  orders:\n    strict_order: true\n"));
    assertThat(user.ok("definitions orders").out()).contains("strict_order: true");

    User.Ended off =
        user.ok("apply", Files.writeString(file, "queues:\n  orders:\n    strict_order: false\n"));

    assertThat(off.out() + off.err()).contains("can die again");
    assertThat(user.ok("definitions orders").out()).doesNotContain("strict_order");
  }

  @Test
  void pushDeliveryKeepsTryingAnItemThatTheReceiverRefuses() {
    user.ok(
        "queues put hooks --strict-order true --max-attempts 1 --retry-delay 1ms --retry-delay-max 1ms");
    user.ok("produce hooks --group g first second");
    try (TestReceiver receiver = new TestReceiver()) {
      receiver.respond(_ -> TestReceiver.Response.of(400));
      client.putPush(Push.newBuilder().setQueueName("hooks").setUrl(receiver.url("/")).build());
      receiver.awaitRequests(3);
      assertThat(receiver.bodies()).containsOnly("first");

      receiver.respond(_ -> TestReceiver.Response.of(200));

      await().until(() -> receiver.bodies().contains("second"));
      assertThat(queue("hooks-dead").total()).isZero();
    }
  }

  @Test
  void aHoldAlsoStopsSqsClientsAndPushDelivery() {
    user.ok("queues put calls");
    user.ok("produce calls first second");
    String id = queue("calls").leaseOne().getId();

    client.release(
        QueueReleaseRequest.newBuilder().setQueueName("calls").addIds(id).setHold("1h").build());

    assertThat(new SqsTestQueue(new SqsWire(server.api(), SqsWire.Format.JSON), "calls").receive())
        .isEmpty();
    try (TestReceiver receiver = new TestReceiver()) {
      client.putPush(Push.newBuilder().setQueueName("calls").setUrl(receiver.url("/")).build());
      queue("calls").awaitWaiting(1);
      assertThat(user.ok("explain calls").out()).contains("Nothing comes from partition 0");
      assertThat(receiver.received()).isEmpty();
    }
  }

  @Test
  void refusesAReplayAcrossAChangeOfThePartitionsUnlessItIsAccepted() {
    Instant before = Instant.now();
    user.ok("queues put events --topic");
    user.ok("produce events --group g created");
    assertThat(subscribe("early", before)).isEmpty();
    queue("early").lease(1);

    var change = QueuesPutRequest.newBuilder().setQueueName("events").setRequestedPartitions(4);
    await()
        .ignoreExceptions()
        .until(() -> client.putQueue(change.build()).getResult().equals("updated"));

    assertThatThrownBy(() -> subscribe("replay", before)).hasMessageContaining("accept_reordering");
    assertThat(user.ok("replay events --to replay --since 1h --accept-reordering").err())
        .contains("copied 1 item");
    assertThat(subscribe("later", Instant.now())).isEmpty();
  }

  @Test
  void changingThePartitionsOfAnEmptyTopicNeedsNoWarning() {
    user.ok("queues put events --topic");

    var change = QueuesPutRequest.newBuilder().setQueueName("events").setRequestedPartitions(4);

    assertThat(client.putQueue(change.build()).getWarningsList()).isEmpty();
  }

  @Test
  void explainsThatTheSourceOfASubscriptionIsAQueueWithoutWorkers() {
    String cause = "'events' is an ordinary queue and not a topic";
    user.ok("queues put events --keep 1h");
    subscribe("mail", Instant.now());
    assertThat(user.ok("explain mail").out()).doesNotContain(cause);

    user.ok("produce events created paid");
    assertThat(user.ok("explain mail").out()).contains(cause);
    assertThat(user.ok("explain events").out()).contains(cause);

    new ChainCalls(client).lease("events");
    assertThat(user.ok("explain mail").out()).doesNotContain(cause);
  }

  @Test
  void countsTheSkippedRunsOfASchedule() {
    user.ok("queues put reports");
    server
        .api()
        .json(
            "/v1/schedules.put",
            "{'queue_name':'reports','name':'nightly','cron':'@yearly'}",
            "Content-Type",
            "application/json");

    user.ok("schedules run reports nightly");
    user.run("schedules run reports nightly");

    await()
        .atMost(User.PATIENCE)
        .untilAsserted(() ->
            assertThat(metrics())
                .containsPattern("queue_schedule_runs_skipped_total\\{.*queue=\"reports\".*} 1"));
  }
}
