package io.querator.queue.flow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.querator.queue.AddCommand;
import io.querator.queue.AddCommand.ImportItem;
import io.querator.queue.AddCommand.NewItem;
import io.querator.queue.Command;
import io.querator.queue.ControlCommand;
import io.querator.queue.InspectCommand;
import io.querator.queue.ItemId;
import io.querator.queue.LeaseCommand.Complete;
import io.querator.queue.LeaseCommand.Release;
import io.querator.queue.LeaseCommand.Retry;
import io.querator.queue.LeaseCommand.RetryItem;
import io.querator.queue.LeasedItem;
import io.querator.queue.LoopHarness;
import io.querator.queue.Outcome.Done;
import io.querator.queue.Outcome.NotExecuted;
import io.querator.queue.PartitionLimits;
import io.querator.queue.QueueSettings;
import io.querator.queue.RemovalCommand.Clear;
import io.querator.queue.waiting.Waiter;
import io.querator.storage.BatchBuilder;
import io.querator.storage.Epoch;
import io.querator.storage.StorageException;
import io.querator.storage.TurnToken;
import io.querator.storage.catalog.QueueDefinition.Flow;
import io.querator.storage.catalog.QueueDefinition.RetryRule;
import io.querator.storage.item.FirstTimes;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemExtra.Death;
import io.querator.storage.item.Position;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// What becomes of items that their consumers release or retry.
final class GivenBackTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final RetryRule SLOWER =
      new RetryRule(Duration.ofSeconds(4), Duration.ofSeconds(10), 2, false);
  private static final RetryRule COUNTED = new RetryRule(Duration.ZERO, Duration.ZERO, 0, true);

  private static List<ItemId> ids(List<LeasedItem> items) {
    return items.stream().map(LeasedItem::id).toList();
  }

  private static LoopHarness partition(int maxAttempts, RetryRule retries) {
    QueueSettings settings =
        new QueueSettings(
            "mail", LoopHarness.LEASE, HOUR, maxAttempts, "dead", retries, false, Flow.NONE);
    return new LoopHarness(settings, PartitionLimits.DEFAULT, 100);
  }

  private static RetryItem byQueue(LeasedItem item) {
    return new RetryItem(item.id(), RetryItem.BY_QUEUE, false);
  }

  @Test
  void aReleasedItemKeepsItsPlaceAndItsAttempts() {
    LoopHarness partition = LoopHarness.simple();
    partition.produce("a", "b", "c");
    List<ItemId> ids = ids(partition.lease(2));

    assertThat(partition.call(new Release(ids.subList(0, 1), 0))).isEqualTo(new Done<>(List.of()));
    List<LeasedItem> next = partition.lease(5);

    assertThat(next).extracting(LoopHarness::payload).containsExactly("a", "c");
    assertThat(next).extracting(LeasedItem::attempts).containsOnly(1);
  }

  private static int releases(LoopHarness partition) {
    return partition.lease(1).getFirst().extra().releases();
  }

  private static void release(LoopHarness partition, long delayMicros) {
    partition.call(new Release(ids(partition.lease(1)), delayMicros));
  }

  @Test
  void releasesAreCountedWhereverTheItemGoes() {
    LoopHarness partition = partition(0, RetryRule.NONE);
    partition.produce("a");

    release(partition, 0);
    release(partition, 0);
    partition.restart();
    String origin = ItemId.of(LoopHarness.KEY, partition.storedRows().getFirst()).toString();
    LeasedItem twice = partition.lease(1).getFirst();
    assertThat(twice.extra()).isEqualTo(ItemExtra.NONE.released(2).orOrigin(origin));
    assertThat(
            partition
                .call(new InspectCommand.Describe(new long[] {twice.id().position()}))
                .toString())
        .contains("=2}");
    partition.call(new Release(List.of(twice.id()), 1_000_000));
    partition.advance(Duration.ofSeconds(1));
    release(partition, 0);
    partition.restart();
    LeasedItem last = partition.lease(1).getFirst();
    assertThat(last.extra().releases()).isEqualTo(4);
    partition.call(new Retry(List.of(new RetryItem(last.id(), Command.AT_ONCE, false))));
    release(partition, 0);
    ItemId id = partition.lease(1).getFirst().id();
    partition.call(new Retry(List.of(new RetryItem(id, Command.AT_ONCE, true))));
    partition.settle();

    assertThat(partition.dead)
        .extracting(dead -> ItemExtra.decode(dead.content().extra()).releases())
        .containsExactly(5);
    assertThat(partition.releaseKeys()).isEmpty();
  }

  @Test
  void whatNobodyReceivedWasNotReleased() {
    LoopHarness partition = LoopHarness.simple();
    partition.produce("a");

    partition.call(partition.giveBack(ids(partition.lease(1))));

    assertThat(releases(partition)).isZero();
  }

  /// As after an older version has had the partition.
  @Test
  void countsOfItemsThatOthersRemovedAreForgotten() {
    LoopHarness partition = LoopHarness.simple();
    partition.produce("a", "b");
    release(partition, 0);
    ItemId id = partition.lease(1).getFirst().id();
    partition.write(
        opened -> new BatchBuilder(opened, new TurnToken(0)).removed(id.position()).build());

    partition.restart();
    partition.settle();

    assertThat(partition.lease(2)).extracting(LoopHarness::payload).containsExactly("b");
    assertThat(partition.releaseKeys()).isEmpty();
  }

  @Test
  void aReleasedItemIsThereForACallThatWaits() {
    LoopHarness partition = LoopHarness.simple();
    partition.produce("a");
    List<ItemId> ids = ids(partition.lease(1));
    Waiter waiter = partition.wait("next", 1);

    partition.call(new Release(ids, 0));

    assertThat(LoopHarness.items(waiter)).extracting(LoopHarness::payload).containsExactly("a");
  }

  /// What is read in the background is out of date when it comes.
  @Test
  void callsGetItemsWhileOthersCompleteWhatStandsBehindReleasedOnes() {
    LoopHarness partition = LoopHarness.simple();
    partition.produce(IntStream.range(0, 200).mapToObj(i -> "p" + i).toArray(String[]::new));
    List<ItemId> ids = ids(partition.lease(100));
    partition.call(new Release(ids.subList(0, 20), 0));
    Waiter waiter = partition.wait("next", 1);

    for (ItemId id : ids.subList(20, 30)) {
      partition.submit(new Complete(List.of(id)));
      partition.loop.step();
      if (!partition.background.isEmpty()) {
        partition.background.removeFirst().run();
      }
    }

    assertThat(LoopHarness.items(waiter)).extracting(LoopHarness::payload).containsExactly("p0");
  }

  @Test
  void anItemThatIsReleasedWithADelayComesBackLater() {
    LoopHarness partition = LoopHarness.simple();
    partition.produce("a", "b");
    List<ItemId> ids = ids(partition.lease(1));

    partition.call(new Release(ids, 5_000_000));

    assertThat(partition.lease(5)).extracting(LoopHarness::payload).containsExactly("b");
    partition.advance(Duration.ofSeconds(5));
    List<LeasedItem> later = partition.lease(5);
    assertThat(later).extracting(LoopHarness::payload).containsExactly("a");
    assertThat(later).extracting(LeasedItem::attempts).containsExactly(1);
  }

  @Test
  void anImportedItemIsNotLeasedLessThanNever() {
    LoopHarness partition = LoopHarness.simple();
    long now = partition.clock.micros();
    ImportItem item =
        new ImportItem(
            LoopHarness.content("a", ""), "", now + 5_000_000, ImportItem.NOT_GIVEN, 0, 0);
    partition.call(new AddCommand.Import(List.of(item), now));
    Epoch epoch = new Epoch(partition.loop.stats().epoch());
    ItemId id = ItemId.of(LoopHarness.KEY, now, Position.ready(epoch, 1));

    assertThat(partition.call(new Release(List.of(id), 1_000_000)))
        .isEqualTo(new Done<>(List.of()));
    partition.advance(Duration.ofSeconds(1));

    assertThat(partition.lease(1)).extracting(LeasedItem::attempts).containsExactly(1);
  }

  @Test
  void countsOnceWhatIsRepeatedAfterATurnThatCouldNotRead() {
    LoopHarness partition = LoopHarness.simple();
    partition.produce("a", "b");
    List<ItemId> ids = ids(partition.lease(2));
    Complete complete = new Complete(ids.subList(0, 1));

    partition.submit(new Release(ids.subList(1, 2), 0));
    partition.duringRead =
        () -> {
          partition.duringRead = () -> {};
          throw new StorageException.Unavailable("away", null);
        };
    assertThat(partition.call(complete)).isInstanceOf(NotExecuted.class);
    partition.advance(Duration.ofSeconds(1));

    assertThat(partition.call(complete)).isEqualTo(new Done<>(List.of()));
    assertThat(partition.loop.stats().completed()).isEqualTo(1);
  }

  @Test
  void aReleaseNamesWhatIsLostAndGivesTheRestBack() {
    LoopHarness partition = LoopHarness.simple();
    partition.produce("a", "b");
    List<ItemId> ids = ids(partition.lease(2));
    partition.call(new Complete(ids.subList(0, 1)));

    assertThat(partition.call(new Release(ids, 0))).isEqualTo(new Done<>(ids.subList(0, 1)));
    assertThat(partition.loop.stats().leased()).isZero();
  }

  @Test
  void anItemThatIsReleasedAfterAClearIsNotGone() {
    LoopHarness partition = LoopHarness.simple();
    partition.produce("leased", "cleared");
    List<ItemId> ids = ids(partition.lease(1));
    partition.call(new Clear(true, false, false));

    partition.call(new Release(ids, 0));

    assertThat(partition.lease(5)).extracting(LoopHarness::payload).containsExactly("leased");
  }

  @Test
  void aPartialCompleteOrRetryDoesWhatItCan() {
    LoopHarness partition = LoopHarness.simple();
    partition.produce("a", "b", "c");
    List<LeasedItem> leased = partition.lease(3);
    List<ItemId> ids = ids(leased);
    partition.call(new Complete(ids.subList(0, 1)));

    assertThat(partition.call(new Complete(ids.subList(0, 2))))
        .isEqualTo(new Done<>(ids.subList(0, 1)));
    assertThat(partition.loop.stats().leased()).as("all or none").isEqualTo(2);
    assertThat(partition.call(new Complete(ids.subList(0, 2), true)))
        .isEqualTo(new Done<>(ids.subList(0, 1)));
    assertThat(partition.loop.stats().leased()).isEqualTo(1);
    assertThat(
            partition.call(new Retry(leased.stream().map(GivenBackTest::byQueue).toList(), true)))
        .isEqualTo(new Done<>(ids.subList(0, 2)));
    assertThat(partition.loop.stats().leased()).isZero();
  }

  @Test
  void aFailedItemWaitsLongerEachTimeButNeverTooLong() {
    LoopHarness partition = partition(0, SLOWER);
    partition.produce("a");

    for (int longest : List.of(4, 8, 10, 10)) {
      partition.call(new Retry(List.of(byQueue(partition.lease(1).getFirst()))));
      assertThat(partition.loop.stats().scheduled()).isEqualTo(1);
      partition.advance(Duration.ofSeconds(longest));
      assertThat(partition.loop.stats().scheduled()).isZero();
    }
  }

  @Test
  void itemsThatFailTogetherComeBackOverTheWholeDelay() {
    LoopHarness partition = partition(0, SLOWER);
    partition.produce(IntStream.range(0, 100).mapToObj(Integer::toString).toArray(String[]::new));

    for (int longest : List.of(4, 8, 10, 10)) {
      partition.call(new Retry(partition.lease(100).stream().map(GivenBackTest::byQueue).toList()));
      for (int left = 75; left >= 0; left -= 25) {
        partition.advance(Duration.ofSeconds(longest).dividedBy(4));
        assertThat(partition.loop.stats().scheduled())
            .isCloseTo(left, within(left == 0 ? 0L : 15L));
      }
    }
  }

  @Test
  void aRetryThatNamesATimeIsNotBackedOff() {
    LoopHarness partition = partition(0, SLOWER);
    partition.produce("a");
    ItemId id = partition.lease(1).getFirst().id();

    partition.call(new Retry(List.of(new RetryItem(id, Command.AT_ONCE, false))));

    assertThat(partition.lease(1)).hasSize(1);
  }

  @Test
  void aRetryAfterTheLastAttemptIsDeadWhereRetriesCount() {
    LoopHarness counted = partition(2, COUNTED);
    LoopHarness uncounted = partition(2, RetryRule.NONE);
    for (LoopHarness partition : List.of(counted, uncounted)) {
      partition.produce("a");
      partition.call(new Retry(List.of(byQueue(partition.lease(1).getFirst()))));
      partition.call(new Retry(List.of(byQueue(partition.lease(1).getFirst()))));
      partition.settle();
    }

    assertThat(counted.dead).hasSize(1);
    assertThat(uncounted.lease(1)).hasSize(1);
  }

  @Test
  void anItemRemembersWhatBecameOfIt() {
    LoopHarness partition = partition(0, RetryRule.NONE);
    ItemContent content = LoopHarness.content("a", "").with(ItemExtra.of(Map.of("tenant", "7")));
    NewItem item = new NewItem(content, Command.AT_ONCE);
    partition.call(new AddCommand.Produce(List.of(item), partition.clock.micros(), null));
    LeasedItem first = partition.lease(1).getFirst();
    assertThat(first.extra()).isEqualTo(ItemExtra.of(Map.of("tenant", "7")));
    String origin = first.id().toString();

    partition.call(
        new Retry(List.of(new RetryItem(first.id(), Command.AT_ONCE, false, "no such user"))));
    partition.lease(1);
    partition.advance(LoopHarness.LEASE.plusSeconds(1));
    LeasedItem last = partition.lease(1).getFirst();

    assertThat(last.attempts()).isEqualTo(3);
    assertThat(last.extra())
        .isEqualTo(
            new ItemExtra(Map.of("tenant", "7"), origin, "no such user", Death.NONE).isolating(3));

    partition.call(new Retry(List.of(new RetryItem(last.id(), Command.AT_ONCE, true, "given up"))));
    partition.settle();
    assertThat(partition.dead)
        .extracting(dead -> ItemExtra.decode(dead.content().extra()))
        .containsExactly(
            new ItemExtra(
                    Map.of("tenant", "7"),
                    origin,
                    "given up",
                    new Death("mail", "rejected", partition.clock.micros(), 3))
                .with(new FirstTimes(0, first.createdAt()))
                .isolating(3));
  }

  @Test
  void aPausedQueueLeasesNothingUntilItGoesOn() {
    QueueSettings open = new QueueSettings(LoopHarness.LEASE, HOUR, 0, "");
    QueueSettings paused =
        new QueueSettings("", LoopHarness.LEASE, HOUR, 0, "", RetryRule.NONE, true, Flow.NONE);
    LoopHarness partition = LoopHarness.simple();
    partition.call(new ControlCommand.Configure(paused));
    partition.produce("a");
    Waiter waiter = partition.wait("client", 1);
    partition.settle();

    assertThat(waiter.answer()).isNotDone();
    assertThat(partition.loop.stats().hasReady()).as("no call needs to look here").isFalse();
    assertThat(partition.loop.stats().waiting()).isEqualTo(1);
    partition.call(new ControlCommand.Configure(open));
    assertThat(LoopHarness.items(waiter)).extracting(LoopHarness::payload).containsExactly("a");
  }
}
