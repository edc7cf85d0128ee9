package io.querator.storage.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SubscriptionTest {
  @Test
  void anUnsetStartContinuesAnyStoredOne() {
    Subscription stored = since(Instant.parse("0001-01-01T00:00:00Z"));

    assertThat(stored.isContinuedBy(since(null))).isTrue();
    assertThat(stored.isContinuedBy(since(Instant.EPOCH))).isFalse();
    assertThat(since(Instant.EPOCH).isContinuedBy(since(null))).isTrue();
  }

  private static Subscription since(@Nullable Instant since) {
    return new Subscription(1, "audit", "audit", 2, List.of(), since, null, true);
  }
}
