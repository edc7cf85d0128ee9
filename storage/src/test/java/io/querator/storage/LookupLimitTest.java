package io.querator.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class LookupLimitTest {
  private static String lookUp(LookupLimit limit, Supplier<String> read) {
    return LookupLimit.asLookup(() -> limit.read("read items", read));
  }

  @Test
  void doesNotLimitOtherReads() {
    assertThat(new LookupLimit(0).read("read items", () -> "row")).isEqualTo("row");
  }

  @Test
  void admitsTheNextLookupAfterAFailedOne() {
    LookupLimit limit = new LookupLimit(1);
    var failure = new StorageException.Unavailable("the database is down", null);
    Supplier<String> failing =
        () -> {
          throw failure;
        };

    assertThatThrownBy(() -> lookUp(limit, failing)).isSameAs(failure);
    assertThat(lookUp(limit, () -> "row")).isEqualTo("row");
  }

  @Test
  void stopsWaitingWhenInterrupted() {
    Thread.currentThread().interrupt();
    try {
      assertThatThrownBy(() -> lookUp(new LookupLimit(0), () -> "row"))
          .hasMessage("cannot read items: interrupted");
    } finally {
      assertThat(Thread.interrupted()).isTrue();
    }
  }
}
