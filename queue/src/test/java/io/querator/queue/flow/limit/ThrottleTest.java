package io.querator.queue.flow.limit;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.storage.catalog.FlowLimit;
import org.junit.jupiter.api.Test;

final class ThrottleTest {
  private static final long SECOND = 1_000_000;

  @Test
  void refundsNoTokenBeyondTheBurst() {
    Throttle throttle = new Throttle(0);
    throttle.follow(new FlowLimit(0, 10, 3, false), SECOND);
    throttle.spend(SECOND);

    throttle.refund(SECOND, 2 * SECOND);

    assertThat(throttle.room()).isEqualTo(3);
  }
}
