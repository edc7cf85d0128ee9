package io.querator.client.work;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.opentelemetry.api.OpenTelemetry;
import io.querator.client.Call;
import io.querator.client.ClientSettings;
import io.querator.client.Outcome;
import io.querator.client.QueratorClient;
import io.querator.client.QueratorException;
import io.querator.client.internal.base.Telemetry;
import io.querator.client.internal.client.LongLists;
import io.querator.client.internal.client.PendingSend;
import io.querator.client.internal.client.SendBuffer;
import io.querator.client.message.QueueProduceRequest;
import io.querator.client.message.Reply;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
final class ProducerTest {
  private final SteppedNode node = new SteppedNode();
  private final Producer producer = Producer.to(node.client(), "q");

  ProducerTest() throws IOException {}

  @AfterEach
  void close() {
    node.close();
    producer.close();
  }

  /// Produces items while another call is under way, and then lets that end.
  private List<CompletableFuture<Produced>> meanwhile(Stream<NewItem> items) throws Exception {
    var _ = producer.produceAsync(NewItem.text("first"));
    SteppedNode.Asked<?> first = node.take(Call.QUEUE_PRODUCE);
    List<CompletableFuture<Produced>> answers = items.map(producer::produceAsync).toList();
    first.succeed();
    return answers;
  }

  /// Answers a call with its payloads as ids, or refuses it if one is `bad`.
  private List<String> serve() throws Exception {
    var call = node.take(Call.QUEUE_PRODUCE);
    List<String> payloads =
        call.request().getItemsList().stream().map(item -> item.getBytes().toStringUtf8()).toList();
    if (payloads.contains("bad")) {
      call.refuse(400, "a bad item");
    } else {
      call.answer(Reply.newBuilder().addAllIds(payloads).build());
    }
    return payloads;
  }

  @Test
  void tellsEachCallerOfItsOwnDuplicate() throws Exception {
    var answers =
        meanwhile(
            Stream.of("a", "a", "b").map(group -> NewItem.text("").group(group).uniqueUntilDone()));

    node.take(Call.QUEUE_PRODUCE).answer(Reply.newBuilder().addDuplicates(1).build());

    assertThat(answers)
        .extracting(answer -> answer.join().duplicate())
        .containsExactly(false, true, false);
  }

  @Test
  void gathersInOrderAndAnswersEachCaller() throws Exception {
    var answers = meanwhile(Stream.of("a", "b", "c").map(NewItem::text));

    assertThat(serve()).containsExactly("a", "b", "c");
    assertThat(answers).map(answer -> answer.join().id()).containsExactly("a", "b", "c");
  }

  @Test
  void failsOnlyTheCallerOfABadItem() throws Exception {
    var answers = meanwhile(Stream.of("a", "bad", "c").map(NewItem::text));

    assertThat(List.of(serve(), serve(), serve(), serve(), serve()))
        .hasToString("[[a, bad, c], [a], [bad, c], [bad], [c]]");
    assertThat(answers.get(0).get().id()).isEqualTo("a");
    assertThatThrownBy(answers.get(1)::get).hasRootCauseMessage("a bad item");
    assertThat(answers.get(2).get().id()).isEqualTo("c");
  }

  @Test
  void neverSendsUnderAnotherKeyWhatMayBeStored() throws Exception {
    var answers = meanwhile(Stream.of("a", "b").map(NewItem::text));

    String key = node.take(Call.QUEUE_PRODUCE).drop().getIdempotencyKey();

    assertThat(node.take(Call.QUEUE_PRODUCE).refuse(400, "no").getIdempotencyKey())
        .isNotEmpty()
        .isEqualTo(key);
    assertThatThrownBy(answers.getLast()::get).hasRootCauseMessage("no");
    assertThat(node.untaken()).isEmpty();
  }

  @Test
  void sendsAnItemWithAKeyAloneInItsTurn() throws Exception {
    meanwhile(
        Stream.of(NewItem.text("a"), NewItem.text("b").idempotencyKey("k"), NewItem.text("c")));

    assertThat(serve()).containsExactly("a");
    assertThat(node.take(Call.QUEUE_PRODUCE).succeed().getIdempotencyKey()).isEqualTo("k");
    assertThat(serve()).containsExactly("c");
  }

  @Test
  void keepsCallsWithinTheirLimits() throws Exception {
    NewItem large = NewItem.bytes(new byte[600_000]);
    meanwhile(
        Stream.concat(
            Stream.generate(() -> NewItem.text("a")).limit(1001), Stream.of(large, large)));

    assertThat(List.of(serve(), serve(), serve())).map(List::size).containsExactly(1000, 2, 1);
  }

  @Test
  void saysWhatIsStoredOfALongListAndGivesEachRequestAKeyOfItsOwn() {
    List<NewItem> items = Collections.nCopies(2500, NewItem.text("a").idempotencyKey("k"));
    List<String> keys = new ArrayList<>();
    BiFunction<List<NewItem>, String, List<Produced>> failingAtTheEnd =
        (part, key) -> {
          keys.add(key);
          if (part.size() < 1000) {
            throw new QueratorException("the queue is paused", Outcome.NOT_EXECUTED);
          }
          return Collections.nCopies(1000, new Produced(0, "id", false, false));
        };

    for (int i = 0; i < 2; i++) {
      assertThatThrownBy(() -> LongLists.produce(items, failingAtTheEnd))
          .hasMessage(
              "the first 2000 items are stored, and the next ones are not: the queue is paused")
          .isInstanceOfSatisfying(
              QueratorException.class,
              e -> {
                assertThat(e.details()).containsEntry("stored", "2000");
                assertThat(e.outcome()).isEqualTo(Outcome.UNKNOWN);
              });
    }

    assertThat(keys.subList(0, 3))
        .startsWith("k")
        .doesNotHaveDuplicates()
        .isEqualTo(keys.subList(3, 6));
    assertThat(new FakeQueue().produceAll(items)).hasSize(2500);
  }

  @Test
  void takesNoMoreThanItHasRoomFor() {
    SendBuffer buffer = new SendBuffer();
    Telemetry telemetry = new Telemetry(OpenTelemetry.noop(), node.client().settings(), "q", false);
    PendingSend pending =
        new PendingSend(
            List.of(NewItem.text("a").message()),
            "",
            telemetry.send(1),
            new CompletableFuture<>(),
            new CountDownLatch(0));
    IntStream.range(0, SendBuffer.ITEMS_MAX).forEach(_ -> buffer.add(pending, Duration.ZERO));

    assertThatThrownBy(() -> buffer.add(pending, Duration.ofMillis(1)))
        .hasMessage("item not sent; 10000 others wait to be sent");
    assertThat(buffer.take()).hasSize(1000);
    buffer.add(pending, Duration.ZERO);
  }

  @Test
  void sendsWhatWaitsWhenItIsClosedAndRefusesMore() throws Exception {
    var answers = meanwhile(Stream.of(NewItem.text("a").idempotencyKey("k"), NewItem.text("b")));

    Thread closing = Thread.ofPlatform().start(producer::close);
    serve();
    serve();
    closing.join();

    assertThat(answers.getLast()).isCompletedWithValue(new Produced(0, "b", false, false));
    assertThatThrownBy(() -> producer.produce(NewItem.text("c")))
        .hasMessage("item not sent; the producer is closed");
  }

  @Test
  void goesRoundANodeThatHangs() throws Exception {
    // Classes are loaded before any time counts.
    meanwhile(Stream.empty());
    try (SteppedNode hanging = new SteppedNode();
        QueratorClient client =
            new QueratorClient(
                ClientSettings.builder(List.of(hanging.uri(), node.uri()))
                    .requestTimeout(Duration.ofSeconds(24))
                    .answerMargin(Duration.ofMillis(100))
                    .build());
        Producer both = Producer.to(client, "q")) {
      var answer = both.produceAsync(NewItem.text("a"));

      String key = node.take(Call.QUEUE_PRODUCE).succeed().getIdempotencyKey();
      answer.get();
      Thread further =
          Thread.ofPlatform().start(() -> client.produce(QueueProduceRequest.getDefaultInstance()));
      serve();
      further.join();

      assertThat(hanging.take(Call.QUEUE_PRODUCE).request().getIdempotencyKey()).isEqualTo(key);
      assertThat(hanging.untaken()).isEmpty();
    }
  }

  @Test
  void givesUpLongBeforeTheTimeoutWhileNoNodeIsUp() throws Exception {
    try (Socket unused = new Socket()) {
      unused.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      try (QueratorClient client =
              QueratorClient.to(URI.create("http://127.0.0.1:" + unused.getLocalPort()));
          Producer nowhere = Producer.to(client, "q")) {
        List<CompletableFuture<Produced>> answers =
            Stream.of("a", "b", "c", "d", "e", "f", "g", "h")
                .map(key -> nowhere.produceAsync(NewItem.text("").idempotencyKey(key)))
                .toList();

        assertThat(answers.getLast())
            .failsWithin(Duration.ofSeconds(30))
            .withThrowableThat()
            .havingCause()
            .isInstanceOfSatisfying(
                QueratorException.class, e -> assertThat(e.isUnreachable()).isTrue());
      }
    }
  }

  @Test
  void refusesToWaitForItself() throws Exception {
    var chained =
        producer
            .produceAsync(NewItem.text("a"))
            .thenApply(_ -> producer.produce(NewItem.text("b")));

    serve();

    assertThatThrownBy(chained::get).hasMessageContaining("use produceAsync()");
  }

  @Test
  void tellsOfARepeatOnlyUnderTheCallersKey() throws Exception {
    var answers = meanwhile(Stream.of(NewItem.text("a"), NewItem.text("b").idempotencyKey("k")));

    Reply repeated = Reply.newBuilder().setRepeated(true).build();
    node.take(Call.QUEUE_PRODUCE).answer(repeated);
    node.take(Call.QUEUE_PRODUCE).answer(repeated);

    assertThat(answers).map(answer -> answer.join().repeated()).containsExactly(false, true);
  }

  @Test
  void getsPastAProxysLimitsOfRateAndSize() throws Exception {
    meanwhile(Stream.of("a", "b").map(NewItem::text));

    node.take(Call.QUEUE_PRODUCE).refuseAsProxy(429);
    node.take(Call.QUEUE_PRODUCE).refuseAsProxy(413);

    assertThat(List.of(serve(), serve())).hasToString("[[a], [b]]");
  }

  @Test
  void takesAnEmptyListButNoEmptyKey() {
    assertThat(producer.produceAll(List.of())).isEmpty();
    assertThatThrownBy(() -> NewItem.text("a").idempotencyKey(""))
        .hasMessageContaining("must not be empty");
  }

  @Test
  void sendsATimeOrADelayButNotBoth() {
    NewItem item = NewItem.text("a").delay(Duration.ofHours(1)).at(Instant.ofEpochSecond(7));

    assertThat(item.message().getEnqueueAt().getSeconds()).isEqualTo(7);
    assertThat(item.message().getDelay()).isEmpty();
    assertThat(item.delay(Duration.ofHours(1)).message().hasEnqueueAt()).isFalse();
  }
}
