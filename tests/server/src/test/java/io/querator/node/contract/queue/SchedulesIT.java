package io.querator.node.contract.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.client.Call;
import io.querator.client.message.NamespacesDeleteRequest;
import io.querator.client.message.QueueExplainRequest;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueuePauseRequest;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueuesDeleteRequest;
import io.querator.client.message.Schedule;
import io.querator.client.message.SchedulesListRequest;
import io.querator.client.message.SchedulesRunResponse;
import io.querator.client.message.StorageItemsSearchRequest;
import io.querator.node.contract.ApiClient;
import io.querator.node.contract.SharedServer;
import io.querator.node.contract.TestQueue;
import io.querator.node.contract.TestSchedules;
import io.querator.node.contract.TestServer;
import io.querator.node.contract.Times;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// The calls about schedules, on one node.
@ExtendWith(SharedServer.class)
final class SchedulesIT {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private final TestServer server;
  private final ApiClient api;

  SchedulesIT(TestServer server) {
    this.server = server;
    api = server.api();
  }

  @Test
  void returnsTheNextRunsOfADryRunAndStoresNothing() {
    TestQueue queue = server.queue();
    Schedule.Builder schedule =
        Schedule.newBuilder()
            .setQueueName(queue.name())
            .setName("leap")
            .setCron("0 9 29 2 *")
            .setTimeZone("Asia/Tokyo");

    Schedule checked = api.ok(Call.SCHEDULES_PUT, schedule.clone().setDryRun(true));

    assertThat(
            api.ok(
                    Call.SCHEDULES_LIST,
                    SchedulesListRequest.newBuilder().setQueueName(queue.name()))
                .getItemsList())
        .isEmpty();
    assertThat(checked.getNextList()).hasSize(10);
    assertThat(checked).isEqualTo(api.ok(Call.SCHEDULES_PUT, schedule));
    queue.delete();
  }

  @Test
  void producesItsItemWithTheScheduleNameAndDueTime() {
    TestQueue queue = server.queue(info -> info.setRequestedPartitions(3));
    QueueProduceItem item =
        TestQueue.item("ü").toBuilder()
            .setPriority(2)
            .setTenant("acme")
            .putHeaders("a", "b")
            .build();

    Schedule stored =
        server
            .client()
            .putSchedule(
                TestSchedules.eachSecond("tick").setQueueName(queue.name()).setItem(item).build());
    QueueLeaseItem leased =
        server
            .client()
            .call(Call.QUEUE_LEASE, queue.leaseRequest(1, "60s").build(), PATIENCE)
            .getItems(0);
    queue.delete();

    assertThat(stored.getItem()).isEqualTo(item);
    assertThat(stored.getNextList()).hasSize(10);
    assertThat(leased.getBytes().toStringUtf8()).isEqualTo("ü");
    assertThat(List.of(leased.getTenant(), leased.getGroup()))
        .containsExactly("acme", "schedule/tick");
    assertThat(leased.getPriority()).isEqualTo(2);
    assertThat(leased.getHeadersMap()).containsEntry("a", "b").containsEntry("schedule", "tick");
    assertThat(Instant.parse(leased.getHeadersOrThrow("schedule-time")))
        .isAfterOrEqualTo(Times.instant(stored.getNext(0)));
  }

  @Test
  void listsSchedulesByNameAndNeverAsItems() {
    TestQueue queue = server.queue();
    TestSchedules schedules = new TestSchedules(api, queue);
    Stream.of("d", "b", "a", "c", "b").forEach(name -> schedules.put(TestSchedules.paused(name)));

    api.ok(Call.SCHEDULES_DELETE, schedules.request("c"));
    api.ok(Call.SCHEDULES_DELETE, schedules.request("c"));

    assertThat(schedules.list()).extracting(Schedule::getName).containsExactly("a", "b", "d");
    assertThat(schedules.list(SchedulesListRequest.newBuilder().setPivot("b").setLimit(1)))
        .extracting(Schedule::getName)
        .containsExactly("b");
    assertThat(queue.total()).isZero();
    assertThat(queue.items()).isEmpty();
    assertThat(queue.scheduled()).isEmpty();
    assertThat(
            api.ok(
                    Call.STORAGE_ITEMS_SEARCH,
                    StorageItemsSearchRequest.newBuilder().setQueueName(queue.name()))
                .getItemsList())
        .isEmpty();
    api.ok(
        Call.QUEUES_DELETE,
        QueuesDeleteRequest.newBuilder().setQueueName(queue.name()).setForce(true));
  }

  @Test
  void skipsAnOverlappingRunInAnyPartitionAndExplainsIt() {
    TestQueue queue = server.queue(info -> info.setRequestedPartitions(4));
    TestSchedules schedules = new TestSchedules(api, queue);
    List<String> ids = new ArrayList<>();

    for (String name : List.of("a", "b", "c", "d", "e", "f")) {
      schedules.put(TestSchedules.paused(name));
      SchedulesRunResponse first = schedules.run(name);
      assertThat(first.getSkipped()).isFalse();
      assertThat(schedules.run(name)).isEqualTo(first.toBuilder().setSkipped(true).build());
      ids.add(first.getId());
    }

    await()
        .atMost(PATIENCE)
        .until(() -> schedules.list().stream().allMatch(one -> one.getSkipped() == 1));
    assertThat(schedules.list()).extracting(Schedule::getLastId).isEqualTo(ids);
    assertThat(
            api.ok(Call.QUEUE_EXPLAIN, QueueExplainRequest.newBuilder().setQueueName(queue.name()))
                .getReasonsList())
        .filteredOn(reason -> reason.getCode().equals("schedule_skipped"))
        .hasSize(5)
        .allSatisfy(reason ->
            assertThat(reason.getText())
                .matches("Schedule '.' skipped .*Z: the run of .*Z was not done."));
  }

  @Test
  void keepsAPauseUnlessAPutEndsIt() {
    TestQueue queue = server.queue();
    TestSchedules schedules = new TestSchedules(api, queue);
    Schedule.Builder deployed =
        Schedule.newBuilder().setQueueName(queue.name()).setName("a").setCron("0 0 L * ?");
    assertThat(server.client().putSchedule(deployed.build()).getPaused()).isFalse();
    schedules.put(TestSchedules.paused("a"));

    Schedule kept = server.client().putSchedule(deployed.build());
    Schedule resumed = server.client().putSchedule(deployed.clone().setPaused(false).build());
    schedules.put(TestSchedules.paused("a"));
    Schedule keptByPlainCall = schedules.put(deployed);
    Schedule resumedOnRequest = schedules.put(deployed.clone().setKeepPaused(false));

    assertThat(kept.getCron()).isEqualTo(deployed.getCron());
    assertThat(List.of(kept, resumed, keptByPlainCall, resumedOnRequest))
        .extracting(Schedule::getPaused)
        .containsExactly(true, false, true, false);
    queue.delete();
  }

  @Test
  void countsAndExplainsAMissedRun() {
    TestQueue queue = server.queue();
    TestSchedules schedules = new TestSchedules(api, queue);
    api.ok(
        Call.QUEUE_PAUSE,
        QueuePauseRequest.newBuilder().setQueueName(queue.name()).setProduce(true));
    Instant second = Times.instant(schedules.put(TestSchedules.eachSecond("tick")).getNext(1));
    await().atMost(PATIENCE).until(() -> Instant.now().isAfter(second));

    api.json("/v1/queue.resume", "{\"queue_name\":\"" + queue.name() + "\"}");

    await().atMost(PATIENCE).until(() -> schedules.list().getFirst().hasMissedAt());
    assertThat(
            api.ok(Call.QUEUE_EXPLAIN, QueueExplainRequest.newBuilder().setQueueName(queue.name()))
                .getReasonsList())
        .filteredOn(reason -> reason.getCode().equals("schedule_missed"))
        .singleElement()
        .satisfies(reason -> assertThat(reason.getText()).startsWith("Schedule 'tick' missed"));
    assertThat(api.get("/metrics").text())
        .containsPattern("\nqueue_schedule_runs_missed_total [1-9]");
    queue.delete();
  }

  @Test
  void addsNothingBeyondAQuotaOrDuringAPause() {
    String namespace = TestServer.freshName();
    api.json("/v1/namespaces.create", "{\"name\":\"" + namespace + "\",\"quota\":{\"items\":1}}");
    TestSchedules full = new TestSchedules(api, server.queue(info -> info.setNamespace(namespace)));
    TestSchedules paused = new TestSchedules(api, server.queue());
    TestSchedules free = new TestSchedules(api, server.queue());
    // A node counts a namespace's items periodically, so the quota does not apply at once.
    String produce = "{'queue_name':'%s','items':[{}]}".formatted(full.queue().name());
    await()
        .atMost(PATIENCE)
        .until(() -> api.json("/v1/queue.produce", produce).text().contains("quota exceeded"));
    api.ok(
        Call.QUEUE_PAUSE,
        QueuePauseRequest.newBuilder().setQueueName(paused.queue().name()).setProduce(true));

    Stream.of(full, paused, free).forEach(one -> one.put(TestSchedules.eachSecond("tick")));
    await().atMost(PATIENCE).until(() -> free.queue().total() > 0);

    assertThat(List.of(full, paused)).noneMatch(one -> one.list().getFirst().hasLastAt());
    assertThat(List.of(full, paused))
        .extracting(
            one -> api.refused(Call.SCHEDULES_RUN, one.request("tick")).getDetailsOrThrow("reason"))
        .containsExactly("quota", "paused");
    Stream.of(full, paused, free).forEach(one -> one.queue().delete());
    api.ok(Call.NAMESPACES_DELETE, NamespacesDeleteRequest.newBuilder().setName(namespace));
  }
}
