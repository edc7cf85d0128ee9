package io.querator.node.api;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;

/// How much a call may read of a queue that has millions of items. Used by one thread.
final class ReadBudget {
  private static final int ITEMS = 100_000;
  private static final Duration TIME = Duration.ofSeconds(2);

  private final InstantSource clock;
  private final Instant end;
  private int left = ITEMS;

  /// Its time begins now.
  ReadBudget(InstantSource clock) {
    this.clock = clock;
    end = clock.instant().plus(TIME);
  }

  void spend(int items) {
    left -= items;
  }

  boolean isSpent() {
    return left <= 0 || clock.instant().isAfter(end);
  }
}
