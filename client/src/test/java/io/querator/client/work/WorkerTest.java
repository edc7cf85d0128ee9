package io.querator.client.work;

import static io.querator.client.work.SteppedNode.items;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.querator.client.Call;
import io.querator.client.QueratorException;
import io.querator.client.RefusalCode;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.message.QueueStatsResponse;
import io.querator.client.message.Reply;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What a real node cannot be made to do at a chosen moment. The scenarios of `sdk-tests` have the
/// rest.
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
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
  void dropsAGroupWhoseLeaseRunsOut() throws Exception {
    Worker worker = start(worker());

    node.take(Call.QUEUE_LEASE).answer(grouped(items("100ms", "wait", "a", "b")));

    assertThat(node.take(Call.QUEUE_RELEASE).succeed().getIdsList()).containsExactly("a", "b");
    worker.stop();
    assertThat(worker.await()).isEqualTo(new Summary(0, 0, 0, 0, 1));
    assertThat(begun.availablePermits()).isLessThan(2);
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

    assertThat(worker.await()).isEqualTo(Summary.NONE);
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
        .map(retry -> retry.getItems(0).getError() + " " + retry.getItems(0).getDead())
        .containsExactlyInAnyOrder("java.lang.StackOverflowError: deep false", "never true");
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

    node.take(Call.QUEUE_LEASE).refuse(400, "queue does not exist; no such queue named 'q'");
    String first = node.take(Call.QUEUE_LEASE).refuse(400, "duplicate client id; …").getClientId();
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
    assertThatThrownBy(start(worker())::start).hasMessageContaining("runs once");
  }
}
