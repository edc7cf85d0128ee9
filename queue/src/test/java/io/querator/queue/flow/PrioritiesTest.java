package io.querator.queue.flow;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.AddCommand;
import io.querator.queue.AddCommand.NewItem;
import io.querator.queue.AddCommand.Produce;
import io.querator.queue.Command;
import io.querator.queue.ControlCommand;
import io.querator.queue.ItemId;
import io.querator.queue.LeaseCommand;
import io.querator.queue.LeaseCommand.RetryItem;
import io.querator.queue.LeasedItem;
import io.querator.queue.LoopHarness;
import io.querator.queue.Outcome;
import io.querator.queue.PartitionLimits;
import io.querator.queue.Produced;
import io.querator.queue.QueueSettings;
import io.querator.queue.RemovalCommand.Clear;
import io.querator.queue.waiting.Waiter;
import io.querator.storage.Samples;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Subqueue;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.StoredLease;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Who is next in one partition. An item's payload begins with its priority.
final class PrioritiesTest {
  private static final Duration OVERDUE = Duration.ofMinutes(6);
  private static final QueueSettings SETTINGS =
      new QueueSettings(Duration.ofMinutes(30), Duration.ofHours(1), 0, "");

  private LoopHarness harness = new LoopHarness(SETTINGS, PartitionLimits.DEFAULT, 1_000);

  private String reference = "";

  /// Of two items, which have to be large: a window takes any number of bytes up to a minimum.
  private void withSmallWindows() {
    reference = "x".repeat(12_000);
    harness = new LoopHarness(SETTINGS, LoopHarness.small(2, 2), 1_000);
  }

  private NewItem item(String payload, long enqueueAt) {
    ItemExtra extra = ItemExtra.NONE.withPriority(payload.charAt(0) - '0');
    return new NewItem(LoopHarness.content(payload, reference).with(extra), enqueueAt);
  }

  private <R> R ask(Command<R> command) {
    return ((Outcome.Done<R>) harness.call(command)).value();
  }

  private List<ItemId> produceAt(long enqueueAt, String payloads) {
    List<NewItem> items =
        Stream.of(payloads.split(" ")).map(payload -> item(payload, enqueueAt)).toList();
    return ask(new Produce(items, harness.clock.micros(), null, true)).ids();
  }

  private List<ItemId> produce(String payloads) {
    return produceAt(Command.AT_ONCE, payloads);
  }

  private long inASecond() {
    return harness.clock.micros() + 1_000_000;
  }

  private String lease(int batch) {
    return text(harness.lease(batch));
  }

  private static String text(List<LeasedItem> items) {
    return String.join(" ", items.stream().map(LoopHarness::payload).toList());
  }

  private String leaseEach(int count) {
    return String.join(" ", Stream.generate(() -> lease(1)).limit(count).toList());
  }

  @Test
  void leasesByPriorityThenInOrder() {
    produce("5a 3a 1a 4a 2a 1b 3b");

    assertThat(lease(10)).isEqualTo("1a 1b 2a 3a 3b 4a 5a");
  }

  @Test
  void passesOverNothingThatIsBeyondAWindow() {
    withSmallWindows();
    produce("3a 1a 1b 1c");

    assertThat(lease(10)).isEqualTo("1a 1b");
    assertThat(lease(10)).isEqualTo("1c 3a");
  }

  @Test
  void givesEveryEighthToTheOldestThatIsOverdue() {
    produce("5");
    harness.advance(Duration.ofSeconds(1));
    produce("3");
    harness.advance(OVERDUE);
    produce("2" + " 1".repeat(23));

    assertThat(leaseEach(26).replace(" ", "")).isEqualTo("11111115" + "11111113" + "1111111112");
  }

  @Test
  void readsOverdueItemsThoughEachTurnEmptiesTheUrgentWindow() {
    withSmallWindows();
    produce("5 5 5 5" + " 1".repeat(60));
    harness.advance(OVERDUE);
    List<Waiter> waiters =
        IntStream.range(0, 64).mapToObj(i -> harness.wait("worker" + i, 1)).toList();

    waiters.forEach(_ -> harness.settle());

    assertThat(waiters.subList(0, 48))
        .filteredOn(waiter -> text(LoopHarness.items(waiter)).equals("5"))
        .hasSize(4);
  }

  @Test
  void keepsThePriorityThroughDelaysAndRestarts() {
    produceAt(inASecond(), "1a 5a");
    harness.restart();
    produce("2a 3a");
    ask(
        new LeaseCommand.Retry(
            List.of(new RetryItem(harness.lease(1).getFirst().id(), inASecond(), false))));
    harness.restart();

    harness.advance(Duration.ofSeconds(1));

    assertThat(lease(10)).isEqualTo("1a 2a 3a 5a");
  }

  @Test
  void goesOnWithLowerPrioritiesWhileAnUrgentItemIsRetried() {
    ItemId urgent = produce("1a 3a").getFirst();
    lease(1);
    Waiter waiter = harness.wait("other", 1);

    ask(new LeaseCommand.Retry(List.of(new RetryItem(urgent, Command.AT_ONCE, false))));

    assertThat(text(LoopHarness.items(waiter))).isEqualTo("3a");
  }

  @Test
  void deletesWhatWasClearedAndNothingElse() {
    produce("1a 1b 3a");
    lease(1);
    produceAt(inASecond(), "2a");
    ask(new Clear(true, false, false));
    harness.settle();
    assertThat(harness.storedRows())
        .extracting(ItemHead::dueAt)
        .containsExactly(Subqueue.of(1), inASecond());

    produce("5a");
    ask(new Clear(false, true, false));
    harness.settle();

    assertThat(harness.storedRows())
        .extracting(ItemHead::dueAt)
        .containsExactly(Subqueue.of(1), Subqueue.of(5));
  }

  @Test
  void expiresItemsBeyondTheWindowsOfAllSubqueues() {
    withSmallWindows();
    produce("1a 1b 5a 5b");
    harness.call(
        new ControlCommand.Configure(
            new QueueSettings(LoopHarness.LEASE, LoopHarness.LEASE, 0, "")));
    produce("1c 5c");
    harness.settle();

    harness.advance(Duration.ofMinutes(1));

    assertThat(harness.loop.stats().expired()).isEqualTo(2);
    assertThat(leaseEach(4)).isEqualTo("1a 1b 5a 5b");
  }

  @Test
  void tellsTheSameIdsToARepeatedProduce() {
    List<NewItem> items =
        List.of(
            item("3a", Command.AT_ONCE),
            item("1a", Command.AT_ONCE),
            item("5a", inASecond()),
            item("3b", Command.AT_ONCE));
    KeyHash key = KeyHash.of('i', "key");
    Produce produce = new Produce(items, 0, new AddCommand.RequestKey(key, key), true);
    List<ItemId> ids = ask(produce).ids();

    assertThat(ask(produce)).isEqualTo(new Produced(Produced.Result.REPEATED, ids));
  }

  /// As an older version leaves a partition: it takes notes for leases that are over.
  @Test
  void findsSubqueuesBehindManyScheduledItemsWithoutANote() {
    withSmallWindows();
    produceAt(inASecond(), "3a 3b 3c 3d 3e 3f");
    produce("5a");
    harness.write(opened ->
        Samples.batch(opened).endedLeases(harness.storedLeases().getFirst().id()).build());

    harness.restart();

    assertThat(lease(10)).isEqualTo("5a");
    assertThat(harness.loop.stats().total()).isEqualTo(1);
    assertThat(harness.loop.stats().scheduled()).isEqualTo(6);
  }

  /// Other versions rely on these numbers.
  @Test
  void keepsItsStoredForm() {
    long epoch = 1L << 40;
    produce("5a 3a 1a");
    lease(3);

    assertThat(harness.storedRows())
        .extracting(ItemHead::dueAt)
        .containsExactly(0x6000_0000_0000_0000L, 0x4000_0000_0000_0000L, ItemHead.READY);
    assertThat(harness.storedLeases())
        .extracting(StoredLease::positions)
        .containsExactly(new long[] {0, epoch + 4}, new long[] {epoch + 1, epoch + 2, epoch + 3});
    assertThat(harness.storedLeases().getFirst().attempts()).containsExactly(0, 2);
    assertThat(item("1a", 0).content().extra()).asString().isEqualTo("{\"priority\":1}");
  }

  @Test
  void readsAndWritesNothingMoreWithoutPriorities() {
    produceAt(inASecond(), "3a");
    AtomicInteger reads = new AtomicInteger();
    harness.duringRead = reads::incrementAndGet;

    harness.clock.advance(Duration.ofSeconds(1));
    ask(new Clear(true, true, false));

    assertThat(reads).hasValue(0);
    assertThat(harness.storedLeases()).isEmpty();
  }
}
