package io.querator.node.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.client.Call;
import io.querator.client.QueratorClient;
import io.querator.client.message.Outbox;
import io.querator.client.message.OutboxHeldQueue;
import io.querator.client.message.OutboxesListRequest;
import io.querator.client.message.QueueCancelRequest;
import io.querator.client.message.QueueExplainRequest;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.message.QueuePauseRequest;
import io.querator.client.message.QueueReason;
import io.querator.client.message.QueueResumeRequest;
import io.querator.client.message.QueueSignalRequest;
import io.querator.client.message.QueueWaitRequest;
import io.querator.client.message.QueuesOverviewRequest;
import io.querator.client.message.QueuesPutRequest;
import io.querator.client.message.Reply;
import io.querator.client.message.StorageItemsFindRequest;
import io.querator.client.message.StorageNotice;
import io.querator.client.task.JobState;
import io.querator.client.task.TaskQueue;
import io.querator.client.task.Tasks;
import io.querator.node.contract.TestOutbox.Row;
import io.querator.storage.StorageException;
import io.querator.storage.database.Database;
import io.querator.storage.outbox.OutboxName;
import io.querator.storage.outbox.OutboxRow;
import io.querator.storage.outbox.OutboxState;
import io.querator.storage.outbox.OutboxTable;
import io.querator.storage.state.BatchId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// What an outbox does on every kind of database. All tests use one node, and their own queues.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public abstract class OutboxContract {
  private static final String LATER = "later_outbox";
  private static final int ROW_BYTES_MAX = 100_000;

  private TestOutbox application;
  private TestServer server;

  /// Returns an empty database.
  public abstract TestOutbox newApplication();

  /// The flags for the node's storage. By default, that is the application's own database.
  public List<String> storage(TestOutbox database) {
    return database.asStorage();
  }

  public final TestOutbox application() {
    return application;
  }

  public final TestServer server() {
    return server;
  }

  @BeforeAll
  void start() {
    application = newApplication();
    application.create(OutboxName.DEFAULT);
    List<String> flags = new ArrayList<>(storage(application));
    flags.addAll(application.flags(0));
    flags.addAll(application.flags(1));
    flags.addAll(
        List.of(
            "--outboxes-0-queues=*-*,mail",
            "--outboxes-1-name=later",
            "--outboxes-1-queues=queue-*",
            "--outboxes-1-table=" + LATER,
            "--http-produce-body-max=" + ROW_BYTES_MAX));
    server = TestServer.onStorages(flags);
  }

  @AfterAll
  public void stop() {
    // Either is null if the database is not installed, and the tests were skipped.
    try (TestOutbox _ = application;
        TestServer _ = server) {
      // Closes both.
    }
  }

  public static String freshName() {
    return "queue-" + UUID.randomUUID();
  }

  public final TestQueue queue() {
    return server.queue(info -> info, freshName());
  }

  /// Leases and completes items until it has `count` of them.
  public static List<QueueLeaseItem> take(TestQueue queue, int count) {
    List<QueueLeaseItem> items = new ArrayList<>();
    while (items.size() < count) {
      QueueLeaseResponse leased = queue.lease(Math.min(1_000, count - items.size()));
      items.addAll(leased.getItemsList());
      queue.complete(leased);
    }
    return items;
  }

  public static List<String> takePayloads(TestQueue queue, int count) {
    return take(queue, count).stream().map(item -> item.getBytes().toStringUtf8()).toList();
  }

  public static Outbox status(ApiClient api, String name) {
    return api
        .ok(Call.OUTBOXES_LIST, OutboxesListRequest.getDefaultInstance())
        .getItemsList()
        .stream()
        .filter(outbox -> outbox.getName().equals(name))
        .findFirst()
        .orElseThrow();
  }

  /// Counts, and reads from the first id, are up to a minute apart if they are slow.
  public static ConditionFactory awaitScan() {
    return await().atMost(Duration.ofMinutes(3));
  }

  public static void awaitHeld(ApiClient api, String queue, String reason, int rows) {
    OutboxHeldQueue expected =
        OutboxHeldQueue.newBuilder().setQueueName(queue).setReason(reason).setRows(rows).build();
    awaitScan()
        .untilAsserted(() -> assertThat(status(api, "default").getHeldList()).contains(expected));
  }

  private List<QueueReason> reasons(TestQueue queue, String code) {
    var request = QueueExplainRequest.newBuilder().setQueueName(queue.name());
    return server.api().ok(Call.QUEUE_EXPLAIN, request).getReasonsList().stream()
        .filter(reason -> reason.getCode().equals(code))
        .toList();
  }

  private List<String> notices(String outbox) {
    return server
        .api()
        .send(
            Call.QUEUES_OVERVIEW,
            QueuesOverviewRequest.getDefaultInstance(),
            Encoding.PROTOBUF,
            Encoding.PROTOBUF.type())
        .as(Call.QUEUES_OVERVIEW.answer())
        .getStorageNoticesList()
        .stream()
        .filter(notice -> notice.getStorage().equals(outbox))
        .map(StorageNotice::getNotice)
        .toList();
  }

  private void awaitDrained(TestQueue queue) {
    await().untilAsserted(() -> assertThat(application.errors(queue.name())).isEmpty());
  }

  @Test
  void deliversExactlyTheCommittedRowsInOrder() {
    TestQueue queue = queue();
    List<String> payloads = IntStream.range(0, 150).mapToObj(i -> "order " + i).toList();

    try (TestOutbox.Transaction rolledBack = application.begin(OutboxName.DEFAULT)) {
      rolledBack.insert(List.of(Row.of(queue.name(), "rolled back")));
    }
    application.commit(
        OutboxName.DEFAULT, payloads.stream().map(one -> Row.of(queue.name(), one)).toList());

    assertThat(takePayloads(queue, payloads.size())).isEqualTo(payloads);
    awaitDrained(queue);
    assertThat(queue.total()).isZero();
  }

  @Test
  void aCallWithAfterOutboxSeesEveryCommittedRow() {
    try (QueratorClient client = server.client()) {
      seesCommittedRows(client, application);
    }
  }

  @Test
  void aCallWaitsForTheOutboxBeforeItReportsAnUnknownAlias() {
    try (QueratorClient client = server.client()) {
      String queue = "aliased-" + UUID.randomUUID();
      client.putQueue(QueuesPutRequest.newBuilder().setQueueName(queue).setKeep("1h").build());

      application.commit(Row.of(queue, "", "{'alias': 'a'}"));
      var cancel = QueueCancelRequest.newBuilder().setQueueName(queue).setAlias("a");
      assertThat(client.cancel(cancel.build()).getItems(0).getState()).isEqualTo("cancelled");

      application.commit(Row.of(queue, "", "{'alias': 'b'}"));
      var signal = QueueSignalRequest.newBuilder().setQueueName(queue).setAlias("b").setName("go");
      assertThat(client.signal(signal.build()).getCreated()).isTrue();

      application.commit(Row.of(queue, "", "{'alias': 'c'}"));
      var find = StorageItemsFindRequest.newBuilder().setQueueName(queue).setAlias("c");
      assertThat(client.findItem(find.build()).getState()).isEqualTo("waiting");

      application.commit(Row.of(queue, "", "{'alias': 'd'}"));
      var wait = QueueWaitRequest.newBuilder().setQueueName(queue).setAlias("d");
      assertThat(client.waitFor(wait.build()).getState()).isEqualTo("waiting");

      assertThat(client.cancel(cancel.setAlias("none").build()).getItems(0).getState())
          .isEqualTo("gone");
    }
  }

  public static void seesCommittedRows(QueratorClient client, TestOutbox application) {
    String queue = "aliased-" + UUID.randomUUID();
    client.putQueue(QueuesPutRequest.newBuilder().setQueueName(queue).setKeep("1h").build());
    var wait =
        QueueWaitRequest.newBuilder()
            .setQueueName(queue)
            .setAlias("a")
            .setAfterOutbox(true)
            .build();

    try (TestOutbox.Transaction late = application.begin(OutboxName.DEFAULT)) {
      late.insert(List.of(Row.of(queue, "", "{'alias': 'a'}").withKind("lowest id")));
      application.commit(Row.of(queue, "", "{'alias': 'a'}"));
      var cancel =
          QueueCancelRequest.newBuilder().setQueueName(queue).setAlias("a").setAfterOutbox(true);
      assertThat(client.cancel(cancel.build()).getItems(0).getState()).isEqualTo("cancelled");
      late.commit();
    }
    assertThat(client.waitFor(wait).getItem().getKind()).isEqualTo("lowest id");

    application.commit(Row.of(queue, "", "{'alias': 'b'}"));
    var signal =
        QueueSignalRequest.newBuilder()
            .setQueueName(queue)
            .setAlias("b")
            .setName("go")
            .setAfterOutbox(true);
    assertThat(client.signal(signal.build()).getCreated()).isTrue();

    application.commit(Row.of(queue, "", "{'alias': 'b'}").withKind("newest"));
    var find =
        StorageItemsFindRequest.newBuilder().setQueueName(queue).setAlias("b").setAfterOutbox(true);
    assertThat(client.findItem(find.build()).getItem().getKind()).isEqualTo("newest");

    application.commit(Row.of(queue, "", "{'alias': 'c'}").withKind("order"));
    record Order() {}
    var order = TaskQueue.named(queue).task("order", Order.class);
    assertThat(new Tasks(client).jobByAlias(order, "c").cancel().state())
        .isEqualTo(JobState.CANCELLED);
  }

  @Test
  void supportsAllItemFieldsOfAProduceRequest() {
    TestQueue queue = queue();
    String large = "😀'\\".repeat(10_000);

    application.commit(
        Row.of(queue.name(), large, "{'group': 'g', 'reference': 'r', 'headers': {'a': 'ü'}}")
            .withKind("receipt"),
        Row.of(queue.name(), "", "{'group': 'g', 'bytes': 'AP8=', 'unique_key': 'k'}"),
        Row.of(queue.name(), "a duplicate", "{'group': 'g', 'unique_key': 'k'}"));

    awaitDrained(queue);
    List<QueueLeaseItem> items = take(queue, 2);
    assertThat(items.get(0).getKind()).isEqualTo("receipt");
    assertThat(items.get(0).getReference()).isEqualTo("r");
    assertThat(items.get(0).getBytes().toStringUtf8()).isEqualTo(large);
    assertThat(items.get(1).getBytes().toByteArray()).containsExactly(0, -1);
    assertThat(queue.total()).isZero();
  }

  @Test
  void countsADelayFromTheInsert() {
    TestQueue queue = queue();

    application.commit(
        Row.of(queue.name(), "due", "{'delay': '1h'}").aged(Duration.ofMinutes(70)),
        Row.of(queue.name(), "not due", "{'delay': '1h'}").aged(Duration.ofMinutes(20)),
        Row.of(queue.name(), "new", "{'delay': '1h'}"));

    awaitDrained(queue);
    assertThat(TestQueue.payloads(queue.items())).containsExactly("due");
    assertThat(TestQueue.payloads(queue.scheduled())).containsExactlyInAnyOrder("not due", "new");
  }

  @Test
  @Tag("long")
  void keepsTheOrderOfAGroupWithEqualDelays() {
    TestQueue queue = queue();
    List<String> payloads = numbers(1, 40);
    String options = "{'group': 'g', 'delay': '1s'}";

    application.commit(
        OutboxName.DEFAULT,
        payloads.stream().map(one -> Row.of(queue.name(), one, options)).toList());

    assertThat(takePayloads(queue, payloads.size())).isEqualTo(payloads);
  }

  @Test
  void findsARowThatIsCommittedAfterLaterOnes() {
    TestQueue queue = queue();

    try (TestOutbox.Transaction slow = application.begin(OutboxName.DEFAULT)) {
      slow.insert(List.of(Row.of(queue.name(), "slow")));
      application.commit(Row.of(queue.name(), "quick"));
      assertThat(takePayloads(queue, 1)).containsExactly("quick");
      awaitDrained(queue);
      slow.commit();
    }

    assertThat(takePayloads(queue, 1)).containsExactly("slow");
  }

  @Test
  void refusesBadRowsWithoutBlockingOthers() {
    TestQueue queue = queue();
    String name = queue.name();

    application.commit(
        Row.of(name, "a", "{'priority': 9, 'group': 'g'}"),
        Row.of(name, "b", "{'kind': 'x'}"),
        Row.of(name, "c", "{'utf8': 'x'}"),
        Row.of(name, "d", "{'bytes': 'AP8='}"),
        Row.of(name, "e", "{'dealy': '5m'}"),
        Row.of(name, "f", "{'delay': 'soon\\u0000€'}"),
        Row.of(name, "x".repeat(ROW_BYTES_MAX)),
        Row.of(name, "good", "{'group': 'g'}"),
        Row.of("forbidden", "g"),
        Row.of(name + " x", "h"));

    assertThat(takePayloads(queue, 1)).containsExactly("good");
    await().untilAsserted(() -> assertThat(application.errors(name)).hasSize(7).doesNotContain(""));
    assertThat(application.errors(name))
        .satisfiesExactly(
            error -> assertThat(error).startsWith("priority is invalid; "),
            error -> assertThat(error).startsWith("options is invalid; put 'kind'"),
            error -> assertThat(error).startsWith("options is invalid; put 'utf8'"),
            error -> assertThat(error).startsWith("options is invalid; give either 'bytes'"),
            error ->
                assertThat(error).startsWith("options is invalid; ").contains("dealy", "delay"),
            error -> assertThat(error).startsWith("delay is invalid; ").isASCII(),
            error ->
                assertThat(error)
                    .matches("row is too large; it has 100\\d{3} bytes, and 100000 are allowed"));
    awaitScan()
        .untilAsserted(() -> {
          assertThat(application.errors("forbidden"))
              .containsExactly("queue is not allowed; see outboxes.0.queues");
          assertThat(application.errors(name + " x").getFirst())
              .startsWith("queue name is invalid; ");
          assertThat(reasons(queue, "outbox_refused"))
              .extracting(QueueReason::getCount)
              .containsExactly(7);
        });
    QueueReason reason = reasons(queue, "outbox_refused").getFirst();
    assertThat(reason.getText())
        .contains(
            "4 rows: options is invalid",
            "1 row: priority is invalid",
            "1 row: delay is invalid",
            "1 row: row is too large");
    assertThat(status(server.api(), "default").getRefusedQueuesList())
        .filteredOn(refused -> refused.getQueueName().equals(name))
        .singleElement()
        .satisfies(refused -> assertThat(refused.getError()).startsWith("row is too large"));
    assertThat(reason.getAdvice()).contains("querator_outbox");
    assertThat(notices("default")).contains("outbox_refused");
    await()
        .untilAsserted(() ->
            assertThat(server.api().get("/metrics").text())
                .containsPattern("outbox_refused_rows\\{outbox=\"default\"} [1-9]")
                .containsPattern("outbox_rows_produced_total\\{outbox=\"default\"} [1-9]")
                .contains("outbox_up{outbox=\"default\"} 1"));

    application.fix(name, "{}");

    awaitScan().until(() -> application.errors(name).size() == 1);
    assertThat(takePayloads(queue, 6)).containsExactly("a", "b", "c", "d", "e", "f");
  }

  @Test
  void treatsAnEmptyErrorAsNone() {
    String name = freshName();
    application.commitWithEmptyError(name, "first");
    application.commit(Row.of(name, "second"));
    application.commitWithEmptyError(name, "third");

    TestQueue queue = server.queue(info -> info, name);

    assertThat(takePayloads(queue, 3)).containsExactly("first", "second", "third");
    assertThat(reasons(queue, "outbox_refused")).isEmpty();
  }

  @Test
  void holdsTheRowsOfAMissingOrPausedQueue() {
    TestQueue open = queue();
    TestQueue paused = queue();
    // MySQL compares text without regard to case by default.
    String missing = open.name().toUpperCase(Locale.ROOT);
    var pause = QueuePauseRequest.newBuilder().setQueueName(paused.name()).setProduce(true);
    Reply _ = server.api().ok(Call.QUEUE_PAUSE, pause);

    application.commit(
        Row.of(missing, "m1").aged(Duration.ofMinutes(5)),
        Row.of(missing, "m2"),
        Row.of(paused.name(), "p1"),
        Row.of(paused.name(), "p2"));
    awaitHeld(server.api(), missing, "no-queue", 2);
    awaitHeld(server.api(), paused.name(), "paused", 2);
    application.commit(Row.of(open.name(), "passes"), Row.of(paused.name(), "p3"));

    assertThat(takePayloads(open, 1)).containsExactly("passes");
    assertThat(reasons(paused, "outbox_held"))
        .singleElement()
        .extracting(QueueReason::getText)
        .asString()
        .contains("paused");
    assertThat(notices("default")).contains("outbox_late");

    TestQueue created = server.queue(info -> info, missing);
    Reply _ =
        server
            .api()
            .ok(Call.QUEUE_RESUME, QueueResumeRequest.newBuilder().setQueueName(paused.name()));

    assertThat(takePayloads(created, 2)).containsExactly("m1", "m2");
    assertThat(takePayloads(paused, 3)).containsExactly("p1", "p2", "p3");
  }

  @Test
  void waitsForItsTablesAndSurvivesTheirTruncation() {
    TestQueue queue = queue();
    await()
        .untilAsserted(() ->
            assertThat(status(server.api(), "later").getError()).matches(errorWithoutTable(LATER)));
    assertThat(notices("later")).containsExactly("outbox_away");
    await().until(() -> server.api().get("/health/ready").ok());

    application.create(LATER);
    for (String payload : List.of("first", "second", "third")) {
      application.commit(LATER, List.of(Row.of(queue.name(), payload)));
      awaitScan().until(() -> queue.total() > 0);
      assertThat(takePayloads(queue, 1)).containsExactly(payload);
      try (OutboxTable table = connect(LATER)) {
        await().pollInSameThread().until(() -> table.state().parts().isEmpty());
      }
      application.truncate(LATER);
    }

    assertThat(queue.total()).isZero();
  }

  /// A pattern for the outbox's error while its table does not exist.
  public String errorWithoutTable(String table) {
    return "table '" + table + "' is missing; see 'querator outbox ddl'";
  }

  final OutboxTable connect(String table) {
    return await()
        .pollInSameThread()
        .ignoreException(StorageException.Unavailable.class)
        .until(() -> Database.outbox(application.forNodes(), OutboxName.parse(table)), _ -> true);
  }

  public final OutboxTable newTable(String name) {
    application.create(name);
    return connect(name);
  }

  @Test
  void letsOnlyOneOfTwoDrainersChangeTheState() {
    try (OutboxTable one = newTable("contested_outbox");
        OutboxTable other = connect("contested_outbox")) {
      var part = new OutboxState.Part("o", "mail-😀", "p", new BatchId(7, -1), List.of("1", "2"));
      OutboxState claimed = new OutboxState(7, List.of(part));
      assertThat(one.state()).isEqualTo(OutboxState.INITIAL).isEqualTo(other.state());

      assertThat(one.step(new OutboxTable.Step(0, claimed, List.of(), Map.of()))).isTrue();
      assertThat(
              other.step(
                  new OutboxTable.Step(0, new OutboxState(9, List.of()), List.of(), Map.of())))
          .isFalse();

      await().pollInSameThread().untilAsserted(() -> assertThat(other.state()).isEqualTo(claimed));
    }
  }

  @Test
  void readsNewRowsButNoDeletedOnesOnTheSameConnection() {
    try (OutboxTable table = newTable("reused_outbox")) {
      for (String payload : List.of("first", "second", "third")) {
        long number = table.state().number();
        application.commit("reused_outbox", List.of(Row.of("mail", payload)));

        List<OutboxRow> rows =
            await()
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .until(
                    () -> table.read(Set.of(), ROW_BYTES_MAX, (_, _) -> true).rows(),
                    found -> !found.isEmpty());

        assertThat(rows).extracting(OutboxRow::payload).containsExactly(payload);
        OutboxState next = new OutboxState(number + 1, List.of());
        assertThat(
                table.step(
                    new OutboxTable.Step(number, next, List.of(rows.getFirst().id()), Map.of())))
            .isTrue();
      }
    }
  }

  @Test
  void limitsTheBytesOfAPageAndReservesThemFirst() {
    try (OutboxTable table = newTable("large_outbox")) {
      for (int bytes : List.of(1_500_000, 1_500_000, 1_500_000, 6_000_000, 6_000_000, 1)) {
        application.commit("large_outbox", List.of(Row.of("mail", "x".repeat(bytes))));
      }
      await()
          .pollInSameThread()
          .until(table::count, counts -> counts.stream().anyMatch(count -> count.rows() == 6));

      assertThat(table.read(Set.of(), 7_000_000, (_, _) -> false))
          .isEqualTo(OutboxTable.Page.BLOCKED);
      assertThat(takePage(table)).containsExactly(1_500_000, 1_500_000);
      assertThat(takePage(table)).containsExactly(1_500_000);
      assertThat(takePage(table)).containsExactly(6_000_000);
      assertThat(takePage(table)).containsExactly(6_000_000);
      assertThat(takePage(table)).containsExactly(1);
    }
  }

  /// Reads and deletes a page, checks its reservation, and returns the sizes of its payloads.
  private static List<Integer> takePage(OutboxTable table) {
    long number = table.state().number();
    List<Long> reserved = new ArrayList<>();
    List<OutboxRow> rows =
        table.read(Set.of(), 7_000_000, (_, bytes) -> reserved.add(bytes)).rows();
    List<Integer> sizes = rows.stream().map(row -> row.payload().length()).toList();
    long total = sizes.stream().mapToLong(Integer::longValue).sum();
    assertThat(reserved)
        .singleElement()
        .satisfies(bytes -> assertThat(bytes).isBetween(total, total + 1_000));
    List<String> ids = rows.stream().map(OutboxRow::id).toList();
    OutboxState next = new OutboxState(number + 1, List.of());
    assertThat(table.step(new OutboxTable.Step(number, next, ids, Map.of()))).isTrue();
    return sizes;
  }

  /// Prints the rates, and asserts only what does not depend on the machine's speed.
  @Test
  @Tag("soak")
  void staysBoundedWithAMillionRows() {
    int many = Integer.getInteger("querator.outbox.rows", 1_000_000);
    TestQueue queue = queue();
    String held = freshName();
    rate("warming up", queue, many / 50);
    rate("in an empty table", queue, many / 50);

    application.fill(held, many);
    await()
        .atMost(Duration.ofMinutes(5))
        .until(() ->
            status(server.api(), "default").getWaiting()
                == Math.min(many, OutboxTable.COUNTED_MAX));
    rate("behind " + many + " held rows", queue, many / 50);

    try (TestOutbox.Transaction _ = application.holdSnapshot()) {
      long start = System.nanoTime();
      TestQueue backlog = server.queue(info -> info, held);
      for (int from = 1; from <= many; from += 1_000) {
        assertThat(takePayloads(backlog, 1_000)).isEqualTo(numbers(from, 1_000));
      }
      report("of " + many + " waiting rows, under a snapshot", many, start);
      rate("behind " + many + " deleted rows, under a snapshot", queue, many / 50);
      assertThat(backlog.total()).isZero();
    }
  }

  private void rate(String situation, TestQueue queue, int rows) {
    application.fill(queue.name(), rows);
    long start = System.nanoTime();
    assertThat(takePayloads(queue, rows)).isEqualTo(numbers(1, rows));
    report(situation, rows, start);
  }

  private void report(String situation, int rows, long start) {
    System.out.printf(
        "%s: %.0f rows/s %s%n",
        getClass().getSimpleName(), rows * 1e9 / (System.nanoTime() - start), situation);
  }

  private static List<String> numbers(int from, int count) {
    return IntStream.range(from, from + count).mapToObj(Integer::toString).toList();
  }
}
