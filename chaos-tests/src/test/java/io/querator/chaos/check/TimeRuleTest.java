package io.querator.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.chaos.history.Entry;
import io.querator.chaos.history.Result;
import org.junit.jupiter.api.Test;

/// Each history has a call with a timeout of 600 ms that ends late.
class TimeRuleTest extends WrittenHistory {
  private TimeRuleTest lease(long start, long end) {
    return lease(start, end, Result.UNKNOWN, "454 request timeout");
  }

  private TimeRuleTest lease(long start, long end, Result result, String answer) {
    history.add(new Entry.Overrun(span(start, end), 2, "one", "lease", 600, result, answer));
    return this;
  }

  @Test
  void findsACallThatEndsLongAfterItsTime() {
    history.add(new Entry.Fault(span(900, 2_000), "kill-node", "n1", false));

    lease(1_000, 4_900);

    assertThat(Checker.check(history).violations())
        .extracting(Violation::text)
        .containsExactly("lease of one by client 2: it ended 3.3 s after its time");
  }

  @Test
  void tellsTheLongestOverrunThatItLetsPass() {
    lease(1_000, 3_500).lease(5_000, 5_700);

    assertThat(broken()).isEmpty();
    assertThat(Checker.check(history).overrunNanos()).isEqualTo(1_900 * MILLI);
  }

  @Test
  void findsALateCallOfANodeThatIsAlsoSlowToReportItsStatus() {
    history.add(new Entry.Standstill(span(500, 1_100), false));

    lease(1_000, 4_900);

    assertThat(broken()).containsExactly(Rule.A_CALL_ENDS_IN_TIME);
  }

  @Test
  void passesACallThatHasReachedNoNode() {
    lease(
        1_000, 4_900, Result.FAILED, "0 no answer from http://127.0.0.1:1: HTTP connect timed out");

    assertThat(broken()).isEmpty();
  }

  @Test
  void passesACallWhoseAnswerMayBeKeptBack() {
    history.add(new Entry.Fault(span(900, 2_000), "cut-clients", "n1", false));

    lease(1_000, 4_900);

    assertThat(broken()).isEmpty();
  }
}
