package io.querator.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

final class DrainTest {
  private int seconds;

  /// Each batch takes a second, and the queue is empty after `count` batches.
  private void drain(int count, IntFunction<List<String>> batches) {
    new Drain(() -> Duration.ofSeconds(seconds).toNanos(), Duration.ofMinutes(1))
        .run(() -> seconds == count, () -> batches.apply(++seconds));
  }

  @Test
  void continuesWhileNewItemsArrive() {
    drain(500, batch -> List.of("item " + batch));

    assertThat(seconds).isEqualTo(500);
  }

  @Test
  void givesUpOnItemsThatCannotBeLeased() {
    drain(500, _ -> List.of());

    assertThat(seconds).isEqualTo(60);
  }

  @Test
  void givesUpOnAnItemThatKeepsComingBack() {
    drain(500, _ -> List.of("the same item"));

    assertThat(seconds).isEqualTo(61);
  }

  @Test
  void givesUpAfterTenMinutesDespiteNewItems() {
    drain(5_000, batch -> List.of("item " + batch));

    assertThat(seconds).isEqualTo(600);
  }
}
