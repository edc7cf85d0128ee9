package io.querator.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.chaos.history.Entry;
import io.querator.chaos.history.Result;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A call whose response was lost may have leased items, so later items may overtake them. These
/// tests check how many overtaken items such a call explains.
final class OrderRuleTest extends WrittenHistory {
  private static final List<String> ITEMS = List.of("a", "b", "c", "d", "e");

  @Test
  void excusesNoMoreItemsThanTheCallsHaveAskedFor() {
    produced(0).overtakeTwo(10);
    history.add(unanswered(4, 5, 1));
    assertThat(broken()).containsExactly(Rule.ORDER_IS_KEPT);

    history.add(unanswered(6, 7, 1));

    assertThat(broken()).isEmpty();
  }

  @Test
  void usesUpACallWithTheItemsThatItExcuses() {
    produced(0).overtakeTwo(10).history.add(unanswered(4, 5, 2));
    assertThat(broken()).isEmpty();

    lease(20, 21, item("e", 5, 1)).lease(22, 23, item("d", 4, 1));

    assertThat(broken()).containsExactly(Rule.ORDER_IS_KEPT);
  }

  @Test
  void excusesNoItemThatWasProducedAfterTheCall() {
    history.add(unanswered(4, 5, 10));
    produced(2_100).overtakeTwo(2_200);

    assertThat(broken()).containsExactly(Rule.ORDER_IS_KEPT);
  }

  @Test
  void findsALeaseOutOfOrderOnceHiddenLeasesMustBeOver() {
    produced(0).overtakeTwo(3_100).history.add(unanswered(4, 5, 10));

    assertThat(broken()).containsExactly(Rule.ORDER_IS_KEPT);
  }

  @Test
  void findsAnItemThatIsStillOvertakenAfterItsHiddenLease() {
    produced(0).history.add(unanswered(4, 5, 10));
    lease(10, 11, item("b", 2, 1)).lease(5_000, 5_001, item("a", 1, 1));
    assertThat(broken()).isEmpty();

    lease(4_000, 4_001, item("c", 3, 1));

    assertThat(broken()).containsExactly(Rule.ORDER_IS_KEPT);
  }

  @Test
  void excusesNothingBecauseOfAFaultAlone() {
    produced(0).overtakeTwo(10);
    history.add(new Entry.Fault(span(2, 1_000), "kill-node", "n1", false));

    assertThat(broken()).containsExactly(Rule.ORDER_IS_KEPT);
  }

  @Test
  void allowsForACallThatAFaultHasHeldBack() {
    produced(0).overtakeTwo(9_100).history.add(unanswered(4, 5, 2));
    assertThat(broken()).containsExactly(Rule.ORDER_IS_KEPT);

    history.add(new Entry.Fault(span(2, 9_000), "cut-clients", "n1", false));

    assertThat(broken()).isEmpty();
  }

  @Test
  void passesALeaseOutOfOrderOnlyBesideANextThatEndedLate() {
    produced(0).overtakeTwo(2_000).emptyNext(10, 2_020);
    assertThat(broken()).containsExactly(Rule.ORDER_IS_KEPT);

    emptyNext(10, 3_020);

    assertThat(broken()).isEmpty();
  }

  /// The slow call gets "c" after its node has withdrawn a lease of "a" and "b".
  @ParameterizedTest(name = "{0} ms for a batch of {1}")
  @CsvSource({"3000, 2, true", "2999, 2, false", "3000, 1, false"})
  void excusesTheBatchOfASlowCall(long millis, int batch, boolean isAllowed) {
    long end = 10 + millis;
    produced(0).lease(end + 1, end + 2, item("a", 1, 1), item("b", 2, 1));

    history.add(
        new Entry.Lease(
            span(10, end), 3, "one", batch, 0, List.of(item("c", 3, 1)), Result.OK, null));

    assertThat(broken()).isEqualTo(isAllowed ? List.of() : List.of(Rule.ORDER_IS_KEPT));
  }

  @Test
  void passesALeaseOutOfOrderOnlyAfterAnEmptyCallOverDelayedLinks() {
    produced(0).overtakeTwo(2_100);
    history.add(new Entry.Fault(span(1_000, 5_000), "drain-node", "n1", true));
    assertThat(broken()).containsExactly(Rule.ORDER_IS_KEPT);

    emptyNext(10, 2_020);

    assertThat(broken()).isEmpty();
  }

  /// The simulation's scenario `abandon` shows this on real nodes.
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "soon after the recovery,  true,  0, 20000, 20100, true",
    "without a fault,          false, 0, 20000, 20100, false",
    "in another partition,     true,  1, 20000, 20100, false",
    "long after the recovery,  true,  0, 20000, 23100, false",
    "after more than a minute, true,  0, 70000, 70100, false"
  })
  void allowsForItemsThatAnAbandonedNextTakesAfterAnOutage(
      String when, boolean hasFault, int partition, long recovery, long skip, boolean isAllowed) {
    produce(0, 1, Result.OK, "first").rest("many", List.of("first"));
    produced(2).overtakeTwo(skip).lease(recovery, recovery + 1, item("first", 0, 1));
    if (hasFault) {
      history.add(new Entry.Fault(span(2, 1_000), "kill-node", "n1", false));
    }
    history.add(unanswered(4, 5, 2));
    assertThat(broken()).containsExactly(Rule.ORDER_IS_KEPT);

    history.add(new Entry.Next(partition, List.of(), List.of(), List.of(), unanswered(4, 5, 2)));

    assertThat(broken()).as(when).isEqualTo(isAllowed ? List.of() : List.of(Rule.ORDER_IS_KEPT));
  }

  @Test
  void countsTheLeasesThatNoUnansweredCallCanExcuse() {
    produced(0).history.add(unanswered(4, 5, 1));
    lease(10, 11, item("a", 1, 1)).lease(4_000, 4_001, item("b", 2, 1), item("c", 3, 1));

    Checker.Verdict verdict = Checker.check(history);

    assertThat(verdict.leases()).isEqualTo(3);
    assertThat(verdict.checkedLeases())
        .containsEntry(Rule.ORDER_IS_KEPT, 2L)
        .containsEntry(Rule.A_PLACE_IS_KEPT, 3L)
        .containsEntry(Rule.ATTEMPTS_ARE_COUNTED, 0L);
  }

  private OrderRuleTest produced(long at) {
    produce(at, at + 1, Result.OK, ITEMS.toArray(String[]::new)).rest("one", ITEMS);
    return this;
  }

  private OrderRuleTest overtakeTwo(long at) {
    lease(at, at + 1, item("c", 3, 1)).lease(at + 2, at + 3, item("a", 1, 1), item("b", 2, 1));
    return this;
  }

  private static Entry.Lease unanswered(long start, long end, int batch) {
    return new Entry.Lease(span(start, end), 3, "one", batch, 0, List.of(), Result.UNKNOWN, null);
  }

  private void emptyNext(long start, long end) {
    Entry.Lease lease =
        new Entry.Lease(span(start, end), 3, "one", 2, 0, List.of(), Result.OK, null);
    history.add(new Entry.Next(0, List.of(), List.of(), List.of(), lease));
  }
}
