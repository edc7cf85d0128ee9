package io.querator.client.internal.worker;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class PausesTest {
  @Test
  void countsAPauseOnlyForTheResponsesThatAreReadRightAfterIt() {
    Pauses pauses = new Pauses();

    LongStream unreadMillis =
        LongStream.of(0, 500, 1000, 30_000, 30_500, 31_000)
            .map(millis -> {
              pauses.awake(MILLISECONDS.toNanos(millis));
              return NANOSECONDS.toMillis(pauses.unreadNanos());
            });

    assertThat(unreadMillis.toArray()).containsExactly(0, 0, 0, 29_000, 29_500, 0);
  }
}
