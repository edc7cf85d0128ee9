package io.querator.api.diagnose;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.api.diagnose.Notice.Subject;
import io.querator.queue.PendingWork;
import io.querator.queue.RetryCounts;
import io.querator.queue.model.ChainStats;
import io.querator.service.routing.PartitionReport;
import io.querator.service.stats.QueueStats;
import io.querator.service.stats.RecentWork;
import io.querator.service.stats.RecentWork.Kind;
import io.querator.storage.catalog.QueueDefinition;
import io.querator.storage.catalog.QueueDefinition.Pause;
import io.querator.storage.catalog.QueueDefinition.RetryRule;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class NoticeTest {
  private static final long SECOND = 1_000_000;
  private static final long NOW = 36_000 * SECOND;

  private long waiting = 100;
  private long oldest = 5 * SECOND;
  private Set<Long> consumers = Set.of(1L);
  private Pause pause = Pause.NONE;
  private int notServed;
  private boolean dead;
  private long leased;
  private long retrying;
  private PartitionReport.@Nullable Flow flow;
  private final Map<Kind, int[]> recent = new EnumMap<>(Kind.class);

  /// @param at what there was in each of the sixty points
  private void lately(Kind kind, IntUnaryOperator at) {
    recent.put(kind, IntStream.range(0, RecentWork.POINTS).map(at).toArray());
  }

  private List<Notice> notices() {
    PartitionReport partition =
        new PartitionReport(
            0,
            1,
            true,
            false,
            true,
            waiting,
            leased,
            0,
            new RetryCounts(retrying, 0, 0),
            0,
            0,
            NOW - oldest,
            flow,
            false,
            false,
            ChainStats.NONE,
            PendingWork.NONE);
    QueueStats stats =
        new QueueStats(
            "queue",
            List.of(partition),
            0,
            consumers,
            RecentWork.of(kind -> recent.getOrDefault(kind, new int[0])));
    QueueDefinition definition =
        new QueueDefinition(
            "", "", Duration.ofMinutes(10), Duration.ofHours(1), 0, 1, RetryRule.NONE, pause);
    return Notice.of(
        new Subject(stats, definition, notServed, dead, NOW, false, GiveBackReports.Summary.NONE));
  }

  @Test
  void saysNothingOfAQueueThatIsWell() {
    lately(Kind.COMPLETED, _ -> 10);
    lately(Kind.WAITING, point -> point % 7);
    assertThat(notices()).isEmpty();
  }

  @Test
  void missesConsumersAfterAMinute() {
    consumers = Set.of();
    oldest = 59 * SECOND;
    assertThat(notices()).isEmpty();
    oldest = 60 * SECOND;
    assertThat(notices()).containsExactly(Notice.NO_CONSUMER);
    lately(Kind.LEASED, point -> point == 50 ? 1 : 0);
    assertThat(notices()).isEmpty();
    lately(Kind.LEASED, point -> point == 40 ? 1 : 0);
    assertThat(notices()).containsExactly(Notice.NO_CONSUMER);
    waiting = 0;
    assertThat(notices()).isEmpty();
  }

  @Test
  void isStuckWhenNothingIsCompletedForLongerThanALease() {
    oldest = 600 * SECOND;
    assertThat(notices()).isEmpty();
    oldest = 601 * SECOND;
    assertThat(notices()).containsExactly(Notice.STUCK);
    lately(Kind.COMPLETED, point -> point == 3 ? 1 : 0);
    assertThat(notices()).isEmpty();
  }

  /// Each failure takes the item to the end of the queue, so that none is old.
  @Test
  void isStuckWhenItemsOnlyFail() {
    lately(Kind.FAILED, point -> point > 30 ? 1 : 0);
    assertThat(notices()).containsExactly(Notice.FAILING);
    lately(Kind.FAILED, _ -> 1);
    assertThat(notices()).containsExactly(Notice.STUCK, Notice.FAILING);
  }

  @Test
  void growsWhenItDoesSoMinuteByMinute() {
    lately(Kind.COMPLETED, _ -> 1);
    lately(Kind.WAITING, point -> 1_000 + 3 * point + point % 5);
    assertThat(notices()).containsExactly(Notice.GROWING);
    lately(Kind.WAITING, point -> point == 35 ? 0 : 1_000 + 3 * point);
    assertThat(notices()).isEmpty();
    lately(Kind.WAITING, point -> point / 12);
    assertThat(notices()).isEmpty();
  }

  @Test
  void expectsNobodyToLeaseFromADeadOrPausedQueue() {
    consumers = Set.of();
    oldest = 3_600 * SECOND;
    lately(Kind.WAITING, point -> 10 * point);
    assertThat(notices()).containsExactly(Notice.NO_CONSUMER, Notice.GROWING);
    dead = true;
    assertThat(notices()).isEmpty();
    dead = false;
    pause = new Pause(true, false, "");
    notServed = 1;
    assertThat(notices()).containsExactly(Notice.NOT_SERVED, Notice.PAUSED);
  }

  @Test
  void failsWhenMostOfManyTriesDo() {
    lately(Kind.FAILED, point -> point == 59 ? 9 : 0);
    assertThat(notices()).isEmpty();
    lately(Kind.FAILED, _ -> 2);
    lately(Kind.COMPLETED, _ -> 2);
    assertThat(notices()).isEmpty();
    lately(Kind.COMPLETED, _ -> 1);
    assertThat(notices()).containsExactly(Notice.FAILING);
  }

  @Test
  void isLateAfterTenLeasesThoughItemsAreCompleted() {
    lately(Kind.COMPLETED, _ -> 1);
    oldest = 6_000 * SECOND;
    assertThat(notices()).isEmpty();
    oldest = 6_001 * SECOND;
    assertThat(notices()).containsExactly(Notice.LATE);
  }

  @Test
  void blamesNoWorkerForWhatLimitsOrGroupsHoldBack() {
    flow = new PartitionReport.Flow(PartitionReport.NEVER, true, 0);
    assertThat(notices()).isEmpty();

    oldest = 7_000 * SECOND;
    assertThat(notices()).containsExactly(Notice.HELD_BACK);

    consumers = Set.of();
    lately(Kind.WAITING, point -> point);
    assertThat(notices()).containsExactly(Notice.HELD_BACK);
  }

  @Test
  void seesSlowOrHangingWorkersAlthoughItemsAreHeldBack() {
    oldest = 9_000 * SECOND;
    flow = new PartitionReport.Flow(NOW - 7_000 * SECOND, false, 0);
    assertThat(notices()).containsExactly(Notice.STUCK, Notice.LATE);

    flow = new PartitionReport.Flow(PartitionReport.NEVER, true, 0);
    leased = 1;
    assertThat(notices()).containsExactly(Notice.STUCK, Notice.HELD_BACK);
  }

  @Test
  void reportsRetryingItemsLongAfterTheyFailedUnlessMostWorkSucceeds() {
    waiting = 0;
    retrying = 120;
    assertThat(notices()).containsExactly(Notice.RETRYING);

    lately(Kind.COMPLETED, _ -> 10);
    assertThat(notices()).isEmpty();
  }
}
