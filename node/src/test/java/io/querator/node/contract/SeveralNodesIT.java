package io.querator.node.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.google.protobuf.Message;
import io.querator.client.Call;
import io.querator.client.ReplyCode;
import io.querator.client.message.ClusterNodeRequest;
import io.querator.client.message.DeadGroup;
import io.querator.client.message.DeadOverviewRequest;
import io.querator.client.message.LineupTenant;
import io.querator.client.message.PartitionsMoveRequest;
import io.querator.client.message.QueueClearRequest;
import io.querator.client.message.QueueExplainRequest;
import io.querator.client.message.QueueExplainResponse;
import io.querator.client.message.QueueExtendRequest;
import io.querator.client.message.QueueFlow;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueueItem;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueueLeaseRequest;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.message.QueueNextRequest;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueProduceRequest;
import io.querator.client.message.QueueRedriveRequest;
import io.querator.client.message.QueueRetryItem;
import io.querator.client.message.QueueRetryRequest;
import io.querator.client.message.QueueTenant;
import io.querator.client.message.QueuesInfoRequest;
import io.querator.client.message.QueuesOverviewRequest;
import io.querator.client.message.QueuesOverviewResponse;
import io.querator.client.message.Reply;
import io.querator.client.message.Schedule;
import io.querator.client.message.StorageItem;
import io.querator.client.message.StorageItemsDeleteRequest;
import io.querator.client.message.StorageItemsFindRequest;
import io.querator.client.message.StorageItemsImportRequest;
import io.querator.client.message.StorageItemsSearchRequest;
import io.querator.client.message.StorageItemsSearchResponse;
import io.querator.cluster.NodeId;
import io.querator.node.http.RequestBody;
import io.querator.node.peer.PeerClient;
import io.querator.node.peer.PeerClient.ClientHeaders;
import io.querator.node.peer.PeerClient.ForwardedAnswer;
import io.querator.node.peer.PeerClient.ForwardedCall;
import io.querator.queue.ItemId;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// What holds for queues over three nodes as processes while none of them dies.
class SeveralNodesIT {
  private static final List<String> NODES = List.of("a", "b", "c");
  private static final int PARTITIONS = 6;
  private static final String TRACE = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  @AutoClose private static TestCluster cluster;

  @BeforeAll
  static void start() throws IOException {
    cluster = new TestCluster(_ -> List.of(TestCluster.LONG_LEASE));
  }

  /// Else their partitions would move whenever a node comes or goes, and still do so in the next
  /// test.
  @AfterEach
  void deleteQueues() {
    cluster.deleteQueues();
    await().atMost(PATIENCE).until(() -> cluster.page("c").path("partitions").isEmpty());
  }

  private static TestQueue queue(String node) {
    return TestQueue.create(
        cluster.api(node), TestServer.freshName(), info -> info.setRequestedPartitions(PARTITIONS));
  }

  private static TestQueue on(String node, TestQueue queue) {
    return new TestQueue(cluster.api(node), queue.name());
  }

  private static int ready(String node) {
    return cluster.api(node).get("/health/ready").status();
  }

  private static JsonNode node(String name) {
    return StreamSupport.stream(cluster.page("c").path("nodes").spliterator(), false)
        .filter(one -> one.path("name").asText().equals(name))
        .findFirst()
        .orElse(MissingNode.getInstance());
  }

  private static int owned(String name) {
    return node(name).path("partitions").asInt();
  }

  /// Kills a node, and waits until the others ask it nothing any more.
  private static void kill(String name) throws IOException, InterruptedException {
    cluster.stop(name, "KILL");
    awaitGone(name);
  }

  private static void awaitGone(String name) {
    for (String other : NODES) {
      await()
          .atMost(PATIENCE)
          .until(() -> !cluster.page(other).path("nodes").findValuesAsText("name").contains(name));
    }
  }

  /// Waits until each of the three nodes can do this much, as far as they know.
  private static void awaitLevel(int featureLevel) {
    for (String node : NODES) {
      await()
          .atMost(PATIENCE)
          .until(() -> cluster.page(node).path("feature_level").asInt() == featureLevel);
    }
  }

  /// Until it is heard: a cluster may have no leader for a moment.
  private static void order(
      String node, Call<ClusterNodeRequest, ?> call, ClusterNodeRequest.Builder request) {
    await().atMost(PATIENCE).until(() -> cluster.api(node).send(call, request).ok());
  }

  // Homes

  private static SpreadGroups groups(String node, TestQueue queue) {
    return new SpreadGroups(cluster.api(node), on(node, queue));
  }

  @Test
  void keepsGroupsInOrderWhileThePartitionCountChanges() {
    TestQueue queue = queue("a");
    SpreadGroups a = groups("a", queue);
    var first = a.request("1").setIdempotencyKey("key");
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
    await()
        .atMost(PATIENCE)
        .until(() -> dead.total() == SpreadGroups.GROUPS && queue.total() == SpreadGroups.GROUPS);

    cluster
        .api("c")
        .ok(Call.QUEUE_REDRIVE, QueueRedriveRequest.newBuilder().setDeadQueue(dead.name()));

    await().atMost(PATIENCE).until(() -> groups.totals().equals(before));
    groups.leaseFirsts("2").forEach(queue::complete);
    groups.leaseFirsts("1").forEach(queue::complete);
  }

  @Test
  void findsScheduledItemsAtTheirOldHomesAndRunsSchedulesThere() {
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
  void takesALargeItemToItsHomeFromEveryNode() {
    TestQueue queue = queue("a");
    var item = QueueProduceItem.newBuilder().setUtf8("x".repeat(4_900_000)).setTenant("acme");

    NODES.forEach(node -> groups(node, queue).produce(queue.produceRequest().addItems(item)));

    assertThat(groups("a", queue).totals()).containsExactly(3);
  }

  // Draining

  @Test
  void drainsANodeWhichGoesOnServing() {
    TestQueue queue = queue("b");
    var request = ClusterNodeRequest.newBuilder().setNode("b");

    order("c", Call.CLUSTER_DRAIN, request);

    await().atMost(PATIENCE).until(() -> owned("b") == 0);
    assertThat(node("b").path("state").asText()).isEqualTo("draining");
    await().atMost(PATIENCE).until(() -> ready("b") == 503);
    on("b", queue).produce("through a node that is drained");
    assertThat(on("b", queue).lease(1).getItemsCount()).isEqualTo(1);

    order("a", Call.CLUSTER_UNDRAIN, request);
    await().atMost(PATIENCE).until(() -> ready("b") == 200);
    await().atMost(PATIENCE).until(() -> owned("b") > 0);
  }

  @Test
  void drainsNoNodeThatIsNotThere() {
    for (Call<ClusterNodeRequest, ?> call : List.of(Call.CLUSTER_DRAIN, Call.CLUSTER_UNDRAIN)) {
      assertThat(
              cluster
                  .api()
                  .refused(call, ClusterNodeRequest.newBuilder().setNode("x"))
                  .getMessage())
          .isEqualTo("node does not exist; no such node named 'x'");
      assertThat(cluster.api().refused(call, ClusterNodeRequest.newBuilder()).getMessage())
          .isEqualTo("node is invalid; node cannot be empty");
    }
  }

  @Test
  void servesUntilLoadBalancersHaveNoticedThatItLeaves() throws IOException, InterruptedException {
    TestQueue queue = queue("a");
    // not d, which is given nothing for minutes once other tests have killed it
    cluster.start("f", "--cluster-drain-delay=5m").takeOut("f");
    await().atMost(PATIENCE).until(() -> owned("f") > 0);

    cluster.node("f").signal("TERM");

    await().atMost(PATIENCE).until(() -> ready("f") == 503);
    await().atMost(PATIENCE).until(() -> owned("f") == 0);
    on("f", queue).produce("late");
    assertThat(on("f", queue).lease(1).getItemsCount()).isEqualTo(1);
    kill("f");
  }

  @Test
  void knowsAQueueThatWasMadeWhileItHung() throws IOException, InterruptedException {
    startAside("d");
    cluster.node("d").signal("STOP");
    TestQueue queue = queue("a");
    cluster.node("d").signal("CONT");

    on("d", queue).produce("through a node that has not heard of it");

    assertThat(on("a", queue).lease(1).getItemsCount()).isEqualTo(1);
    kill("d");
  }

  @Test
  void letsAClientWaitOnAnotherNodeAtOnceWhenItsOwnDies() throws IOException, InterruptedException {
    startAside("d");
    TestQueue queue = queueNotKeptBy("d");
    QueueLeaseRequest.Builder request = queue.leaseRequest(1, "1m");
    CompletableFuture<Answer> cut = waitKnownOn("d", queue, request);

    cluster.stop("d", "KILL");

    CompletableFuture<Answer> waiting = waitOn("b", queue, request);
    awaitRefused("c", request);
    on("a", queue).produce("for who comes again");
    assertThat(waiting.join().status()).isEqualTo(200);
    await().until(cut::isCompletedExceptionally);
    awaitGone("d");
  }

  @Test
  void letsAClientWaitOnceWhenItsNodeWasThoughtDead() throws IOException, InterruptedException {
    startAside("d");
    TestQueue queue = queueNotKeptBy("d");
    QueueLeaseRequest.Builder request = queue.leaseRequest(1, "5m");
    CompletableFuture<Answer> waiting = waitKnownOn("d", queue, request);
    cluster.node("d").signal("STOP");
    await().atMost(PATIENCE).until(() -> node("d").isMissingNode());
    // whoever asks now is not refused, and d is not known to wait any more
    await().atMost(PATIENCE).until(() -> briefly("b", request).status() == 454);

    cluster.node("d").signal("CONT");

    awaitRefused("b", request);
    assertThat(waiting).isNotDone();
    kill("d");
  }

  /// A further node, which is called by its name only.
  private static void startAside(String node) throws IOException {
    cluster.start(node).takeOut(node);
    await().atMost(PATIENCE).until(() -> ready(node) == 200);
  }

  /// A queue whose list of waiting clients is not lost with a node.
  private static TestQueue queueNotKeptBy(String node) {
    while (true) {
      TestQueue queue = queue("a");
      await().atMost(PATIENCE).until(() -> cluster.owners(queue).containsKey(0));
      if (!node.equals(cluster.owners(queue).get(0))) {
        return queue;
      }
    }
  }

  private static void awaitRefused(String node, QueueLeaseRequest.Builder request) {
    await().atMost(PATIENCE).until(() -> briefly(node, request).status() == 400);
  }

  private static Answer briefly(String node, QueueLeaseRequest.Builder request) {
    return cluster.api(node).send(Call.QUEUE_LEASE, request.clone().setRequestTimeout("1s"));
  }

  private static CompletableFuture<Answer> waitOn(
      String node, TestQueue queue, QueueLeaseRequest.Builder request) {
    CompletableFuture<Answer> call = cluster.api(node).later(Call.QUEUE_LEASE, request);
    await().atMost(PATIENCE).until(() -> call.isDone() || queue.stats().getLeaseWaiting() == 1);
    return call;
  }

  /// Until b refuses the same client. A call whose node is slow to tell of it seems younger than it
  /// is, and may be the one that is refused: then it is made again.
  private static CompletableFuture<Answer> waitKnownOn(
      String node, TestQueue queue, QueueLeaseRequest.Builder request) {
    Callable<CompletableFuture<Answer>> attempt =
        () -> {
          CompletableFuture<Answer> call = waitOn(node, queue, request);
          await()
              .atMost(PATIENCE)
              .until(() -> call.isDone() || briefly("b", request).status() == 400);
          return call;
        };
    return await().atMost(PATIENCE).until(attempt, call -> !call.isDone());
  }

  // Figures

  /// Each node has a part of the items, and knows some of the clients.
  @Test
  void countsTheBacklogOfAllNodesOnceWhoeverIsAsked() {
    TestQueue queue = queue("a");
    for (int partition = 0; partition < PARTITIONS; partition++) {
      queue.imported(partition, 10);
    }
    for (String node : NODES) {
      Message request = queue.leaseRequest(4, "20s").setClientId("worker").build();
      assertThat(cluster.api(node).ok(Call.QUEUE_LEASE, request).getItemsCount()).isEqualTo(4);
    }

    for (String node : NODES) {
      JsonNode backlog =
          await()
              .until(
                  () -> BacklogIT.backlog(cluster.api(node), queue),
                  told -> !told.has("incomplete"));
      assertThat(backlog.path("waiting").asInt()).as(node).isEqualTo(48);
      assertThat(backlog.path("leased").asInt()).as(node).isEqualTo(12);
      assertThat(backlog.path("consumers").asInt()).as(node).isEqualTo(1);
    }
  }

  @Test
  void showsAllQueuesThroughAnyNode() {
    TestQueue queue = queue("a");
    for (int partition = 0; partition < PARTITIONS; partition++) {
      queue.imported(partition, 2);
    }
    for (String node : NODES) {
      var request = QueuesOverviewRequest.newBuilder().setFilter(queue.name());
      QueuesOverviewResponse overview =
          await()
              .until(
                  () -> cluster.api(node).ok(Call.QUEUES_OVERVIEW, request),
                  told -> told.getMissingNodesCount() == 0);
      assertThat(overview.getItemsList())
          .as(node)
          .singleElement()
          .satisfies(line -> {
            assertThat(line.getWaiting()).isEqualTo(2 * PARTITIONS);
            assertThat(line.getPartitions()).isEqualTo(PARTITIONS);
            assertThat(line.getNotServed()).isZero();
          });
    }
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
  void searchesAndGroupsItemsThroughAnyNode() {
    TestQueue queue = queue("a");
    List<String> ids = new ArrayList<>();
    for (int partition = 0; partition < PARTITIONS; partition++) {
      queue.imported(partition, 2).forEach(item -> ids.add(item.getId()));
    }

    for (String node : NODES) {
      List<String> found = new ArrayList<>();
      var search = StorageItemsSearchRequest.newBuilder().setQueueName(queue.name()).setLimit(3);
      do {
        StorageItemsSearchResponse page = cluster.api(node).ok(Call.STORAGE_ITEMS_SEARCH, search);
        assertThat(page.getItemsList()).hasSize(3);
        page.getItemsList().forEach(one -> found.add(one.getItem().getId()));
        search.setFrom(page.getNext());
      } while (!search.getFrom().isEmpty());
      assertThat(found).isEqualTo(ids);

      var groups = DeadOverviewRequest.newBuilder().setDeadQueue(queue.name()).setGrouped(true);
      await()
          .atMost(PATIENCE)
          .until(() ->
              cluster.api(node).ok(Call.DEAD_OVERVIEW, groups).getGroupsList().stream()
                      .mapToInt(DeadGroup::getCount)
                      .sum()
                  == ids.size());
    }
  }

  @Test
  void explainsThroughAnyNode() {
    TestQueue queue = queue("a");
    for (int partition = 0; partition < PARTITIONS; partition++) {
      queue.imported(partition, 2);
    }
    QueueLeaseResponse leased =
        cluster.api("a").ok(Call.QUEUE_LEASE, queue.leaseRequest(1, "20s").setClientId("worker"));

    for (String node : NODES) {
      // a node that is slow to answer is left out
      await()
          .atMost(PATIENCE)
          .untilAsserted(() -> {
            QueueExplainResponse all = ExplainIT.explain(cluster.api(node), queue, "");
            assertThat(ExplainIT.codes(all)).as(node).containsExactly("busy", "leased");
            assertThat(all.getReasons(0).getCount()).as(node).isEqualTo(2 * PARTITIONS - 1);
            assertThat(all.getReasons(1).getText()).as(node).contains("'worker'");
          });
      QueueExplainResponse item =
          ExplainIT.explain(cluster.api(node), queue, leased.getItems(0).getId());
      assertThat(item.getAnswer()).as(node).startsWith("'worker' has had it for ");
    }
  }

  @Test
  void tellsWhoWaitsAndClearsATenantThroughAnyNode() {
    TestQueue queue = queue("a");
    queue.update(info ->
        info.setFlow(QueueFlow.newBuilder().addTenants(QueueTenant.newBuilder().setPaused(true))));
    List<String> tenants = new ArrayList<>(List.of("a", "b", "c", "d", "e", "f", "g", "h"));
    tenants.forEach(tenant -> TenantItemsIT.produce(queue, tenant + "//1"));

    for (String node : NODES) {
      Reply _ =
          cluster
              .api(node)
              .ok(
                  Call.QUEUE_CLEAR,
                  QueueClearRequest.newBuilder()
                      .setQueueName(queue.name())
                      .setQueue(true)
                      .setTenant(tenants.removeFirst()));
      // a node that is slow to answer is left out
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() -> {
            QueueExplainResponse all = ExplainIT.explain(cluster.api(node), queue, "");
            assertThat(all.getAnswer()).startsWith("Limits or groups hold back all items");
            assertThat(all.getLineup().getTenantsList())
                .extracting(LineupTenant::getName)
                .isEqualTo(tenants);
          });
    }
  }

  /// While partitions go from node to node, nothing is left out, unless a node that is slow to
  /// answer is missed.
  @Test
  void countsPartitionsThatMove() {
    TestQueue queue = queue("a");
    for (int partition = 0; partition < PARTITIONS; partition++) {
      queue.imported(partition, 10);
    }
    var request = ClusterNodeRequest.newBuilder().setNode("c");
    order("a", Call.CLUSTER_DRAIN, request);

    do {
      JsonNode backlog = BacklogIT.backlog(cluster.api("b"), queue);
      if (!backlog.has("incomplete")) {
        assertThat(backlog.path("waiting").asInt()).as(backlog.toString()).isEqualTo(60);
      }
    } while (owned("c") > 0);

    order("a", Call.CLUSTER_UNDRAIN, request);
    await().atMost(PATIENCE).until(() -> ready("c") == 200 && owned("c") > 0);
  }

  // Calls of workers

  /// Whichever node is asked, and wherever the partition is.
  @Test
  void extendsCompletesAndLeasesNextThroughAnyNode() {
    TestQueue queue = queue("a");
    List<String> payloads = IntStream.range(0, 12).mapToObj(Integer::toString).toList();
    for (int i = 0; i < payloads.size(); i++) {
      on(NODES.get(i % 3), queue).produce(payloads.get(i));
    }
    List<String> got = new ArrayList<>();
    QueueNextRequest.Builder next =
        QueueNextRequest.newBuilder()
            .setQueueName(queue.name())
            .setClientId("worker")
            .setBatchSize(1)
            .setRequestTimeout("20s");

    for (int i = 0; i < payloads.size(); i++) {
      QueueLeaseResponse leased = cluster.api(NODES.get(i % 3)).ok(Call.QUEUE_NEXT, next);
      got.addAll(TestQueue.payloads(leased));
      next.setPartition(leased.getPartition()).clearIds().addAllIds(TestQueue.ids(leased));
      QueueExtendRequest.Builder extend =
          QueueExtendRequest.newBuilder()
              .setQueueName(queue.name())
              .setPartition(leased.getPartition())
              .addAllIds(next.getIdsList());
      assertThat(cluster.api(NODES.get((i + 1) % 3)).ok(Call.QUEUE_EXTEND, extend).getItemsList())
          .singleElement()
          .matches(item -> !item.getLost());
    }
    QueueLeaseResponse none = cluster.api("a").ok(Call.QUEUE_NEXT, next.clearRequestTimeout());

    assertThat(got).containsExactlyInAnyOrderElementsOf(payloads);
    assertThat(none.getItemsList()).isEmpty();
    assertThat(none.getLostList()).isEmpty();
    assertThat(queue.total()).isZero();
  }

  /// A key has one home, so at least two of the nodes ask another one.
  @Test
  void tellsTheIdsOfItemsThroughAnyNode() {
    TestQueue queue = queue("a");
    QueueProduceRequest.Builder request = queue.produceRequest("a", "b").setIdempotencyKey("key");

    Reply first = produce("a", request, "application/protobuf");

    assertThat(first.getIdsList()).hasSize(2);
    Reply again = first.toBuilder().setRepeated(true).build();
    for (String node : NODES) {
      assertThat(produce(node, request, "application/protobuf")).as(node).isEqualTo(again);
      assertThat(produce(node, request, "application/json;fields=all")).as(node).isEqualTo(again);
      assertThat(produce(node, request, "application/json"))
          .as(node)
          .isEqualTo(Reply.newBuilder().setCode(200).build());
    }
    QueueLeaseResponse leased = on("b", queue).lease(2);
    assertThat(leased.getPartition()).isEqualTo(first.getPartition());
    assertThat(TestQueue.ids(leased)).isEqualTo(first.getIdsList());
  }

  @Test
  void keepsTheTraceOfARequestThroughAnyNode() {
    for (String node : NODES) {
      assertThat(traces(node, queue(node))).as(node).containsOnly(TRACE);
    }
  }

  @Test
  void findsAndDeletesItemsThroughAnyNode() {
    TestQueue dead = queue("a");
    TestQueue queue =
        TestQueue.create(
            cluster.api("a"),
            TestServer.freshName(),
            info -> info.setRequestedPartitions(PARTITIONS).setDeadQueue(dead.name()));
    Reply waiting = produce("a", queue.produceRequest("a"), "application/protobuf");
    Reply died = produce("b", queue.produceRequest("b"), "application/protobuf");
    QueueLeaseResponse leased;
    do {
      leased = queue.lease(1);
      assertThat(
              queue
                  .retry(
                      leased.getPartition(),
                      TestQueue.retried(leased.getItems(0).getId())
                          .setDead(leased.getItems(0).getId().equals(died.getIds(0))))
                  .status())
          .isEqualTo(200);
    } while (!leased.getItems(0).getId().equals(died.getIds(0)));
    await().atMost(PATIENCE).until(() -> dead.total() == 1 && queue.total() == 1);

    for (String node : NODES) {
      QueueItem found = find(node, queue, waiting.getIds(0));
      assertThat(found.getPartition()).as(node).isEqualTo(waiting.getPartition());
      assertThat(found.getItem().getPayload().toStringUtf8()).isEqualTo("a");
      assertThat(find(node, dead, died.getIds(0)).getItem().getDeadFrom()).isEqualTo(queue.name());
    }
    for (String node : NODES) {
      StorageItemsDeleteRequest.Builder request =
          StorageItemsDeleteRequest.newBuilder()
              .setQueueName(queue.name())
              .setPartition(waiting.getPartition())
              .addIds(waiting.getIds(0));
      assertThat(
              cluster
                  .api(node)
                  .send(
                      Call.STORAGE_ITEMS_DELETE,
                      request,
                      Encoding.any(),
                      "application/json;fields=all")
                  .status())
          .isEqualTo(200);
      assertThat(queue.total()).as(node).isZero();
    }
  }

  private static QueueItem find(String node, TestQueue queue, String id) {
    return cluster
        .api(node)
        .ok(
            Call.STORAGE_ITEMS_FIND,
            StorageItemsFindRequest.newBuilder().setQueueName(queue.name()).setId(id));
  }

  /// Produces an item for each partition under [#TRACE], and gives the traces that they carry.
  private static List<String> traces(String node, TestQueue queue) {
    // by keys, so that they go to other nodes, too
    for (int i = 0; i < 2 * PARTITIONS; i++) {
      byte[] body = Encoding.JSON.encode(queue.produceRequest("a").setIdempotencyKey("key " + i));
      Answer answer =
          cluster.api(node).exchange("POST", Call.QUEUE_PRODUCE.path(), body, "traceparent", TRACE);
      assertThat(answer.status()).as(answer.toString()).isEqualTo(200);
    }
    List<String> traces = new ArrayList<>();
    for (int taken = 0; taken < 2 * PARTITIONS; ) {
      QueueLeaseResponse leased =
          cluster
              .api(node)
              .send(
                  Call.QUEUE_LEASE,
                  queue.leaseRequest(100, "20s"),
                  Encoding.PROTOBUF,
                  "application/protobuf")
              .as(QueueLeaseResponse.getDefaultInstance());
      taken += leased.getItemsCount();
      for (QueueLeaseItem item : leased.getItemsList()) {
        if (item.containsHeaders("traceparent")) {
          traces.add(item.getHeadersOrThrow("traceparent"));
          // which an older node does not tell either
          assertThat(item.hasCreatedAt()).isTrue();
        }
      }
      on(node, queue).complete(leased);
    }
    return traces;
  }

  private static Reply produce(String node, QueueProduceRequest.Builder request, String accept) {
    return cluster.api(node).send(Call.QUEUE_PRODUCE, request, Encoding.any(), accept).reply();
  }

  // Limits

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

  // Versions

  @Test
  void doesWhatAllOfItsNodesCan() throws IOException, InterruptedException {
    TestQueue queue = queue("a");
    int level = cluster.page("a").path("feature_level").asInt();
    TestQueue ranked = queue("a");
    ranked.produce(ranked.ranked("1"));
    cluster.startOfLevel("e", 1).takeOut("e");
    staysDrainedUntilPeopleSaySo("e");

    awaitLevel(1);
    await().atMost(PATIENCE).until(() -> cluster.page("e").path("feature_level").asInt() == 1);
    PartitionsMoveRequest.Builder move =
        PartitionsMoveRequest.newBuilder().setQueueName(queue.name()).setStorage("default");
    assertThat(cluster.api("a").refused(Call.PARTITIONS_MOVE, move).getMessage())
        .isEqualTo("partitions cannot be moved; a node of the cluster is too old");
    assertThat(traces("a", queue)).isEmpty();
    QueueProduceItem delayed = TestQueue.item("a").toBuilder().setDelay("1h").build();
    assertThat(
            cluster
                .api("a")
                .refused(Call.QUEUE_PRODUCE, queue.produceRequest().addItems(delayed))
                .getMessage())
        .isEqualTo("headers and delay are invalid; a node of the cluster is too old");
    assertThat(cluster.api("a").refused(Call.QUEUE_PRODUCE, queue.ranked("1")).getMessage())
        .isEqualTo("priority is invalid; a node of the cluster is too old");
    assertThat(cluster.api("a").refused(Call.STORAGE_ITEMS_IMPORT, urgent(queue, 0)).getMessage())
        .isEqualTo("priority is invalid; a node of the cluster is too old");
    var search = StorageItemsSearchRequest.newBuilder().setQueueName(queue.name());
    assertThat(cluster.api("a").refused(Call.STORAGE_ITEMS_SEARCH, search).getMessage())
        .isEqualTo("items cannot be searched; a node of the cluster is too old");
    var clear =
        QueueClearRequest.newBuilder().setQueueName(queue.name()).setQueue(true).setTenant("a");
    assertThat(cluster.api("a").refused(Call.QUEUE_CLEAR, clear).getMessage())
        .isEqualTo("tenant and group are invalid; a node of the cluster is too old")
        .isEqualTo(
            cluster
                .api("a")
                .refused(Call.STORAGE_ITEMS_LIST, queue.listRequest().setGroup("g"))
                .getMessage());
    Schedule.Builder schedule = TestSchedules.paused("a").setQueueName(queue.name());
    assertThat(cluster.api("a").refused(Call.SCHEDULES_PUT, schedule).getMessage())
        .isEqualTo("schedules cannot be used; a node of the cluster is too old");
    QueueFlow flow = QueueFlow.newBuilder().setPatience("1m").build();
    assertThat(
            cluster
                .api("a")
                .refused(Call.QUEUES_UPDATE, queue.info().toBuilder().setFlow(flow))
                .getMessage())
        .isEqualTo("flow is invalid; a node of the cluster is too old");
    on("e", queue).produce("through the older node");
    QueueLeaseResponse leased = on("a", queue).lease(1);
    assertThat(leased.getItemsCount()).isEqualTo(1);
    QueueRetryItem plain =
        QueueRetryItem.newBuilder().setId(leased.getItems(0).getId()).setDead(true).build();
    for (QueueRetryItem later :
        List.of(
            plain.toBuilder().setDelay("1h").build(), plain.toBuilder().setError("no").build())) {
      assertThat(cluster.api("a").refused(Call.QUEUE_RETRY, retry(leased, later)).getMessage())
          .isEqualTo("delay and error are invalid; a node of the cluster is too old");
    }
    cluster.api("a").ok(Call.QUEUE_RETRY, retry(leased, plain));
    QueueLeaseRequest.Builder request = queue.leaseRequest(1, "1m");
    CompletableFuture<Answer> waiting = waitKnownOn("e", queue, request);
    on("a", queue).produce("for who waits on the older node");
    assertThat(waiting.join().status()).isEqualTo(200);
    assertThat(cluster.stop("e", "TERM")).isZero();
    awaitLevel(level);
  }

  /// Several nodes may drain it at one time, so that one of them comes after the first order.
  private static void staysDrainedUntilPeopleSaySo(String older) {
    await()
        .atMost(PATIENCE)
        .until(() -> node(older).path("state").asText().equals("draining") && owned(older) == 0);
    await()
        .atMost(PATIENCE)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofSeconds(1))
        .until(() -> {
          boolean active = node(older).path("state").asText().equals("active");
          order("a", Call.CLUSTER_UNDRAIN, ClusterNodeRequest.newBuilder().setNode(older));
          return active;
        });
  }

  private static StorageItemsImportRequest.Builder urgent(TestQueue queue, int partition) {
    return StorageItemsImportRequest.newBuilder()
        .setQueueName(queue.name())
        .setPartition(partition)
        .addItems(StorageItem.newBuilder().setKind("urgent").setPriority(1));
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

  private static QueueRetryRequest.Builder retry(QueueLeaseResponse leased, QueueRetryItem item) {
    return QueueRetryRequest.newBuilder()
        .setQueueName(leased.getQueueName())
        .setPartition(leased.getPartition())
        .addItems(item);
  }

  // Queues

  @Test
  void knowsOnEachNodeWhatAnotherHasChanged() {
    TestQueue made = queue("a");

    on("b", made).produce("at once");
    assertThat(on("c", made).lease(1).getItemsCount()).isEqualTo(1);

    on("b", made).update(info -> info.setMaxAttempts(7));
    for (String node : NODES) {
      assertThat(on(node, made).info().getMaxAttempts()).as(node).isEqualTo(7);
    }
    on("c", made).delete();
    for (String node : NODES) {
      var request = QueuesInfoRequest.newBuilder().setQueueName(made.name());
      assertThat(cluster.api(node).refused(Call.QUEUES_INFO, request).getMessage())
          .isEqualTo("queue does not exist; no such queue named '" + made.name() + "'");
    }
  }

  @Test
  void countsOverAllNodes() {
    TestQueue queue = queue("a");
    for (String node : NODES) {
      on(node, queue).produceKinds(5);
    }

    for (String node : NODES) {
      assertThat(on(node, queue).total()).as(node).isEqualTo(15);
    }
  }

  @Test
  void movesNothingThatNeedNotMoveWhenPartitionsAreAdded() {
    TestQueue queue = queue("a");
    // a node that did not answer for some seconds owns nothing for up to five minutes
    await()
        .atMost(Duration.ofMinutes(6))
        .until(() -> cluster.owners(queue).size() == PARTITIONS && isBalanced());
    Map<Integer, String> before = cluster.owners(queue);

    queue.update(info -> info.setRequestedPartitions(PARTITIONS + 3));

    await().atMost(PATIENCE).until(() -> cluster.owners(queue).size() == PARTITIONS + 3);
    assertThat(cluster.owners(queue)).containsAllEntriesOf(before);
  }

  @Test
  void addsItemsOnceWhicheverNodeIsAskedAgain() {
    TestQueue queue = queue("a");
    List<QueueProduceRequest.Builder> requests = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      requests.add(queue.produceRequest("item " + i).setIdempotencyKey("key " + i));
      on(NODES.get(i % 3), queue).produce(requests.get(i));
    }

    repeat(queue, requests);
    assertThat(queue.total()).isEqualTo(20);

    queue.update(info -> info.setRequestedPartitions(PARTITIONS + 3));
    repeat(queue, requests);
    assertThat(queue.total()).isEqualTo(20);

    queue.update(info -> info.setRequestedPartitions(2));
    repeat(queue, requests);
    assertThat(queue.total()).isEqualTo(20);
  }

  /// Whether no partition has a reason to move: other tests may have stopped nodes just before.
  private static boolean isBalanced() {
    IntSummaryStatistics owned = NODES.stream().mapToInt(SeveralNodesIT::owned).summaryStatistics();
    return owned.getMax() - owned.getMin() <= 1;
  }

  private static void repeat(TestQueue queue, List<QueueProduceRequest.Builder> requests) {
    for (String node : NODES) {
      requests.forEach(on(node, queue)::produce);
    }
  }

  @Test
  void passesAKeyOnWithAllOfItsLetters() {
    TestQueue queue = queue("a");
    byte[] request = Encoding.JSON.encode(queue.produceRequest("a"));

    for (String node : NODES) {
      Answer answer =
          cluster
              .api(node)
              .exchange("POST", Call.QUEUE_PRODUCE.path(), request, "Idempotency-Key", "Größe É");
      assertThat(answer.status()).isEqualTo(200);
    }

    assertThat(queue.total()).isEqualTo(1);
  }

  @Test
  void letsAClientWaitOnceOverAllNodes() {
    TestQueue queue = queue("a");
    QueueLeaseRequest.Builder request = queue.leaseRequest(1, "1m");
    CompletableFuture<Answer> waiting = waitKnownOn("c", queue, request);

    for (String node : NODES) {
      assertThat(cluster.api(node).refused(Call.QUEUE_LEASE, request).getMessage())
          .isEqualTo(
              "duplicate client id; a client cannot make multiple leased requests to the same queue");
    }

    queue.produce("for who waits");
    assertThat(waiting.join().status()).isEqualTo(200);
  }

  @Test
  void losesNothingOfAClientThatHangsUpWhileItWaits() {
    TestQueue queue = queue("a");
    for (int i = 0; i < 10; i++) {
      CompletableFuture<Answer> waiting =
          cluster.api("b").later(Call.QUEUE_LEASE, queue.leaseRequest(1, "1m"));
      await().atMost(PATIENCE).until(() -> queue.stats().getLeaseWaiting() == 1);

      waiting.cancel(true);
      on(NODES.get(i % 3), queue).produce("item " + i);

      await().atMost(PATIENCE).until(() -> queue.stats().getLeaseWaiting() == 0);
      QueueLeaseResponse leased = on("c", queue).lease(1);
      assertThat(TestQueue.payloads(leased)).containsExactly("item " + i);
      on("a", queue).complete(leased);
    }
  }

  /// Consumers on one node only, whose own partitions never run dry.
  @Test
  void starvesNoPartition() {
    TestQueue queue = queue("a");
    await().atMost(PATIENCE).until(() -> cluster.owners(queue).size() == PARTITIONS);
    for (String node : NODES) {
      for (int i = 0; i < PARTITIONS; i++) {
        on(node, queue).produce("old");
      }
    }
    int old = NODES.size() * PARTITIONS;

    int leases = 0;
    while (old > 0) {
      on("a", queue).produce("new");
      QueueLeaseResponse leased = on("a", queue).lease(1);
      for (QueueLeaseItem item : leased.getItemsList()) {
        old -= item.getBytes().toStringUtf8().equals("old") ? 1 : 0;
      }
      on("a", queue).complete(leased);
      leases++;
      assertThat(leases).isLessThan(1_000);
    }
  }

  @Test
  void givesAnItemToWhoeverWaitsOnAnyNode() {
    TestQueue queue = TestQueue.create(cluster.api(), TestServer.freshName(), info -> info);
    for (int i = 0; i < 9; i++) {
      // the partition is on one of them
      CompletableFuture<Answer> waiting =
          cluster.api(NODES.get(i % 3)).later(Call.QUEUE_LEASE, queue.leaseRequest(1, "1m"));
      await().atMost(PATIENCE).until(() -> queue.stats().getLeaseWaiting() == 1);

      on(NODES.get((i + i / 3) % 3), queue).produce("item " + i);

      assertThat(waiting.join().status()).isEqualTo(200);
    }
  }

  @Test
  void lendsAnItemToOneOfMany() {
    TestQueue queue = queue("a");
    List<CompletableFuture<Answer>> waiting = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      waiting.add(
          cluster.api(NODES.get(i % 3)).later(Call.QUEUE_LEASE, queue.leaseRequest(1, "1m")));
    }
    await().atMost(PATIENCE).until(() -> queue.stats().getLeaseWaiting() == 30);

    for (int i = 0; i < 30; i++) {
      on(NODES.get(i % 2), queue).produce("item " + i);
    }

    List<String> payloads = new ArrayList<>();
    for (CompletableFuture<Answer> answer : waiting) {
      payloads.addAll(
          TestQueue.payloads(
              answer
                  .orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS)
                  .join()
                  .as(QueueLeaseResponse.getDefaultInstance())));
    }
    assertThat(payloads).hasSize(30).doesNotHaveDuplicates();
  }

  // Between nodes

  @Test
  void servesNobodyElseOnThePortBetweenNodes() {
    URI peer = cluster.peer("a");
    try (ApiClient outside = new ApiClient(() -> peer)) {
      for (Call<?, ?> call : Call.all()) {
        assertThat(outside.json(call.path(), "{}", "Content-Type", "application/json").status())
            .as(call.path())
            .isEqualTo(401);
      }
      assertThat(outside.json("/peer/cluster/command", "", "Querator-Peer", "1 a 0 - 1 AA AA"))
          .extracting(Answer::status)
          .isEqualTo(401);
    }
  }

  @Test
  void takesNoMessageOfAnotherNodeOnThePortForClients() {
    Answer answer = cluster.api("a").json("/peer/cluster/command", "");

    assertThat(answer.status()).isEqualTo(501);
  }

  /// Such a header means nothing there: what is sent with it is a client's call like any other.
  @Test
  void cannotBeToldByAClientThatACallWasPassedOn() {
    TestQueue queue = queue("a");
    for (String node : NODES) {
      Answer answer =
          cluster
              .api(node)
              .json(
                  Call.QUEUE_STATS.path(),
                  "{'queue_name': '%s'}".formatted(queue.name()),
                  "Content-Type",
                  "application/json",
                  "Querator-Peer",
                  "1 b 0 abc 1 AA AA");
      assertThat(answer.status()).isEqualTo(200);
    }
  }

  /// A call that was forwarded to a node which does not own its partition is not forwarded again.
  @Test
  void passesNoCallOnTwice() throws IOException {
    TestQueue queue = queue("a");
    await().atMost(PATIENCE).until(() -> cluster.owners(queue).size() == PARTITIONS);
    byte[] secret = TestCluster.SECRET.getBytes(StandardCharsets.UTF_8);
    byte[] body = queue.listRequest().build().toByteArray();
    RequestBody request = new RequestBody(body, body.length, "application/protobuf");
    try (PeerClient client =
        new PeerClient(
            new NodeId("x"),
            secret,
            InstantSource.system(),
            to -> Optional.of(cluster.peer(to.value()).getAuthority()),
            1)) {
      // a partition that moves just then has no owner
      await()
          .atMost(PATIENCE)
          .untilAsserted(() ->
              assertThat(codes(client, request, key(queue, 0)))
                  .containsExactlyInAnyOrder(
                      ReplyCode.OK, ReplyCode.RETRY_REQUEST, ReplyCode.RETRY_REQUEST));
    }
  }

  /// What each node says to a call that was forwarded to it.
  private static List<ReplyCode> codes(PeerClient client, RequestBody request, String key)
      throws IOException {
    List<ReplyCode> codes = new ArrayList<>();
    for (String node : NODES) {
      try (ForwardedAnswer answer =
          client.forward(
              new NodeId(node),
              new ForwardedCall(Call.STORAGE_ITEMS_LIST.path(), request, key, ClientHeaders.NONE),
              Duration.ofSeconds(10))) {
        codes.add(answer.code());
      }
    }
    return codes;
  }

  private static String key(TestQueue queue, int number) {
    for (JsonNode partition : cluster.page("a").path("partitions")) {
      if (partition.path("queue_name").asText().equals(queue.name())
          && partition.path("partition").asInt() == number) {
        return partition.path("key").asText();
      }
    }
    throw new AssertionError("no partition " + number);
  }

  @Test
  void refusesWhatTheOwnerWouldRefuseWithTheSameWords() {
    TestQueue queue = queue("a");
    for (int partition = 0; partition < PARTITIONS; partition++) {
      List<String> texts = new ArrayList<>();
      for (String node : NODES) {
        Answer answer = on(node, queue).complete(partition, List.of("no id"));
        texts.add(answer.status() + " " + answer.reply().getMessage());
      }
      assertThat(texts).hasSize(3).containsOnly(texts.getFirst());
    }
    QueueInfo info = queue.info();
    for (String node : NODES) {
      assertThat(on(node, queue).info()).isEqualTo(info);
    }
  }
}
