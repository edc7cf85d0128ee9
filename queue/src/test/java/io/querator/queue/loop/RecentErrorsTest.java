package io.querator.queue.loop;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Test;

final class RecentErrorsTest {
  private Instant now = Instant.EPOCH;
  private final RecentErrors errors = new RecentErrors(() -> now);

  private boolean failsAfter(int seconds) {
    now = now.plusSeconds(seconds);
    return errors.areTurnsFailing();
  }

  @Test
  void remembersRepeatedFailuresLongerThanOneButNotForever() {
    errors.turnFailed("disk full");
    assertThat(failsAfter(3)).isTrue();
    assertThat(failsAfter(1)).isFalse();

    errors.turnFailed("disk full");
    assertThat(failsAfter(14)).isTrue();
    assertThat(failsAfter(1)).isFalse();
  }

  @Test
  void countsASlowCommitAsAFailureUntilAFastOneFollows() {
    errors.committed(RecentErrors.TURN_MAX.toNanos());
    assertThat(errors.areTurnsFailing()).isTrue();

    errors.committed(1_000_000);
    assertThat(errors.areTurnsFailing()).isFalse();
  }

  @Test
  void hidesTheMessageOfAnUnexpectedException() {
    errors.turnFailed(new IllegalStateException("a payload"));

    assertThat(errors.last()).contains("IllegalStateException").doesNotContain("a payload");
  }
}
