package io.querator.client.work;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.querator.client.Call;
import io.querator.client.message.QueueExtendResponse;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.message.QueueReleaseRequest;
import io.querator.client.message.Reply;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The rules of a batch worker that need a node which answers at a chosen moment.
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
final class BatchesTest {
  private static final Duration LONG_WAIT = Duration.ofMinutes(5);

  private final SteppedNode node = new SteppedNode();
  private final List<Worker> workers = new CopyOnWriteArrayList<>();
  private final BlockingQueue<List<Item<String>>> calls = new LinkedBlockingQueue<>();
  private final Semaphore gate = new Semaphore(0);

  BatchesTest() throws IOException {
    node.answerAlways(Call.QUEUES_INFO, QueueInfo.getDefaultInstance());
  }

  @AfterEach
  void close() {
    gate.release(100);
    workers.forEach(Worker::stopNow);
    node.close();
  }

  private Worker.Builder worker(int size, Duration wait, String... more) {
    List<String> queues = Stream.concat(Stream.of("q"), Stream.of(more)).toList();
    return Worker.builder(node.client(), queues)
        .batches(size, wait)
        .concurrency(1)
        .handleBatch(Codec.text(), this::handle);
  }

  private void handle(List<Item<String>> items) throws InterruptedException {
    calls.add(items);
    for (Item<String> item : items) {
      switch (item.payload().replaceAll("\\d", "")) {
        case "wait" -> gate.acquire();
        case "deaf" -> gate.acquireUninterruptibly();
        case "error" -> throw new IllegalStateException("broken");
        case "retry" -> item.fail(new RetryLater("later"));
        case "reject" -> item.fail(new Reject("never"));
        case "back" -> item.fail(new GiveBack());
        case "hold" -> item.fail(GiveBack.holding(Duration.ofHours(2)));
        default -> {}
      }
    }
  }

  private Worker start(Worker.Builder builder) {
    workers.add(builder.build().start());
    return workers.getLast();
  }

  private Worker startWith(Worker.Builder builder, QueueLeaseResponse items) throws Exception {
    Worker worker = start(builder);
    node.take(Call.QUEUE_LEASE).answer(items);
    return worker;
  }

  private List<String> nextCall() throws InterruptedException {
    return calls.take().stream().map(Item::id).toList();
  }

  private List<String> completed() throws Exception {
    return node.take(Call.QUEUE_COMPLETE).succeed().getIdsList();
  }

  private List<String> released() throws Exception {
    return node.take(Call.QUEUE_RELEASE).succeed().getIdsList();
  }

  private static QueueLeaseResponse each(
      QueueLeaseResponse items, Consumer<QueueLeaseItem.Builder> change) {
    QueueLeaseResponse.Builder answer = items.toBuilder();
    answer.getItemsBuilderList().forEach(change);
    return answer.build();
  }

  private static QueueLeaseResponse items(String... ids) {
    return SteppedNode.items("1h", ids);
  }

  @Test
  void fillsFromSeveralPartitionsAndAsksOnlyForItsRoom() throws Exception {
    start(worker(3, LONG_WAIT));

    assertThat(node.take(Call.QUEUE_LEASE).answer(items("a", "b")).getBatchSize()).isEqualTo(3);
    QueueLeaseResponse other = items("c").toBuilder().setPartition(7).build();
    assertThat(node.take(Call.QUEUE_LEASE).answer(other).getBatchSize()).isOne();

    assertThat(nextCall()).containsExactly("a", "b", "c");
    assertThat(List.of(node.take(Call.QUEUE_COMPLETE), node.take(Call.QUEUE_COMPLETE)))
        .map(call -> call.request().getPartition() + " " + call.request().getIdsList())
        .containsExactlyInAnyOrder("2 [a, b]", "7 [c]");
    assertThat(node.untaken()).isEmpty();
  }

  @Test
  void startsTheOldestBatchWhenItMayHoldNoMoreItems() throws Exception {
    Worker.Builder builder = worker(3, LONG_WAIT).handleBatch("b", Codec.text(), this::handle);

    startWith(builder, each(items("b", "a1", "a2"), item -> item.setKind(item.getId())));

    assertThat(nextCall()).containsExactly("b");
  }

  @Test
  void letsKindsWithTheSameHandlerAndCodecShareABatch() throws Exception {
    BatchHandler<String> shared = this::handle;
    Worker.Builder builder =
        worker(10, Duration.ZERO)
            .handleBatch("a", Codec.text(), shared)
            .handleBatch("b", payload -> "other", shared)
            .handleBatch("c", Codec.text(), shared);

    startWith(builder, each(items("a", "b", "c"), item -> item.setKind(item.getId())));

    assertThat(nextCall()).containsExactly("a", "c");
    completed();
    assertThat(calls.take()).map(Item::payload).containsExactly("other");
  }

  @Test
  void startsABatchWith16MebibytesOfPayload() throws Exception {
    ByteString half = ByteString.copyFromUtf8("x".repeat(8 << 20));
    startWith(worker(10, LONG_WAIT), each(items("a"), item -> item.setBytes(half)));

    node.take(Call.QUEUE_LEASE).answer(each(items("b"), item -> item.setBytes(half)));

    assertThat(nextCall()).containsExactly("a", "b");
  }

  @Test
  void givesEachHalfItsBytesAsTheyWereSent() throws Exception {
    List<Byte> seen = new CopyOnWriteArrayList<>();
    BatchHandler<byte[]> changing =
        items -> {
          items.forEach(item -> seen.add(item.payload()[0]++));
          if (items.size() > 1) {
            throw new IllegalStateException("too many");
          }
        };

    startWith(
        Worker.builder(node.client(), "q").batches(2).handleBatch(Codec.bytes(), changing),
        each(items("a", "b"), item -> item.setBytes(ByteString.copyFrom(new byte[1000]))));

    assertThat(completed()).containsExactly("a", "b");
    assertThat(seen).hasSize(4).containsOnly((byte) 0);
  }

  @Test
  void releasesTheItemsOfAGroupThatDoNotFitItsBatch() throws Exception {
    startWith(worker(3, LONG_WAIT).concurrency(2), items("a"));

    node.take(Call.QUEUE_LEASE).answer(each(items("g1", "g2", "g3"), item -> item.setGroup("g")));

    assertThat(nextCall()).containsExactly("a", "g1", "g2");
    assertThat(released()).containsExactly("g3");
  }

  @Test
  void reportsCompletesFirstAndPlainReleasesLast() throws Exception {
    List<String> told = new CopyOnWriteArrayList<>();
    Worker worker =
        startWith(
            worker(10, Duration.ZERO).maxItems(6).onSettled((item, _) -> told.add(item.id())),
            items("back", "hold", "reject", "a", "retry", "b"));

    var complete = node.take(Call.QUEUE_COMPLETE);
    assertThat(node.untaken()).isEmpty();
    assertThat(complete.succeed().getIdsList()).containsExactly("a", "b");
    assertThat(node.take(Call.QUEUE_RETRY).succeed().getItemsList())
        .map(item -> item.getId() + " " + item.getDead())
        .containsExactly("reject true", "retry false");
    QueueReleaseRequest held = node.take(Call.QUEUE_RELEASE).succeed();
    assertThat(held.getDelay() + " " + held.getHold()).isEqualTo("2h0m0s 1h0m0s");
    assertThat(released()).containsExactly("back");

    assertThat(worker.await()).isEqualTo(new Summary(2, 1, 2, 1, 0));
    assertThat(told).hasSize(6).doesNotHaveDuplicates();
  }

  @Test
  void releasesWhatAHandlerHasProcessedBehindAMarkedItem() throws Exception {
    startWith(
        worker(10, Duration.ZERO),
        each(items("a", "retry", "b", "reject"), item -> item.setGroup("g")));

    assertThat(completed()).containsExactly("a");
    assertThat(node.take(Call.QUEUE_RETRY).succeed().getItemsCount()).isOne();
    assertThat(released()).containsExactly("b", "reject");
  }

  @Test
  void givesBackAnItemThatArrivesWithoutALeaseAndTheRestOfItsGroup() throws Exception {
    QueueLeaseResponse.Builder answer =
        each(items("a", "b"), item -> item.setGroup("g")).toBuilder();
    answer.getItemsBuilder(0).setLeaseLeft("0s");

    startWith(worker(2, Duration.ZERO), answer.build());

    assertThat(released()).containsExactly("a", "b");
    assertThat(calls).isEmpty();
  }

  @Test
  void givesBackABatchWhoseLeaseRunsOutWhileItFills() throws Exception {
    startWith(worker(10, LONG_WAIT), SteppedNode.items("20ms", "a", "b"));

    assertThat(released()).containsExactly("a", "b");
    assertThat(calls).isEmpty();
  }

  @Test
  void callsNoFurtherHalfAfterAHold() throws Exception {
    startWith(worker(2, Duration.ZERO), items("hold", "error"));

    assertThat(node.take(Call.QUEUE_RELEASE).succeed().getHold()).isEqualTo("1h0m0s");
    assertThat(released()).containsExactly("error");
    assertThat(calls).hasSize(2);
  }

  @Test
  void releasesAFillingBatchAndTheItemsOfACallInFlightAfterAHold() throws Exception {
    startWith(worker(2, LONG_WAIT).concurrency(3), items("wait", "hold"));
    node.take(Call.QUEUE_LEASE).answer(items("a"));
    var inFlight = node.take(Call.QUEUE_LEASE);
    gate.release();
    completed();

    var hold = node.take(Call.QUEUE_RELEASE);
    assertThat(node.untaken()).isEmpty();
    assertThat(hold.succeed().getIdsList()).containsExactly("hold");
    assertThat(released()).containsExactly("a");
    inFlight.answer(items("b"));

    assertThat(released()).containsExactly("b");
    assertThat(calls).hasSize(1);
  }

  @Test
  void cancelsOnlyTheItemWhoseLeaseIsLost() throws Exception {
    Worker worker = startWith(worker(2, Duration.ZERO).maxItems(2), items("wait", "lost"));
    List<Item<String>> call = calls.take();
    CompletableFuture<Cancellation> cancelled = new CompletableFuture<>();
    call.get(1).onCancel(cancelled::complete);
    // New progress causes an extension at once.
    call.get(1).progress("started");
    QueueExtendResponse.Builder lost = QueueExtendResponse.newBuilder();
    lost.addItemsBuilder().setLost(true);

    node.take(Call.QUEUE_EXTEND).answer(lost.build());
    assertThat(cancelled.get()).isEqualTo(Cancellation.LEASE_LOST);
    gate.release();

    assertThat(completed()).containsExactly("wait");
    assertThat(worker.await()).isEqualTo(new Summary(1, 0, 0, 0, 1));
    assertThat(calls).isEmpty();
  }

  @Test
  void interruptsACallOnceAllItsLeasesAreLost() throws Exception {
    Worker.Builder builder =
        worker(2, Duration.ZERO).maxItems(2).cancelTimeout(Duration.ofHours(1));

    Worker worker = startWith(builder, SteppedNode.items("200ms", "wait1", "wait2"));

    assertThat(worker.await()).isEqualTo(new Summary(0, 0, 0, 0, 2));
  }

  @Test
  void cancelsACallThatRunsTooLongAfterTheWorkerWasIdle() throws Exception {
    start(worker(1, Duration.ZERO).maxRuntime(Duration.ofMillis(10)));
    var poll = node.take(Call.QUEUE_LEASE);
    await().during(Duration.ofMillis(200)).until(() -> node.untaken().isEmpty());

    poll.answer(items("wait"));

    assertThat(node.take(Call.QUEUE_RETRY).succeed().getItems(0).getError())
        .isEqualTo("the handler ran longer than 10ms");
  }

  @Test
  void releasesTheRestAfterElevenCallsThatRunTooLong() throws Exception {
    String[] ids = IntStream.range(0, 8).mapToObj(i -> "wait" + i).toArray(String[]::new);
    startWith(
        worker(8, Duration.ZERO)
            .maxRuntime(Duration.ofMillis(10))
            .cancelTimeout(Duration.ofHours(1)),
        items(ids));

    assertThat(node.take(Call.QUEUE_RETRY).succeed().getItemsList())
        .hasSize(5)
        .allMatch(item -> item.getError().equals("the handler ran longer than 10ms"));
    assertThat(released()).containsExactly("wait5", "wait6", "wait7");
    assertThat(calls).hasSize(11);
  }

  @Test
  void leavesTheItemsOfAStuckCallToExpireAndNeverFailsThem() throws Exception {
    Worker.Builder builder =
        worker(2, Duration.ZERO)
            .concurrency(2)
            .maxRuntime(Duration.ofMillis(10))
            .cancelTimeout(Duration.ZERO);
    Worker worker = startWith(builder, items("deaf", "a"));
    await().atMost(Duration.ofSeconds(50)).until(() -> worker.summary().lost() == 2);

    node.take(Call.QUEUE_LEASE).answer(items("deaf"));

    assertThat(released()).containsExactly("deaf");
    assertThat(nextCall()).containsExactly("deaf", "a");
    assertThat(calls).isEmpty();
  }

  @Test
  void releasesAnIsolatedItemBeforeOtherBatchesRunAndThenRunsItAlone() throws Exception {
    QueueLeaseResponse alone = each(items("alone"), item -> item.setIsolated(true));
    startWith(worker(10, LONG_WAIT).concurrency(2), items("a"));

    node.take(Call.QUEUE_LEASE).answer(alone);

    var release = node.take(Call.QUEUE_RELEASE);
    assertThat(calls).isEmpty();
    assertThat(release.succeed().getIdsList()).containsExactly("alone");
    assertThat(nextCall()).containsExactly("a");
    var complete = node.take(Call.QUEUE_COMPLETE);
    assertThat(node.untaken()).isEmpty();
    complete.succeed();
    node.take(Call.QUEUE_LEASE).answer(alone);
    assertThat(nextCall()).containsExactly("alone");
  }

  @Test
  void keepsFillingAfterAnItemThatHasFailedWithoutACrash() throws Exception {
    startWith(
        worker(2, LONG_WAIT), each(items("a"), item -> item.setAttempts(2).setError("broken")));

    node.take(Call.QUEUE_LEASE).answer(items("b"));

    assertThat(nextCall()).containsExactly("a", "b");
  }

  @Test
  void asksOnlyTheQueueThatReturnsIsolatedItems() throws Exception {
    start(worker(10, LONG_WAIT, "idle"));
    node.answerAlways(Call.QUEUE_COMPLETE, Reply.getDefaultInstance());
    var first = node.take(Call.QUEUE_LEASE);
    var second = node.take(Call.QUEUE_LEASE);
    var poll = first.request().getQueueName().equals("q") ? first : second;

    for (int i = 0; i < 3; i++) {
      poll.answer(each(items("a" + i), item -> item.setIsolated(true)));
      poll = node.take(Call.QUEUE_LEASE);
      assertThat(poll.request().getQueueName()).isEqualTo("q");
    }
  }

  @Test
  void sendsTheOutcomesItHasAndReleasesTheRestWhenItsGraceEnds() throws Exception {
    Worker worker = startWith(worker(4, Duration.ZERO), items("a", "error", "wait", "b"));
    await().atMost(Duration.ofSeconds(50)).until(() -> calls.size() == 5);

    worker.stopNow();

    assertThat(completed()).containsExactly("a");
    assertThat(node.take(Call.QUEUE_RETRY).succeed().getItems(0).getError())
        .contains("broken", "BatchesTest.java")
        .doesNotContain("RunningBatches.java");
    assertThat(released()).containsExactly("wait", "b");
    assertThat(worker.await()).isEqualTo(new Summary(1, 1, 2, 0, 0));
  }

  @Test
  void logsAtMostTenItemsOfABatch() throws Exception {
    String[] ids = IntStream.range(0, 30).mapToObj(i -> "error" + i).toArray(String[]::new);
    try (SentryEvents log = new SentryEvents(ch.qos.logback.classic.Level.WARN)) {
      Worker worker = startWith(worker(30, Duration.ZERO).maxItems(30), items(ids));

      node.take(Call.QUEUE_RETRY).succeed();
      worker.await();

      assertThat(calls).hasSize(59);
      assertThat(log.messages()).filteredOn(line -> line.contains(" id=error")).hasSize(10);
      assertThat(log.messages())
          .containsOnlyOnce(
              "handler failed: queue=q items=30",
              "a batch had failures: queue=q items=30 calls=59 retried=30 rejected=0 released=0 lost=0");
    }
  }

  @Test
  void givesEachCallOneSpanWithLinksToAtMost128Producers() throws Exception {
    InMemorySpanExporter spans = InMemorySpanExporter.create();
    SdkTracerProvider tracers =
        SdkTracerProvider.builder().addSpanProcessor(SimpleSpanProcessor.create(spans)).build();
    QueueLeaseResponse traced =
        each(
            items(IntStream.range(100, 300).mapToObj(String::valueOf).toArray(String[]::new)),
            item ->
                item.putHeaders(
                    "traceparent",
                    "00-" + "1".repeat(32) + "-" + "0".repeat(13) + item.getId() + "-01"));
    try (OpenTelemetrySdk sdk = OpenTelemetrySdk.builder().setTracerProvider(tracers).build()) {
      Worker worker =
          startWith(worker(200, Duration.ZERO).maxItems(200).openTelemetry(sdk), traced);
      completed();
      worker.await();

      List<SpanData> all = spans.getFinishedSpanItems();
      assertThat(all)
          .map(SpanData::getName)
          .containsExactly("receive q", "process q", "complete q");
      assertThat(all.get(1).getParentSpanContext().isValid()).isFalse();
      assertThat(all.get(1).getTotalRecordedLinks()).isEqualTo(128);
      assertThat(all.get(2).getLinks()).hasSize(1);
      assertThat(all)
          .map(span ->
              span.getAttributes().get(AttributeKey.longKey("messaging.batch.message_count")))
          .containsOnly(200L);
    }
  }

  @Test
  void saysWhatIsWrongWithItsUse() {
    assertThatThrownBy(() -> worker(1001, Duration.ZERO))
        .hasMessage("batchSize must be from 1 to 1000, not 1001");
    assertThatThrownBy(() -> worker(1, Duration.ofMinutes(6))).hasMessageContaining("5 minutes");
    assertThatThrownBy(Worker.builder(node.client(), "q").handleBatch(String.class, _ -> {})::build)
        .hasMessageContaining("need a batchSize");
    assertThatThrownBy(worker(1, LONG_WAIT).handle("kind", String.class, _ -> {})::build)
        .hasMessageContaining("must take a list of items");
    assertThatThrownBy(worker(1, LONG_WAIT).prefetch(1)::build).hasMessageContaining("prefetch");
    assertThatThrownBy(worker(1, LONG_WAIT).use((_, next) -> next.proceed())::build)
        .hasMessageContaining("middleware takes one item");
  }
}
