package io.querator.client.work;

import static io.querator.client.work.SteppedNode.items;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.opentelemetry.api.OpenTelemetry;
import io.querator.client.Call;
import io.querator.client.QueratorException;
import io.querator.client.RefusalCode;
import io.querator.client.internal.base.Telemetry;
import io.querator.client.internal.steps.QueueTimes;
import io.querator.client.internal.steps.StepBatcher;
import io.querator.client.internal.transport.QueueCalls;
import io.querator.client.internal.transport.Queues;
import io.querator.client.internal.worker.AttemptLimit;
import io.querator.client.internal.worker.Mailbox;
import io.querator.client.internal.worker.PrefetchRule;
import io.querator.client.internal.worker.Tally;
import io.querator.client.message.QueueExtendRequest;
import io.querator.client.message.QueueExtendResponse;
import io.querator.client.message.QueueFlow;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueueLeaseRequest;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.message.QueueStatsResponse;
import io.querator.client.message.QueuesPutResponse;
import io.querator.client.message.Reply;
import io.querator.client.task.Task;
import io.querator.client.task.TaskQueue;
import io.querator.client.task.Tasks;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import sun.misc.Signal;
import sun.misc.SignalHandler;

/// What a real node cannot be made to do at a chosen moment. The scenarios of `tests/sdk` have the
/// rest.
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
final class WorkerTest {
  private final SteppedNode node = new SteppedNode();
  private final List<Worker> workers = new CopyOnWriteArrayList<>();
  private final Semaphore begun = new Semaphore(0);
  private final Semaphore gate = new Semaphore(0);
  private final CompletableFuture<Cancellation> cancelled = new CompletableFuture<>();

  WorkerTest() throws IOException {}

  @AfterEach
  void close() {
    gate.release(100);
    workers.forEach(Worker::stopNow);
    node.close();
  }

  private Worker.Builder worker() {
    return Worker.builder(node.client(), "q").handle(Codec.text(), this::handle);
  }

  private void handle(Item<String> item) throws InterruptedException {
    item.onCancel(cancelled::complete);
    begun.release();
    switch (item.payload()) {
      case "wait" -> gate.acquire();
      case "deaf" -> gate.acquireUninterruptibly();
      case "error" -> throw new StackOverflowError("deep");
      case "reject" -> throw new Reject("never");
      case "back" -> throw new GiveBack(Duration.ofMinutes(1));
      case "hold" -> {
        gate.acquire();
        throw GiveBack.holding(Duration.ofMinutes(1));
      }
      default -> {}
    }
  }

  private Worker start(Worker.Builder builder) {
    workers.add(builder.build().start());
    return workers.getLast();
  }

  private Worker startWith(Worker.Builder builder, QueueLeaseResponse items) throws Exception {
    Worker worker = start(builder.maxItems(items.getItemsCount()));
    node.take(Call.QUEUE_LEASE).answer(items);
    begun.acquire(items.getItemsCount());
    return worker;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void releasesPrefetchedItemsBehindASlowOneAndAtAStop(boolean stop) throws Exception {
    Worker worker = start(worker().concurrency(1).prefetch(2));
    node.take(Call.QUEUE_LEASE).answer(items("1h", "wait", "a", "b"));
    begun.acquire();
    if (stop) {
      worker.stop();
      gate.release();
    }

    assertThat(node.take(Call.QUEUE_RELEASE).succeed().getIdsList()).containsExactly("a", "b");

    worker.stop();
    gate.release();
    node.take(Call.QUEUE_COMPLETE).succeed();
    assertThat(worker.await()).isEqualTo(new Summary(1, 0, 0, 0, 0));
    assertThat(begun.availablePermits()).isZero();
  }

  @ParameterizedTest
  @CsvSource({
    "0, 0, 0, 3, 1",
    "5, 0, 0, 9, 3",
    "2, 0, 0, 9, 0",
    "9, 5, 0, 9, 0",
    "9, 0, 5, 9, 0",
    "9, 0, 0, 1, 0"
  })
  void prefetchesByDefaultOnlyWithSpareAttemptsAndWithoutLimits(
      int queueAttempts, int rate, int maxLeased, int handlerAttempts, int expected)
      throws Exception {
    Handler<String> handler =
        Handler.retryingOn(List.of(), Handler.withMaxAttempts(handlerAttempts, _ -> {}));
    Telemetry telemetry = new Telemetry(OpenTelemetry.noop(), node.client().settings(), "q", false);
    QueueTimes.Cache times = new QueueTimes.Cache(node.client(), "q", QueueTimes.ASSUMED);
    Queues queues =
        new Queues(
            List.of(
                new QueueCalls(
                    node.client(), telemetry, "q", times, new StepBatcher(node.client()))));
    try (Mailbox mailbox = new Mailbox()) {
      PrefetchRule rule = new PrefetchRule(mailbox, queues, AttemptLimit.of(handler));
      assertThat(rule.getAsInt()).isZero();

      node.take(Call.QUEUES_INFO)
          .answer(
              QueueInfo.newBuilder()
                  .setMaxAttempts(queueAttempts)
                  .setFlow(QueueFlow.newBuilder().setRate(rate).setMaxLeased(maxLeased))
                  .build());
      mailbox.receive();

      assertThat(rule.getAsInt()).isEqualTo(expected);
    }
  }

  private static QueueLeaseResponse grouped(QueueLeaseResponse items) {
    QueueLeaseResponse.Builder answer = items.toBuilder();
    answer.getItemsBuilderList().forEach(item -> item.setGroup("g"));
    return answer.build();
  }

  @Test
  void givesAGroupOneSlotAndDropsItBehindAnItemThatIsGone() throws Exception {
    start(worker().concurrency(3));
    node.take(Call.QUEUE_LEASE).answer(grouped(items("1h", "wait", "a", "b")));
    assertThat(node.take(Call.QUEUE_LEASE).request().getBatchSize()).isEqualTo(2);

    gate.release();
    node.take(Call.QUEUE_COMPLETE)
        .answer(Reply.newBuilder().setCode(200).putDetails("ids", "wait").build());

    assertThat(node.take(Call.QUEUE_RELEASE).succeed().getIdsList()).containsExactly("a", "b");
    assertThat(begun.availablePermits()).isOne();
  }

  @Test
  void keepsToMaxItemsWhenDroppedItemsAreLeasedAgain() throws Exception {
    Worker worker = start(worker().concurrency(3).maxItems(3));
    node.take(Call.QUEUE_LEASE).answer(grouped(items("100ms", "wait", "a", "b")));
    node.take(Call.QUEUE_RELEASE).succeed();

    node.take(Call.QUEUE_LEASE).answer(items("1h", "deaf"));

    assertThat(node.take(Call.QUEUE_LEASE).request().getBatchSize()).isOne();
    worker.stop();
  }

  @Test
  void dropsAGroupWhoseLeaseRunsOut() throws Exception {
    Worker worker = start(worker());

    node.take(Call.QUEUE_LEASE).answer(grouped(items("100ms", "wait", "a", "b")));

    assertThat(node.take(Call.QUEUE_RELEASE).succeed().getIdsList()).containsExactly("a", "b");
    worker.stop();
    assertThat(worker.await()).isEqualTo(new Summary(0, 0, 0, 0, 1));
    assertThat(begun.availablePermits()).isLessThan(2);
  }

  @Test
  void givesBackAnItemThatArrivesWithoutALeaseAndTheRestOfItsGroup() throws Exception {
    Worker worker = start(worker());
    QueueLeaseResponse.Builder answer = grouped(items("1h", "a", "b")).toBuilder();
    answer.getItemsBuilder(0).setLeaseLeft("0s");

    node.take(Call.QUEUE_LEASE).answer(answer.build());

    assertThat(node.take(Call.QUEUE_RELEASE).succeed().getIdsList()).containsExactly("a", "b");
    worker.stop();
    assertThat(worker.await()).isEqualTo(Tally.NONE);
    assertThat(begun.availablePermits()).isZero();
  }

  @Test
  void givesBackAnItemWhoseLeaseRunsOutWhileItWaitsForASlot() throws Exception {
    Worker.Builder builder = worker().concurrency(1);
    builder.slotWait = Duration.ofHours(1);
    start(builder);
    QueueLeaseResponse.Builder answer = items("1h", "wait", "a").toBuilder();
    answer.getItemsBuilder(1).setLeaseLeft("20ms");

    node.take(Call.QUEUE_LEASE).answer(answer.build());

    assertThat(node.take(Call.QUEUE_RELEASE).succeed().getIdsList()).containsExactly("a");
  }

  @Test
  void ignoresTheWallClockAfterALongPoll() throws Exception {
    start(worker());
    var poll = node.take(Call.QUEUE_LEASE);
    QueueLeaseResponse.Builder answer = items("1s", "a").toBuilder();
    answer.getItemsBuilder(0).getLeaseDeadlineBuilder().setSeconds(1);
    await().during(Duration.ofMillis(1100)).until(() -> node.untaken().isEmpty());

    poll.answer(answer.build());

    assertThat(node.take(Call.QUEUE_COMPLETE).succeed().getIdsList()).containsExactly("a");
  }

  @Test
  void subtractsAPauseFromTheLeasesOfAResponseThatHasWaited() throws Exception {
    AtomicInteger threads = new AtomicInteger();
    // The loop has the first thread, and stands still while it starts the second of its two calls.
    ThreadFactory freezing =
        task -> {
          if (threads.incrementAndGet() == 3) {
            gate.acquireUninterruptibly();
          }
          return Thread.ofPlatform().daemon().unstarted(task);
        };
    start(
        Worker.builder(node.client(), List.of("q", "r"))
            .handle(Codec.text(), this::handle)
            .threads(freezing));
    QueueLeaseResponse.Builder answer = items("1h", "a", "b").toBuilder();
    answer.getItemsBuilder(0).setLeaseLeft("1s");
    node.take(Call.QUEUE_LEASE).answer(answer.build());
    await().during(Duration.ofMillis(1100)).until(() -> node.untaken().isEmpty());

    gate.release();

    assertThat(node.take(Call.QUEUE_RELEASE).succeed().getIdsList()).containsExactly("a");
    assertThat(node.take(Call.QUEUE_COMPLETE).succeed().getIdsList()).containsExactly("b");
  }

  @Test
  void releasesTheWaitingItemsOfAPartitionOnceTheNodeKnowsOfItsHold() throws Exception {
    Worker.Builder builder = worker().concurrency(1);
    builder.slotWait = Duration.ofHours(1);
    start(builder);
    QueueLeaseResponse.Builder answer = items("1h", "hold", "a", "g1", "g2").toBuilder();
    answer.getItemsBuilderList().subList(2, 4).forEach(item -> item.setGroup("g"));
    node.take(Call.QUEUE_LEASE).answer(answer.build());
    gate.release();

    var hold = node.take(Call.QUEUE_RELEASE);
    assertThat(node.untaken()).isEmpty();
    assertThat(hold.succeed().getHold()).isEqualTo("1m0s");

    assertThat(node.take(Call.QUEUE_RELEASE).succeed().getIdsList())
        .containsExactly("a", "g1", "g2");
    assertThat(begun.availablePermits()).isOne();
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 7})
  void appliesAHoldToACallInFlightButNotToOtherPartitionsOrLaterCalls(int partition)
      throws Exception {
    start(worker().concurrency(3));
    node.take(Call.QUEUE_LEASE).answer(items("1h", "hold"));
    var inFlight = node.take(Call.QUEUE_LEASE);
    gate.release();
    node.take(Call.QUEUE_RELEASE).succeed();
    await().until(() -> workers.getLast().summary().released() == 1);

    inFlight.answer(items("1h", "a").toBuilder().setPartition(partition).build());

    if (partition == 2) {
      assertThat(node.take(Call.QUEUE_RELEASE).succeed().getIdsList()).containsExactly("a");
      node.take(Call.QUEUE_LEASE).answer(items("1h", "a"));
    }
    assertThat(node.take(Call.QUEUE_COMPLETE).succeed().getIdsList()).containsExactly("a");
  }

  @Test
  void goesOnWhileItemsWaitThatItDoesNotGet() throws Exception {
    Worker worker = start(worker().stopWhenEmpty());

    for (int total : List.of(2, 1)) {
      QueueStatsResponse.Builder stats = QueueStatsResponse.newBuilder();
      stats.addLogicalQueuesBuilder().addPartitionsBuilder().setTotal(total).setTotalLeased(1);
      node.take(Call.QUEUE_LEASE).answer(items("1h"));
      node.take(Call.QUEUE_STATS).answer(stats.build());
    }

    assertThat(worker.await()).isEqualTo(Tally.NONE);
  }

  @Test
  void findsTheResultThatARefusalWithoutIdsIsAbout() throws Exception {
    Worker.Builder echoing =
        Worker.builder(node.client(), "q")
            .handle(
                Codec.text(),
                item -> {
                  item.setResultText(item.payload());
                  begun.release();
                });
    Worker worker = startWith(echoing, items("1h", "a", "b", "large", "c", "d"));

    for (int open = 5; open > 0; ) {
      var complete = node.take(Call.QUEUE_COMPLETE);
      if (complete.request().getDoneList().stream()
          .noneMatch(done -> done.getId().equals("large"))) {
        open -= complete.succeed().getDoneCount();
      } else if (complete.refuseAsProxy(413).getDoneCount() == 1) {
        open--;
      }
    }

    assertThat(node.take(Call.QUEUE_RETRY).succeed().getItems(0).getId()).isEqualTo("large");
    assertThat(worker.await()).isEqualTo(new Summary(4, 1, 0, 0, 0));
  }

  @Test
  void leavesOutTheStackTraceOnRequest() throws Exception {
    startWith(worker().stackTraces(false), items("1h", "error"));

    assertThat(node.take(Call.QUEUE_RETRY).succeed().getItems(0).getError())
        .isEqualTo("java.lang.StackOverflowError: deep");
  }

  @Test
  void tellsTheNodeAndTheListenerHowEachHandlerHasEnded() throws Exception {
    Queue<String> told = new LinkedBlockingQueue<>();
    Worker.Builder telling =
        worker().onSettled((item, ending) -> told.add(item.id() + " " + ending.kind()));
    Worker worker = startWith(telling, items("1h", "a", "error", "reject", "back"));

    assertThat(node.take(Call.QUEUE_COMPLETE).succeed().getIdsList()).containsExactly("a");
    assertThat(node.take(Call.QUEUE_RELEASE).succeed().getDelay()).isEqualTo("1m0s");
    assertThat(
            List.of(node.take(Call.QUEUE_RETRY).succeed(), node.take(Call.QUEUE_RETRY).succeed()))
        .allMatch(retry -> retry.getPartial() && retry.getPartition() == 2)
        .map(retry -> retry.getItems(0).getDead() + " " + retry.getItems(0).getError())
        .satisfiesExactlyInAnyOrder(
            failed ->
                assertThat(failed)
                    .startsWith("false java.lang.StackOverflowError: deep\n\tat ")
                    .contains("WorkerTest.java")
                    .doesNotContain("HeldItems.java"),
            rejected -> assertThat(rejected).isEqualTo("true never"));
    assertThat(worker.await()).isEqualTo(new Summary(1, 1, 1, 1, 0));
    assertThat(told)
        .containsExactlyInAnyOrder(
            "a COMPLETED", "error RETRIED", "reject REJECTED", "back RELEASED");
  }

  @Test
  void asksForItsFreeSlotsOnly() throws Exception {
    start(worker().concurrency(3));

    assertThat(node.take(Call.QUEUE_LEASE).answer(items("1h", "wait", "a")).getBatchSize())
        .isEqualTo(3);
    assertThat(node.take(Call.QUEUE_LEASE).request().getBatchSize()).isEqualTo(1);
  }

  @Test
  void completesAndLeasesByOneCallButGivesOtherPartitionsTheirTurn() throws Exception {
    start(worker().concurrency(1));
    node.take(Call.QUEUE_LEASE).answer(items("1h", "0"));

    for (int i = 0; i < 8; i++) {
      assertThat(node.take(Call.QUEUE_NEXT).answer(items("1h", "" + (i + 1))).getIdsList())
          .containsExactly("" + i);
    }

    assertThat(node.take(Call.QUEUE_COMPLETE).succeed().getIdsList()).containsExactly("8");
    assertThat(node.take(Call.QUEUE_LEASE).request().getBatchSize()).isEqualTo(1);
  }

  @Test
  void sendsResultsWithTheCallThatLeases() throws Exception {
    start(
        Worker.builder(node.client(), "q")
            .handle(Codec.text(), item -> item.setResult("done"))
            .concurrency(1));
    node.take(Call.QUEUE_LEASE).answer(items("1h", "a"));

    assertThat(node.take(Call.QUEUE_NEXT).request().getDone(0).getId()).isEqualTo("a");
  }

  @Test
  void completesAgainUntilANodeConfirmsIt() throws Exception {
    Worker worker = start(worker().concurrency(1));
    node.take(Call.QUEUE_LEASE).answer(items("1h", "a"));

    node.take(Call.QUEUE_NEXT).drop();
    node.take(Call.QUEUE_COMPLETE).refuse(500, "defect");
    worker.stop();
    node.take(Call.QUEUE_COMPLETE).answer(Reply.newBuilder().putDetails("ids", "a").build());

    assertThat(worker.await()).isEqualTo(new Summary(1, 0, 0, 0, 0));
  }

  @Test
  void neverRepeatsAReleaseThatMayHaveBeenExecuted() throws Exception {
    Worker worker = startWith(worker(), items("1h", "back"));

    node.take(Call.QUEUE_RELEASE).drop();

    assertThat(worker.await().lost()).isEqualTo(1);
    assertThat(node.untaken()).isEmpty();
  }

  @Test
  void cancelsAHandlerWhoseLeaseRunsOutWhileNoNodeAnswers() throws Exception {
    Worker worker = startWith(worker(), items("200ms", "wait"));

    assertThat(cancelled.get()).isEqualTo(Cancellation.LEASE_LOST);
    assertThat(worker.await()).isEqualTo(new Summary(0, 0, 0, 0, 1));
    assertThat(node.untaken()).isSubsetOf(Call.QUEUE_EXTEND.path());
  }

  @Test
  void releasesTheItemOfACancelledHandlerEvenIfThatReturns() throws Exception {
    Worker worker = startWith(worker().grace(Duration.ofHours(1)), items("1h", "deaf"));

    worker.stop();
    worker.stopNow();
    assertThat(cancelled.get()).isEqualTo(Cancellation.STOPPING);
    gate.release();

    assertThat(node.take(Call.QUEUE_RELEASE).request().getIdsList()).containsExactly("deaf");
  }

  @Test
  void retriesWhatRunsTooLongEvenIfItsHandlerGoesOn() throws Exception {
    Worker.Builder impatient =
        worker().maxRuntime(Duration.ofMillis(10)).cancelTimeout(Duration.ZERO);
    Worker worker = startWith(impatient, items("1h", "deaf"));

    assertThat(node.take(Call.QUEUE_RETRY).succeed().getItems(0).getError())
        .isEqualTo("the handler ran longer than 10ms");
    assertThat(worker.await().retried()).isEqualTo(1);
  }

  @Test
  void findsTheQueueEmptyOnlyWithNothingInHand() throws Exception {
    Worker worker = start(worker().stopWhenEmpty());
    node.take(Call.QUEUE_LEASE).answer(items("1h", "wait"));
    node.take(Call.QUEUE_LEASE).answer(items("1h"));
    SteppedNode.Asked<?> further = node.take(Call.QUEUE_LEASE);

    gate.release();
    node.take(Call.QUEUE_COMPLETE).succeed();
    await().atMost(Duration.ofMinutes(1)).until(() -> worker.summary().completed() == 1);
    further.answer(items("1h"));
    node.take(Call.QUEUE_LEASE).answer(items("1h"));
    node.take(Call.QUEUE_STATS).refuse(403, "this key may only consume");

    assertThat(worker.await().completed()).isEqualTo(1);
  }

  @Test
  void waitsForItsQueueButEndsWhenItsKeyIsRefused() throws Exception {
    Worker worker = start(worker());

    node.take(Call.QUEUE_LEASE).refuse(400, RefusalCode.NO_QUEUE);
    String first =
        node.take(Call.QUEUE_LEASE).refuse(400, RefusalCode.DUPLICATE_CLIENT).getClientId();
    String second = node.take(Call.QUEUE_LEASE).refuse(401, "unknown key").getClientId();

    assertThatThrownBy(worker::await)
        .isInstanceOf(QueratorException.class)
        .hasMessage("unknown key");
    assertThat(second).isNotEqualTo(first);
  }

  @ParameterizedTest
  @CsvSource({"403, NO_PERMISSION", "400, TOO_OLD"})
  void endsIfItMayLeaseButNotComplete(int code, RefusalCode reason) throws Exception {
    Worker worker = startWith(worker(), items("1h", "a"));

    node.take(Call.QUEUE_COMPLETE).refuse(code, reason);

    assertThatThrownBy(worker::await).hasMessage(reason.text());
  }

  @ParameterizedTest
  @ValueSource(ints = {400, 401, 403, 404, 501})
  void outlastsThePagesOfAProxy(int status) throws Exception {
    Worker worker = start(worker().maxItems(1));

    node.take(Call.QUEUE_LEASE).refuseAsProxy(status);
    node.take(Call.QUEUE_LEASE).answer(items("9s", "a"));
    node.take(Call.QUEUE_COMPLETE).refuseAsProxy(status);
    node.take(Call.QUEUE_COMPLETE).succeed();

    assertThat(worker.await()).isEqualTo(new Summary(1, 0, 0, 0, 0));
  }

  private static QueueLeaseResponse isolated(String id) {
    QueueLeaseResponse.Builder answer = items("1h", id).toBuilder();
    answer.getItemsBuilder(0).setIsolated(true);
    return answer.build();
  }

  @Test
  void runsAnIsolatedItemOnlyWhenAllOthersAreSettled() throws Exception {
    Worker worker = start(worker().concurrency(3));
    node.take(Call.QUEUE_LEASE).answer(grouped(items("1h", "wait", "follower")));
    begun.acquire();

    node.take(Call.QUEUE_LEASE).answer(isolated("deaf"));

    assertThat(node.take(Call.QUEUE_RELEASE).succeed().getIdsList()).containsExactly("follower");
    gate.release();
    SteppedNode.Asked<?> complete = node.take(Call.QUEUE_COMPLETE);
    assertThat(begun.availablePermits()).isZero();
    complete.succeed();
    begun.acquire();
    assertThat(node.untaken()).isEmpty();
    gate.release();
    assertThat(node.take(Call.QUEUE_COMPLETE).succeed().getIdsList()).containsExactly("deaf");
    node.take(Call.QUEUE_LEASE);
    assertThat(worker.summary().released()).isZero();
  }

  @Test
  void cancelsAnIsolatedItemThatRunsTooLong() throws Exception {
    startWith(worker().maxRuntime(Duration.ofMillis(10)), isolated("wait"));

    assertThat(node.take(Call.QUEUE_RETRY).succeed().getItems(0).getError())
        .isEqualTo("the handler ran longer than 10ms");
  }

  @Test
  void refusesAnIsolatedItemWhoseEarlierAttemptIsStuck() throws Exception {
    Duration limit = Duration.ofMillis(10);
    start(worker().concurrency(2).maxRuntime(limit).cancelTimeout(limit));
    node.take(Call.QUEUE_LEASE).answer(items("1h", "deaf"));
    var poll = node.take(Call.QUEUE_LEASE);
    node.take(Call.QUEUE_RETRY).succeed();
    node.take(Call.QUEUES_INFO).answer(QueueInfo.getDefaultInstance());
    await().during(Duration.ofMillis(200)).until(() -> node.untaken().isEmpty());
    QueueLeaseResponse.Builder again = isolated("again").toBuilder();
    again.getItemsBuilder(0).setOrigin("first-deaf");

    poll.answer(again.build());

    assertThat(node.take(Call.QUEUE_RETRY).succeed().getItems(0).getError())
        .isEqualTo("an earlier attempt of this job is still running in this worker");
    gate.release();
  }

  @Test
  void releasesAnIsolatedItemThatStillWaitsAtAStop() throws Exception {
    Worker worker = start(worker().concurrency(2));
    node.take(Call.QUEUE_LEASE).answer(items("1h", "wait"));
    node.take(Call.QUEUE_LEASE).answer(isolated("alone"));

    worker.stop();

    assertThat(node.take(Call.QUEUE_RELEASE).succeed().getIdsList()).containsExactly("alone");
  }

  private Worker.Builder workerOfTwoQueues() {
    Worker.Builder builder =
        Worker.builder(node.client(), List.of("a", "b")).handle(Codec.text(), this::handle);
    builder.slotWait = Duration.ofHours(1);
    return builder;
  }

  @Test
  @SuppressWarnings("NullAway") // both queues are in the map
  void releasesAnItemThatGetsNoSlotAndAsksItsQueueFirst() throws Exception {
    Worker.Builder builder = workerOfTwoQueues().concurrency(1).maxItems(2);
    builder.slotWait = Duration.ofMillis(10);
    start(builder);
    var polls = takeTwoLeases();
    polls.get("a").answer(items("1h", "wait"));
    begun.acquire();

    polls.get("b").answer(items("1h", "late"));

    assertThat(node.take(Call.QUEUE_RELEASE).succeed().getIdsList()).containsExactly("late");
    assertThat(node.untaken()).isEmpty();
    gate.release();
    node.take(Call.QUEUE_COMPLETE).succeed();
    assertThat(node.take(Call.QUEUE_LEASE).request().getQueueName()).isEqualTo("b");
  }

  private Map<String, SteppedNode.Asked<QueueLeaseRequest>> takeTwoLeases() throws Exception {
    var first = node.take(Call.QUEUE_LEASE);
    var second = node.take(Call.QUEUE_LEASE);
    return Map.of(first.request().getQueueName(), first, second.request().getQueueName(), second);
  }

  @Test
  @SuppressWarnings("NullAway") // both queues are in the map
  void letsOneQueueUseEverySlotAndKeepsTheItemOfAnotherUntilOneIsFree() throws Exception {
    start(workerOfTwoQueues().concurrency(3));
    var polls = takeTwoLeases();

    assertThat(polls.get("a").answer(items("1h", "wait")).getBatchSize()).isOne();
    QueueLeaseRequest rest = node.take(Call.QUEUE_LEASE).answer(items("1h", "deaf", "deaf"));
    begun.acquire(3);
    polls.get("b").answer(items("6s", "late"));

    assertThat(rest.getQueueName() + rest.getBatchSize()).isEqualTo("a2");
    assertThat(extendForAnHour("late").getQueueName()).isEqualTo("b");
    assertThat(begun.availablePermits()).isZero();
    gate.release();
    begun.acquire();
  }

  @Test
  @SuppressWarnings("NullAway") // both queues are in the map
  void letsBusyQueuesTakeTurns() throws Exception {
    start(workerOfTwoQueues().concurrency(1));
    var polls = takeTwoLeases();
    polls.get("a").answer(items("1h", "wait"));
    begun.acquire();
    polls.get("b").answer(items("6s", "late"));
    extendForAnHour("late");
    node.answerAlways(Call.QUEUE_COMPLETE, Reply.getDefaultInstance());
    gate.release();

    StringBuilder turns = new StringBuilder();
    for (int i = 0; i < 6; i++) {
      turns.append(node.take(Call.QUEUE_LEASE).answer(items("1h", "x" + i)).getQueueName());
    }

    assertThat(turns).hasToString("ababab");
  }

  /// Waits until the worker extends a lease, which shows that it holds the item.
  private QueueExtendRequest extendForAnHour(String id) throws Exception {
    QueueExtendResponse.Builder extended = QueueExtendResponse.newBuilder();
    extended.addItemsBuilder().setId(id).setLeaseLeft("1h");
    return node.take(Call.QUEUE_EXTEND).answer(extended.build());
  }

  @Test
  @SuppressWarnings("NullAway") // both queues are in the map
  void endsTheOtherLeaseCallsBeforeItRunsAnIsolatedItem() throws Exception {
    start(workerOfTwoQueues());
    var polls = takeTwoLeases();

    polls.get("a").answer(isolated("wait"));

    begun.acquire();
    assertThat(node.untaken()).isEmpty();
    node.answerAlways(Call.QUEUE_NEXT, items("1h"));
    gate.release();
    assertThat(takeTwoLeases()).containsOnlyKeys("a", "b");
  }

  @Test
  void passesOnASignalAndTakesItsEchoForTheSameOne() throws Exception {
    Semaphore passedOn = new Semaphore(0);
    Signal term = new Signal("TERM");
    SignalHandler before = Signal.handle(term, _ -> passedOn.release());
    try {
      Worker worker = worker().maxItems(1).build();
      workers.add(worker);
      CompletableFuture<Summary> run =
          CompletableFuture.supplyAsync(worker::run, Thread.ofPlatform()::start);
      node.take(Call.QUEUE_LEASE).answer(items("1h", "wait"));
      begun.acquire();

      Signal.raise(term);
      Signal.raise(term);
      passedOn.acquire(2);
      gate.release();

      node.take(Call.QUEUE_COMPLETE).succeed();
      assertThat(run.get().completed()).isOne();
    } finally {
      Signal.handle(term, before);
    }
  }

  @Test
  void keepsTheLeaseOfACancelledJobUntilItsHandlerReturns() throws Exception {
    CompletableFuture<String> message = new CompletableFuture<>();
    Worker.Builder builder =
        worker()
            .cancelTimeout(Duration.ZERO)
            .use((item, next) -> {
              // New progress causes an extension at once.
              item.progress("started");
              next.proceed();
            })
            .onSettled((item, _) -> message.complete(item.cancelMessage().orElseThrow()));
    Worker worker = startWith(builder, items("1h", "deaf"));
    QueueExtendResponse.Builder answer = QueueExtendResponse.newBuilder();
    answer
        .addItemsBuilder()
        .setLost(true)
        .setCancelled(true)
        .setCancelMessage("stop")
        .setLeaseLeft("1h");

    node.take(Call.QUEUE_EXTEND).answer(answer.build());
    assertThat(cancelled.get()).isEqualTo(Cancellation.LEASE_LOST);
    assertThat(node.untaken()).isEmpty();
    gate.release();
    node.take(Call.QUEUE_RELEASE).succeed();

    assertThat(worker.await()).isEqualTo(new Summary(0, 0, 1, 0, 0));
    assertThat(message.get()).isEqualTo("stop");
  }

  @Test
  void doesNotCountACancelledJobAsCompleted() throws Exception {
    Worker worker = startWith(worker(), items("1h", "a"));

    node.take(Call.QUEUE_COMPLETE)
        .answer(Reply.newBuilder().putDetails("ids", "a").putDetails("cancelled", "a").build());

    assertThat(worker.await()).isEqualTo(new Summary(0, 0, 1, 0, 0));
  }

  @Test
  void startsNoStepAfterACheckpointFindsTheLeaseLost() throws Exception {
    Handler<String> handler =
        item -> {
          try {
            item.once("first", begun::release);
          } finally {
            item.once("second", begun::release);
          }
        };
    QueueLeaseResponse.Builder fresh = items("1h", "a").toBuilder();
    fresh.getItemsBuilder(0).setHasCheckpoints(false);
    startWith(Worker.builder(node.client(), "q").handle(Codec.text(), handler), fresh.build());

    node.take(Call.QUEUE_CHECKPOINT).drop();
    node.take(Call.QUEUE_CHECKPOINT).refuseAsNotLeased("a");

    assertThat(node.take(Call.QUEUE_RETRY).succeed().getItems(0).getDead()).isFalse();
    assertThat(begun.availablePermits()).isZero();
  }

  @ParameterizedTest
  @CsvSource({
    "400, limit, true",
    "400, field, false",
    "403, permission, false",
    "455, field, false"
  })
  void rejectsAJobOnlyIfItsCheckpointExceedsALimit(int code, String detail, boolean rejected)
      throws Exception {
    QueueLeaseResponse.Builder fresh = items("1h", "a").toBuilder();
    fresh.getItemsBuilder(0).setHasCheckpoints(false);
    Handler<String> handler = item -> item.once("charge", begun::release);
    startWith(Worker.builder(node.client(), "q").handle(Codec.text(), handler), fresh.build());

    node.take(Call.QUEUE_CHECKPOINT).refuse(code, "value is invalid; no", Map.of(detail, "value"));

    assertThat(node.take(Call.QUEUE_RETRY).succeed().getItems(0).getDead()).isEqualTo(rejected);
  }

  @Test
  void buildsATaskWorkerWhoseKeyMayNotDeclare() throws Exception {
    record Nothing() {}
    Task<Nothing, Void> task =
        TaskQueue.named("q")
            .task("t", Nothing.class)
            .maxAttempts(2)
            .cron("* * * * *", new Nothing());
    FutureTask<Worker> built =
        new FutureTask<>(new Tasks(node.client()).worker().handleVoid(task, _ -> {})::build);
    Thread.startVirtualThread(built);

    for (Call<?, ?> call : List.of(Call.QUEUES_PUT, Call.QUEUES_INFO, Call.SCHEDULES_PUT)) {
      node.take(call).refuse(403, RefusalCode.NO_PERMISSION);
    }

    assertThat(built.get().queueNames()).containsExactly("q");
  }

  @Test
  void buildsATaskWorkerWithoutSchedulesWhileTheyCannotBeListed() throws Exception {
    record Nothing() {}
    Task<Nothing, Void> task = TaskQueue.named("q").task("t", Nothing.class);
    node.answerAlways(Call.QUEUES_PUT, QueuesPutResponse.getDefaultInstance());

    Worker worker = new Tasks(node.client()).worker().handleVoid(task, _ -> {}).build();

    assertThat(worker.queueNames()).containsExactly("q");
    assertThat(node.take(Call.SCHEDULES_LIST).request().getQueueName()).isEqualTo("q");
  }

  @Test
  void endsWhenItsClientIsClosed() {
    Worker worker = start(worker());

    node.client().close();

    assertThatThrownBy(worker::await).isInstanceOf(QueratorException.class);
  }

  @Test
  void worksWhileTheCommonPoolIsBusy() throws Exception {
    int threads = Math.max(2, ForkJoinPool.getCommonPoolParallelism());
    for (int i = 0; i < threads; i++) {
      ForkJoinPool.commonPool()
          .execute(() -> {
            gate.acquireUninterruptibly();
            gate.release();
          });
    }

    Worker worker = startWith(worker(), items("1h", "a"));
    node.take(Call.QUEUE_COMPLETE).succeed();

    assertThat(worker.await().completed()).isEqualTo(1);
  }

  @Test
  void saysWhatIsWrongWithItsUse() {
    assertThatThrownBy(() -> worker().concurrency(0))
        .hasMessage("concurrency must be from 1 to 10000, but is 0");
    assertThatThrownBy(() -> worker().handle(Codec.bytes(), _ -> {}))
        .hasMessageContaining("two handlers");
    assertThatThrownBy(Worker.builder(node.client(), "q")::build)
        .hasMessageContaining("needs a handler");
    assertThatThrownBy(() -> Worker.builder(node.client(), List.of("a", "a")))
        .hasMessageContaining("named twice");
    assertThatThrownBy(() -> worker().handleQueue("other", Codec.bytes(), _ -> {}))
        .hasMessage("the worker has no queue 'other'; its queues are [q]");
    assertThatThrownBy(start(worker())::start).hasMessageContaining("runs once");
  }
}
