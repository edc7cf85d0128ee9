package io.querator.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.budget.Account;
import io.querator.queue.budget.MemoryPool;
import io.querator.queue.budget.Reservation;
import io.querator.queue.loop.PartitionLoop;
import io.querator.queue.loop.Submission;
import io.querator.queue.model.Transfer;
import io.querator.queue.model.TransferItem;
import io.querator.queue.model.TransferTarget;
import io.querator.queue.waiting.Waiter;
import io.querator.storage.Batch;
import io.querator.storage.Faults.CommitFault;
import io.querator.storage.PartitionKey;
import io.querator.storage.catalog.FailureHandler;
import io.querator.storage.catalog.KeepRule;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemFlow;
import io.querator.storage.item.ItemHead;
import io.querator.storage.state.BatchId;
import io.querator.storage.state.PartReport;
import io.querator.storage.state.TransferSender;
import io.querator.storage.state.TransferSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Large items in one partition: what is cached, what waits for memory, and how turns are divided.
final class LargeItemsTest {
  private static final int SIZE = 3_000_000;
  private static final int COUNT = 12;
  private static final byte[] PAYLOAD = new byte[SIZE];
  private static final ItemContent LARGE = new ItemContent("", "", "", PAYLOAD);
  private static final Duration HOUR = Duration.ofHours(1);
  private static final QueueSettings SETTINGS =
      new QueueSettings(LoopHarness.LEASE, HOUR, 0, "dead");

  private final LoopHarness loop = new LoopHarness(SETTINGS, PartitionLimits.DEFAULT, 1_000);
  private final MemoryPool deliveries = loop.pools.deliveries();

  /// How many rows each commit has moved, if it has moved any.
  private final List<Integer> moved = new ArrayList<>();

  LargeItemsTest() {
    loop.loop.listen(
        new CommitListener() {
          @Override
          public void committed(Batch batch) {
            if (!batch.moves().isEmpty()) {
              moved.add(batch.moves().size());
            }
          }

          @Override
          public void lost() {}
        });
  }

  @AfterEach
  void releasesAllMemory() {
    assertThat(loop.pools.all()).allSatisfy(pool -> assertThat(pool.usedBytes()).isZero());
    loop.loop.close(Outcome.Reason.SHUTDOWN);
    assertThat(loop.memory.usedBytes()).isZero();
  }

  private void produce(ItemContent content, int count, long at) {
    for (int i = 0; i < count; i++) {
      loop.call(new AddCommand.Produce(List.of(new AddCommand.NewItem(content, at)), 0, null));
    }
  }

  private List<ItemId> leased(int count) {
    produce(LARGE, count, Command.AT_ONCE);
    return Stream.generate(() -> loop.lease(1).getFirst().id()).limit(count).toList();
  }

  private static LeaseCommand.Retry retry(List<ItemId> ids, boolean dead) {
    return new LeaseCommand.Retry(
        ids.stream().map(id -> new LeaseCommand.RetryItem(id, Command.AT_ONCE, dead)).toList());
  }

  private Reservation exhaustDeliveries() {
    Reservation all = deliveries.open(Account.NONE);
    assertThat(all.growLater(deliveries.maxBytes())).isCompletedWithValue(true);
    return all;
  }

  @Test
  void cachesNoLargeFieldButDeliversIt() {
    ItemContent kind = new ItemContent("k".repeat(SIZE), "", "", new byte[0]);
    ItemContent ofTenant = LARGE.with(ItemExtra.NONE.with(new ItemFlow(3, "tenant", "")));
    List<ItemContent> contents = List.of(LARGE, kind, ofTenant);
    contents.forEach(content -> produce(content, 1, Command.AT_ONCE));
    assertThat(loop.memory.usedBytes()).isLessThan(10_000);

    loop.restart();

    assertThat(loop.memory.usedBytes()).isLessThan(10_000);
    assertThat(loop.lease(10))
        .extracting(LeasedItem::content)
        .containsExactlyInAnyOrderElementsOf(contents);
  }

  @Test
  void forgetsALongSourceIdWhenItsItemIsCompleted() {
    long none = AddCommand.ImportItem.NOT_GIVEN;
    loop.call(
        new AddCommand.Import(
            List.of(
                new AddCommand.ImportItem(
                    LoopHarness.content("a", ""), "s".repeat(SIZE), none, none, 0, 0)),
            0));
    assertThat(loop.storedKeys()).hasSize(1);
    assertThat(loop.memory.usedBytes()).isLessThan(10_000);

    loop.call(new LeaseCommand.Complete(FlowHarness.ids(loop.lease(1))));

    assertThat(loop.storedKeys()).isEmpty();
  }

  @Test
  void leasesFewerItemsAndThenWaitsForMemory() {
    loop.produce("small");
    produce(LARGE, 1, Command.AT_ONCE);
    Reservation others = exhaustDeliveries();
    assertThat(FlowHarness.texts(loop.lease(10))).containsExactly("small");
    List<Reservation> kept = new ArrayList<>();
    Waiter waiter = new Waiter("worker", 10, null, kept::add);
    loop.room.park(waiter);
    loop.settle();
    assertThat(waiter.answer()).isNotDone();
    assertThat(deliveries.waiting()).hasSize(1);
    assertThat(loop.produce("later")).isInstanceOf(Outcome.Done.class);

    others.close();
    loop.settle();

    assertThat(LoopHarness.items(waiter)).hasSize(2);
    assertThat(kept.getFirst().bytes()).isEqualTo(deliveries.usedBytes()).isGreaterThan(SIZE);
    kept.getFirst().close();
  }

  @Test
  void releasesTheMemoryOfALeaseThatNobodyWantsOrThatIsNotCommitted() {
    produce(LARGE, 1, Command.AT_ONCE);
    try (Reservation _ = exhaustDeliveries()) {
      assertThat(loop.lease(1)).isEmpty();
    }
    loop.settle();
    assertThat(deliveries.usedBytes()).isZero();

    loop.nextCommit = CommitFault.NOT_COMMITTED;

    assertThat(loop.lease(1)).hasSize(1);
  }

  @Test
  void sendsDeadLettersWhenThereIsMemoryForThem() {
    List<ItemId> ids = leased(COUNT);
    try (Reservation _ = exhaustDeliveries()) {
      loop.call(retry(ids, true));
      loop.settle();
      assertThat(loop.dead).isEmpty();
    }

    loop.settle();

    assertThat(loop.dead).hasSize(COUNT);
  }

  @Test
  void completesInSeveralTurnsBetweenWhichNoLeaseExpires() {
    loop.call(
        new ControlCommand.Configure(SETTINGS.withKeeping(new KeepRule(HOUR, false, List.of()))));
    List<ItemId> ids = leased(COUNT);
    loop.duringCommit = () -> loop.clock.advance(Duration.ofMinutes(1));

    Outcome<List<ItemId>> outcome = loop.call(new LeaseCommand.Complete(ids));

    assertThat(outcome).isEqualTo(new Outcome.Done<>(List.of()));
    assertThat(moved).containsExactly(3, 3, 3, 3);
    assertThat(loop.storedRows()).hasSize(COUNT).allMatch(ItemHead::isKept);
  }

  @Test
  void addsTheJobsOfFailureHandlersInSeveralTurns() {
    var handler = new FailureHandler("", "undo", false);
    loop.call(
        new ControlCommand.Configure(
            SETTINGS.withKeeping(new KeepRule(HOUR, false, List.of(), List.of(handler)))));
    List<ItemId> ids = leased(COUNT);

    loop.call(retry(ids, true));
    loop.settle();

    assertThat(moved).containsExactly(3, 3, 3, 3);
    assertThat(loop.storedRows())
        .filteredOn(ItemHead::isQueued)
        .hasSize(COUNT)
        .allMatch(row -> row.sizeBytes() > SIZE);
  }

  @Test
  void doesNotDivideACommandThatWouldFitIntoATurnOfItsOwn() {
    List<ItemId> ids = leased(6);

    for (int from = 0; from < ids.size(); from += 2) {
      loop.submit(retry(ids.subList(from, from + 2), false));
    }
    loop.settle();

    assertThat(moved).containsExactly(4, 2);
  }

  @Test
  void acceptsAnExtensionThatHasWaitedBehindALongCommand() {
    List<ItemId> ids = leased(COUNT);
    List<ItemId> running = ids.subList(0, 1);
    loop.duringCommit =
        () -> {
          if (moved.size() == 1) {
            loop.submit(new LeaseCommand.Extend(running, HOUR.toNanos() / 1_000));
            loop.clock.advance(LoopHarness.LEASE.plusSeconds(1));
          }
        };

    loop.call(retry(ids.subList(1, COUNT), false));
    loop.settle();

    assertThat(loop.call(new LeaseCommand.Complete(running)))
        .isEqualTo(new Outcome.Done<>(List.of()));
  }

  @Test
  void delaysWakesAndDeliversAllItemsOfDividedCommands() {
    loop.call(new LeaseCommand.Release(leased(COUNT), 600_000_000));
    List<ItemId> delayed =
        loop.storedRows().stream()
            .filter(ItemHead::isScheduled)
            .map(row -> ItemId.of(LoopHarness.KEY, row))
            .toList();

    assertThat(loop.call(new JobCommand.RunNow(delayed)))
        .isEqualTo(new Outcome.Done<>(new JobCommand.Skipped(List.of(), List.of())));
    loop.settle();

    assertThat(delayed).hasSize(COUNT);
    assertThat(moved).allMatch(rows -> rows <= 3);
    assertThat(Stream.generate(() -> loop.lease(1).getFirst().content()).limit(COUNT))
        .allMatch(content -> content.payload().length == SIZE);
  }

  @Test
  void reportsAnUnknownOutcomeIfALaterPartFails() {
    List<ItemId> ids = leased(COUNT);
    loop.duringCommit =
        () -> loop.nextCommit = moved.isEmpty() ? CommitFault.NONE : CommitFault.UNAVAILABLE;

    assertThat(loop.call(retry(ids, false))).isInstanceOf(Outcome.Unknown.class);
    assertThat(loop.storedRows()).hasSize(COUNT);
  }

  @Test
  void shrinksTurnsAfterAFailedCommitAndLetsThemGrowAgain() {
    List<ItemId> ids = leased(19);
    loop.nextCommit = CommitFault.NOT_COMMITTED;

    assertThat(loop.call(retry(ids, false))).isEqualTo(new Outcome.Done<>(List.of()));
    assertThat(moved).containsExactly(2, 2, 2, 2, 2, 2, 2, 2, 3);
  }

  @Test
  void countsAllPartsOfARedrive() {
    produce(LARGE, COUNT, Command.AT_ONCE);
    List<RemovalCommand.RedriveItem> items =
        loop.storedRows().stream()
            .map(row -> new RemovalCommand.RedriveItem(ItemId.of(LoopHarness.KEY, row), "orders"))
            .toList();

    var outcome =
        (Outcome.Done<RemovalCommand.Redriven>) loop.call(new RemovalCommand.Redrive(items));
    loop.settle();

    assertThat(outcome.value().sent()).isEqualTo(COUNT);
    assertThat(moved).containsExactly(3, 3, 3, 3);
    assertThat(loop.storedRows()).isEmpty();
  }

  @Test
  void boundsTheTurnsThatEndLeasesDelaysAndItems() {
    leased(COUNT);
    produce(LARGE, COUNT, loop.clock.micros() + 1_000_000);

    for (Duration time : List.of(Duration.ofMinutes(1), HOUR)) {
      loop.advance(time);
      while (loop.loop.nextStep() <= loop.clock.micros()) {
        loop.settle();
      }
    }

    assertThat(moved).allMatch(rows -> rows <= 3);
    assertThat(loop.dead).hasSize(2 * COUNT);
  }

  @Test
  void dropsTheItemsOfAWithdrawnCommand() {
    Submission<Produced> produce =
        loop.submit(new AddCommand.Produce(LoopHarness.items("a"), 0, null));

    assertThat(loop.mailbox.withdraw(produce)).isTrue();
    assertThat(loop.mailbox.depth()).isZero();
  }

  @Test
  void rejectsReportsThatWakeTooMuchAtOnceAndAcceptsThemSingly() {
    TransferTarget target = new TransferTarget("parts", 0);
    FollowUp part = new FollowUp(target, new PartitionKey(9), LoopHarness.items("part").getFirst());
    List<Transfer> reports = new ArrayList<>();
    for (ItemId id : leased(COUNT)) {
      loop.call(new LeaseCommand.Split(id, new SplitRequest(List.of(part), "", 0)));
      long join =
          loop.storedRows().stream().filter(ItemHead::isScheduled).toList().getLast().position();
      PartReport report =
          new PartReport(id.toString(), join, 0, "", ItemChain.Ending.completed(""), "", "", 0);
      reports.add(
          new Transfer(Transfer.Reason.REPORT, target, new TransferItem("", report.encode())));
    }
    loop.settle();
    TransferSender sender = new TransferSender("parts", part.anchor(), TransferSource.REPORTS);

    assertThat(loop.call(new TransferCommand.Accept(sender, new BatchId(1, 1), reports, null)))
        .isInstanceOf(Outcome.Refused.class);
    for (int i = 0; i < COUNT; i++) {
      loop.call(
          new TransferCommand.Accept(sender, new BatchId(i + 2, 1), List.of(reports.get(i)), null));
    }

    assertThat(moved).hasSize(2 * COUNT).containsOnly(1);
  }

  @Test
  void truncatesItsWindowForOtherCaches() {
    produce(LoopHarness.content("x".repeat(10_000), ""), 400, Command.AT_ONCE);
    long alone = loop.memory.usedBytes();
    PartitionLoop idle = loop.loop;
    loop.takeOver(SETTINGS);
    loop.call(new RemovalCommand.Clear(true, true, true));
    produce(LoopHarness.content("y".repeat(10_000), ""), 400, Command.AT_ONCE);
    long together = loop.memory.usedBytes();

    idle.step();

    assertThat(together - loop.memory.usedBytes()).isGreaterThan(alone / 4);
    idle.close(Outcome.Reason.MOVED);
  }
}
