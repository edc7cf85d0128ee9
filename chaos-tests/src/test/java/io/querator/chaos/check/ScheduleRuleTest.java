package io.querator.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.chaos.history.Entry;
import java.util.List;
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

  @Test
  void findsATimeThatRanTwice() {
    assertThat(broken(FIRST, new Entry.Scheduled("a", NOON, 1, "id2")))
        .containsExactly(Rule.A_DUE_TIME_RUNS_AT_MOST_ONCE);
  }
}
