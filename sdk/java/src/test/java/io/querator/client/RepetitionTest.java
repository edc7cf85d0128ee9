package io.querator.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.Message;
import io.querator.client.message.QueueCompleteRequest;
import io.querator.client.message.QueueExtendRequest;
import io.querator.client.message.QueueExtendResponse;
import io.querator.client.message.QueueLeaseRequest;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.message.QueueProduceRequest;
import io.querator.client.message.QueueReleaseRequest;
import io.querator.client.message.QueueStatsRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Which calls are sent again, after what, and for how long.
@Tag("slow")
class RepetitionTest {
  private static final QueueProduceRequest PRODUCE =
      QueueProduceRequest.newBuilder().setQueueName("q").build();
  private static final QueueLeaseRequest LEASE =
      QueueLeaseRequest.newBuilder().setQueueName("q").setClientId("c").setBatchSize(1).build();
  private static final QueueCompleteRequest COMPLETE =
      QueueCompleteRequest.newBuilder().setQueueName("q").addIds("a").build();
  private static final QueueStatsRequest STATS =
      QueueStatsRequest.newBuilder().setQueueName("q").build();
  private static final Set<String> HARMFUL =
      Set.of(
          "/v1/queue.lease",
          "/v1/queue.next",
          "/v1/queue.release",
          "/v1/queue.redrive",
          "/v1/schedules.run",
          "/v1/push.put",
          "/v1/queues.delete",
          "/v1/storage/items.import",
          "/v1/namespaces.delete",
          "/v1/apikeys.create",
          "/v1/roles.delete",
          "/v1/rolebindings.delete");

  private final ScriptedNode node = new ScriptedNode();
  private final QueratorClient client = QueratorClient.to(node.uri());

  /// Of addresses at which nobody listens, nor anybody else can.
  private final List<Socket> bound = new ArrayList<>();

  RepetitionTest() throws IOException {}

  @AfterEach
  void close() throws IOException {
    client.close();
    node.close();
    for (Socket socket : bound) {
      socket.close();
    }
  }

  /// A connection, and programs that have run once: what follows has little time.
  private void warm(QueratorClient client) {
    node.succeeds();
    client.complete(COMPLETE);
  }

  @ParameterizedTest
  @MethodSource("io.querator.client.ClientMethod#all")
  void repeatsWhatWasNotExecuted(ClientMethod<?> method) {
    node.isBusy(Outcome.NOT_EXECUTED).isBusy(Outcome.NOT_EXECUTED).answers(method.answer());

    assertThat(method.run(client)).isEqualTo(method.answer());

    assertThat(node.received()).hasSize(3);
  }

  @ParameterizedTest
  @MethodSource("io.querator.client.ClientMethod#all")
  void repeatsWhatMayHaveBeenExecutedOnlyIfHarmless(ClientMethod<?> method) {
    node.isBusy(Outcome.UNKNOWN).answers(method.answer());

    if (HARMFUL.contains(method.call().path())) {
      QueratorException e = thrownBy(() -> method.run(client));

      assertThat(e.code()).isEqualTo(454);
      assertThat(e.outcome()).isEqualTo(Outcome.UNKNOWN);
      assertThat(node.received()).hasSize(1);
    } else {
      assertThat(method.run(client)).isEqualTo(method.answer());
      assertThat(node.received()).hasSize(2);
    }
  }

  @ParameterizedTest
  @MethodSource("io.querator.client.ClientMethod#all")
  void treatsALostAnswerAsAnUnknownOutcome(ClientMethod<?> method) {
    node.dropsTheConnection().answers(method.answer());

    if (HARMFUL.contains(method.call().path())) {
      QueratorException e = thrownBy(() -> method.run(client));

      assertThat(e.code()).isEqualTo(QueratorException.NO_ANSWER);
      assertThat(e.outcome()).isEqualTo(Outcome.UNKNOWN);
      assertThat(e)
          .hasCauseInstanceOf(IOException.class)
          .hasMessageContaining(node.uri().toString());
      assertThat(node.received()).hasSize(1);
    } else {
      assertThat(method.run(client)).isEqualTo(method.answer());
      assertThat(node.received()).hasSize(2);
    }
  }

  @Test
  void treatsABusyNodeThatSaysNoMoreAsAnUnknownOutcome() {
    node.refuses(454, "try again");

    QueratorException e = thrownBy(() -> client.lease(LEASE));

    assertThat(e.outcome()).isEqualTo(Outcome.UNKNOWN);
    assertThat(node.received()).hasSize(1);
  }

  @Test
  void repeatsAProduceUnderTheSameKeyWithTheTimeThatRemains() {
    node.isBusy(Outcome.UNKNOWN).dropsTheConnection().isBusy(Outcome.NOT_EXECUTED).succeeds();

    client.produce(PRODUCE, Duration.ofSeconds(30));

    QueueProduceRequest first = received(0, PRODUCE);
    assertThat(first.getIdempotencyKey()).isNotEmpty();
    assertThat(first.getRequestTimeout()).isEqualTo("30s");
    assertThat(node.received()).hasSize(4);
    for (int i = 1; i < 4; i++) {
      QueueProduceRequest repeat = received(i, PRODUCE);
      assertThat(repeat.toBuilder().setRequestTimeout("30s").build()).isEqualTo(first);
      assertThat(GoDuration.parse(repeat.getRequestTimeout()))
          .isBetween(Duration.ofSeconds(1), Duration.ofSeconds(30).minusMillis(10));
    }
  }

  @Test
  void repeatsAProduceWithoutKeyOnlyIfItWasNotExecuted() {
    ClientSettings settings = ClientSettings.builder(List.of(node.uri())).keys(false).build();
    try (QueratorClient keyless = new QueratorClient(settings)) {
      node.isBusy(Outcome.NOT_EXECUTED).isBusy(Outcome.UNKNOWN);

      QueratorException e = thrownBy(() -> keyless.produce(PRODUCE));

      assertThat(e.outcome()).isEqualTo(Outcome.UNKNOWN);
      assertThat(node.received()).hasSize(2);
    }
  }

  @Test
  void repeatsLeaseAndCompleteWithTheTimeThatRemains() {
    node.isBusy(Outcome.NOT_EXECUTED).answers(QueueLeaseResponse.getDefaultInstance());
    node.isBusy(Outcome.NOT_EXECUTED).succeeds();

    client.lease(LEASE, Duration.ofSeconds(30));
    client.complete(COMPLETE, Duration.ofSeconds(30));

    assertThat(received(0, LEASE).getRequestTimeout()).isEqualTo("30s");
    assertThat(GoDuration.parse(received(1, LEASE).getRequestTimeout()))
        .isBetween(Duration.ofSeconds(1), Duration.ofSeconds(30).minusMillis(10));
    assertThat(received(2, COMPLETE).getRequestTimeout()).isEqualTo("30s");
    assertThat(GoDuration.parse(received(3, COMPLETE).getRequestTimeout()))
        .isBetween(Duration.ofSeconds(1), Duration.ofSeconds(30).minusMillis(10));
  }

  @Test
  void repeatsExtendAndReleaseWithinTheTimeOfTheRequest() {
    QueueExtendRequest extend =
        QueueExtendRequest.newBuilder().setQueueName("q").addIds("a").build();
    QueueReleaseRequest release =
        QueueReleaseRequest.newBuilder().setQueueName("q").addIds("a").build();
    node.isBusy(Outcome.NOT_EXECUTED).answers(QueueExtendResponse.getDefaultInstance());
    node.isBusy(Outcome.NOT_EXECUTED).succeeds().isBusy(Outcome.NOT_EXECUTED).succeeds();

    client.extend(extend.toBuilder().setRequestTimeout("20s").build());
    client.release(release.toBuilder().setRequestTimeout("20s").build());
    client.release(release);

    assertThat(received(0, extend).getRequestTimeout()).isEqualTo("20s");
    assertThat(GoDuration.parse(received(1, extend).getRequestTimeout()))
        .isBetween(Duration.ofSeconds(1), Duration.ofSeconds(20).minusMillis(10));
    assertThat(received(2, release).getRequestTimeout()).isEqualTo("20s");
    assertThat(GoDuration.parse(received(3, release).getRequestTimeout()))
        .isBetween(Duration.ofSeconds(1), Duration.ofSeconds(20).minusMillis(10));
    assertThat(received(5, release)).isEqualTo(release);
  }

  @Test
  void doesNotBelieveARefusalAfterAnUnknownOutcome() {
    node.isBusy(Outcome.UNKNOWN).refuses(400, "invalid storage id; 'a' does not exist");

    QueratorException e = thrownBy(() -> client.complete(COMPLETE));

    assertThat(e.code()).isEqualTo(400);
    assertThat(e.outcome()).isEqualTo(Outcome.UNKNOWN);
  }

  @Test
  void remembersAnUnknownOutcomeUntilTheTimeIsOver() {
    warm(client);
    node.isBusy(Outcome.UNKNOWN);
    for (int i = 0; i < 1000; i++) {
      node.isBusy(Outcome.NOT_EXECUTED);
    }

    QueratorException e = thrownBy(() -> client.produce(PRODUCE, Duration.ofSeconds(1)));

    assertThat(e.code()).isEqualTo(454);
    assertThat(e.outcome()).isEqualTo(Outcome.UNKNOWN);
  }

  @Test
  @Timeout(30)
  void givesUpWhenTheTimeIsOver() {
    warm(client);
    for (int i = 0; i < 1000; i++) {
      node.isBusy(Outcome.NOT_EXECUTED);
    }

    QueratorException e = thrownBy(() -> client.lease(LEASE, Duration.ofSeconds(1)));

    assertThat(e).hasMessage("try again");
    assertThat(e.outcome()).isEqualTo(Outcome.NOT_EXECUTED);
    List<ScriptedNode.Received> leases = node.received().subList(1, node.received().size());
    assertThat(leases).hasSizeBetween(2, 60);
    assertThat(leases)
        .allSatisfy(received -> {
          QueueLeaseRequest request = received.as(QueueLeaseRequest.parser());
          assertThat(GoDuration.parse(request.getRequestTimeout()))
              .isGreaterThan(Limits.REQUEST_TIMEOUT_MIN_EXCLUSIVE);
        });
  }

  @Test
  @Timeout(30)
  void waitsForTheRequestsTimeoutAndTheMarginAndNoLonger() {
    ClientSettings settings =
        ClientSettings.builder(List.of(node.uri())).answerMargin(Duration.ofMillis(500)).build();
    try (QueratorClient hasty = new QueratorClient(settings)) {
      warm(hasty);
      node.neverAnswers();
      long start = System.nanoTime();

      QueratorException e = thrownBy(() -> hasty.complete(COMPLETE, Duration.ofMillis(500)));

      Duration waited = Duration.ofNanos(System.nanoTime() - start);
      assertThat(waited).isGreaterThanOrEqualTo(Duration.ofMillis(990));
      assertThat(e.code()).isEqualTo(QueratorException.NO_ANSWER);
      assertThat(e.outcome()).isEqualTo(Outcome.UNKNOWN);
      assertThat(e).hasMessageContaining("no answer from").hasMessageContaining("within");
      assertThat(node.received()).hasSize(2);
    }
  }

  @Test
  void waitsForTheTimeoutOfACall() {
    warm(client);
    node.neverAnswers();

    QueratorException e =
        thrownBy(() -> client.call(Call.QUEUE_STATS, STATS, Duration.ofSeconds(1)));

    assertThat(e.outcome()).isEqualTo(Outcome.UNKNOWN);
    assertThat(node.received()).hasSize(2);
  }

  @Test
  void repeatsWhileTheServiceIsShuttingDown() {
    node.refuses(453, "service is shutting down", Map.of("reason", "stopping"))
        .answers(QueueLeaseResponse.newBuilder().setPartition(3).build());

    assertThat(client.lease(LEASE).getPartition()).isEqualTo(3);
  }

  @Test
  void doesNotRepeatWhileAQueueIsShuttingDown() {
    node.refuses(453, "queue is shutting down", Map.of("reason", "deleted"));

    assertThat(thrownBy(() -> client.lease(LEASE)).code()).isEqualTo(453);

    assertThat(node.received()).hasSize(1);
  }

  @ParameterizedTest
  @EnumSource(
      value = Call.Repetition.class,
      names = {"HARMLESS", "HARMFUL"})
  void takesTheAnswerOfAGatewayForAnUnknownOutcome(Call.Repetition repetition) {
    node.answers(503, "text/html", "no node").answers(QueueLeaseResponse.getDefaultInstance());

    if (repetition == Call.Repetition.HARMLESS) {
      client.stats(STATS);
    } else {
      QueratorException e = thrownBy(() -> client.lease(LEASE));
      assertThat(e.code()).isEqualTo(503);
      assertThat(e.outcome()).isEqualTo(Outcome.UNKNOWN);
    }
  }

  @Test
  void goesRoundANodeThatIsNotThere() throws IOException {
    ClientSettings settings = ClientSettings.of(nowhere(), node.uri(), nowhere());
    try (QueratorClient spread = new QueratorClient(settings)) {
      for (int i = 0; i < 6; i++) {
        node.answers(QueueLeaseResponse.getDefaultInstance());
        spread.lease(LEASE);
      }
    }

    assertThat(node.received()).hasSize(6);
  }

  @Test
  void spreadsCallsOverTheNodes() throws IOException {
    try (ScriptedNode other = new ScriptedNode();
        QueratorClient spread = QueratorClient.to(node.uri(), other.uri())) {
      for (int i = 0; i < 3; i++) {
        node.succeeds();
        other.succeeds();
        spread.complete(COMPLETE);
        spread.complete(COMPLETE);
      }

      assertThat(node.received()).hasSize(3);
      assertThat(other.received()).hasSize(3);
    }
  }

  @Test
  void asksAnotherNodeWhenOneIsBusy() throws IOException {
    try (ScriptedNode other = new ScriptedNode();
        QueratorClient spread = QueratorClient.to(node.uri(), other.uri())) {
      node.isBusy(Outcome.NOT_EXECUTED);
      other.succeeds();

      spread.complete(COMPLETE);

      assertThat(node.received()).hasSize(1);
      assertThat(other.received()).hasSize(1);
    }
  }

  @Test
  void isCertainThatNothingWasExecutedWhereNoNodeIs() throws IOException {
    try (QueratorClient lost = QueratorClient.to(nowhere(), nowhere())) {
      QueratorException e = thrownBy(() -> lost.lease(LEASE, Duration.ofMillis(200)));

      assertThat(e.code()).isEqualTo(QueratorException.NO_ANSWER);
      assertThat(e.outcome()).isEqualTo(Outcome.NOT_EXECUTED);
      assertThat(e.details()).isEqualTo(Map.of());
      assertThat(e).hasMessageStartingWith("no answer from http://127.0.0.1:");
    }
  }

  @Test
  void declaresEachCallThatIsHarmful() {
    Set<String> harmful =
        Call.all().stream()
            .filter(call -> call.repetition() == Call.Repetition.HARMFUL)
            .map(Call::path)
            .collect(Collectors.toUnmodifiableSet());

    assertThat(harmful).isEqualTo(HARMFUL);
  }

  private URI nowhere() throws IOException {
    Socket socket = new Socket();
    bound.add(socket);
    socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    return URI.create("http://127.0.0.1:" + socket.getLocalPort());
  }

  @SuppressWarnings("unchecked")
  private <M extends Message> M received(int index, M like) {
    return (M) node.received().get(index).as(like.getParserForType());
  }

  private static QueratorException thrownBy(ThrowingCallable call) {
    return catchThrowableOfType(QueratorException.class, call);
  }

  @Test
  void asksForATimeoutThatNodesTakeAfterAPauseThatOverran() {
    node.isBusy(Outcome.NOT_EXECUTED).succeeds();
    Duration minute = Duration.ofMinutes(1);
    // the first look after the refusal finds time for a pause; at the next, 5 ms are left
    AtomicInteger looks = new AtomicInteger();
    LongSupplier clock =
        () ->
            node.received().isEmpty() || looks.incrementAndGet() == 1
                ? 0
                : minute.minusMillis(5).toNanos();

    try (Dispatcher dispatcher = new Dispatcher(client.settings(), clock)) {
      dispatcher.call(
          Call.QUEUE_COMPLETE,
          new Dispatcher.Time(minute, minute),
          COMPLETE,
          (request, left) ->
              request.toBuilder().setRequestTimeout(GoDuration.format(left)).build());
    }

    assertThat(node.received().getLast().as(QueueCompleteRequest.parser()).getRequestTimeout())
        .isEqualTo("20ms");
  }
}
