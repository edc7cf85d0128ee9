package io.querator.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.chaos.history.Entry;
import io.querator.chaos.history.History;
import io.querator.chaos.history.Result;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the rules for `queue.extend`, `queue.release` and `queue.next`.
class WorkerCallsTest extends WrittenHistory {
  @BeforeEach
  void leaseAnItem() {
    produce(0, 1, Result.OK, "a", "b").rest("one", List.of("b")).lease(2, 3, item("a", 1, 1));
  }

  private void keep() {
    history.removeIf(Entry.Rest.class::isInstance);
    rest("one", List.of("a", "b"));
  }

  // Extend

  @Test
  void findsAnExtendedItemThatSomebodyElseGets() {
    extend(500, 501, "a", 1, false).lease(1_100, 1_200, item("a", 3, 2));
    keep();

    assertThat(broken()).containsExactly(Rule.ONE_LEASE_AT_A_TIME);
  }

  @Test
  void passesAnExtendedItemThatSomebodyElseGetsAfterwards() {
    extend(500, 501, "a", 1, false).lease(1_100, 1_505, item("a", 3, 2));
    extend(2_600, 2_601, "a", 1, true);
    keep();

    assertThat(broken()).isEmpty();
  }

  @Test
  void findsAnExtendThatDoesNotSayThatTheItemIsLost() {
    lease(1_100, 1_200, item("a", 3, 2)).extend(1_201, 1_202, "a", 1, false);
    history.set(history.size() - 1, byAnother((Entry.Extend) history.getLast()));
    keep();
    assertThat(broken()).isEmpty(); // The extending client never held the item.

    extend(1_203, 1_204, "a", 1, false);

    assertThat(broken()).containsExactly(Rule.ONLY_THE_HOLDER_COMPLETES);
  }

  private static Entry byAnother(Entry.Extend extend) {
    return new Entry.Extend(
        extend.span(),
        7,
        extend.queue(),
        0,
        extend.items(),
        extend.leaseMillis(),
        extend.lost(),
        extend.result(),
        null);
  }

  @Test
  void findsAnExtendThatWasTooLateThoughNobodyElseHasTheItem() {
    extend(900, 901, "a", 1, false).extend(2_500, 2_501, "a", 1, false);
    keep();

    assertThat(broken()).containsExactly(Rule.ONLY_THE_HOLDER_COMPLETES);
  }

  @Test
  void findsAHolderThatHasLostItsItem() {
    extend(500, 501, "a", 1, false).extend(1_400, 1_401, "a", 1, true);
    keep();

    assertThat(broken()).containsExactly(Rule.A_LEASE_LASTS);
  }

  // Release

  @Test
  void passesAReleasedItemThatIsLeasedFromItsPlaceAtTheSameAttempt() {
    lease(4, 5, item("b", 2, 1)).release(6, 7, "a", 1, 0, false).lease(8, 9, item("a", 1, 1));
    complete(10, 11, Result.OK, "a", 1);

    assertThat(broken()).isEmpty();
  }

  @Test
  void findsAReleasedItemWhoseAttemptCounts() {
    release(6, 7, "a", 1, 0, false).lease(8, 9, item("a", 1, 2));
    keep();

    assertThat(broken()).contains(Rule.ATTEMPTS_ARE_COUNTED);
  }

  @Test
  void findsAReleasedItemThatHasAnotherPlace() {
    release(6, 7, "a", 1, 0, false).lease(8, 9, item("a", 3, 1));
    keep();

    assertThat(broken()).containsExactly(Rule.A_PLACE_IS_KEPT);
  }

  @Test
  void findsAReleasedItemWhoseDelayIsNotKept() {
    release(6, 7, "a", 1, 500, false).lease(8, 400, item("a", 3, 1));
    keep();

    assertThat(broken()).containsExactly(Rule.NOTHING_IS_EARLY);
  }

  @Test
  void findsALeaseThatLivesThoughItWasNotReleased() {
    release(6, 7, "a", 1, 0, true).lease(8, 9, item("a", 1, 1));
    keep();

    assertThat(broken()).containsExactly(Rule.AN_ITEM_IS_THERE_ONCE, Rule.A_LEASE_LASTS);
  }

  @Test
  void findsAnItemThatTwoHaveAfterItsRelease() {
    release(6, 7, "a", 1, 0, false).lease(8, 9, item("a", 1, 1)).lease(10, 11, item("a", 1, 1));
    keep();

    assertThat(broken()).containsExactly(Rule.AN_ITEM_IS_THERE_ONCE);
  }

  @Test
  void findsAResentReleaseThatEndsALaterLease() {
    release(6, 7, "a", 1, 1, false).lease(8, 9, item("a", 3, 1)).release(10, 11, "a", 1, 1, true);
    keep();
    assertThat(broken()).isEmpty();

    release(12, 13, "a", 1, 1, false);

    assertThat(broken()).containsExactly(Rule.ONLY_THE_HOLDER_COMPLETES);
  }

  @Test
  void findsARetryByAFormerHolder() {
    lease(1_100, 1_200, item("a", 3, 2)).retry(1_201, 1_202, "a", 1, 0, false);
    keep();

    assertThat(broken()).containsExactly(Rule.ONLY_THE_HOLDER_COMPLETES);
  }

  @Test
  void findsALateCompleteOfADeliveryThatDidNotExpire() {
    retry(4, 5, "a", 1, 0, false).complete(1_200, 1_201, Result.OK, "a", 1);

    assertThat(broken()).containsExactly(Rule.ONLY_THE_HOLDER_COMPLETES);
  }

  @Test
  void passesALeaseThatIsLostToALateComplete() {
    lease(1_100, 1_200, item("a", 3, 2)).complete(1_201, 1_202, Result.OK, "a", 1);
    extend(1_203, 1_204, "a", 3, true);

    assertThat(broken()).isEmpty();
  }

  // Next

  @Test
  void passesWhatNextHasCompletedAndLeased() {
    next(4, 5, "a", 1, false, item("b", 2, 1));

    assertThat(broken()).isEmpty();
  }

  @Test
  void findsWhatNextHasCompletedAndIsThereAgain() {
    next(4, 5, "a", 1, false, item("b", 2, 1)).lease(2_000, 2_001, item("a", 3, 2));

    assertThat(broken()).containsExactly(Rule.COMPLETED_STAYS_COMPLETED);
  }

  @Test
  void findsWhatIsLeasedWhileNextHasLeasedIt() {
    next(4, 5, "a", 1, false, item("b", 2, 1)).lease(6, 7, item("b", 3, 2));

    assertThat(broken()).contains(Rule.ONE_LEASE_AT_A_TIME);
  }

  @Test
  void findsWhatNextHasNotCompletedAndIsGone() {
    next(4, 5, "a", 1, true);

    assertThat(broken()).containsExactly(Rule.NOTHING_IS_LOST);
  }

  @Test
  void areReadAsTheyWereWritten(@TempDir Path directory) throws IOException {
    extend(4, 5, "a", 1, true).release(6, 7, "a", 1, 9, true).next(8, 9, "a", 1, true);
    Path file = directory.resolve("history.jsonl");
    try (History written = new History(file)) {
      history.forEach(written::add);
    }

    assertThat(History.read(file)).isEqualTo(history);
  }
}
