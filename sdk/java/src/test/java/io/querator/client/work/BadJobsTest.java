package io.querator.client.work;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import io.querator.client.Call;
import io.querator.client.internal.steps.Attempt;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueueLeaseResponse;
import io.sentry.protocol.SentryException;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// What a worker reports about jobs that hang or fail, to Sentry and through its health probes.
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
final class BadJobsTest {
  private final SteppedNode node = new SteppedNode();
  private final SentryEvents sentry = new SentryEvents(Level.ERROR);
  private final Semaphore gate = new Semaphore(0);
  private final List<Worker> workers = new CopyOnWriteArrayList<>();

  BadJobsTest() throws IOException {}

  @AfterEach
  void close() {
    gate.release(100);
    workers.forEach(Worker::stopNow);
    node.close();
    sentry.close();
  }

  private Worker.Builder builder(Handler<String> handler) {
    return Worker.builder(node.client(), "bad")
        .handle(Codec.text(), handler)
        .concurrency(1)
        .cancelTimeout(Duration.ofMillis(200))
        .health(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
  }

  private Worker start(Worker.Builder builder) {
    workers.add(builder.build().start());
    return workers.getLast();
  }

  private void deliver(int attempt, String leaseLeft) throws Exception {
    QueueLeaseResponse.Builder answer = SteppedNode.items(leaseLeft, "a").toBuilder();
    answer.getItemsBuilder(0).setKind("ocr").setAttempts(attempt);
    node.take(Call.QUEUE_LEASE).answer(answer.build());
  }

  private void hang(Item<String> item) {
    gate.acquireUninterruptibly();
  }

  private static void fail(Item<String> item) throws IOException {
    throw new IOException("no scanner");
  }

  private static String probe(Worker worker, String name) throws IOException {
    URI uri =
        URI.create("http://127.0.0.1:" + worker.healthPort().orElseThrow() + "/health/" + name);
    HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection();
    int status = connection.getResponseCode();
    try (var body = status == 200 ? connection.getInputStream() : connection.getErrorStream()) {
      return status + " " + new String(body.readAllBytes(), UTF_8).strip();
    }
  }

  private static void awaitProbe(Worker worker, String name, String expected) {
    await().atMost(Duration.ofSeconds(30)).until(() -> probe(worker, name), expected::equals);
  }

  private SentryException reported(String text) {
    return requireNonNull(sentry.await(text).getExceptions()).getLast();
  }

  @Test
  void isDeadWhileStuckHandlersHoldAllSlots() throws Exception {
    Worker worker = start(builder(this::hang).maxRuntime(Duration.ofMillis(500)));
    deliver(1, "1h");
    node.take(Call.QUEUE_RETRY).succeed();

    awaitProbe(worker, "live", "503 stuck");
    assertThat(
            requireNonNull(reported("kind=\"ocr\" reason=MAX_RUNTIME").getStacktrace()).getFrames())
        .anyMatch(frame -> "hang".equals(frame.getFunction()));

    gate.release();
    awaitProbe(worker, "ready", "200 ok");
  }

  @Test
  void staysAliveIfAnOutageEndsTheLeasesOfItsBusyHandlers() throws Exception {
    Worker worker = start(builder(this::hang));
    deliver(1, "100ms");

    sentry.await("kind=\"ocr\" reason=LEASE_LOST");

    assertThat(probe(worker, "live")).isEqualTo("200 ok");
  }

  @Test
  void isAliveButNotReadyBeforeItsStartAndWithoutACluster() throws Exception {
    Worker worker = builder(this::hang).build();
    try (worker) {
      assertThat(probe(worker, "ready")).isEqualTo("503 starting");
      InetSocketAddress used =
          new InetSocketAddress(
              InetAddress.getLoopbackAddress(), worker.healthPort().orElseThrow());
      assertThatThrownBy(builder(this::hang).health(used)::build)
          .hasMessageContaining("cannot serve the health probes");

      worker.start();
      node.take(Call.QUEUE_LEASE).drop();

      awaitProbe(worker, "ready", "503 unreachable");
      assertThat(probe(worker, "live")).isEqualTo("200 ok");
    }
    assertThatThrownBy(() -> probe(worker, "live")).isInstanceOf(IOException.class);
  }

  @Test
  void reportsOnlyTheLastFailure() throws Exception {
    node.answerAlways(
        Call.QUEUES_INFO, QueueInfo.newBuilder().setMaxAttempts(2).setCountRetries(true).build());
    start(builder(BadJobsTest::fail));

    for (int attempt = 1; attempt <= 2; attempt++) {
      deliver(attempt, "1h");
      node.take(Call.QUEUE_RETRY).succeed();
    }

    assertThat(reported("job failed permanently: queue=bad").getValue()).isEqualTo("no scanner");
    assertThat(sentry.messages())
        .filteredOn(text -> text.contains("no scanner"))
        .singleElement()
        .asString()
        .contains("attempt=2 kind=\"ocr\"");
  }

  @Test
  void reportsEachFailureIfItMayNotReadTheQueue() throws Exception {
    start(builder(BadJobsTest::fail));
    deliver(1, "1h");
    node.take(Call.QUEUE_RETRY).succeed();

    node.take(Call.QUEUES_INFO).refuse(403, "this key may only consume");

    sentry.await("no scanner");
    assertThat(sentry.messages())
        .anyMatch(text -> text.matches("job failed, possibly for the last time.*no scanner.*"));
  }

  @Test
  void reportsTheExceptionThatEndsATasksAttemptsAndFreesItsItem() throws Exception {
    CompletableFuture<WeakReference<Attempt>> attempt = new CompletableFuture<>();
    start(
        builder(
            Handler.withMaxAttempts(
                1,
                item -> {
                  attempt.complete(new WeakReference<>(item.attempt()));
                  fail(item);
                })));

    deliver(1, "1h");
    node.take(Call.QUEUE_RETRY).succeed();

    assertThat(reported("job failed permanently: queue=bad").getType()).isEqualTo("IOException");
    await()
        .atMost(Duration.ofSeconds(30))
        .until(() -> {
          System.gc();
          return attempt.get().refersTo(null);
        });
  }
}
