package io.querator.client.work;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PrefetchTest {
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
      Prefetch prefetch = new Prefetch(mailbox, itemsMax);

      for (int i = 0; i < completed; i++) {
        prefetch.countCompleted(0);
      }

      assertThat(prefetch.slots(Duration.ofMillis(millisLater).toNanos())).isEqualTo(slots);
    }
  }
}
