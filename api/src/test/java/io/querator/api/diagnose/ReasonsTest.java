package io.querator.api.diagnose;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.api.diagnose.QueueCondition.Unserved;
import io.querator.client.message.QueueReason;
import io.querator.queue.PendingWork;
import io.querator.queue.RetryCounts;
import io.querator.queue.inspect.ItemLocation;
import io.querator.queue.inspect.LeaseHolder;
import io.querator.queue.model.ChainStats;
import io.querator.service.routing.PartitionReport;
import io.querator.service.stats.QueueStats;
import io.querator.service.stats.RecentWork;
import io.querator.service.stats.RecentWork.Kind;
import io.querator.storage.catalog.QueueDefinition.Pause;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// The sentences that somebody reads at three in the morning.
class ReasonsTest {
  private static final long SECOND = 1_000_000;
  private static final long MINUTE = 60 * SECOND;
  private static final long NOW = 1_000_000 * MINUTE;

  private long waiting;
  private long leased;
  private long scheduled;
  private RetryCounts retrying = RetryCounts.NONE;
  private long nextDue = PartitionReport.NEVER;
  private boolean exact = true;
  private boolean served = true;
  private int leaseCalls;
  private RecentWork recent = RecentWork.NONE;
  private Pause pause = Pause.NONE;
  private List<LeaseHolder> holders = List.of();
  private List<Unserved> unserved = List.of();

  private Reasons reasons() {
    PartitionReport partition =
        new PartitionReport(
            2,
            1,
            served,
            false,
            exact,
            waiting,
            leased,
            scheduled,
            retrying,
            0,
            nextDue,
            NOW - 31 * MINUTE,
            null,
            false,
            false,
            ChainStats.NONE,
            PendingWork.NONE);
    QueueStats stats = new QueueStats("queue", List.of(partition), leaseCalls, Set.of(), recent);
    return new Reasons(new QueueCondition(stats, pause, holders, NOW, unserved), List.of());
  }

  /// The answer, then each reason with its code and number, and what to do.
  private void assertRead(String... lines) {
    Reasons reasons = reasons();
    assertThat(reasons.answer()).isEqualTo(lines[0]);
    assertThat(reasons.all().stream().map(ReasonsTest::read).toList())
        .containsExactlyElementsOf(List.of(lines).subList(1, lines.length));
    assertThat(reasons.all()).noneMatch(reason -> reason.getAdvice().isEmpty());
  }

  private static String read(QueueReason reason) {
    return reason.getCode() + " " + reason.getCount() + ": " + reason.getText();
  }

  private static RecentWork lately(int produced, int leased, int completed) {
    return RecentWork.of(kind ->
        new int[] {
          switch (kind) {
            case PRODUCED -> produced;
            case LEASED -> leased;
            case COMPLETED -> completed;
            case FAILED, WAITING -> 0;
          }
        });
  }

  private String stuckAdvice(String error, String... notices) {
    return WorkerReasons.stuckAdvice(reasons().queue(), List.of(error), List.of(notices))
        .orElse("");
  }

  @Test
  void suspectsStuckWorkersAfterTimeoutsOnlyIfNobodyAsksForItems() {
    waiting = 5;
    assertThat(stuckAdvice("OSError: down")).isEmpty();
    assertThat(stuckAdvice("the handler ran for more than 2 s")).contains("may be stuck");
    assertThat(stuckAdvice("the handler ran longer than 2s")).contains("may be stuck");
    recent = RecentWork.of(kind -> new int[] {kind == RecentWork.Kind.FAILED ? 1 : 0});
    assertThat(stuckAdvice("")).contains("stopped asking after failed attempts");

    leaseCalls = 1;
    assertThat(stuckAdvice("the handler ran for more than 2 s")).isEmpty();
    assertThat(stuckAdvice("", "stuck")).contains("complete nothing");
  }

  @Test
  void noItems() {
    leaseCalls = 2;
    assertRead("No item is ready, and 2 consumers wait.", "no_items 0: The queue has no items.");
    recent = lately(1_204, 0, 0);
    assertThat(recent.sum(Kind.PRODUCED, 1)).isEqualTo(1_204);
    assertRead(
        "No item is ready, and 2 consumers wait.",
        "no_items 0: The queue has no items. 1,204 came in the last five minutes, and are gone.");
  }

  @Test
  void allScheduledOrOnTheirWayToTheDeadQueue() {
    scheduled = 1_204;
    nextDue = NOW + 4 * MINUTE;
    assertRead(
        "No item is ready, and nobody waits for one.",
        "scheduled 1204: 1,204 items are scheduled; the next is due in 4 min.");
    scheduled = 1;
    nextDue = PartitionReport.NEVER;
    assertRead(
        "No item is ready, and nobody waits for one.",
        "dying 1: 1 item is dead, and on the way to the dead queue.");
  }

  @Test
  void allLeased() {
    leased = 24;
    leaseCalls = 1;
    LeaseHolder old = new LeaseHolder("gpu-2", 20, NOW - 9 * MINUTE, NOW + 61 * SECOND);
    holders = List.of(old);
    assertRead(
        "No item is ready, and 1 consumer waits.",
        "leased 24: 24 items are leased by 'gpu-2' for 9 min. Unless completed, the first comes"
            + " back in 1 min 1 s.");
    holders = List.of(old, new LeaseHolder("gpu-3", 4, NOW - MINUTE, NOW + 5 * SECOND));
    assertRead(
        "No item is ready, and 1 consumer waits.",
        "leased 24: 24 items are leased by 2 consumers, the longest by 'gpu-2' for 9 min. Unless"
            + " completed, the first comes back in 5 s.");
  }

  @Test
  void nobodyAsks() {
    waiting = 61;
    assertRead(
        "Items are ready, but no consumer asks for them.",
        "no_consumer 61: 61 items are ready, and no consumer asks for them. The first has waited"
            + " for 31 min.");
  }

  @Test
  void theLastConsumerIsGone() {
    waiting = 61;
    recent = RecentWork.of(_ -> new int[] {12, 0});
    assertThat(reasons().answer()).isEqualTo("Items are being delivered.");

    recent = RecentWork.of(_ -> new int[] {12, 0, 0});
    assertThat(reasons().answer()).isEqualTo("Items are ready, but no consumer asks for them.");
  }

  @Test
  void consumersAreBusy() {
    waiting = 61;
    holders = List.of(new LeaseHolder("gpu-2", 1, NOW - MINUTE, NOW + MINUTE));
    assertRead(
        "Items are ready, but the consumers are busy with what they have.",
        "busy 61: 61 items are ready, but nobody asks for them now: 'gpu-2' still has other"
            + " items.");
    recent = lately(0, 12, 5);
    assertRead(
        "Items are being delivered.",
        "busy 61: 61 items are ready, and consumers take them: 12 in the last minute. At the rate"
            + " of the last minutes they last for 1 min 1 s.");
  }

  @Test
  void pausedWithTheNote() {
    waiting = 61;
    pause = new Pause(true, false, "year end");
    assertRead(
        "Nothing is delivered: the queue is paused.",
        "paused 61: The queue is paused: it gives no items to consumers. The note says: year end");
    waiting = 0;
    pause = new Pause(false, true, "");
    assertRead(
        "No item is ready, and nobody waits for one.",
        "paused 0: The queue is paused for producers: it takes no new items.",
        "no_items 0: The queue has no items.");
  }

  @Test
  void partitionsAreNotServed() {
    leased = 1;
    unserved =
        List.of(
            new Unserved(3, "default", false, Duration.ofSeconds(2), "node-c"),
            new Unserved(4, "default", false, Duration.ofSeconds(1), "node-c"));
    assertThat(reasons().all())
        .extracting(ReasonsTest::read)
        .startsWith(
            "not_served 2: No node has served partitions 3 and 4 for 2 s: node-c takes over.");
  }

  @Test
  void theStorageIsAway() {
    served = false;
    unserved = List.of(new Unserved(2, "archive", true, Duration.ZERO, null));
    assertRead(
        "Nothing is delivered: the queue is not served right now.",
        "storage_away 1: Nothing comes from partition 2, because reads or writes fail in the storage 'archive'.");
  }

  @Test
  void itemsAreStillBeingCounted() {
    exact = false;
    waiting = 5;
    leaseCalls = 1;
    assertThat(reasons().all())
        .extracting(ReasonsTest::read)
        .containsExactly(
            "counting 1: The items of partition 2 are still being counted, so there may be more.",
            "busy 5: 5 items are ready, and consumers take them: 1 consumer waits. None was"
                + " completed in the last five minutes.");
  }

  // One item

  private static String item(ItemLocation where) {
    return read(ItemReason.of(Optional.of(where), 3, "dead", NOW));
  }

  @Test
  void whereAnItemIs() {
    assertThat(item(new ItemLocation.Waiting(0, 0, true)))
        .isEqualTo("waiting 0: It is the next one of partition 3.");
    assertThat(item(new ItemLocation.Waiting(1_700, 0, true)))
        .isEqualTo("waiting 1700: It waits in partition 3 behind 1,700 items.");
    assertThat(item(new ItemLocation.Waiting(20_000, 0, false)))
        .isEqualTo("waiting 20000: It waits in partition 3 behind at least 20,000 items.");
    assertThat(item(new ItemLocation.NotInMemory(Map.of())))
        .isEqualTo("waiting 0: It waits in partition 3.");
    assertThat(item(new ItemLocation.Leased("gpu-2", NOW - 9 * MINUTE, NOW + MINUTE, 3)))
        .isEqualTo(
            "leased 3: 'gpu-2' has had it for 9 min; the lease ends in 1 min. This is attempt 3.");
    assertThat(item(new ItemLocation.Scheduled(NOW + 2 * MINUTE, 4)))
        .isEqualTo(
            "scheduled 4: It is retrying: it has failed 4 times, and its next attempt is in 2 min.");
    assertThat(item(new ItemLocation.Scheduled(NOW + 3 * 60 * MINUTE, 0)))
        .isEqualTo("scheduled 0: It is scheduled, and due in 3 h.");
    assertThat(item(new ItemLocation.Dying()))
        .isEqualTo("dying 0: It is dead, and on the way to the dead queue 'dead'.");
    assertThat(item(new ItemLocation.Redriven()))
        .isEqualTo("redriven 0: It is on the way to another queue, by a redrive.");
    assertThat(read(ItemReason.of(Optional.empty(), 3, "", NOW))).startsWith("gone 0: ");
  }

  @Test
  void timesInTwoUnitsAtMost() {
    assertThat(
            List.of(
                Words.time(Duration.ofMillis(400)),
                Words.time(Duration.ofSeconds(168)),
                Words.time(Duration.ofSeconds(1_890)),
                Words.time(Duration.ofMinutes(125)),
                Words.time(Duration.ofHours(50))))
        .containsExactly("less than 1 s", "2 min 48 s", "31 min", "2 h 5 min", "2 days 2 h");
  }

  @Test
  void saysThatScheduledItemsAreRetrying() {
    scheduled = 121;
    retrying = new RetryCounts(120, 0, 0);
    nextDue = NOW + MINUTE;

    assertRead(
        "No item is ready: 120 items have failed and wait for the next attempt.",
        "retrying 120: 120 items have failed and wait for the next attempt.",
        "scheduled 121: 121 items are scheduled, including 120 retrying; the next is due in 1 min.");
  }

  @Test
  void leadsWithTheFailuresAndAsksForNoMoreWorkers() {
    waiting = 50;
    leaseCalls = 1;
    recent = RecentWork.of(kind -> new int[] {kind == RecentWork.Kind.FAILED ? 40 : 0});

    assertThat(reasons().answer()).isEqualTo("Every attempt fails.");
    assertThat(read(reasons().all().getFirst()))
        .isEqualTo("failing 40: In the last minute, 40 attempts failed and none succeeded.");
    assertThat(reasons().all()).noneMatch(reason -> reason.getAdvice().contains("Start more"));
  }
}
