package io.querator.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.client.Owners.Partition;
import io.querator.client.message.QueueProduceRequest;
import java.io.IOException;
import java.net.URI;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NextKeysTest {
  private static final String KEY = "00000000-0000-4000-8000-000000000001";
  private static final String OTHER = "00000000-0000-4000-8000-000000000002";

  private long nowMillis;
  private final Owners owners = new Owners(new Endpoints(List.of(URI.create("http://a")), () -> 0));
  private final NextKeys keys = new NextKeys(owners, () -> Instant.ofEpochMilli(nowMillis));

  @Test
  void usesAnOfferOnceAndOnlyForItsQueue() {
    keys.offered("q", KEY + " 2");

    assertThat(keys.take("other")).isNotEqualTo(KEY);
    assertThat(keys.take("q")).isEqualTo(KEY);
    assertThat(keys.take("q")).isNotEqualTo(KEY);
    assertThat(keys.sending(KEY)).isEqualTo(new Partition("q", 2));
  }

  @ParameterizedTest
  @ValueSource(ints = {-1, 1})
  void dropsOffersWhenTheClockHasMoved(int direction) {
    keys.offered("q", KEY + " 2 x");

    nowMillis += direction * (NextKeys.AGE_MILLIS_MAX + 1);

    assertThat(keys.take("q")).isNotEqualTo(KEY);
  }

  @ParameterizedTest
  @ValueSource(strings = {KEY, KEY + " x", KEY + " -1", KEY + " 9999999999", "short 2 x"})
  void ignoresAMalformedOffer(String header) {
    keys.offered("q", header);

    assertThat(header).doesNotContain(keys.take("q"));
  }

  @Test
  void remembersALimitedNumberOfOffers() {
    keys.offered("old", OTHER + " 0");
    for (int i = 0; i < NextKeys.QUEUES_MAX; i++) {
      keys.offered("q" + i, new UUID(1, i) + " 0");
    }
    keys.offered("q", KEY + " 0");
    for (int i = 0; i < NextKeys.OFFERS_PER_QUEUE_MAX; i++) {
      keys.offered("q", new UUID(2, i) + " 0");
    }

    assertThat(keys.take("old")).isNotEqualTo(OTHER);
    assertThat(Stream.generate(() -> keys.take("q")).limit(100)).doesNotContain(KEY);
  }

  @Test
  void keepsAKeyForResendsAndLeavesTheCallersKeysAlone() throws IOException {
    QueueProduceRequest request = QueueProduceRequest.newBuilder().setQueueName("q").build();
    try (ScriptedNode node = new ScriptedNode();
        QueratorClient client = QueratorClient.to(node.uri())) {
      node.offersKey(KEY + " 2 x")
          .offersKey(OTHER + " 2 x")
          .isBusy(Outcome.UNKNOWN)
          .succeeds()
          .succeeds();

      client.produce(request);
      client.produce(request.toBuilder().setIdempotencyKey("mine").build());
      client.produce(request);
      client.produce(request);

      List<String> sent =
          node.received().stream()
              .map(one -> one.as(QueueProduceRequest.parser()).getIdempotencyKey())
              .toList();
      assertThat(sent).doesNotContain(OTHER);
      assertThat(sent.get(1)).isEqualTo("mine");
      assertThat(sent.get(3)).isEqualTo(sent.get(2)).isNotEqualTo(sent.get(4));
    }
  }
}
