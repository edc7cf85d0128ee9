package io.querator.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.chaos.history.Entry;
import io.querator.chaos.history.Result;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The checker must report each history that breaks a rule, and accept the histories that do not.
class CheckerTest extends WrittenHistory {
  // Histories that break no rule

  @Test
  void passesWhatIsCompletedOrStillThere() {
    produce(0, 1, Result.OK, "a", "b").lease(2, 3, item("a", 1, 1)).rest("one", List.of("b"));
    complete(4, 5, Result.OK, "a", 1);

    assertThat(broken()).isEmpty();
  }

  @Test
  void passesAnUnknownProduceThatIsThereOrNot() {
    produce(0, 1, Result.UNKNOWN, "a").produce(2, 3, Result.UNKNOWN, "b").rest("one", List.of("a"));

    assertThat(broken()).isEmpty();
  }

  @Test
  void passesASecondDeliveryWhenTheLeaseHasRunOut() {
    produce(0, 1, Result.OK, "a").lease(2, 3, item("a", 1, 1)).lease(900, 1_100, item("a", 2, 2));
    complete(1_200, 1_300, Result.OK, "a", 2);

    assertThat(broken()).isEmpty();
  }

  @Test
  void passesWhatIsRetriedAndGivenUp() {
    produce(0, 1, Result.OK, "m").lease(2, 3, item("m", 1, 1)).retry(4, 5, "m", 1, 0, false);
    lease(6, 7, item("m", 2, 2)).retry(8, 9, "m", 2, 0, true);
    lease("dead", 10, 11, item("m", 1, 1)).rest("dead", List.of("m"));

    assertThat(broken()).isEmpty();
  }

  @Test
  void passesAnAttemptThatAnUnknownLeaseMayHaveTaken() {
    produce(0, 1, Result.OK, "a").rest("one", List.of("a"));
    history.add(unknownLease(2, 3));
    lease(1_100, 1_200, item("a", 2, 2));

    assertThat(broken()).isEmpty();
  }

  @Test
  void passesAnAttemptOfALeaseCallThatWasAbandonedJustBeforeTheProduce() {
    history.add(unknownLease(0, 1));
    produce(20, 30, Result.OK, "a").lease(1_100, 1_200, item("a", 2, 2)).rest("one", List.of("a"));

    assertThat(broken()).isEmpty();
  }

  private static Entry unknownLease(long start, long end) {
    return new Entry.Lease(
        span(start, end), 2, "one", 1, 0, List.of(), Result.UNKNOWN, "0 no answer");
  }

  // Histories that break a rule

  @Test
  void findsWhatIsLost() {
    produce(0, 1, Result.OK, "a");

    assertThat(broken()).containsExactly(Rule.NOTHING_IS_LOST);
  }

  @Test
  void findsAnUnknownProduceThatWasSeenAndIsLost() {
    produce(0, 1, Result.UNKNOWN, "a").lease(2, 3, item("a", 1, 1));

    assertThat(broken()).containsExactly(Rule.NOTHING_IS_LOST);
  }

  @Test
  void findsWhatNobodyHasProduced() {
    rest("one", List.of("a"));

    assertThat(broken()).containsExactly(Rule.NOTHING_COMES_FROM_NOWHERE);
  }

  @Test
  void findsWhatWasRefusedAndIsThere() {
    produce(0, 1, Result.FAILED, "a").rest("one", List.of("a"));

    assertThat(broken()).containsExactly(Rule.NOTHING_COMES_FROM_NOWHERE);
  }

  @Test
  void findsCompletedItemsThatComeBack() {
    produce(0, 1, Result.OK, "a").lease(2, 3, item("a", 1, 1)).complete(4, 5, Result.OK, "a", 1);
    lease(2_000, 2_001, item("a", 2, 2));

    assertThat(broken()).containsExactly(Rule.COMPLETED_STAYS_COMPLETED);
  }

  @Test
  void findsCompletedItemsThatStay() {
    produce(0, 1, Result.OK, "a").lease(2, 3, item("a", 1, 1)).complete(4, 5, Result.OK, "a", 1);
    rest("one", List.of("a"));

    assertThat(broken()).containsExactly(Rule.COMPLETED_STAYS_COMPLETED);
  }

  @Test
  void findsAnItemThatIsThereTwice() {
    produce(0, 1, Result.OK, "a").rest("one", List.of("a", "a"));

    assertThat(broken()).containsExactly(Rule.AN_ITEM_IS_THERE_ONCE);
  }

  @Test
  void findsACopyByItsAttempts() {
    produce(0, 1, Result.OK, "a").lease(2, 3, item("a", 1, 1), item("a", 2, 1));
    rest("one", List.of("a"));

    assertThat(broken()).containsExactly(Rule.AN_ITEM_IS_THERE_ONCE);
  }

  @Test
  void findsTwoLeasesThatLive() {
    produce(0, 1, Result.OK, "a").lease(2, 3, item("a", 1, 1)).lease(4, 900, item("a", 2, 2));
    rest("one", List.of("a"));

    assertThat(broken()).containsExactly(Rule.ONE_LEASE_AT_A_TIME);
  }

  @Test
  void passesALateCompleteButNotASecondOne() {
    produce(0, 1, Result.OK, "a").lease(2, 3, item("a", 1, 1)).lease(4, 1_100, item("a", 2, 2));
    complete(1_200, 1_201, Result.OK, "a", 1);

    assertThat(broken()).isEmpty();

    complete(1_300, 1_301, Result.OK, "a", 2);

    assertThat(broken()).containsExactly(Rule.COMPLETED_STAYS_COMPLETED);
  }

  @Test
  void findsAttemptsThatNobodyHasSeen() {
    produce(0, 1, Result.OK, "a").lease(2, 3, item("a", 1, 2)).rest("one", List.of("a"));

    assertThat(broken()).containsExactly(Rule.ATTEMPTS_ARE_COUNTED);
  }

  @Test
  void findsAnAttemptThatOnlyALeaseCallOfLongAgoCouldExplain() {
    history.add(unknownLease(0, 1));
    produce(2_100, 2_110, Result.OK, "a").lease(3_200, 3_210, item("a", 2, 2));
    rest("one", List.of("a"));

    assertThat(broken()).containsExactly(Rule.ATTEMPTS_ARE_COUNTED);
  }

  @Test
  void findsADeliveredLeaseThatHasExpired() {
    produce(0, 1, Result.OK, "a", "b").rest("one", List.of("a", "b"));
    lease(2, 3, new Entry.Leased("a", "1", 1, 0, 1_000L));
    assertThat(broken()).isEmpty();

    lease(4, 5, new Entry.Leased("b", "2", 1, 0, 0L));

    assertThat(broken()).containsExactly(Rule.NO_EXPIRED_LEASE_IS_DELIVERED);
  }

  @Test
  void findsWhatIsEarly() {
    produce(0, 1, Result.OK, 500, "a").lease(2, 300, item("a", 1, 1)).rest("one", List.of("a"));

    assertThat(broken()).containsExactly(Rule.NOTHING_IS_EARLY);
  }

  @Test
  void findsWhatIsSlightlyEarly() {
    produce(0, 1, Result.OK, 500, "a").lease(2, 440, item("a", 1, 1)).rest("one", List.of("a"));

    assertThat(broken()).containsExactly(Rule.NOTHING_IS_EARLY);
  }

  @Test
  void passesWhatWasAlmostDueWhenItArrived() {
    produce(0, 430, Result.OK, 500, "a").lease(2, 440, item("a", 1, 1)).rest("one", List.of("a"));

    assertThat(broken()).isEmpty();
  }

  @Test
  void findsARetryThatIsEarly() {
    produce(0, 1, Result.OK, "a").lease(2, 3, item("a", 1, 1)).retry(4, 5, "a", 1, 800, false);
    lease(10, 20, item("a", 2, 2)).rest("one", List.of("a"));

    assertThat(broken()).containsExactly(Rule.NOTHING_IS_EARLY);
  }

  @Test
  void findsADeadItemThatNobodyHasGivenUp() {
    produce(0, 1, Result.OK, "m").lease(2, 3, item("m", 1, 1)).rest("dead", List.of("m"));

    assertThat(broken()).containsExactly(Rule.DEAD_MEANS_GIVEN_UP);
  }

  @Test
  void findsADeadItemThatLivesAgain() {
    produce(0, 1, Result.OK, "m").lease(2, 3, item("m", 1, 1)).retry(4, 5, "m", 1, 0, true);
    lease("dead", 6, 7, item("m", 1, 1)).lease(8, 1_500, item("m", 2, 2));
    rest("many", List.of("m"));

    assertThat(broken()).contains(Rule.DEAD_MEANS_GIVEN_UP);
  }

  @Test
  void findsALeaseThatIsOutOfOrder() {
    produce(0, 1, Result.OK, "a", "b").rest("one", List.of("a", "b"));
    lease(2, 3, item("b", 2, 1)).lease(4, 5, item("a", 1, 1));

    assertThat(broken()).containsExactly(Rule.ORDER_IS_KEPT);
  }

  @Test
  void findsCountersThatAreWrong() {
    history.add(new Entry.Rest("one", 0, true, 1, 0, List.of(), List.of()));

    assertThat(broken()).containsExactly(Rule.COUNTERS_ARE_EXACT);
  }

  @Test
  void findsCountersThatNobodyTells() {
    history.add(new Entry.Rest("one", 0, false, 0, 0, List.of(), List.of()));

    assertThat(broken()).containsExactly(Rule.COUNTERS_ARE_EXACT);
  }

  @Test
  void findsTwoOwnersOfAnEpoch() {
    history.add(new Entry.Owner(1, "n1", "key", "n1", 7));
    history.add(new Entry.Owner(2, "n2", "key", "n2", 7));

    assertThat(broken()).containsExactly(Rule.ONE_OWNER_PER_EPOCH);
  }

  @Test
  void findsACommitThatAPlannedMoveHasFenced() {
    history.add(new Entry.Fenced(1, "n1", 0));
    history.add(new Entry.Fault(span(1, 2), "stop-node", "n2", true));
    history.add(new Entry.Fenced(3 * MILLI, "n1", 1));

    assertThat(broken()).containsExactly(Rule.NOBODY_IS_FENCED_BY_A_PLANNED_MOVE);
  }

  @Test
  void findsACommitThatWasFencedAfterItsNodeHadLeft() {
    history.add(new Entry.Failover(span(1, 2), "n1", Entry.Failover.LEFT));
    history.add(new Entry.Failover(span(1, 2), "n2", "silent"));
    history.add(new Entry.Fenced(3 * MILLI, "n1", 1));

    assertThat(broken()).containsExactly(Rule.NOBODY_IS_FENCED_BY_A_PLANNED_MOVE);
  }

  @Test
  void passesAFencedCommitOnlyShortlyAfterItsNodeWasCutOff() {
    history.add(new Entry.Fenced(4_000 * MILLI, "n1", 0));
    history.add(new Entry.Fenced(12_000 * MILLI, "n1", 7));
    history.add(new Entry.CutOff(MILLI, "n2"));
    assertThat(broken()).containsExactly(Rule.NOBODY_IS_FENCED_BY_A_PLANNED_MOVE);

    history.add(new Entry.CutOff(MILLI, "n1"));
    assertThat(broken()).isEmpty();

    history.add(new Entry.Fenced(13_000 * MILLI, "n1", 8));
    assertThat(broken()).containsExactly(Rule.NOBODY_IS_FENCED_BY_A_PLANNED_MOVE);
  }

  @Test
  void passesALateFencedCommitOnlyOnTheNodeThatWasPaused() {
    history.add(new Entry.Fenced(4_000 * MILLI, "n1", 0));
    history.add(new Entry.Fenced(5_000 * MILLI, "n1", 1));
    history.add(new Entry.Fault(span(1, 2), "pause-node", "n2", false));
    assertThat(broken()).containsExactly(Rule.NOBODY_IS_FENCED_BY_A_PLANNED_MOVE);

    history.add(new Entry.Fault(span(1, 2), "pause-node", "n1", false));
    assertThat(broken()).isEmpty();
  }

  @Test
  void passesACommitOfANodeThatWasNotHeardOf() {
    history.add(new Entry.Failover(span(1, 2), "n1", "silent"));
    history.add(new Entry.Fenced(3 * MILLI, "n1", 1));

    assertThat(broken()).isEmpty();
  }

  @Test
  void passesACommitThatWasFencedWhenSomethingBroke() {
    history.add(new Entry.Fault(span(1, 2), "pause-node", "n1", false));
    history.add(new Entry.Fenced(3 * MILLI, "n1", 1));

    assertThat(broken()).isEmpty();
  }

  @Test
  void findsABurstThatNoOrderExplains() {
    history.add(burst(0, 1, "a"));
    history.add(burst(2, 3, "b"));
    history.add(burstLease(4, 5, "b"));

    assertThat(broken()).containsExactly(Rule.LINEARIZABLE);
  }

  @Test
  void skipsABurstWhoseLeaseOverlapsAReset() {
    history.add(new Entry.Fault(span(4, 5), "reset-mid-call", "links", false));
    history.add(burst(0, 1, "a"));
    history.add(burst(2, 3, "b"));
    history.add(burstLease(4, 5, "b"));

    assertThat(broken()).isEmpty();
    assertThat(Checker.check(history).bursts()).isZero();
  }

  @Test
  void passesABurstThatSomeOrderExplains() {
    history.add(burst(0, 3, "a"));
    history.add(burst(0, 3, "b"));
    history.add(burstLease(1, 5, "b"));
    history.add(burstLease(1, 5, "a"));

    assertThat(broken()).isEmpty();
    assertThat(Checker.check(history).bursts()).isOne();
  }

  private static Entry burst(long start, long end, String payload) {
    return new Entry.Produce(
        span(start, end), 1, "burst-1", null, List.of(payload), 0, Result.OK, null);
  }

  private static Entry burstLease(long start, long end, String payload) {
    Entry.Leased leased = item(payload, payload.charAt(0) - 'a' + 1, 1);
    return new Entry.Lease(span(start, end), 2, "burst-1", 1, 0, List.of(leased), Result.OK, null);
  }
}
