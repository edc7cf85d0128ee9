package io.querator.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.LeaseCommand.Complete;
import io.querator.queue.LeaseCommand.GiveBack;
import io.querator.queue.Outcome.Done;
import io.querator.queue.RemovalCommand.Clear;
import io.querator.queue.loop.Mailbox;
import io.querator.queue.loop.PartitionLoop;
import io.querator.queue.loop.Submission;
import io.querator.queue.waiting.LeaseAnswer;
import io.querator.queue.waiting.Waiter;
import io.querator.storage.Faults.CommitFault;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// What no client was told of keeps its place, and the attempt does not count.
final class TakeBackTest {
  private static final Duration LONG = Duration.ofMinutes(10);
  private static final QueueSettings SETTINGS = new QueueSettings(LONG, Duration.ofHours(1), 1, "");

  private static LoopHarness partition() {
    return new LoopHarness(SETTINGS, PartitionLimits.DEFAULT, 1_000);
  }

  /// Leases `batch` items to a client that goes while its lease is written.
  private static void leaseAndHangUp(LoopHarness partition, int batch) {
    Waiter gone = partition.wait("gone", batch);
    partition.duringCommit = () -> partition.room.abandon(gone);
    partition.loop.step();
    partition.duringCommit = () -> {};
    assertThat(gone.answer().join()).isEqualTo(new LeaseAnswer.Unknown());
  }

  private static void assertInOrder(LoopHarness partition, String... payloads) {
    List<LeasedItem> items = partition.lease(payloads.length + 1);
    assertThat(items).extracting(LoopHarness::payload).containsExactly(payloads);
    assertThat(items).extracting(LeasedItem::attempts).containsOnly(1);
  }

  @Test
  void comesBeforeWhatWaitedBehindIt() {
    LoopHarness partition = partition();
    partition.produce("a", "b", "c");

    leaseAndHangUp(partition, 2);
    partition.settle();

    assertThat(partition.loop.stats().leased()).isZero();
    assertThat(partition.loop.stats().total()).isEqualTo(3);
    assertInOrder(partition, "a", "b", "c");
  }

  @Test
  void comesBeforeWhatWaitsWhenAnotherNodeGivesItBack() {
    LoopHarness partition = partition();
    partition.produce("a", "b", "c");
    List<ItemId> ids = partition.lease(2).stream().map(LeasedItem::id).toList();

    partition.call(partition.giveBack(ids));
    partition.settle();

    assertInOrder(partition, "a", "b", "c");
  }

  /// The item has the same id under its next lease.
  @Test
  void endsNoLaterLeaseWhenItIsGivenBackTwice() {
    LoopHarness partition = partition();
    partition.produce("a");
    LeasedItem first = partition.lease(1).getFirst();
    GiveBack giveBack = partition.giveBack(List.of(first.id()));
    assertThat(partition.call(giveBack)).isEqualTo(new Done<>(true));
    LeasedItem second = partition.lease(1).getFirst();

    assertThat(partition.call(giveBack)).isEqualTo(new Done<>(false));

    assertThat(second.deadline()).isEqualTo(first.deadline());
    assertThat(second.id()).isEqualTo(first.id());
    assertThat(partition.call(new Complete(List.of(second.id())))).isEqualTo(new Done<>(List.of()));
  }

  @ParameterizedTest
  @EnumSource(
      value = CommitFault.class,
      names = {"NOT_COMMITTED", "UNAVAILABLE", "UNAVAILABLE_COMMITTED", "UNAVAILABLE_LATE"})
  void waitsForNoLeaseOfATurnThatFailed(CommitFault fault) {
    LoopHarness partition = partition();
    partition.produce("a", "b");
    Waiter waiter = partition.wait("waits on", 1);

    partition.nextCommit = fault;
    partition.loop.step();
    partition.advance(Duration.ofSeconds(1));
    partition.settle();

    assertThat(LoopHarness.items(waiter)).extracting(LoopHarness::payload).containsExactly("a");
    assertThat(LoopHarness.items(waiter)).extracting(LeasedItem::attempts).containsExactly(1);
    assertInOrder(partition, "b");
  }

  @ParameterizedTest
  @EnumSource(
      value = CommitFault.class,
      names = {"NOT_COMMITTED", "UNAVAILABLE", "UNAVAILABLE_COMMITTED", "UNAVAILABLE_LATE"})
  void isTakenBackAgainIfThatWasNotWritten(CommitFault fault) {
    LoopHarness partition = partition();
    partition.produce("a", "b");
    List<ItemId> ids = partition.lease(1).stream().map(LeasedItem::id).toList();

    partition.nextCommit = fault;
    partition.call(partition.giveBack(ids));
    partition.advance(Duration.ofSeconds(1));

    assertInOrder(partition, "a", "b");
  }

  @Test
  void isInItsPlaceForTheNextOwner() {
    LoopHarness partition = partition();
    partition.produce("a", "b");

    leaseAndHangUp(partition, 1);
    partition.handOver();

    assertThat(partition.loop.stats().leased()).isZero();
    assertInOrder(partition, "a", "b");
  }

  @Test
  void isInItsPlaceForTheNextOwnerAfterTheHandoverTimeout() {
    LoopHarness partition = partition();
    partition.produce("a", "b");

    leaseAndHangUp(partition, 1);
    partition.loop.stopAfter(Duration.ZERO);
    partition.handOver();

    assertThat(partition.loop.stats().leased()).isZero();
    assertInOrder(partition, "a", "b");
  }

  @Test
  void isGivenBackToAnOwnerWithAnotherClock() {
    LoopHarness partition = partition();
    partition.produce("a", "b");
    Waiter waiter = partition.wait("on another node", 1);
    partition.settle();
    GiveBack lease = GiveBack.of((LeaseAnswer.Leased) waiter.answer().join());
    partition.databaseLead = Duration.ofMillis(3);
    partition.restart();

    assertThat(partition.call(lease)).isEqualTo(new Done<>(true));

    assertInOrder(partition, "a", "b");
  }

  @Test
  void isRecognizedByItsDeadlineIfANodeOfThePreviousReleaseGivesItBack() {
    LoopHarness partition = partition();
    partition.produce("a", "b");
    LeasedItem item = partition.lease(1).getFirst();
    List<ItemId> ids = List.of(item.id());

    assertThat(partition.call(new GiveBack(ids, GiveBack.UNNAMED, item.deadline() - 1)))
        .isEqualTo(new Done<>(false));
    partition.call(new GiveBack(ids, GiveBack.UNNAMED, item.deadline()));

    assertInOrder(partition, "a", "b");
  }

  @Test
  void isRecognizedAfterItsOwnerHasStoredItAgain() {
    LoopHarness partition = partition();
    partition.produce("a", "b");
    List<ItemId> ids = partition.lease(2).stream().map(LeasedItem::id).toList();
    GiveBack lease = partition.giveBack(ids);
    partition.call(new LeaseCommand.Release(ids.subList(0, 1), 0));

    assertThat(partition.call(lease)).isEqualTo(new Done<>(true));

    assertInOrder(partition, "a", "b");
  }

  @Test
  void isLeftToTheNextOwnerByALoopThatWasFenced() {
    LoopHarness partition = partition();
    partition.produce("delivered", "a", "b");
    partition.lease(1);
    leaseAndHangUp(partition, 1);
    PartitionLoop fenced = partition.loop;
    partition.takeOver(SETTINGS);

    fenced.step();
    assertThat(fenced.isClosed()).isTrue();
    fenced.undelivered().forEach(partition::call);

    assertThat(partition.loop.stats().leased()).isEqualTo(1);
    assertInOrder(partition, "a", "b");
  }

  @Test
  void isLeftToTheNextOwnerIfTheOutcomeOfItsCommitIsUnknown() {
    LoopHarness partition = partition();
    partition.produce("a", "b");
    Waiter waiter = partition.wait("gone", 1);
    partition.nextCommit = CommitFault.UNAVAILABLE_COMMITTED;
    partition.loop.step();
    partition.room.abandon(waiter);
    PartitionLoop failed = partition.loop;
    partition.restart();
    assertThat(partition.loop.stats().leased()).isEqualTo(1);

    failed.undelivered().forEach(partition::call);

    assertInOrder(partition, "a", "b");
  }

  /// The replaced owner knows the item under an earlier lease.
  @Test
  void isNotReportedAsEndedByAnOwnerThatWasReplaced() {
    LoopHarness partition = partition();
    partition.produce("a");
    List<ItemId> ids = List.of(partition.lease(1).getFirst().id());
    PartitionLoop replaced = partition.loop;
    Mailbox itsMailbox = partition.mailbox;
    partition.takeOver(SETTINGS);
    partition.call(partition.giveBack(ids));
    partition.lease(1);

    Submission<Boolean> giveBack = new Submission<>(partition.giveBack(ids), Long.MAX_VALUE);
    itsMailbox.offer(giveBack);
    replaced.step();

    assertThat(giveBack.outcome.join()).isEqualTo(new Outcome.NotExecuted<>(Outcome.Reason.MOVED));
  }

  @Test
  void isNotDeliveredIfItRanOutDuringItsCommit() {
    LoopHarness partition = partition();
    partition.produce("a", "b");
    Waiter waiter = partition.wait("patient", 1);

    partition.duringCommit = () -> partition.clock.advance(LONG.plusSeconds(1));
    partition.loop.step();
    partition.duringCommit = () -> {};
    partition.settle();

    assertThat(waiter.answer().join()).isEqualTo(new LeaseAnswer.RanOut());
    assertInOrder(partition, "a", "b");
  }

  @Test
  void isDeliveredIfTheCallerAskedForZeroSeconds() {
    LoopHarness partition = partition();
    partition.produce("a");

    assertInOrder(partition.lease(1, Duration.ZERO), "a");
  }

  @Test
  void isNotTakenForGarbageBelowALowWaterMark() {
    LoopHarness partition = partition();
    partition.produce("a", "b", "c", "d");
    ItemId first = partition.lease(1).getFirst().id();
    List<ItemId> others = partition.lease(2).stream().map(LeasedItem::id).toList();
    partition.advance(Duration.ofSeconds(20));
    partition.call(new Complete(others.subList(0, 1)));
    partition.advance(Duration.ofSeconds(20));
    partition.call(new Complete(others.subList(1, 2)));

    partition.call(partition.giveBack(List.of(first)));
    partition.restart();
    partition.advance(Duration.ofMinutes(2));

    assertInOrder(partition, "a", "d");
  }

  @Test
  void outlivesAClearAtTheTail() {
    LoopHarness partition = partition();
    partition.produce("a", "b");
    ItemId leased = partition.lease(1).getFirst().id();
    partition.call(new Clear(true, false, false));
    partition.produce("c");

    partition.call(partition.giveBack(List.of(leased)));
    partition.restart();
    partition.advance(Duration.ofMinutes(2));

    assertInOrder(partition, "c", "a");
  }

  @Test
  void expiresInItsPlace() {
    LoopHarness partition = partition();
    partition.produce("a");
    partition.advance(Duration.ofMinutes(55));
    partition.produce("b");
    ItemId leased = partition.lease(1).getFirst().id();
    partition.advance(Duration.ofMinutes(6));
    assertThat(partition.loop.stats().total()).as("not while it is leased").isEqualTo(2);

    partition.call(partition.giveBack(List.of(leased)));
    partition.settle();

    assertThat(partition.loop.stats().total()).isEqualTo(1);
    assertInOrder(partition, "b");
  }

  @Test
  void findsItsPlaceInASmallWindow() {
    PartitionLimits small = LoopHarness.small(4, 3);
    LoopHarness partition = new LoopHarness(SETTINGS, small, 1_000);
    String[] all = IntStream.range(0, 20).mapToObj(i -> "p" + i).toArray(String[]::new);
    partition.produce(all);

    for (String payload : all) {
      leaseAndHangUp(partition, 3);
      partition.settle();
      assertInOrder(partition.lease(1), payload);
    }
  }

  private static void assertInOrder(List<LeasedItem> items, String payload) {
    assertThat(items).extracting(LoopHarness::payload).containsExactly(payload);
  }
}
