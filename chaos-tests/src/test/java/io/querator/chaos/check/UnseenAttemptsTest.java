package io.querator.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.chaos.history.Entry;
import io.querator.chaos.history.Result;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// An item with one attempt is a dead letter after 40 s, although no client has received it.
final class UnseenAttemptsTest extends WrittenHistory {
  private static final long LONG_LEASE = 30_000;

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "a node has reported an unknown outcome, 30000, 3000,  454 perhaps done, false",
    "the client got no response,             30000, 3000,  0 no answer,      true",
    "the lease can expire first,             3000,  100,   454 perhaps done, true",
    "the call has used up much of the lease, 30000, 16000, 454 perhaps done, true"
  })
  void judgesACallOfUnknownOutcome(
      String when, long leaseMillis, long callMillis, String answer, boolean isExcused) {
    diesUnseen(leaseMillis).history.add(unknownLease(10, 10 + callMillis, answer));

    assertThat(broken()).as(when).isEqualTo(verdict(isExcused));
  }

  @ParameterizedTest(name = "{0} for {2} ms, with a lease of {1} ms")
  @CsvSource({
    "pause-mid-call, 30000, 9000,  false",
    "reset-mid-call, 30000, 9000,  false",
    "pause-node,     30000, 16000, true",
    "reset-mid-call, 30000, 16000, false",
    "pause-node,     3000,  3000,  false",
    "kill-node,      30000, 3000,  true",
    "lose-commits,   30000, 3000,  true"
  })
  void judgesAFault(String kind, long leaseMillis, long faultMillis, boolean isExcused) {
    diesUnseen(leaseMillis).history.add(new Entry.Fault(span(0, faultMillis), kind, "n1", false));

    assertThat(broken()).isEqualTo(verdict(isExcused));
  }

  @Test
  void addsUpFaultsThatOverlap() {
    diesUnseen(LONG_LEASE);
    history.add(new Entry.Fault(span(0, 9_000), "pause-node", "n1", false));
    history.add(new Entry.Fault(span(8_000, 17_000), "slow-links", "links", false));

    assertThat(broken()).isEmpty();
  }

  @Test
  void doesNotAddUpPausesThroughAReset() {
    diesUnseen(LONG_LEASE);
    history.add(new Entry.Fault(span(0, 9_000), "pause-mid-call", "n1", false));
    history.add(new Entry.Fault(span(8_000, 17_000), "reset-mid-call", "links", false));
    history.add(new Entry.Fault(span(16_000, 25_000), "pause-mid-call", "n2", false));

    assertThat(broken()).containsExactly(Rule.DEAD_MEANS_GIVEN_UP);
  }

  @ParameterizedTest(name = "a lease of {0} ms, a fault of {1} ms and {2} later unknown calls")
  @CsvSource({
    "3000,  9000, 0, false",
    "3000,  9000, 3, true",
    "3000,  3000, 3, false",
    "30000, 9000, 3, false"
  })
  void limitsWhatAFaultExcuses(long leaseMillis, long faultMillis, int calls, boolean isExcused) {
    history.add(new Entry.Queue("many", 1, leaseMillis, "dead", 4));
    history.add(new Entry.Fault(span(10, 10 + faultMillis), "kill-node", "n1", false));
    produce(0, 1, Result.OK, "m").lease(2, 3, item("m", 1, 1));
    lease("dead", 40_000, 40_001, item("m", 1, 1)).rest("dead", List.of("m"));
    history.addAll(Collections.nCopies(calls, unknownLease(50_000, 50_001, "0 no answer")));

    assertThat(broken()).isEqualTo(verdict(isExcused));
  }

  @Test
  void excusesNoMoreItemsThanACallHasAskedFor() {
    history.add(new Entry.Queue("many", 1, LONG_LEASE, "dead", 1));
    produce(0, 1, Result.OK, "m1", "m2").rest("dead", List.of("m1", "m2"));

    history.add(unknownLease(10, 20, "0 no answer"));
    assertThat(Checker.check(history).violations())
        .extracting(Violation::rule)
        .containsExactly(Rule.DEAD_MEANS_GIVEN_UP);

    history.add(unknownLease(30, 40, "0 no answer"));
    assertThat(broken()).isEmpty();
  }

  @Test
  void excusesNothingWithACallAfterTheDeath() {
    diesUnseen(LONG_LEASE).history.add(unknownLease(41_000, 42_000, "0 no answer"));

    assertThat(broken()).containsExactly(Rule.DEAD_MEANS_GIVEN_UP);
  }

  @Test
  void findsALostAttemptOfAnItemThatLives() {
    history.add(new Entry.Queue("many", 1, LONG_LEASE, "dead", 2));
    produce(0, 1, Result.OK, "m").history.add(unknownLease(10, 3_010, "454 perhaps done"));

    lease(31_000, 31_001, item("m", 2, 2)).rest("many", List.of("m"));

    assertThat(broken()).containsExactly(Rule.ATTEMPTS_ARE_COUNTED);
  }

  private UnseenAttemptsTest diesUnseen(long leaseMillis) {
    history.add(new Entry.Queue("many", 1, leaseMillis, "dead", 1));
    produce(0, 1, Result.OK, "m").lease("dead", 40_000, 40_001, item("m", 1, 1));
    rest("dead", List.of("m"));
    return this;
  }

  private static Entry unknownLease(long start, long end, String answer) {
    return new Entry.Lease(span(start, end), 2, "many", 1, 0, List.of(), Result.UNKNOWN, answer);
  }

  private static List<Rule> verdict(boolean isExcused) {
    return isExcused ? List.of() : List.of(Rule.DEAD_MEANS_GIVEN_UP);
  }
}
