package io.querator.api.quota;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.access.AccessRecord.Quota;
import io.querator.api.quota.NamespaceQuota.Contents;
import java.time.Duration;
import java.time.Instant;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NamespaceQuotaTest {
  private Instant now = Instant.parse("2030-01-01T00:00:00Z");
  private int queues;
  private long items;

  private NamespaceQuota quota(int maxQueues, int maxItems, int maxCalls, int maxWaiting) {
    return new NamespaceQuota(
        new Quota(maxQueues, maxItems, maxCalls, maxWaiting),
        new Contents(() -> queues, () -> items),
        () -> now);
  }

  private void pass(Duration time) {
    now = now.plus(time);
  }

  /// How often something is allowed, of 100 times.
  private static int allowed(BooleanSupplier asking) {
    int count = 0;
    for (int i = 0; i < 100; i++) {
      count += asking.getAsBoolean() ? 1 : 0;
    }
    return count;
  }

  @ParameterizedTest
  @CsvSource({
    // limit, nodes, used by the others, allowed here
    "0, 3, 1000, 100",
    "30, 1, 0, 30",
    "30, 3, 0, 30",
    "30, 3, 12, 18",
    "30, 3, 25, 10",
    "30, 3, 90, 10",
    "2, 3, 0, 2",
    "2, 3, 2, 0",
  })
  void leavesCallsToTheOthersButKeepsItsShare(int limit, int nodes, int elsewhere, int here) {
    NamespaceQuota calls = quota(0, 0, limit, 0);
    NamespaceQuota waiting = quota(0, 0, 0, limit);

    calls.hear(new QuotaUse(0, elsewhere, 0), nodes);
    waiting.hear(new QuotaUse(0, 0, elsewhere), nodes);

    assertThat(allowed(calls::takesCall)).isEqualTo(here);
    assertThat(allowed(waiting::waits)).isEqualTo(here);
    assertThat(allowed(calls::waits)).isEqualTo(100);
    assertThat(allowed(waiting::takesCall)).isEqualTo(100);
  }

  @Test
  void countsTheItemsOfAllNodesTowardsTwiceTheQuota() {
    items = 5;
    NamespaceQuota quota = quota(0, 10, 0, 0);

    quota.hear(new QuotaUse(14, 0, 0), 3);
    assertThat(quota.isTwiceFull()).isFalse();
    quota.hear(new QuotaUse(15, 0, 0), 3);
    assertThat(quota.isTwiceFull()).isTrue();
  }

  @Test
  void countsCallsAnewEachSecond() {
    NamespaceQuota quota = quota(0, 0, 7, 0);

    assertThat(allowed(quota::takesCall)).isEqualTo(7);
    pass(Duration.ofMillis(999));
    assertThat(quota.takesCall()).isFalse();
    assertThat(quota.use().calls()).isZero();
    pass(Duration.ofMillis(1));
    assertThat(quota.use().calls()).isEqualTo(7);
    assertThat(allowed(quota::takesCall)).isEqualTo(7);
    pass(Duration.ofSeconds(2));
    assertThat(quota.use().calls()).isZero();
  }

  @Test
  void letsAnotherCallWaitWhenOneHasEnded() {
    NamespaceQuota quota = quota(0, 0, 0, 2);
    assertThat(allowed(quota::waits)).isEqualTo(2);

    quota.waited();

    assertThat(quota.use().waiting()).isEqualTo(1);
    assertThat(allowed(quota::waits)).isEqualTo(1);
  }

  @Test
  void takesItemsUntilThereAreTooManyOnAllNodes() {
    items = 10;
    NamespaceQuota quota = quota(0, 100, 0, 0);
    quota.hear(new QuotaUse(40, 0, 0), 3);

    assertThat(quota.takesItems(51)).isFalse();
    assertThat(quota.takesItems(45)).isTrue();
    assertThat(quota.takesItems(6)).isFalse();
    assertThat(quota.takesItems(5)).isTrue();
    assertThat(quota.takesItems(1)).isFalse();
  }

  @Test
  void takesItemsAgainOnceOthersAreCompleted() {
    items = 100;
    NamespaceQuota quota = quota(0, 100, 0, 0);
    assertThat(quota.takesItems(1)).isFalse();

    items = 97;
    pass(Duration.ofMillis(10));

    assertThat(quota.takesItems(4)).isFalse();
    assertThat(quota.takesItems(3)).isTrue();
  }

  @Test
  void takesQueuesUpToTheLimit() {
    NamespaceQuota quota = quota(2, 0, 0, 0);
    queues = 1;
    assertThat(quota.takesQueues(1)).isTrue();
    queues = 2;
    assertThat(quota.takesQueues(1)).isFalse();

    quota.limit(Quota.NONE);

    assertThat(quota.takesQueues(1)).isTrue();
  }

  @Test
  void tellsHowMuchIsUsedEverywhere() {
    queues = 3;
    items = 10;
    NamespaceQuota quota = quota(4, 100, 10, 0);
    quota.hear(new QuotaUse(15, 2, 9), 2);
    quota.takesCall();
    pass(Duration.ofSeconds(1));

    assertThat(quota.ratio(QuotaKind.QUEUES)).isEqualTo(.75);
    assertThat(quota.ratio(QuotaKind.ITEMS)).isEqualTo(.25);
    assertThat(quota.ratio(QuotaKind.CALLS)).isEqualTo(.3);
    assertThat(quota.ratio(QuotaKind.WAITING)).isZero();
  }
}
