package io.querator.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.chaos.history.Entry;
import io.querator.chaos.history.Span;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ScheduleRuleTest {
  private static final String NOON = "2026-03-28T12:00:00Z";
  private static final Entry FIRST = new Entry.Scheduled("a", NOON, 0, "id1");

  private static List<Rule> broken(Entry... history) {
    return Checker.check(List.of(history)).violations().stream().map(Violation::rule).toList();
  }

  @Test
  void acceptsOtherTimesAndOtherSchedules() {
    assertThat(
            broken(
                FIRST,
                new Entry.Scheduled("b", NOON, 0, "id2"),
                new Entry.Scheduled("a", "2026-03-28T12:00:01Z", 0, "id3")))
        .isEmpty();
  }

  /// Checks items for noon in these partitions, with a lag of ten seconds that ends `seconds` after
  /// noon.
  private static List<Rule> brokenWithPromotion(int seconds, int... partitions) {
    long startedAt = Instant.parse(NOON).minusSeconds(60).toEpochMilli();
    Span lag =
        new Span(TimeUnit.SECONDS.toNanos(50L + seconds), TimeUnit.SECONDS.toNanos(60L + seconds));
    List<Entry> history = new ArrayList<>();
    history.add(new Entry.Setup(1, 3, null, startedAt, "promote-lagging"));
    history.add(new Entry.Lag(lag, lag));
    for (int partition : partitions) {
      history.add(new Entry.Scheduled("a", NOON, partition, "id" + history.size()));
    }
    return broken(history.toArray(Entry[]::new));
  }

  @Test
  void acceptsOnlyOneRepeatOfARunThatWasSentBeforeAPromotion() {
    assertThat(brokenWithPromotion(5, 1, 1)).isEmpty();

    assertThat(brokenWithPromotion(5, 1, 1, 1)).containsExactly(Rule.A_DUE_TIME_RUNS_AT_MOST_ONCE);
    assertThat(brokenWithPromotion(-5, 1, 1)).containsExactly(Rule.A_DUE_TIME_RUNS_AT_MOST_ONCE);
    assertThat(brokenWithPromotion(45, 1, 1)).containsExactly(Rule.A_DUE_TIME_RUNS_AT_MOST_ONCE);
    assertThat(brokenWithPromotion(5, 0, 0)).containsExactly(Rule.A_DUE_TIME_RUNS_AT_MOST_ONCE);
  }

  @Test
  void findsATimeThatRanTwice() {
    assertThat(broken(FIRST, new Entry.Scheduled("a", NOON, 1, "id2")))
        .containsExactly(Rule.A_DUE_TIME_RUNS_AT_MOST_ONCE);
  }
}
