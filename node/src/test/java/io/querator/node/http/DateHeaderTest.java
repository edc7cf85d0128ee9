package io.querator.node.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Test;

final class DateHeaderTest {
  private Instant now = Instant.parse("2027-09-05T23:59:59.999Z");
  private final DateHeader date = new DateHeader(() -> now);

  @Test
  void hasAFixedLengthAndFollowsTheClock() {
    assertThat(date.now().get()).isEqualTo("Sun, 05 Sep 2027 23:59:59 GMT");

    now = now.plusMillis(1);

    assertThat(date.now().get()).isEqualTo("Mon, 06 Sep 2027 00:00:00 GMT");
  }
}
