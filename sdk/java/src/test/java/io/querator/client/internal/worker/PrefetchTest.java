package io.querator.client.internal.worker;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.client.internal.testing.FakeJob;
import io.querator.client.message.QueueLeaseItem;
import java.time.Duration;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PrefetchTest {
  @Test
  void endsWithAnItemOfATenant() {
    try (Mailbox mailbox = new Mailbox()) {
      Prefetch prefetch = new Prefetch(mailbox, 100, null, Duration.ZERO);
      IntStream.range(0, 300).forEach(_ -> prefetch.countCompleted(0));
      QueueLeaseItem leased = QueueLeaseItem.newBuilder().setTenant("acme").build();

      prefetch.add(new Held(FakeJob.newItem("q", leased), new Delivery(mailbox)));

      assertThat(prefetch.slots(Duration.ofMillis(200).toNanos())).isZero();
      assertThat(prefetch.allowsGathering()).isFalse();
    }
  }

  @Test
  void refusesAnItemNearItsLastAttemptAndThenPauses() {
    try (Mailbox mailbox = new Mailbox()) {
      Prefetch prefetch = new Prefetch(mailbox, 100, () -> 1, Duration.ZERO);
      long later = Duration.ofMillis(200).toNanos();
      IntStream.range(0, 300).forEach(_ -> prefetch.countCompleted(0));
      IntFunction<Held> inAttempt =
          number ->
              new Held(
                  FakeJob.newItem("q", QueueLeaseItem.newBuilder().setAttempts(number).build()),
                  new Delivery(mailbox));
      assertThat(prefetch.slots(later)).isEqualTo(100);

      assertThat(prefetch.refuses(inAttempt.apply(1))).isFalse();
      assertThat(prefetch.refuses(inAttempt.apply(2))).isTrue();

      assertThat(prefetch.slots(later)).isZero();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "0, 300, 200, 0",
    "100, 19, 200, 0",
    "100, 30, 200, 30",
    "100, 300, 200, 100",
    "100, 300, 400, 0"
  })
  void holdsAsManyAsHaveJustBeenCompleted(int itemsMax, int completed, int millisLater, int slots) {
    try (Mailbox mailbox = new Mailbox()) {
      Prefetch prefetch = new Prefetch(mailbox, itemsMax, null, Duration.ZERO);

      for (int i = 0; i < completed; i++) {
        prefetch.countCompleted(0);
      }

      assertThat(prefetch.slots(Duration.ofMillis(millisLater).toNanos())).isEqualTo(slots);
    }
  }
}
