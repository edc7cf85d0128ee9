package io.querator.node.recorded;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;

import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import io.querator.client.Call;
import io.querator.client.message.QueueCompleteRequest;
import io.querator.client.message.QueueExtendRequest;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueueNextRequest;
import io.querator.client.message.QueuePauseRequest;
import io.querator.client.message.QueueReleaseRequest;
import io.querator.client.message.QueueRetryItem;
import io.querator.client.message.QueuesInfoRequest;
import io.querator.client.message.StorageItem;
import io.querator.client.message.StorageItemsListRequest;
import io.querator.node.contract.Answer;
import io.querator.node.contract.ApiClient;
import io.querator.node.contract.Encoding;
import io.querator.node.contract.TestServer;
import io.querator.storage.TestDirectories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Today's node on databases that the released versions have written.
///
/// The node's clock is set to an hour after the recording, so kept items and SQS messages have not
/// expired, whatever today's date is.
@Isolated("sets a system property that every starting node reads")
final class RecordedDatabasesIT {
  private static final String CLOCK_OFFSET_FILE = "querator.clock-offset-file";

  static Stream<Arguments> earlierRecordings() {
    return Stream.of(Release.values())
        .filter(release -> release != Release.LAST)
        .flatMap(release ->
            Stream.of(TextDatabase.Kind.values()).map(kind -> Arguments.of(release, kind)));
  }

  @ParameterizedTest
  @EnumSource
  void continuesWithWhatTheLastReleaseHasStored(TextDatabase.Kind kind) throws IOException {
    continuesWithWhatAReleaseHasStored(Release.LAST, kind);
  }

  /// This recording goes through every migration.
  @Test
  void continuesWithWhatTheFirstReleaseHasStored() throws IOException {
    continuesWithWhatAReleaseHasStored(Release.V0_1_0, TextDatabase.Kind.POSTGRES);
  }

  @ParameterizedTest
  @MethodSource("earlierRecordings")
  @Tag("long")
  void continuesWithWhatAReleaseHasStored(Release release, TextDatabase.Kind kind)
      throws IOException {
    Recording recording = Recording.read(release, kind);
    TextDatabase database = kind.fresh();
    database.fill(recording.rows());
    database.renewKeys();
    if (release.hasChainsAndConnectors()) {
      assertThat(database.countOutboxRows()).isEqualTo(OpenOutboxBatch.ROWS);
    }
    Duration offset = Duration.between(Instant.now(), recording.madeAt()).plusHours(1);
    Path data = TestDirectories.create("server");
    RecordedRaftLog log =
        release.hasFullRaftLog(kind) ? RecordedRaftLog.restore(release, kind, data) : null;

    try (TestServer server = start(release.flags(database), data, offset)) {
      if (log != null) {
        log.assertOpenedWhole(server.api());
      }
      for (Exchange exchange : recording.exchanges()) {
        assertSame(exchange.again(server.api()), exchange, offset);
      }
      finishesItsWork(server.api());
      findsAGrave(server.api());
      takesNewSettings(server.api());
      if (release.hasFlowControl()) {
        new FeatureQueues(server.api()).finish();
      }
      if (release.hasChainsAndConnectors()) {
        assertAll(
            new ChainQueues(server.api())::showOpenJoin,
            new ChainQueues(server.api())::finish,
            new ConnectorQueues(server.api())::finish,
            new OpenOutboxBatch(server.api(), database)::finish);
      }
      if (release.hasOpenDeadLetter()) {
        new OpenDeadLetter(server.api()).finish();
      }
      if (release.hasJobs()) {
        JobQueues jobs = new JobQueues(server.api());
        jobs.checkStatuses();
        jobs.finish();
      }
      if (release.hasLoopsAndMarkers()) {
        WorkflowQueues workflows = new WorkflowQueues(server.api());
        workflows.checkStatuses();
        workflows.finish(server.uri());
        RecordedMarker.assertFound(recording, database);
      }
      if (release.hasRepairs()) {
        RepairQueues repairs = new RepairQueues(server.api());
        repairs.checkStatuses();
        repairs.finish(server.uri());
      }
      if (release.hasEvents()) {
        assertAll(new EventQueues(server.api())::finish, new OpenTransfer(server.api())::finish);
      }
    }
  }

  @Test
  @Tag("long")
  void doesNotRepeatACompletedDeadLetterThatWasSentWithoutABatch() throws IOException {
    Recording recording = Recording.read(Release.V0_2_0, TextDatabase.Kind.POSTGRES);
    TextDatabase database = TextDatabase.Kind.POSTGRES.fresh();
    database.fill(OpenDeadLetter.withDeadLetterCompleted(recording));
    Duration offset = Duration.between(Instant.now(), recording.madeAt()).plusHours(1);

    try (TestServer server =
        start(Release.V0_2_0.flags(database), TestDirectories.create("server"), offset)) {
      assertThat(new OpenDeadLetter(server.api()).deadLettersBeforeTheNext()).isEmpty();
    }
  }

  private static TestServer start(List<String> flags, Path data, Duration clockOffset)
      throws IOException {
    Path file = TestDirectories.create("clock").resolve("offset");
    Files.writeString(file, Long.toString(clockOffset.toMillis()));
    System.setProperty(CLOCK_OFFSET_FILE, file.toString());
    try {
      return TestServer.onStorages(flags, data);
    } finally {
      System.clearProperty(CLOCK_OFFSET_FILE);
    }
  }

  /// Leases end by the database's clock, which each node knows to some milliseconds. The expiry of
  /// the paused tenant's item in [FeatureQueues] moves, because paused time does not count.
  private static void assertSame(Exchange now, Exchange then, Duration clockOffset) {
    List<Instant> deadlines = then.leaseDeadlines(clockOffset);
    assertThat(now.withoutLeaseDeadlines().withoutExpiryOf("paused").withoutEmptyDeadQueueOfSqs())
        .isEqualTo(then.withoutLeaseDeadlines().withoutExpiryOf("paused"));
    assertThat(now.leaseDeadlines(Duration.ZERO))
        .hasSameSizeAs(deadlines)
        .zipSatisfy(
            deadlines,
            (one, other) -> assertThat(one).isCloseTo(other, within(1, ChronoUnit.SECONDS)));
  }

  /// By the ids that the items had then, and with calls that did not exist then.
  private static void finishesItsWork(ApiClient api) {
    Map<String, String> leased =
        items(api, EarlierQueues.WORK).stream()
            .filter(StorageItem::getIsLeased)
            .collect(
                Collectors.toMap(item -> item.getPayload().toStringUtf8(), StorageItem::getId));
    assertThat(leased).containsOnlyKeys("work 3", "work 4", "work 5", "work 6", "work 7");

    var _ =
        ask(
            api,
            Call.QUEUE_COMPLETE,
            QueueCompleteRequest.newBuilder()
                .setQueueName(EarlierQueues.WORK)
                .setRequestTimeout("1m")
                .addIds(leased.get("work 3")));
    var _ =
        ask(
            api,
            Call.QUEUE_RELEASE,
            QueueReleaseRequest.newBuilder()
                .setQueueName(EarlierQueues.WORK)
                .addIds(leased.get("work 4")));
    assertThat(
            ask(
                    api,
                    Call.QUEUE_EXTEND,
                    QueueExtendRequest.newBuilder()
                        .setQueueName(EarlierQueues.WORK)
                        .addIds(leased.get("work 7")))
                .getItemsList())
        .noneMatch(extended -> extended.getLost());
    List<QueueLeaseItem> next =
        goThrough(
            api,
            requireNonNull(leased.get("work 5")),
            QueueRetryItem.newBuilder().setId(leased.get("work 6")).setError("again"));

    assertThat(next)
        .extracting(item -> item.getBytes().toStringUtf8() + ", attempt " + item.getAttempts())
        .containsExactly(
            "work 4, attempt 1",
            "work 8, attempt 1",
            "work 9, attempt 1",
            "work 10, attempt 1",
            "work 11, attempt 1",
            "work 0, attempt 2",
            "work 6, attempt 2");
    assertThat(next.getLast().getOrigin()).isEqualTo(leased.get("work 6"));
    assertThat(next.getLast().getError()).isEqualTo("again");
    assertThat(items(api, EarlierQueues.WORK))
        .extracting(StorageItem::getId)
        .containsExactly(leased.get("work 7"));
  }

  /// Completes one item and gives another one back, then completes all that comes.
  ///
  /// @return what came, in order
  private static List<QueueLeaseItem> goThrough(
      ApiClient api, String completed, QueueRetryItem.Builder failed) {
    QueueNextRequest.Builder request =
        QueueNextRequest.newBuilder()
            .setQueueName(EarlierQueues.WORK)
            .setClientId("worker")
            .setBatchSize(1)
            .addIds(completed)
            .addFailed(failed);
    List<QueueLeaseItem> all = new ArrayList<>();
    while (true) {
      List<QueueLeaseItem> items = ask(api, Call.QUEUE_NEXT, request).getItemsList();
      if (items.isEmpty()) {
        return all;
      }
      all.addAll(items);
      request.clearFailed().clearIds().addIds(items.getFirst().getId());
    }
  }

  /// A dead item that has waited for its dead queue goes there.
  private static void findsAGrave(ApiClient api) {
    var _ =
        ask(
            api,
            Call.QUEUES_CREATE,
            QueueInfo.newBuilder()
                .setQueueName(EarlierQueues.GONE)
                .setLeaseTimeout("1m")
                .setExpireTimeout("24h")
                .setRequestedPartitions(1));

    await()
        .untilAsserted(() ->
            assertThat(items(api, EarlierQueues.GONE))
                .extracting(item -> item.getPayload().toStringUtf8())
                .containsExactly("dead without a grave"));
  }

  private static void takesNewSettings(ApiClient api) {
    QueuesInfoRequest.Builder request =
        QueuesInfoRequest.newBuilder().setQueueName(EarlierQueues.ORDERS);
    QueueInfo before = ask(api, Call.QUEUES_INFO, request);

    var _ = ask(api, Call.QUEUES_UPDATE, before.toBuilder().setRetryDelay("5s"));
    var _ =
        ask(
            api,
            Call.QUEUE_PAUSE,
            QueuePauseRequest.newBuilder().setQueueName(before.getQueueName()).setLease(true));

    QueueInfo after = ask(api, Call.QUEUES_INFO, request);
    assertThat(after.getRetryDelay()).isEqualTo("5s");
    assertThat(after.getPaused().getLease()).isTrue();
    assertThat(after.getMaxAttempts()).isEqualTo(before.getMaxAttempts()).isEqualTo(9);
  }

  /// Calls in the encoding whose answers have all fields.
  private static <A extends Message> A ask(
      ApiClient api, Call<?, A> call, MessageOrBuilder request) {
    Answer answer = api.send(call, request, Encoding.PROTOBUF, Encoding.PROTOBUF.type());
    assertThat(answer.status()).as(answer.toString()).isEqualTo(200);
    return answer.as(call.answer());
  }

  private static List<StorageItem> items(ApiClient api, String queue) {
    return ask(
            api, Call.STORAGE_ITEMS_LIST, StorageItemsListRequest.newBuilder().setQueueName(queue))
        .getItemsList();
  }
}
