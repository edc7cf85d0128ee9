package io.querator.node.contract.storage;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.cli.Tools;
import io.querator.cli.shell.ExitStatus;
import io.querator.cli.shell.Shell;
import io.querator.client.Call;
import io.querator.client.QueratorClient;
import io.querator.client.message.NodeFinding;
import io.querator.client.message.PartitionsListRequest;
import io.querator.client.message.PartitionsMoveRequest;
import io.querator.client.message.QueueCancelRequest;
import io.querator.client.message.QueueCheckpointsRequest;
import io.querator.client.message.QueueLeaseRequest;
import io.querator.client.message.QueuePart;
import io.querator.client.message.QueuePartsRequest;
import io.querator.client.message.QueuePauseRequest;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueReloadRequest;
import io.querator.client.message.QueueResumeRequest;
import io.querator.client.message.QueueWaitRequest;
import io.querator.client.message.QueuesOverviewRequest;
import io.querator.client.message.QueuesPutRequest;
import io.querator.client.message.Schedule;
import io.querator.client.message.SchedulesListRequest;
import io.querator.client.message.StorageItemsDeleteRequest;
import io.querator.client.message.StorageItemsListRequest;
import io.querator.client.message.StorageItemsSearchRequest;
import io.querator.client.message.Subscription;
import io.querator.node.contract.Answer;
import io.querator.node.contract.CancelCalls;
import io.querator.node.contract.ChainCalls;
import io.querator.node.contract.ChainCalls.Leased;
import io.querator.node.contract.CheckpointCalls;
import io.querator.node.contract.JobNodes;
import io.querator.node.contract.TestQueue;
import io.querator.node.contract.TestSchedules;
import io.querator.node.contract.TestServer;
import io.querator.node.contract.storage.EditedDatabase.Cell;
import io.querator.queue.ItemId;
import io.querator.storage.PartitionKey;
import io.querator.storage.state.StateKind;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A damaged row is named and preserved, everything else is served, and an operator can repair or
/// delete the row. The items that a test damages have the kind [#BAD].
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class DamagedRowsContract {
  private static final String BAD = "bad";
  private static final byte[] BROKEN = "{\"origin\": secret".getBytes(UTF_8);

  @AutoClose private EditedDatabase database;
  @AutoClose private EditedDatabase second;
  @AutoClose private TestServer server;
  @AutoClose private QueratorClient client;
  private ChainCalls calls;

  abstract EditedDatabase newDatabase() throws SQLException;

  @BeforeAll
  void start() throws SQLException {
    database = newDatabase();
    second = newDatabase();
    server =
        TestServer.onStorages(
            Stream.of(database.flags(0), second.flags(1), List.of("--storages-1-affinity=0"))
                .flatMap(List::stream)
                .toList());
    client = server.client();
    calls = new ChainCalls(client);
  }

  @Test
  void servesTheOtherItemsThroughARestartAndAMoveAndTheItemAfterItsRepair() {
    String queue = calls.queue();
    String bad = calls.produce(queue, bad());
    String retried = calls.produce(queue, item("retried"));
    String deleted = calls.produce(queue, item("deleted"));
    calls.produce(queue, item("last"));
    byte[] original = damage(extra(bad));
    restart();

    calls.fail(calls.lease(queue), "again", false);
    assertThat(search(queue)).containsExactlyInAnyOrder("retried", "deleted", "last");
    assertThat(new CancelCalls(calls).cancel(queue, retried)).containsExactly("cancelled");
    delete(queue, deleted);
    assertThat(
            TestQueue.payloads(
                client
                    .listItems(
                        StorageItemsListRequest.newBuilder()
                            .setQueueName(queue)
                            .setLimit(1)
                            .build())
                    .getItemsList()))
        .containsExactly("last");
    NodeFinding finding =
        awaitFinding(
            queue,
            "position %d in table q_%s".formatted(ItemId.parse(bad).position(), partition(bad)));
    assertThat(finding.getCritical()).isTrue();
    assertThat(finding.getCause()).doesNotContain("secret");
    assertThat(finding.getRemedy()).contains(bad);

    move(queue);
    process(queue, "last");
    String table =
        patiently()
            .until(
                () -> match("q_(\\w+)", awaitFinding(queue, "table").getCause()),
                name -> !name.equals(partition(bad).toString()));
    Cell moved = new Cell(PartitionKey.parse(table), "items", "kind", BAD, "extra");
    assertThat(second.read(moved)).containsExactly(BROKEN);
    second.write(moved, original);
    reload(queue);
    assertThat(calls.lease(queue).item().getHeadersMap()).containsEntry("name", "value");
    awaitNoFindings(queue);
  }

  @ParameterizedTest
  @ValueSource(strings = {"{\"a\": ", "[]", "7", "", "{} x", "{\"a\": \"\u00ff\"}"})
  void doesNotRewriteADelayedItemThatBecomesDue(String text) {
    String queue = calls.queue();
    String bad = calls.produce(queue, bad().setDelay("1h"));
    String good = calls.produce(queue, item("good").setDelay("1h"));
    byte[] damaged = text.getBytes(ISO_8859_1);
    database.write(extra(bad), damaged);

    // Without the header for all fields, the call moves the rows without looking them up.
    server
        .api()
        .json(
            Call.STORAGE_ITEMS_RUN.path(),
            "{'queue_name': '%s', 'ids': ['%s', '%s']}".formatted(queue, bad, good));

    process(queue, "good");
    awaitFinding(queue, "The delayed item");
    assertThat(database.read(extra(bad))).containsExactly(damaged);
  }

  @ParameterizedTest
  @ValueSource(strings = {"{\"a\": ", "[]", "", "{\"a\": \"\u00ff\"}"})
  void doesNotRewriteALeasedItemThatFails(String text) {
    String queue = calls.queue();
    String bad = calls.produce(queue, bad());
    calls.lease(queue);
    byte[] damaged = text.getBytes(ISO_8859_1);
    database.write(extra(bad), damaged);

    Answer retried =
        server
            .api()
            .json(
                Call.QUEUE_RETRY.path(),
                "{'queue_name': '%s', 'items': [{'id': '%s'}]}".formatted(queue, bad));

    assertThat(retried.status()).isLessThan(500);
    assertThat(awaitFinding(queue, "The item is not").getRemedy()).contains(bad);
    assertThat(database.read(extra(bad))).containsExactly(damaged);
  }

  @Test
  void holdsOnlyTheGroupOfALargeDamagedItemUntilThatIsDeleted() {
    String queue = calls.queue(request -> request.setRequestedPartitions(2));
    String bad =
        calls.produce(queue, bad().setTenant("t").setGroup("a").setUtf8("x".repeat(900_000)));
    calls.produce(queue, item("behind").setTenant("t").setGroup("a"));
    calls.produce(queue, item("other").setTenant("t").setGroup("b"));
    database.write(extra(bad), ("{" + "x".repeat(200_000)).getBytes(UTF_8));
    reload(queue);

    process(queue, "other");
    assertNothingToLease(queue);
    discard(queue, "its group", extra(bad));
    process(queue, "behind");
  }

  @Test
  void namesARowWhoseColumnsContradictEachOther() {
    String queue = calls.queue();
    String bad = calls.produce(queue, bad());
    calls.produce(queue, item("good"));
    database.write(extra(bad).column("due_at"), database.anyTime());
    reload(queue);

    process(queue, "good");
    awaitFinding(queue, "due");
    database.write(extra(bad).column("due_at"), null);
    reload(queue);
    process(queue, BAD);
  }

  /// Only MongoDB accepts a value of the wrong type.
  final void checkFieldWithWrongType(String field) {
    String queue = calls.queue();
    String bad = calls.produce(queue, bad());
    calls.produce(queue, item("good"));
    database.write(extra(bad).column(field), List.of(1));
    reload(queue);

    assertThat(search(queue)).containsExactly("good");
    process(queue, "good");
    discard(queue, "ARRAY", extra(bad).column(field.equals("extra") ? "payload" : "extra"));
  }

  @Test
  void keepsADamagedKeptItemBeyondItsRetention() {
    String queue = calls.keeping();
    String bad = calls.produce(queue, bad());
    calls.produce(queue, item("good"));
    process(queue, BAD, "good");
    damage(extra(bad));
    var wait = QueueWaitRequest.newBuilder().setQueueName(queue).setId(bad);
    assertThat(server.api().send(Call.QUEUE_WAIT, wait).status()).isEqualTo(454);
    var cancel = QueueCancelRequest.newBuilder().setQueueName(queue).addIds(bad);
    assertThat(server.api().send(Call.QUEUE_CANCEL, cancel).status()).isEqualTo(454);

    awaitFinding(queue, "The kept item");
    assertThat(planErasure()).contains("not erased: the damaged rows of " + queue);
    restart();
    client.putQueue(QueuesPutRequest.newBuilder().setQueueName(queue).setKeep("1s").build());

    patiently().until(() -> calls.figures(queue).getKept() == 1);
    assertThat(database.read(extra(bad))).containsExactly(BROKEN);
    discard(queue, "The kept item", extra(bad));
    patiently().until(() -> calls.figures(queue).getKept() == 0);
  }

  @ParameterizedTest
  @ValueSource(strings = {"{", "{}"})
  void doesNotExpireADamagedKeptItemThatNobodyHasRead(String text) {
    String queue = calls.keeping();
    String bad = calls.produce(queue, bad());
    calls.produce(queue, item("good"));
    process(queue, BAD, "good");
    database.write(extra(bad), text.getBytes(UTF_8));

    client.putQueue(QueuesPutRequest.newBuilder().setQueueName(queue).setKeep("1s").build());

    awaitFinding(queue, "The kept item");
    patiently().until(() -> calls.figures(queue).getKept() == 1);
    assertThat(database.read(extra(bad))).containsExactly(text.getBytes(UTF_8));
  }

  @Test
  void copiesAKeptItemOnceAfterItsRepairAlthoughItsRetentionIsOver() {
    String queue = calls.keeping();
    String target = calls.queue();
    client.subscribe(Subscription.newBuilder().setQueueName(queue).setTo(target).build());
    client.pause(QueuePauseRequest.newBuilder().setQueueName(target).setProduce(true).build());
    String bad = calls.produce(queue, bad());
    calls.produce(queue, item("good"));
    process(queue, BAD, "good");
    byte[] original = damage(extra(bad));
    client.resume(QueueResumeRequest.newBuilder().setQueueName(target).build());
    process(target, "good");
    client.putQueue(QueuesPutRequest.newBuilder().setQueueName(queue).setKeep("1s").build());
    patiently().until(() -> calls.figures(queue).getKept() == 1);

    repair(queue, "The kept item", extra(bad), original);

    process(target, BAD);
    patiently().until(() -> calls.figures(queue).getKept() == 0);
    assertNothingToLease(target);
  }

  @Test
  void holdsOnlyTheDeadLettersWhileTheTransferStartRecordIsDamaged() {
    String dead = calls.queue(request -> request.setDeadQueue(""));
    String queue = calls.queue(request -> request.setDeadQueue(dead));
    Cell start = state(calls.produce(queue, "first"), StateKind.TRANSFER_START);
    calls.fail(calls.lease(queue), "fatal", true);
    process(dead, "first");
    byte[] original = damage(start);
    reload(queue);

    calls.produce(queue, "second");
    calls.fail(calls.lease(queue), "fatal", true);

    assertNothingToLease(dead);
    repair(queue, "TRANSFER_START", start, original);
    process(dead, "second");
  }

  @Test
  void acceptsItemsButEndsNoLeaseWhileACancellationIsDamaged() {
    String queue = calls.keeping();
    String id = calls.produce(queue, "cancelled");
    Leased job = calls.lease(queue);
    CancelCalls cancels = new CancelCalls(calls);
    cancels.cancel(queue, id);
    byte[] original = damage(state(id, StateKind.CANCEL_MARK));
    reload(queue);

    calls.produce(queue, "later");

    String complete =
        "{'queue_name': '%s', 'ids': ['%s'], 'request_timeout': '300ms'}".formatted(queue, id);
    assertThat(server.api().json(Call.QUEUE_COMPLETE.path(), complete).status()).isEqualTo(454);
    assertNothingToLease(queue);
    repair(queue, "CANCEL_MARK", state(id, StateKind.CANCEL_MARK), original);
    cancels.release(job);
    cancels.awaitCancelled(queue, id);
    process(queue, "later");
  }

  @Test
  void runsTheOtherSchedules() {
    String queue = calls.queue();
    Cell row = extra(calls.produce(queue, "item"));
    client.putSchedule(TestSchedules.paused("damaged").setQueueName(queue).setItem(bad()).build());
    client.putSchedule(TestSchedules.paused("intact").setQueueName(queue).build());
    var list = SchedulesListRequest.newBuilder().setQueueName(queue).build();
    byte[] original = damage(row);
    reload(queue);

    process(queue, "item");
    assertThat(client.schedules(list).getItemsList())
        .extracting(Schedule::getName)
        .containsExactly("intact");
    repair(queue, "The schedule", row, original);
    assertThat(client.schedules(list).getItemsList()).hasSize(2);
  }

  @Test
  void sendsTheOtherFollowUps() {
    String queue = calls.queue();
    String target = calls.queue();
    Cell row = extra(calls.produce(queue, "parent"));
    client.pause(QueuePauseRequest.newBuilder().setQueueName(target).setProduce(true).build());
    calls.complete(
        calls.lease(queue), "", bad().setQueueName(target), ChainCalls.to(target, "good"));
    byte[] original = damage(row);
    reload(queue);
    client.resume(QueueResumeRequest.newBuilder().setQueueName(target).build());

    process(target, "good");
    repair(queue, "not sent", row, original);
    process(target, BAD);
  }

  @Test
  void doesNotListThePartsOfAJoinWithoutADamagedResult() {
    String queue = calls.queue();
    String parts = calls.queue();
    String id = calls.produce(queue, item("parent").setKind("parent"));
    calls.split(calls.lease(queue), "1h", ChainCalls.to(parts, "part").setKind("part"));
    process(parts, "part");
    String parent = calls.lease(queue).item().getId();
    Cell result = new Cell(partition(id), "items", "kind", "", "payload");
    byte[] original = damage(result);

    assertThat(
            server
                .api()
                .send(
                    Call.QUEUE_PARTS,
                    QueuePartsRequest.newBuilder().setQueueName(queue).setId(parent))
                .status())
        .isEqualTo(454);
    repair(queue, "results of its parts", result, original);
    assertThat(calls.parts(queue, parent)).extracting(QueuePart::getResult).containsExactly("done");
  }

  @ParameterizedTest
  @EnumSource(names = {"CHECKPOINT", "CHECKPOINT_INDEX"})
  void holdsOnlyTheJobOfADamagedCheckpoint(StateKind kind) {
    CheckpointCalls jobs = new CheckpointCalls(calls, calls.keeping());
    String id = jobs.produce();
    Leased job = jobs.lease();
    jobs.step(job, "charge", "paid");
    calls.fail(job, "again", false);
    byte[] original = damage(state(id, kind));

    assertThat(
            server
                .api()
                .send(
                    Call.QUEUE_CHECKPOINTS,
                    QueueCheckpointsRequest.newBuilder().setQueueName(jobs.queue()).setId(id))
                .status())
        .isBetween(400, 499);
    calls.produce(jobs.queue(), "good");
    process(jobs.queue(), "good");
    assertNothingToLease(jobs.queue());
    repair(jobs.queue(), kind.name(), state(id, kind), original);
    assertThat(jobs.values(jobs.lease())).containsExactly("paid");
  }

  @ParameterizedTest
  @EnumSource(names = {"SUBSCRIPTION_CURSOR", "TRANSFER_RECEIPT"})
  void holdsOnlyTheCopiesThatDependOnADamagedRecord(StateKind kind) {
    String queue = calls.keeping();
    String target = calls.queue();
    client.subscribe(Subscription.newBuilder().setQueueName(queue).setTo(target).build());
    String first = calls.produce(queue, "first");
    process(queue, "first");
    String copy = calls.lease(target).item().getId();
    // The commit that closes the batch writes the cursor again.
    patiently().until(() -> calls.figures(queue).getOutgoing() == 0);
    String damaged = kind == StateKind.TRANSFER_RECEIPT ? target : queue;
    Cell record = state(kind == StateKind.TRANSFER_RECEIPT ? copy : first, kind);
    byte[] original = damage(record);
    reload(damaged);

    calls.produce(queue, "second");
    process(queue, "second");
    assertNothingToLease(target);
    calls.produce(target, "direct");
    process(target, "direct");
    repair(damaged, kind.name(), record, original);
    process(target, "second");
  }

  @Test
  void deliversNoItemTwiceWhileADamagedLeaseMayBeRunning() {
    String queue = calls.queue();
    Cell lease =
        new Cell(partition(calls.produce(queue, "leased")), "lease", "client", "chains", "held");
    calls.lease(queue);
    damage(lease);
    reload(queue);

    calls.produce(queue, "later");
    assertNothingToLease(queue);
    awaitFinding(queue, "table lease");
    database.delete(lease);
    reload(queue);
    process(queue, "leased", "later");
    awaitNoFindings(queue);
  }

  @Test
  void rebuildsADamagedSummaryAndKeepsACopyOfIt() {
    String queue = calls.keeping();
    String parts = calls.queue();
    String kept = calls.produce(queue, "kept");
    calls.complete(calls.lease(queue), "result");
    String parent = calls.produce(queue, "parent");
    calls.split(calls.lease(queue), "1h", ChainCalls.to(parts, "part"));
    Leased part = calls.lease(parts);
    patiently().until(() -> calls.figures(queue).getOutgoing() == 0);
    var _ = damage(state(kept, StateKind.CHAIN_SUMMARY));

    reload(queue);

    assertThat(awaitFinding(queue, "CHAIN_SUMMARY").getRemedy()).startsWith("Delete the row");
    assertThat(calls.state(queue, kept).getItem().getResult()).isEqualTo("result");
    calls.complete(part, "done");
    Leased continued = calls.lease(queue);
    assertThat(calls.parts(queue, continued.item().getId()))
        .extracting(QueuePart::getResult)
        .containsExactly("done");
    calls.complete(continued, "joined");
    assertThat(calls.state(queue, parent).getItem().getResult()).isEqualTo("joined");
    patiently().until(() -> calls.figures(queue).getKept() == 2);
    Cell copy = new Cell(partition(kept), "state", "value", BROKEN, "value");
    patiently().until(() -> database.read(copy).size() == 1);
    database.delete(copy);
    reload(queue);
    awaitNoFindings(queue);
  }

  private static QueueProduceItem.Builder item(String payload) {
    return QueueProduceItem.newBuilder().setUtf8(payload).setReference(payload);
  }

  private static QueueProduceItem.Builder bad() {
    return item(BAD).setKind(BAD).putHeaders("name", "value");
  }

  private static PartitionKey partition(String id) {
    return ItemId.parse(id).partition();
  }

  /// Returns the `extra` of the [#BAD] row in the partition that has issued `id`.
  private static Cell extra(String id) {
    return new Cell(partition(id), "items", "kind", BAD, "extra");
  }

  private static Cell state(String id, StateKind kind) {
    return new Cell(partition(id), "state", "kind", kind.number(), "value");
  }

  /// Returns the original value. MongoDB deletes the older versions of a row in the background.
  private byte[] damage(Cell cell) {
    byte[] original =
        patiently().until(() -> database.read(cell), rows -> rows.size() == 1).getFirst();
    database.write(cell, BROKEN);
    return original;
  }

  private void repair(String queue, String cause, Cell cell, byte[] original) {
    awaitFinding(queue, cause);
    assertThat(database.read(cell)).containsExactly(BROKEN);
    database.write(cell, original);
    reload(queue);
    awaitNoFindings(queue);
  }

  private void discard(String queue, String cause, Cell cell) {
    delete(queue, match("the id (\\w+)", awaitFinding(queue, cause).getRemedy()));
    patiently().until(() -> database.read(cell).isEmpty());
    awaitNoFindings(queue);
  }

  private void delete(String queue, String id) {
    var request = StorageItemsDeleteRequest.newBuilder().setQueueName(queue).addIds(id);
    assertThat(server.api().all(Call.STORAGE_ITEMS_DELETE, request).getNotFoundList()).isEmpty();
  }

  private void restart() {
    server.restart();
    client.close();
    client = server.client();
    calls = new ChainCalls(client);
  }

  private void reload(String queue) {
    client.reload(QueueReloadRequest.newBuilder().setQueueName(queue).build());
  }

  private void move(String queue) {
    client.movePartition(
        PartitionsMoveRequest.newBuilder()
            .setQueueName(queue)
            .setStorage(JobNodes.SECOND_STORAGE)
            .build());
    var list = PartitionsListRequest.newBuilder().setQueueName(queue).build();
    patiently()
        .until(() ->
            client.partitions(list).getPartitions(0).getStorage().equals(JobNodes.SECOND_STORAGE));
  }

  private void process(String queue, String... payloads) {
    for (String payload : payloads) {
      Leased leased = calls.lease(queue);
      assertThat(leased.payload()).isEqualTo(payload);
      calls.complete(leased, payload.equals("part") ? "done" : "");
    }
  }

  private void assertNothingToLease(String queue) {
    var request =
        QueueLeaseRequest.newBuilder()
            .setQueueName(queue)
            .setClientId("idle")
            .setBatchSize(1)
            .setRequestTimeout("300ms");
    assertThat(server.api().send(Call.QUEUE_LEASE, request).status()).isEqualTo(454);
  }

  private List<String> search(String queue) {
    return client
        .searchItems(StorageItemsSearchRequest.newBuilder().setQueueName(queue).build())
        .getItemsList()
        .stream()
        .map(found -> found.getItem().getReference())
        .toList();
  }

  private Stream<NodeFinding> findings(String queue) {
    return server
        .api()
        .all(Call.QUEUES_OVERVIEW, QueuesOverviewRequest.getDefaultInstance())
        .getFindingsList()
        .stream()
        .filter(finding -> finding.getQueueName().equals(queue));
  }

  private NodeFinding awaitFinding(String queue, String cause) {
    return patiently()
        .until(
            () -> findings(queue).filter(one -> one.getCause().contains(cause)).findAny(),
            Optional::isPresent)
        .orElseThrow();
  }

  private void awaitNoFindings(String queue) {
    patiently().untilAsserted(() -> assertThat(findings(queue)).isEmpty());
  }

  private static String match(String pattern, String text) {
    Matcher matcher = Pattern.compile(pattern).matcher(text);
    assertThat(matcher.find()).as(text).isTrue();
    return matcher.group(1);
  }

  private static ConditionFactory patiently() {
    return await()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(50))
        .atMost(Duration.ofMinutes(1));
  }

  /// Returns the messages of a dry run of `querator erase`, which must be incomplete.
  private String planErasure() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    Shell shell =
        new Shell(
            Map.of("QUERATOR_ENDPOINT", server.uri().toString()),
            InputStream.nullInputStream(),
            out,
            out,
            false,
            CompletableFuture::new,
            _ -> {});
    int status =
        new Tools(shell, () -> "1.2.3").run(List.of("erase", "--tenant=acme", "--dry-run"));
    assertThat(status).as(out.toString(UTF_8)).isEqualTo(ExitStatus.PARTLY);
    return out.toString(UTF_8);
  }
}
