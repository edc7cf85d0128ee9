package io.querator.node.contract.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Message;
import io.querator.client.Call;
import io.querator.client.message.DeadGroup;
import io.querator.client.message.DeadOverviewRequest;
import io.querator.client.message.FailureCause;
import io.querator.client.message.FoundItem;
import io.querator.client.message.QueueExplainRequest;
import io.querator.client.message.QueueExplainResponse;
import io.querator.client.message.QueueFailures;
import io.querator.client.message.QueueFailuresRequest;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.message.QueueOverview;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueRedriveRequest;
import io.querator.client.message.QueueRetryItem;
import io.querator.client.message.QueueStatsRequest;
import io.querator.client.message.QueuesOverviewRequest;
import io.querator.client.message.RedriveCount;
import io.querator.client.message.RedrivesListRequest;
import io.querator.client.message.StorageItem;
import io.querator.client.message.StorageItemsRunRequest;
import io.querator.client.message.StorageItemsSearchRequest;
import io.querator.client.message.StorageItemsSearchResponse;
import io.querator.node.contract.Answer;
import io.querator.node.contract.ApiClient;
import io.querator.node.contract.Encoding;
import io.querator.node.contract.SharedServer;
import io.querator.node.contract.TestQueue;
import io.querator.node.contract.TestServer;
import java.time.Duration;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// The retrying state, errors by cause, sorting by attempts, running items early, and redrives of a
/// cause or of selected items.
@ExtendWith(SharedServer.class)
public class FailingWorkIT {
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final String TIMEOUT = "gateway timeout for order <n>";
  private static final String KEY_ERROR = "KeyError: 'customer_id'";

  private final TestServer server;

  FailingWorkIT(TestServer server) {
    this.server = server;
  }

  /// The answer with all fields.
  public static <A extends Message> A ask(ApiClient api, Call<?, A> call, Message.Builder request) {
    Answer answer = api.send(call, request, Encoding.PROTOBUF, Encoding.PROTOBUF.type());
    assertThat(answer.status()).as(answer.toString()).isEqualTo(200);
    return answer.as(call.answer());
  }

  private <A extends Message> A ask(Call<?, A> call, Message.Builder request) {
    return ask(server.api(), call, request);
  }

  /// One in ten is a `KeyError`, and each has a stack trace of its own.
  private static String error(int number) {
    return (number % 10 == 0 ? KEY_ERROR : "gateway timeout for order " + number)
        + "\n  at handle(worker.js:"
        + number
        + ")";
  }

  /// Leases `count` items, and retries them as `how` says.
  private static void fail(TestQueue queue, int count, IntFunction<QueueRetryItem.Builder> how) {
    List<QueueLeaseItem> items = queue.lease(count).getItemsList();
    assertThat(items).hasSize(count);
    List<QueueRetryItem.Builder> retries =
        IntStream.range(0, count).mapToObj(i -> how.apply(i).setId(items.get(i).getId())).toList();
    assertThat(queue.retry(retries).ok()).isTrue();
  }

  private static QueueRetryItem.Builder later(String error) {
    return QueueRetryItem.newBuilder().setDelay("1h").setError(error);
  }

  private StorageItemsSearchResponse search(
      TestQueue queue, UnaryOperator<StorageItemsSearchRequest.Builder> what) {
    return ask(
        Call.STORAGE_ITEMS_SEARCH,
        what.apply(StorageItemsSearchRequest.newBuilder().setQueueName(queue.name())));
  }

  private List<StorageItem> found(
      TestQueue queue, UnaryOperator<StorageItemsSearchRequest.Builder> what) {
    return search(queue, what).getItemsList().stream().map(FoundItem::getItem).toList();
  }

  private QueueFailures failures(TestQueue queue, int sample) {
    return ask(
        Call.QUEUE_FAILURES,
        QueueFailuresRequest.newBuilder().setQueueName(queue.name()).setSample(sample).setLimit(1));
  }

  private List<String> run(TestQueue queue, String... ids) {
    var request = StorageItemsRunRequest.newBuilder().setQueueName(queue.name());
    return ask(Call.STORAGE_ITEMS_RUN, request.addAllIds(List.of(ids))).getSkippedList();
  }

  @Test
  void showsRetryingItemsAndTheirCauses() {
    TestQueue queue = server.queue();
    queue.produce(TestQueue.item("later").toBuilder().setDelay("5h").build());
    queue.produceKinds(150);
    queue.complete(queue.lease(30));
    fail(queue, 120, number -> later(error(number)));

    var stats = QueueStatsRequest.newBuilder().setQueueName(queue.name());
    assertThat(ask(Call.QUEUE_STATS, stats).getLogicalQueues(0).getPartitionsList())
        .extracting(one -> one.getScheduled(), one -> one.getRetrying())
        .containsExactly(tuple(121, 120));
    assertThat(
            server
                .api()
                .json(Call.QUEUE_STATS.path(), "{'queue_name':'" + queue.name() + "'}")
                .text())
        .contains("\"scheduled\":121", "\"retrying\":120");
    await()
        .atMost(PATIENCE)
        .untilAsserted(() -> {
          QueueExplainResponse explained =
              ask(Call.QUEUE_EXPLAIN, QueueExplainRequest.newBuilder().setQueueName(queue.name()));
          assertThat(ExplainIT.codes(explained)).contains("retrying", "scheduled");
          assertRetrying(explained.getFigures());
          var overview =
              QueuesOverviewRequest.newBuilder().setFilter(queue.name()).setFailures(true);
          assertRetrying(ask(Call.QUEUES_OVERVIEW, overview).getItems(0));
        });
    assertThat(found(queue, all -> all.setState("retrying").setCause(KEY_ERROR)))
        .hasSize(12)
        .allMatch(StorageItem::hasRetryAt);
    assertThat(found(queue, all -> all.setState("delayed")))
        .hasSize(1)
        .noneMatch(StorageItem::hasRetryAt);
    queue.delete();
  }

  private static void assertRetrying(QueueOverview line) {
    assertThat(List.of(line.getScheduled(), line.getRetrying(), line.getDelayed()))
        .containsExactly(121, 120, 1);
    assertThat(line.getNoticesList()).contains("retrying");
    assertThat(line.getFailures().getCausesList())
        .extracting(FailureCause::getCause, FailureCause::getCount)
        .containsExactly(tuple(TIMEOUT, 108), tuple(KEY_ERROR, 12));
    assertThat(line.getFailures().getCauses(0).getExample()).contains("at handle(worker.js:");
    assertThat(line.getFailures().getSampled()).isFalse();
  }

  @Test
  void readsNoItemsToExplainAQueueWithoutFailures() {
    TestQueue queue = server.queue();
    queue.produce("a");

    var request = QueueExplainRequest.newBuilder().setQueueName(queue.name());
    assertThat(ask(Call.QUEUE_EXPLAIN, request).getFigures().hasFailures()).isFalse();
  }

  @Test
  void findsItemsThatWereRetriedAtOnceBehindABacklogAndSaysThatItIsASample() {
    TestQueue queue = server.queue();
    queue.produceKinds(500);
    fail(queue, 4, number -> QueueRetryItem.newBuilder().setError(error(number + 1)));

    QueueFailures failures = failures(queue, 10);

    assertThat(failures.getCausesList())
        .extracting(FailureCause::getCause, FailureCause::getCount)
        .containsExactly(tuple(TIMEOUT, 4));
    assertThat(failures.getSampled()).isTrue();
    assertThat(failures(queue, 0).getSampled()).isFalse();
  }

  @Test
  void findsTheItemThatFailedMostOftenAndRunsItNow() {
    TestQueue queue = server.queue();
    queue.imported(
        IntStream.range(0, 300)
            .mapToObj(i -> StorageItem.newBuilder().setKind("item " + i).setAttempts(i * 7 % 300))
            .toArray(StorageItem.Builder[]::new));
    assertThat(found(queue, all -> all.setSort("attempts").setLimit(2)))
        .extracting(StorageItem::getAttempts)
        .containsExactly(299, 298);
    fail(queue, 300, number -> later(number == 0 ? "rare" : "frequent"));

    StorageItemsSearchResponse sorted =
        search(queue, all -> all.setState("retrying").setSort("attempts").setLimit(3));

    assertThat(sorted.getItemsList())
        .extracting(one -> one.getItem().getAttempts())
        .containsExactly(300, 299, 298);
    assertThat(List.of(sorted.getSearched(), sorted.getIncomplete())).containsExactly(300, false);
    assertThat(
            found(
                queue,
                all -> all.setState("retrying").setSort("attempts").setLimit(1).setError("rare")))
        .as("the item with the fewest attempts")
        .extracting(StorageItem::getKind)
        .containsExactly("item 0");
    StorageItem worst = sorted.getItems(0).getItem();
    assertThat(failures(queue, 0).getItems(0).getItem()).isEqualTo(worst);

    assertThat(run(queue, worst.getId())).isEmpty();

    assertThat(queue.lease(10).getItemsList())
        .extracting(QueueLeaseItem::getKind, QueueLeaseItem::getAttempts)
        .containsExactly(tuple(worst.getKind(), 301));
    assertThat(run(queue, worst.getId())).containsExactly(worst.getId());
    queue.delete();
  }

  @Test
  void treatsAnItemThatBlocksItsGroupAsRetrying() {
    TestQueue queue = server.queue();
    for (String payload : List.of("first", "second")) {
      queue.produce(QueueProduceItem.newBuilder().setGroup("g").setUtf8(payload).build());
    }
    fail(queue, 1, _ -> later("broken"));

    List<StorageItem> retrying = found(queue, all -> all.setState("retrying"));

    assertThat(retrying).extracting(StorageItem::getError).containsExactly("broken");
    assertThat(found(queue, all -> all.setState("retrying").setSort("attempts")))
        .isEqualTo(retrying);
    assertThat(search(queue, all -> all).getFigures().getRetrying()).isEqualTo(1);
    assertThat(failures(queue, 0).getCauses(0).getCause()).isEqualTo("broken");
    assertThat(run(queue, retrying.getFirst().getId())).isEmpty();
    assertThat(TestQueue.payloads(queue.lease(10))).containsExactly("first");
  }

  @Test
  void redrivesSelectedItemsASubstringAndACause() {
    TestQueue dead = server.queue();
    TestQueue queue = server.queue(info -> info.setDeadQueue(dead.name()));
    queue.produceKinds(1);
    fail(queue, 1, _ -> QueueRetryItem.newBuilder());
    queue.produce(IntStream.range(0, 33).mapToObj(Integer::toString).toArray(String[]::new));
    fail(queue, 34, number -> QueueRetryItem.newBuilder().setDead(true).setError(error(number)));
    await().atMost(PATIENCE).until(() -> dead.total() == 34);
    List<StorageItem> items = found(dead, all -> all);

    assertThat(items.subList(0, 2))
        .extracting(StorageItem::getDeadAttempts, StorageItem::getAttempts)
        .containsExactly(tuple(2, 0), tuple(1, 0));
    var overview = DeadOverviewRequest.newBuilder().setDeadQueue(dead.name()).setGrouped(true);
    assertThat(ask(Call.DEAD_OVERVIEW, overview).getGroupsList()).hasSize(34);
    assertThat(ask(Call.DEAD_OVERVIEW, overview.setByCause(true)).getGroupsList())
        .extracting(DeadGroup::getError, DeadGroup::getCount)
        .containsExactly(tuple(TIMEOUT, 30), tuple(KEY_ERROR, 3), tuple(KEY_ERROR, 1));
    assertThat(
            ask(Call.QUEUE_REDRIVE, redrive(dead).setDryRun(true).setByCause(true)).getCountsList())
        .extracting(RedriveCount::getCount)
        .containsExactly(30, 3, 1);

    List<String> three = items.subList(1, 4).stream().map(StorageItem::getId).toList();
    assertThat(moved(redrive(dead).addAllIds(three))).isEqualTo(3);
    QueueLeaseResponse back = queue.lease(10);
    assertThat(TestQueue.payloads(back)).containsExactly("0", "1", "2");
    assertThat(moved(redrive(dead).setError("KeyError"))).as("exact, as before").isZero();
    assertThat(moved(redrive(dead).setError("KeyError").setErrorMatch("contains"))).isEqualTo(4);
    assertThat(moved(redrive(dead).setError(TIMEOUT).setErrorMatch("cause"))).isEqualTo(27);
    assertThat(found(queue, all -> all)).hasSize(31).allMatch(item -> item.getDeadAttempts() == 0);
  }

  private static QueueRedriveRequest.Builder redrive(TestQueue dead) {
    return QueueRedriveRequest.newBuilder().setDeadQueue(dead.name());
  }

  private int moved(QueueRedriveRequest.Builder request) {
    ask(Call.QUEUE_REDRIVE, request);
    var list = RedrivesListRequest.newBuilder().setDeadQueue(request.getDeadQueue());
    return await()
        .atMost(PATIENCE)
        .until(() -> ask(Call.REDRIVES_LIST, list).getItems(0), redrive -> redrive.hasEndedAt())
        .getMoved();
  }
}
