package io.querator.node.contract.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.client.Call;
import io.querator.client.message.QueueExplainRequest;
import io.querator.client.message.QueueFlow;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueProduceRequest;
import io.querator.client.message.QueueRedriveRequest;
import io.querator.client.message.QueueRetryItem;
import io.querator.client.message.Reply;
import io.querator.client.message.Schedule;
import io.querator.node.contract.TestCluster;
import io.querator.node.contract.TestQueue;
import io.querator.node.contract.TestSchedules;
import io.querator.node.contract.api.ExplainIT;
import io.querator.queue.ItemId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Groups, unique items, priorities and limits. Run by [SeveralNodesIT].
abstract class SeveralNodesFlow extends SeveralNodes {
  SeveralNodesFlow(TestCluster cluster) {
    super(cluster);
  }

  private SpreadGroups groups(String node, TestQueue queue) {
    return new SpreadGroups(cluster.api(node), on(node, queue));
  }

  @Test
  void keepsGroupsInOrderWhileThePartitionCountChanges() {
    TestQueue queue = queue("a");
    SpreadGroups a = groups("a", queue);
    var first =
        a.request(TestQueue.item("1").toBuilder().setUnique("done")).setIdempotencyKey("key");
    Reply added = a.produce(first);

    queue.update(info -> info.setRequestedPartitions(9));
    groups("b", queue).produce(a.request("2"));
    queue.update(info -> info.setRequestedPartitions(2));
    Reply repeated = groups("c", queue).produce(first);
    Reply unique =
        groups("b", queue).produce(a.request(QueueProduceItem.newBuilder().setUnique("done")));

    assertThat(repeated).isEqualTo(added.toBuilder().setRepeated(true).build());
    assertThat(unique.getDuplicatesList()).hasSize(SpreadGroups.GROUPS);
    assertThat(unique.getIdsList()).isEqualTo(added.getIdsList());
    await()
        .atMost(PATIENCE)
        .untilAsserted(() ->
            assertThat(ExplainIT.explain(cluster.api("a"), queue, "").toString())
                .contains("The queue keeps partitions 2, 3"));
    a.leaseFirsts("1").forEach(queue::complete);
    a.leaseFirsts("2").forEach(queue::complete);
    a.produce(a.request("3"));
    assertThat(a.totals()).hasSize(2);
  }

  @Test
  void redrivesItemsToTheTailsOfTheirGroups() {
    TestQueue dead = queue("a");
    TestQueue queue = queue("a");
    queue.update(info -> info.setDeadQueue(dead.name()));
    SpreadGroups groups = groups("b", queue);
    groups.produce(groups.request("1"));
    groups.produce(groups.request("2"));
    List<Integer> before = groups.totals();
    for (QueueLeaseResponse leased : groups.leaseFirsts("1")) {
      queue.retry(
          leased.getPartition(),
          TestQueue.ids(leased).stream()
              .map(id -> TestQueue.retried(id).setDead(true))
              .toArray(QueueRetryItem.Builder[]::new));
    }
    await().atMost(PATIENCE).until(() -> dead.total() == SpreadGroups.GROUPS);

    cluster
        .api("c")
        .ok(Call.QUEUE_REDRIVE, QueueRedriveRequest.newBuilder().setDeadQueue(dead.name()));

    await().atMost(PATIENCE).until(() -> groups.totals().equals(before));
    groups.leaseFirsts("2").forEach(queue::complete);
    groups.leaseFirsts("1").forEach(queue::complete);
  }

  @Test
  @Tag("long")
  void keepsAffinityKeysOnThePartitionsOfTheirScheduledItemsAfterRepartitioning() {
    TestQueue queue = queue("a");
    SpreadGroups groups = groups("b", queue);
    var later = groups.request(QueueProduceItem.newBuilder().setUnique("waiting").setDelay("1h"));
    List<String> ids = groups.produce(later).getIdsList();
    TestSchedules schedules = new TestSchedules(cluster.api("c"), queue);

    for (int partitions : List.of(PARTITIONS, 1)) {
      queue.update(info -> info.setRequestedPartitions(partitions));

      assertThat(groups.produce(later).getDuplicatesList()).hasSize(SpreadGroups.GROUPS);
      for (int i = 0; i < 5; i++) {
        schedules.put(
            TestSchedules.paused("s").setItem(QueueProduceItem.newBuilder().setGroup("g" + i)));
        String id = schedules.run("s").getId();
        assertThat(ItemId.parse(id).partition()).isEqualTo(ItemId.parse(ids.get(i)).partition());
      }
    }
  }

  @Test
  @Tag("long")
  void routesALargeItemByItsAffinityKeyFromEveryNode() {
    TestQueue queue = queue("a");
    var item = QueueProduceItem.newBuilder().setUtf8("x".repeat(4_900_000)).setTenant("acme");

    NODES.forEach(node -> groups(node, queue).produce(queue.produceRequest().addItems(item)));

    assertThat(groups("a", queue).totals()).containsExactly(3);
  }

  @Test
  void managesSchedulesThroughAnyNode() {
    TestQueue queue = queue("a");
    cluster.awaitSpread(queue, PARTITIONS);

    for (String node : NODES) {
      TestSchedules schedules = new TestSchedules(cluster.api(node), queue);
      schedules.put(TestSchedules.paused(node));
      String id = schedules.run(node).getId();

      assertThat(schedules.run(node).getId()).isEqualTo(id);
      var explain = QueueExplainRequest.newBuilder().setQueueName(queue.name());
      await()
          .atMost(PATIENCE)
          .until(() ->
              cluster.api(node).ok(Call.QUEUE_EXPLAIN, explain).getReasonsList().stream()
                  .anyMatch(reason -> reason.getCode().equals("schedule_skipped")));
      assertThat(schedules.list()).extracting(Schedule::getLastId).containsExactly(id);
      cluster.api(node).ok(Call.SCHEDULES_DELETE, schedules.request(node));
    }
  }

  @Test
  void leasesOneItemAtATimeFromThePartitionsOfAllNodes() {
    TestQueue queue = queue("a");
    queue.update(info -> info.setFlow(QueueFlow.newBuilder().setMaxLeased(1)));
    IntStream.range(0, PARTITIONS).forEach(partition -> queue.imported(partition, 1));

    for (int i = 0; i < PARTITIONS; i++) {
      QueueLeaseResponse leased = on(NODES.get(i % NODES.size()), queue).lease(10);

      assertThat(NODES).allMatch(node -> on(node, queue).isEmpty());
      queue.complete(leased);
    }
    assertThat(queue.total()).isZero();
  }

  /// Without priorities the node would stay with its own items, which are also the oldest.
  @Test
  void leasesAnUrgentItemOfAnotherNodeBeforeItsOwn() {
    TestQueue queue = queue("a");
    cluster.awaitServing(queue, PARTITIONS);
    Map<Integer, String> owners =
        await()
            .atMost(PATIENCE)
            .until(
                () -> cluster.owners(queue),
                now -> now.size() == PARTITIONS && Set.copyOf(now.values()).size() > 1);
    String near = Objects.requireNonNull(owners.get(0));
    int far =
        IntStream.range(1, PARTITIONS)
            .filter(index -> !near.equals(owners.get(index)))
            .findFirst()
            .orElseThrow();
    queue.imported(0, 1_000);

    cluster.api(near).ok(Call.STORAGE_ITEMS_IMPORT, urgent(queue, far));

    await()
        .atMost(PATIENCE)
        .pollInterval(Duration.ofMillis(100))
        .until(() -> on(near, queue).leaseOne().getKind().equals("urgent"));
  }

  @Test
  @Tag("long")
  void deduplicatesByUniqueKeysWhileThePartitionCountChanges() {
    TestQueue queue = queue("a");
    QueueProduceRequest.Builder request = queue.produceRequest();
    for (int i = 0; i < SpreadGroups.GROUPS; i++) {
      request.addItemsBuilder().setUniqueKey("k" + i).setGroup(i % 2 == 0 ? "" : "g" + i % 7);
    }

    Reply added = groups("a", queue).produce(request);
    queue.update(info -> info.setRequestedPartitions(2));
    Reply again = groups("b", queue).produce(request);

    assertThat(added.getDuplicatesList()).isEmpty();
    assertThat(again.getDuplicatesList()).hasSize(SpreadGroups.GROUPS);
    assertThat(again.getIdsList()).isEqualTo(added.getIdsList());
  }
}
