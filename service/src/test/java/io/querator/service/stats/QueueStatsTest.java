package io.querator.service.stats;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.querator.cluster.NodeId;
import io.querator.queue.AddCommand.NewItem;
import io.querator.queue.AddCommand.Produce;
import io.querator.queue.LeaseCommand.Complete;
import io.querator.queue.LeasedItem;
import io.querator.queue.Outcome.Reason;
import io.querator.queue.PendingWork;
import io.querator.queue.RetryCounts;
import io.querator.queue.model.ChainStats;
import io.querator.queue.waiting.LeaseAnswer;
import io.querator.queue.waiting.WaitingRoom;
import io.querator.service.OpenPartition;
import io.querator.service.ScriptedPeers;
import io.querator.service.ServedQueue;
import io.querator.service.TestService;
import io.querator.service.clusterstats.ClusterStats;
import io.querator.service.clusterstats.StatsPeers;
import io.querator.service.routing.PartitionReport;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.stats.RecentWork.Kind;
import io.querator.storage.Micros;
import io.querator.storage.PartitionKey;
import io.querator.storage.catalog.PartitionRecord;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class QueueStatsTest {
  private static final NodeId OTHER = new NodeId("other");
  private static final long NOW = 2_000_000_000_000_000L;

  private static PartitionReport partition(int index, long epoch, long waiting) {
    return new PartitionReport(
        index,
        epoch,
        true,
        false,
        true,
        waiting,
        1,
        0,
        RetryCounts.NONE,
        0,
        PartitionReport.NEVER,
        NOW - waiting * 1_000_000,
        null,
        false,
        false,
        ChainStats.NONE,
        PendingWork.NONE);
  }

  private static QueueStats stats(Set<Long> consumers, PartitionReport... partitions) {
    return new QueueStats("queue", List.of(partitions), 1, consumers, RecentWork.NONE);
  }

  @Test
  void countsWhatTwoNodesHaveOnce() {
    QueueStats merged =
        QueueStats.merged(
            "queue",
            List.of(
                stats(Set.of(1L, 2L), partition(0, 3, 10), partition(1, 7, 5)),
                stats(Set.of(2L, 3L), partition(1, 8, 20), partition(2, 1, 0)),
                stats(Set.of(), PartitionReport.notServed(0))));

    assertThat(merged.waiting()).isEqualTo(30);
    assertThat(merged.leased()).isEqualTo(3);
    assertThat(merged.oldestSeconds(NOW)).isEqualTo(20);
    assertThat(merged.consumers()).hasSize(3);
    assertThat(merged.partitions()).allMatch(PartitionReport::isComplete).hasSize(3);
  }

  /// Its old owner has closed it, and the next one has not opened it yet.
  @Test
  void waitsForAPartitionThatMoves() {
    try (TestService service = new TestService().started()) {
      ServedQueue queue = service.queue(2);
      PartitionSlot moving = queue.partitions().get(1);
      Deque<List<QueueStats>> answers = new ArrayDeque<>();
      answers.add(List.of());
      answers.add(List.of(stats(Set.of(), partition(1, 9, 4))));
      StatsPeers peers =
          ScriptedPeers.of(
              Map.of("others", _ -> List.of(OTHER), "stats", _ -> Optional.of(answers.remove())));
      service.produceInto(queue, 0, "a");
      moving.ownedBy(OTHER, false);

      QueueStats all = new ClusterStats(peers, service.node.clock(), Set::of).of(queue);

      assertThat(all.waiting()).isEqualTo(5);
      assertThat(answers).isEmpty();
    }
  }

  @Test
  void asksOnlyOwnersOnceForDeliverablePartitions() {
    try (TestService service = new TestService().started()) {
      ServedQueue queue = service.queue(3);
      List<Object> asked = new CopyOnWriteArrayList<>();
      StatsPeers peers =
          ScriptedPeers.of(
              Map.of(
                  "others",
                  _ -> List.of(OTHER, new NodeId("frozen")),
                  "stats",
                  arguments -> {
                    asked.add(arguments[0]);
                    // Partition 2 is moving, so no node reports it.
                    return Optional.of(List.of(stats(Set.of(), partition(1, 9, 4))));
                  }));
      service.produceInto(queue, 0, "a");
      queue.partitions().get(1).ownedBy(OTHER, true);
      queue.partitions().get(2).ownedBy(OTHER, false);

      Set<Integer> deliverable =
          new ClusterStats(peers, service.node.clock(), Set::of).supply(queue).deliverable();

      assertThat(deliverable).containsExactlyInAnyOrder(0, 1);
      assertThat(asked).containsExactly(OTHER);
    }
  }

  @Test
  void confirmsAReportedFailureWithTheOwnerUnlessTheRequestIsLate() {
    try (TestService service = new TestService().started()) {
      ServedQueue queue = service.queue(1);
      List<Object> asked = new CopyOnWriteArrayList<>();
      StatsPeers peers =
          ScriptedPeers.of(
              Map.of(
                  "stats",
                  arguments -> {
                    asked.add(arguments[0]);
                    return Optional.of(List.of(stats(Set.of(), partition(0, 9, 0))));
                  }));
      ClusterStats stats = new ClusterStats(peers, InstantSource.fixed(Instant.EPOCH), Set::of);
      PartitionSlot slot = queue.partitions().getFirst();
      slot.ownedBy(OTHER, true);
      long aSecondAgo = -1_000_000;
      assertThat(stats.failing(queue, aSecondAgo)).isEmpty();

      // The service resets the report every few seconds.
      await()
          .untilAsserted(() -> {
            asked.clear();
            slot.reportFailing(true);
            assertThat(stats.failing(queue, aSecondAgo)).containsExactly(0);
            assertThat(asked).isEmpty();

            assertThat(stats.failing(queue, 0)).isEmpty();
            assertThat(asked).containsExactly(OTHER);
          });
    }
  }

  /// An overview reads partitions only once they have changed, and misses no change.
  @Test
  void tellsAnOverviewOfEachChange() {
    try (TestService service = new TestService().started()) {
      ServedQueue queue = service.queue(2);
      service.produceInto(queue, 0, "a");
      KnownPartitions first = queue.overview(Set.of()).known();
      assertThat(first.waiting()).isEqualTo(1);
      assertThat(queue.overview(Set.of()).known()).isSameAs(first);

      service.produceInto(queue, 1, "b", "c");
      assertThat(queue.overview(Set.of()).waiting()).isEqualTo(3);
      LeaseAnswer.Leased leased = service.lease(queue, 1);
      assertThat(queue.overview(Set.of()).leased()).isEqualTo(1);
      queue
          .partitions()
          .get(leased.partition())
          .call(new Complete(List.of(leased.items().getFirst().id())), service.soon());
      assertThat(queue.overview(Set.of()).waiting()).isEqualTo(2);
      assertThat(queue.overview(Set.of()).leased()).isZero();

      queue.partitions().get(1).ownedBy(OTHER, true);
      assertThat(queue.overview(Set.of()).partitions()).hasSize(1);
    }
  }

  // What happened lately

  @Test
  void remembersFiveMinutes() {
    RecentWork work = RecentWork.NONE;
    for (int i = 1; i <= RecentWork.POINTS; i++) {
      work = work.next(i, 0, i % 2 == 0 ? 10 : 0, 0, 7);
    }

    assertThat(work.points(Kind.PRODUCED)).startsWith(1, 2, 3).endsWith(59, 60).hasSize(60);
    assertThat(work.sum(Kind.PRODUCED, 2)).isEqualTo(119);
    assertThat(work.perSecond(Kind.COMPLETED)).isEqualTo(1);
    assertThat(RecentWork.sum(List.of(work, RecentWork.NONE, work)).sum(Kind.WAITING, 1))
        .isEqualTo(14);
    for (int i = 0; i < RecentWork.POINTS; i++) {
      assertThat(work.isNone()).isFalse();
      work = work.next(0, 0, 0, 0, 0);
    }
    assertThat(work.isNone()).isTrue();
  }

  @Test
  void goesByTheTimeSinceTheFirstCompletion() {
    RecentWork work = RecentWork.NONE.next(0, 0, 20, 0, 0);
    assertThat(work.completedPerSecond()).isEqualTo(4);
    assertThat(work.next(0, 0, 0, 0, 0).completedPerSecond()).isEqualTo(2);
    assertThat(RecentWork.NONE.completedPerSecond()).isZero();
  }

  @Test
  void countsWhatPartitionsDoSinceTheyWereLastLookedAt() {
    try (TestService service = new TestService().started()) {
      ServedQueue queue = service.queue(1);
      service.produce(queue, "a", "b", "c");
      queue.countWork(new SlowStorages());
      LeaseAnswer.Leased leased = service.lease(queue, 2);
      List<LeasedItem> items = leased.items();
      PartitionSlot slot = queue.partitions().getFirst();
      slot.call(new Complete(List.of(items.getFirst().id())), service.soon());
      queue.countWork(new SlowStorages());

      RecentWork recent = queue.stats(Set.of()).recent();

      assertThat(recent.points(Kind.PRODUCED)).endsWith(3, 0);
      assertThat(recent.points(Kind.LEASED)).endsWith(0, 2);
      assertThat(recent.points(Kind.COMPLETED)).endsWith(0, 1);
      assertThat(recent.points(Kind.WAITING)).endsWith(3, 1);
      assertThat(queue.histories().minutes().points())
          .extracting(WorkHistory.Point::completed, WorkHistory.Point::waiting)
          .endsWith(tuple(0, 3), tuple(1, 1));
    }
  }

  @Test
  void tellsAgesByTheClock() {
    Instant start = Instant.parse("2026-01-01T00:00:00Z");
    AtomicReference<Instant> now = new AtomicReference<>(start);
    InstantSource clock = now::get;
    PartitionSlot slot =
        new PartitionSlot(
            "queue",
            new PartitionRecord(4, new PartitionKey(1), "memory", PartitionRecord.State.ACTIVE),
            clock,
            () -> {});
    OpenPartition.in(slot, new WaitingRoom(1), clock);
    long soon = Micros.of(start.plusSeconds(10));
    slot.call(TestService.items(null, "first"), soon);
    NewItem later = new NewItem(TestService.content("later"), Micros.of(start.plusSeconds(300)));
    slot.call(new Produce(List.of(later), Micros.of(start), null), soon);

    now.set(start.plusSeconds(200));
    PartitionReport early = requireNonNull(slot.stats(Micros.of(clock.instant()), Set.of()));
    now.set(start.plusSeconds(250));
    PartitionReport late = requireNonNull(slot.stats(Micros.of(clock.instant()), Set.of("memory")));
    WorkCounts counts = new WorkCounts();
    counts.count(List.of(slot), new SlowStorages(), Micros.of(clock.instant()));
    slot.close(Reason.SHUTDOWN).join();

    assertThat(counts.histories().minutes().points().getLast().oldestSeconds()).isEqualTo(250);
    assertThat(early.headSince()).isEqualTo(Micros.of(start));
    assertThat(early.dueSoon()).isZero();
    assertThat(late.stalled()).isTrue();
    assertThat(late.dueSoon()).isEqualTo(1);
    assertThat(late.nextDue()).isEqualTo(Micros.of(start.plusSeconds(300)));
    assertThat(List.of(late.index(), late.waiting(), late.scheduled())).containsExactly(4, 1L, 1L);
  }
}
