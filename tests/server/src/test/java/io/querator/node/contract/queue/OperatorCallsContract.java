package io.querator.node.contract.queue;

import static io.querator.node.contract.TestServer.freshName;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.client.Call;
import io.querator.client.message.QueueClearRequest;
import io.querator.client.message.QueueRedriveRequest;
import io.querator.client.message.QueuesPutResponse;
import io.querator.client.message.StorageItemsSearchResponse;
import io.querator.node.contract.Answer;
import io.querator.node.contract.ApiClient;
import io.querator.node.contract.InProcessCluster;
import io.querator.node.contract.JobNodes;
import io.querator.node.contract.TestQueue;
import io.querator.queue.JobCommand.CancelParts;
import io.querator.queue.Outcome;
import io.querator.queue.Partition;
import io.querator.service.routing.PartitionSlot;
import io.querator.storage.Async;
import io.querator.storage.CutProxy;
import io.querator.storage.CutProxy.Fault;
import io.querator.storage.Micros;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// An operator's calls do what they say, while work flows and nodes lag behind.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class OperatorCallsContract {
  static final ConditionFactory EVENTUALLY = await().atMost(InProcessCluster.PATIENCE);
  private static final int RACES = 6;

  final ProxiedNodes nodes;

  OperatorCallsContract(JobNodes.Database database, int count) throws IOException {
    nodes = new ProxiedNodes(database, count);
  }

  @AfterAll
  void stop() throws IOException {
    nodes.close();
  }

  // Calls on leased items after a change of the partition count

  @Test
  void anIdIsEnoughThroughAnyNode() {
    TestQueue queue = queue(3);
    queue.update(info -> info.setKeep("1h"));
    List<String> calls =
        List.of(
            "complete 'request_timeout':'1m','ids':['ID']",
            "complete 'request_timeout':'1m','done':[{'id':'ID','result':'1'}]",
            "retry 'items':[{'id':'ID','delay':'1h'}]",
            "release 'ids':['ID'],'delay':'1h','partition':1",
            "next 'client_id':'w','batch_size':1,'ids':['ID']",
            "next 'client_id':'w','batch_size':1,'failed':[{'id':'ID','delay':'1h'}]",
            "split 'id':'ID','sleep':true,'timeout':'1h'");
    for (int node = 0; node < 3; node++) {
      for (String call : calls) {
        String id = leasedIn(queue, 2);

        onItem(node, queue, id, "extend 'ids':['ID']");
        onItem(
            node, queue, id, "checkpoint.batch 'items':[{'queue_name':'Q','id':'ID','name':'a'}]");
        onItem(node, queue, id, call);

        assertThat(queue.stats(2).getTotalLeased()).as(call).isZero();
      }
    }
  }

  @Test
  void refusesIdsOfSeveralPartitionsAndReportsThoseOfADroppedOneAsLost() {
    TestQueue queue = queue(3);
    String first = leasedIn(queue, 1);
    String second = leasedIn(queue, 2);
    String complete =
        "{'queue_name':'%s','request_timeout':'1m','partial':true,'partition':2,'ids':['%s','%s']}"
            .formatted(queue.name(), first, second);

    assertThat(post(nodes.api(0), "queue.complete", complete).reply().getMessage())
        .startsWith("ids is invalid; they are from partitions 1 and 2,");

    assertThat(queue.complete(second).ok()).isTrue();
    queue.update(info -> info.setRequestedPartitions(2));
    EVENTUALLY.until(() -> queue.stats().getPartitionsCount() == 2);
    assertThat(ok(nodes.api(0), "queue.complete", complete).reply().getDetailsMap())
        .containsEntry("ids", second);
    assertThat(queue.total()).isZero();
  }

  private static String leasedIn(TestQueue queue, int partition) {
    assertThat(queue.imported(partition, 1)).hasSize(1);
    return queue.leaseOne().getId();
  }

  /// Makes a call that must find its item leased.
  ///
  /// @param call the name and the fields, in which `Q` and `ID` stand for the queue and the id
  private void onItem(int node, TestQueue queue, String id, String call) {
    String[] parts = call.split(" ", 2);
    String json =
        ("{'queue_name':'Q'," + parts[1] + "}")
            .replace("'Q'", "'" + queue.name() + "'")
            .replace("'ID'", "'" + id + "'");
    assertThat(ok(nodes.api(node), "queue." + parts[0], json).text())
        .as(call)
        .doesNotContain("\"lost\"", "\"details\"", "\"error\"");
  }

  // Deleting a queue without force

  @Test
  void aDeletionLosesNoProducedItem() {
    for (int round = 0; round < RACES; round++) {
      TestQueue queue = queue(3);
      ApiClient producer = nodes.api(round + 1);

      Race race =
          race(round, queue, () -> producer.send(Call.QUEUE_PRODUCE, queue.produceRequest("a")));

      assertThat(race.other().ok()).as("%s", race).isNotEqualTo(race.deleted());
      if (!race.deleted()) {
        queue.complete(queue.lease(1));
      }
    }
  }

  @Test
  void aDeletionLosesNoFollowUp() {
    TestQueue dead = queue(1);
    TestQueue source = withDeadQueue(dead);
    for (int round = 0; round < RACES; round++) {
      TestQueue target = queue(3);
      String complete = completeWithFollowUp(source, target, "a");
      ApiClient worker = nodes.api(round + 1);

      Race race = race(round, target, () -> post(worker, "queue.complete", complete));

      assertThat(race.other().ok() || race.deleted()).as("%s", race).isTrue();
      if (race.other().ok()) {
        TestQueue holder = race.deleted() ? dead : target;
        holder.complete(holder.lease(1));
      } else {
        assertThat(race.other().text()).contains(target.name());
      }
    }
  }

  @Test
  void aSenderWithoutADeadLetterQueueKeepsAFollowUpForADeletedQueue() {
    TestQueue source = queue(1);
    TestQueue target = queue(1);
    ok(nodes.api(0), "queue.pause", pauseProducers(target));
    ok(nodes.api(0), "queue.complete", completeWithFollowUp(source, target, "old"));

    assertThat(isDeleted(delete(nodes.api(0), target))).isTrue();

    // Each reload makes the sender try again at once, and forget why it has waited.
    ok(nodes.api(0), "queue.reload", name(source));
    EVENTUALLY.until(
        () -> ok(nodes.api(0), "queue.explain", name(source)).text().contains("is deleted"));
    target.create(info -> info.setRequestedPartitions(1));
    ok(nodes.api(0), "queue.complete", completeWithFollowUp(source, target, "new"));
    assertThat(TestQueue.payloads(target.lease(2))).containsExactly("new");
    assertThat(isDeleted(delete(nodes.api(0), source))).isFalse();
    EVENTUALLY.until(
        () -> ok(nodes.api(0), "queue.explain", name(source)).text().contains("created again"));

    TestQueue dead = queue(1);
    source.update(info -> info.setDeadQueue(dead.name()));
    ok(nodes.api(0), "queue.reload", name(source));
    assertThat(TestQueue.payloads(dead.lease(2))).containsExactly("old");
  }

  /// Leases a new item, and returns the request that completes it.
  private static String completeWithFollowUp(TestQueue source, TestQueue target, String payload) {
    source.produce("parent");
    String done = "{'id':'%s','then':[{'queue_name':'%s','utf8':'%s'}]}";
    return "{'queue_name':'%s','request_timeout':'1m','done':[%s]}"
        .formatted(
            source.name(), done.formatted(source.leaseOne().getId(), target.name(), payload));
  }

  @Test
  void aDeletionLosesNoRedrivenItem() {
    for (int round = 0; round < RACES; round++) {
      TestQueue dead = queue(1);
      TestQueue target = queue(3);
      dead.produce("a");
      String redrive = "{'dead_queue':'%s','to':'%s'}".formatted(dead.name(), target.name());
      ok(nodes.api(round + 1), "queue.redrive", redrive);
      // The owner looks for new redrives twice a second, so the rounds spread over that time.
      ApiClient janitor = nodes.api(round);
      LockSupport.parkNanos(Duration.ofMillis(80L * round).toNanos());

      TestQueue holder = isDeleted(delete(janitor, target)) ? dead : target;

      EVENTUALLY.until(() -> holder.total() == 1);
    }
  }

  @Test
  void aNodeThatHasMissedANewSenderKeepsItsDeadLetterQueue() throws InterruptedException {
    TestQueue dead = queue(1);
    String source = freshName();

    Answer deletion =
        whileAFollowerLags(
            source,
            "{'queue_name':'%s','dead_queue':'%s'}".formatted(source, dead.name()),
            () -> EVENTUALLY.until(() -> knows(nodes.api(nodes.leader()), source)),
            follower -> {
              CompletableFuture<Answer> deleting = later(follower, "queues.delete", name(dead));
              // A deletion that trusts the outdated definitions answers within this time.
              deleting.copy().completeOnTimeout(null, 1, TimeUnit.SECONDS).join();
              return deleting;
            });

    assertThat(deletion.text()).contains("is the dead queue of");
  }

  // Changes and the nodes that apply them

  @Test
  void aPauseIsInForceOnANodeWhoseFirstReadFails() {
    TestQueue queue = queue(1);
    String follower = nodes.follower();
    if (nodes.names().size() > 1) {
      nodes.proxy(follower).arm(Fault.LOSE_REQUEST, queue.name());
    }

    Answer pause = ok(nodes.api(nodes.leader()), "queue.pause", pauseProducers(queue));

    assertThat(post(nodes.api(follower), "queues.info", name(queue)).text()).contains("migration");
    assertThat(pause.reply().getWarningsList()).isEmpty();
  }

  @Test
  void aNodeThatHasMissedAResizeClearsAllPartitionsOrFails() throws InterruptedException {
    TestQueue queue = new TestQueue(nodes.api(nodes.leader()), queue(1).name());
    String clear = "{'queue_name':'%s','queue':true}".formatted(queue.name());

    Answer first =
        whileAFollowerLags(
            queue.name(),
            "{'queue_name':'%s','requested_partitions':6}".formatted(queue.name()),
            () -> produceIntoANewPartition(queue),
            follower -> CompletableFuture.completedFuture(post(follower, "queue.clear", clear)));

    if (!first.ok()) {
      assertThat(first.status()).isEqualTo(454);
      ok(nodes.api(nodes.follower()), "queue.clear", clear);
    }
    assertThat(queue.total()).isZero();
  }

  @Test
  void aNodeThatHasMissedAResizeCancelsAJobOrFails() throws InterruptedException {
    TestQueue queue = new TestQueue(nodes.api(nodes.leader()), queue(1).name());
    AtomicReference<String> id = new AtomicReference<>("");
    Supplier<String> cancel =
        () -> "{'queue_name':'%s','ids':['%s']}".formatted(queue.name(), id.get());

    Answer answer =
        whileAFollowerLags(
            queue.name(),
            "{'queue_name':'%s','requested_partitions':6}".formatted(queue.name()),
            () -> id.set(produceIntoANewPartition(queue)),
            follower ->
                CompletableFuture.completedFuture(post(follower, "queue.cancel", cancel.get())));

    if (!answer.ok()) {
      assertThat(answer.status()).isEqualTo(454);
      answer = ok(nodes.api(nodes.follower()), "queue.cancel", cancel.get());
    }
    assertThat(answer.text()).contains("cancelled");
  }

  @Test
  void aNodeThatHasMissedAResizeFindsTheJobOfATenantOrFails() throws InterruptedException {
    TestQueue queue = new TestQueue(nodes.api(nodes.leader()), queue(1).name());
    AtomicInteger tenant = new AtomicInteger();
    Supplier<String> search =
        () -> "{'queue_name':'%s','tenant':'t%s'}".formatted(queue.name(), tenant);
    String call = "storage/items.search";

    Answer answer =
        whileAFollowerLags(
            queue.name(),
            "{'queue_name':'%s','requested_partitions':6}".formatted(queue.name()),
            () -> produceIntoANewPartition(queue, () -> "t" + tenant.incrementAndGet()),
            follower -> CompletableFuture.completedFuture(post(follower, call, search.get())));

    if (!answer.ok()) {
      assertThat(answer.status()).isEqualTo(454);
      answer = ok(nodes.api(nodes.follower()), call, search.get());
    }
    assertThat(answer.as(StorageItemsSearchResponse.getDefaultInstance()).getItemsList())
        .isNotEmpty();
  }

  @Test
  void aProduceThatWaitsForItsTurnIsRefusedAfterAPause() throws InterruptedException {
    TestQueue created = queue(1);
    String owner = nodes.owner(created);
    TestQueue queue = new TestQueue(nodes.api(owner), created.name());
    CutProxy proxy = nodes.proxy(owner);
    String produce = "{'queue_name':'%s','items':[{'kind':'%s','utf8':'a'}]}";
    proxy.arm(Fault.DELAY_REQUEST, "slow-commit");
    CompletableFuture<Answer> committing =
        later(nodes.api(owner), "queue.produce", produce.formatted(queue.name(), "slow-commit"));
    CompletableFuture<Answer> waiting;
    CompletableFuture<Answer> pausing;
    try {
      proxy.awaitSeen();
      waiting = later(nodes.api(0), "queue.produce", produce.formatted(queue.name(), "late"));
      // A forwarded call counts on both of its nodes.
      int calls = owner.equals(nodes.names().getFirst()) ? 2 : 3;
      EVENTUALLY.until(() -> queue.stats().getProduceWaiting() == calls);

      pausing = later(nodes.api(1), "queue.pause", pauseProducers(queue));
      EVENTUALLY.until(() -> queue.stats().hasPaused());
    } finally {
      proxy.letGo();
    }

    assertThat(pausing.join().ok()).isTrue();
    assertThat(queue.total()).isEqualTo(1);
    assertThat(committing.join().ok()).isTrue();
    assertThat(waiting.join().reply().getMessage()).isEqualTo("queue is paused; migration");
  }

  @Test
  void queuesCanBeChangedWhileAPartitionIsDown() {
    TestQueue queue = queue(3);
    String move = "{'queue_name':'%s','partition':0,'storage':'%s'}";
    ok(nodes.api(0), "partitions.move", move.formatted(queue.name(), JobNodes.SECOND_STORAGE));
    EVENTUALLY.until(() ->
        ok(nodes.api(0), "partitions.list", name(queue))
            .text()
            .contains("\"storage\":\"" + JobNodes.SECOND_STORAGE));
    nodes.secondStorage().cutAll();
    try {
      EVENTUALLY.until(() -> !post(nodes.api(0), "queue.reload", name(queue)).ok());

      List<Answer> answers =
          List.of(
              ok(
                  nodes.api(0),
                  "queues.put",
                  "{'queue_name':'%s','max_attempts':7}".formatted(queue.name())),
              ok(nodes.api(1), "queues.put", "{'queue_name':'%s'}".formatted(freshName())),
              ok(nodes.api(2), "queue.pause", pauseProducers(queue)));

      assertThat(answers).noneMatch(answer -> answer.text().contains("warnings"));
      assertThat(nodes.api(0).send(Call.QUEUE_PRODUCE, queue.produceRequest("a")).text())
          .contains("queue is paused");
    } finally {
      nodes.secondStorage().restore();
    }
    EVENTUALLY.until(() -> post(nodes.api(0), "queue.reload", name(queue)).ok());
  }

  // Dropping a partition

  @Test
  void aSplitJustBeforeItsPartitionIsDroppedStaysKnownToCancels() throws InterruptedException {
    TestQueue queue = queue(2);
    PartitionSlot first = nodes.slot(queue, 0);
    PartitionSlot last = nodes.slot(queue, 1);
    Partition before = Objects.requireNonNull(last.partitionNow());
    String early = freshName();
    assertThat(sendPartsTo(last, early)).isInstanceOf(Outcome.Done.class);
    CutProxy proxy = nodes.proxy(nodes.owner(queue));
    proxy.arm(Fault.DELAY_REQUEST, early);

    String resize = "{'queue_name':'%s','requested_partitions':1}".formatted(queue.name());
    CompletableFuture<Answer> resizing = later(nodes.api(0), "queues.put", resize);
    CompletableFuture<Outcome<?>> late;
    try {
      // The first partition is storing what the drained one has told it.
      proxy.awaitSeen();
      late = Async.supply(() -> sendPartsTo(last, "late"));
      // The two partitions may share a connection, and this commit then waits too.
      late.copy().completeOnTimeout(null, 1, TimeUnit.SECONDS).join();
    } finally {
      proxy.letGo();
    }

    assertThat(resizing.join().ok()).isTrue();
    assertThat(late.join()).isInstanceOf(Outcome.Done.class);
    EVENTUALLY.until(() -> !last.isOpen(before));
    EVENTUALLY.until(() ->
        Stream.of(first.partitionNow(), last.partitionNow())
            .anyMatch(open -> open != null && open.nestedQueues().contains("late")));
  }

  /// Leaves in a partition what a part leaves when it has split and ended.
  private static Outcome<?> sendPartsTo(PartitionSlot slot, String target) {
    return slot.call(
        new CancelParts(List.of(), false, List.of(target), false),
        Micros.of(Instant.now().plus(InProcessCluster.PATIENCE)));
  }

  // Warnings and selectors

  @Test
  void removingTheDeadLetterQueueWarnsAboutDeadItemsThatWait() {
    TestQueue dead = queue(1);
    TestQueue idle = withDeadQueue(dead);
    TestQueue queue = withDeadQueue(dead);
    dead.delete();
    queue.produce("a");
    assertThat(queue.retry(TestQueue.retried(queue.leaseOne().getId()).setDead(true)).ok())
        .isTrue();

    assertThat(removeDeadQueue(idle)).isEmpty();
    assertThat(removeDeadQueue(queue)).singleElement().asString().contains("they are deleted");
  }

  @Test
  void aClearWithAnEmptySelectorIsRefused() {
    TestQueue queue = queue(3);
    String items = "{'queue_name':'%s','items':[{'tenant':'x'},{'tenant':'y'},{'tenant':'z'}]}";
    ok(nodes.api(0), "queue.produce", items.formatted(queue.name()));
    String clear = "{'queue_name':'%s','queue':true,".formatted(queue.name());

    for (String empty : List.of("'tenant':''", "'tenant':null", "'tenant':'y','group':''")) {
      assertThat(post(nodes.api(1), "queue.clear", clear + empty + "}").text())
          .contains("would select everything");
    }
    nodes
        .api(1)
        .refused(
            Call.QUEUE_CLEAR,
            QueueClearRequest.newBuilder().setQueueName(queue.name()).setQueue(true).setTenant(""));
    ok(nodes.api(1), "queue.clear", clear + "'tenant':'x'}");

    assertThat(queue.total()).isEqualTo(2);
  }

  @Test
  void aRedriveWithAnEmptySelectorIsRefused() {
    TestQueue dead = queue(1);
    TestQueue target = queue(1);
    dead.produce("a", "b");
    String redrive = "{'dead_queue':'%s','to':'%s',".formatted(dead.name(), target.name());
    ApiClient api = nodes.api(1);

    for (String empty :
        List.of(
            "'ids':[]",
            "'max':0",
            "'parent':''",
            "'older_than':''",
            "'error':'','error_match':'contains'")) {
      assertThat(post(api, "queue.redrive", redrive + empty + "}").text())
          .contains("would select everything");
    }
    api.refused(
        Call.QUEUE_REDRIVE,
        QueueRedriveRequest.newBuilder().setDeadQueue(dead.name()).setTo(target.name()).setMax(0));

    assertThat(dead.total()).isEqualTo(2);
    ok(api, "queue.redrive", redrive + "'kind':''}");
    EVENTUALLY.until(() -> target.total() == 2);
  }

  private record Race(boolean deleted, Answer other) {}

  /// Deletes a queue while another call runs. That call starts later in each round, so that it
  /// meets each step of the deletion.
  private Race race(int round, TestQueue queue, Supplier<Answer> other) {
    CompletableFuture<Answer> deletion = later(nodes.api(round), "queues.delete", name(queue));
    LockSupport.parkNanos(Duration.ofMillis(2L * round * round).toNanos());
    Answer answer = other.get();
    return new Race(isDeleted(deletion.join()), answer);
  }

  private static boolean isDeleted(Answer deletion) {
    if (!deletion.ok()) {
      assertThat(deletion.text()).contains("is not empty");
    }
    return deletion.ok();
  }

  /// Makes a put on the leader, and a call on a follower that has not been able to read that
  /// change. A single node does not lag.
  ///
  /// @param meanwhile runs before the call
  private Answer whileAFollowerLags(
      String queue,
      String put,
      Runnable meanwhile,
      Function<ApiClient, CompletableFuture<Answer>> call)
      throws InterruptedException {
    String follower = nodes.follower();
    boolean lags = nodes.names().size() > 1;
    CutProxy proxy = nodes.proxy(follower);
    proxy.arm(Fault.DELAY_REQUEST, lags ? queue : freshName());
    CompletableFuture<Answer> change = later(nodes.api(nodes.leader()), "queues.put", put);
    CompletableFuture<Answer> answer;
    try {
      if (lags) {
        proxy.awaitSeen();
      }
      meanwhile.run();
      answer = call.apply(nodes.api(follower));
    } finally {
      proxy.letGo();
    }
    assertThat(change.join().ok()).as("%s", change.join()).isTrue();
    return answer.join();
  }

  /// Returns the item's id.
  private String produceIntoANewPartition(TestQueue queue) {
    return produceIntoANewPartition(queue, () -> "");
  }

  /// @param tenant is asked at each attempt
  private String produceIntoANewPartition(TestQueue queue, Supplier<String> tenant) {
    String produce =
        "{'queue_name':'%s','items':[{'tenant':'%s','utf8':'a'}],'request_timeout':'1s'}";
    return EVENTUALLY
        .until(
            () ->
                post(
                    nodes.api(nodes.leader()),
                    "queue.produce",
                    produce.formatted(queue.name(), tenant.get())),
            answer -> answer.ok() && answer.reply().getPartition() > 0)
        .reply()
        .getIds(0);
  }

  private static boolean knows(ApiClient api, String queue) {
    return post(api, "queues.info", "{'queue_name':'%s'}".formatted(queue)).ok();
  }

  private List<String> removeDeadQueue(TestQueue queue) {
    return ok(
            nodes.api(1),
            "queues.put",
            "{'queue_name':'%s','dead_queue':''}".formatted(queue.name()))
        .as(QueuesPutResponse.getDefaultInstance())
        .getWarningsList();
  }

  TestQueue queue(int partitions) {
    return TestQueue.create(
        nodes.api(0), freshName(), info -> info.setRequestedPartitions(partitions));
  }

  private TestQueue withDeadQueue(TestQueue dead) {
    return TestQueue.create(nodes.api(0), freshName(), info -> info.setDeadQueue(dead.name()));
  }

  private static String name(TestQueue queue) {
    return "{'queue_name':'%s'}".formatted(queue.name());
  }

  static String pauseProducers(TestQueue queue) {
    return "{'queue_name':'%s','produce':true,'note':'migration'}".formatted(queue.name());
  }

  static Answer delete(ApiClient api, TestQueue queue) {
    return post(api, "queues.delete", name(queue));
  }

  static Answer ok(ApiClient api, String call, String json) {
    Answer answer = post(api, call, json);
    assertThat(answer.ok()).as("%s", answer).isTrue();
    return answer;
  }

  private static Answer post(ApiClient api, String call, String json) {
    return later(api, call, json).join();
  }

  /// @param json has single quotes in place of double ones
  private static CompletableFuture<Answer> later(ApiClient api, String call, String json) {
    return api.exchangeLater(
        "POST",
        "/v1/" + call,
        json.replace('\'', '"').getBytes(StandardCharsets.UTF_8),
        "Content-Type",
        "application/json",
        "Accept",
        "application/json");
  }
}
