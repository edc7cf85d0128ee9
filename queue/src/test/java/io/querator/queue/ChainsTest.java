package io.querator.queue;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.model.TransferTarget;
import io.querator.queue.model.Unique;
import io.querator.queue.transfer.legacy.LegacyTransfers.Delivery;
import io.querator.storage.Micros;
import io.querator.storage.PartitionKey;
import io.querator.storage.PartitionStore;
import io.querator.storage.Samples;
import io.querator.storage.catalog.KeepRule;
import io.querator.storage.catalog.QueueDefinition.Flow;
import io.querator.storage.item.ItemHead;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.redrive.KeptJoinRecord;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Kept items and outgoing rows in one partition, and how many rows the partition reads for them.
@Tag("slow")
final class ChainsTest {
  private static final int BACKLOG = 3_000;
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final FlowHarness flow = new FlowHarness(Flow.NONE);
  private final LoopHarness harness = flow.loop;
  private final Set<String> unavailable = new HashSet<>();
  private int rowsRead;

  ChainsTest() {
    harness.aroundStore = this::countingReads;
    harness.redelivery = queue -> unavailable.contains(queue) ? Delivery.FAILED : Delivery.TAKEN;
    harness.takeOver(
        FlowHarness.settings(Flow.NONE)
            .withKeeping(new KeepRule(Duration.ofDays(1), false, List.of())));
  }

  private PartitionStore countingReads(PartitionStore store) {
    return (PartitionStore)
        Proxy.newProxyInstance(
            PartitionStore.class.getClassLoader(),
            new Class<?>[] {PartitionStore.class},
            (_, method, arguments) -> {
              try {
                Object result = method.invoke(store, arguments);
                if (result instanceof Collection<?> rows && !method.getName().equals("commit")) {
                  rowsRead += rows.size();
                } else if (result instanceof Map<?, ?> rows) {
                  rowsRead += rows.size();
                }
                return result;
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }

  private void followUp(String queue, int count) {
    flow.produce("//parent");
    ItemId id = harness.lease(1).getFirst().id();
    List<FollowUp> then =
        IntStream.range(0, count)
            .mapToObj(i ->
                new FollowUp(
                    new TransferTarget(queue, 0),
                    new PartitionKey(queue.hashCode()),
                    LoopHarness.items(Integer.toString(i)).getFirst()))
            .toList();
    flow.ask(
        new LeaseCommand.Complete(List.of(id), true, false, Map.of(id, new Completion("", then))));
    harness.settle();
  }

  private List<String> arrivedIn(String queue) {
    return harness.redriven.getOrDefault(queue, List.of()).stream()
        .map(item -> new String(item.content().payload(), UTF_8))
        .toList();
  }

  private void letSecondsPass(int seconds) {
    IntStream.range(0, seconds).forEach(_ -> harness.advance(SECOND));
  }

  @Test
  void sendsFollowUpsWithoutReadingTheBacklogOfAnUnavailableQueue() {
    unavailable.add("paused");
    followUp("paused", BACKLOG);
    rowsRead = 0;

    letSecondsPass(10);
    followUp("open", 2);

    assertThat(arrivedIn("open")).containsExactly("0", "1");
    assertThat(rowsRead).isLessThan(50);
    assertThat(harness.loop.stats().chains().waitsFor()).isEqualTo("paused");

    unavailable.clear();
    harness.advance(SECOND);

    assertThat(arrivedIn("paused"))
        .isEqualTo(IntStream.range(0, BACKLOG).mapToObj(Integer::toString).toList());
    assertThat(harness.loop.stats().chains().outgoing()).isZero();
  }

  @Test
  void findsTheRowsForEachOfManyQueuesAfterARestart() {
    List<String> queues = IntStream.range(0, 30).mapToObj(i -> "queue" + i).toList();
    unavailable.addAll(queues);
    queues.forEach(queue -> followUp(queue, 150));
    unavailable.retainAll(queues.subList(0, 20));

    harness.restart();
    harness.settle();

    assertThat(queues.subList(0, 20)).allMatch(queue -> arrivedIn(queue).isEmpty());
    assertThat(queues.subList(20, 30)).allMatch(queue -> arrivedIn(queue).size() == 150);
  }

  @Test
  void deadLettersAWholeBacklogWhenItExpires() {
    unavailable.add("paused");
    followUp("paused", BACKLOG);
    letSecondsPass(2);
    assertThat(harness.dead).isEmpty();

    harness.advance(FlowHarness.EXPIRY);

    assertThat(harness.dead).hasSize(BACKLOG);
    assertThat(harness.loop.stats().chains().outgoing()).isZero();
  }

  @Test
  void sendsNoReportForARequiredPartThatExpiresBeforeItIsSent() {
    unavailable.add("paused");
    flow.produce("//parent");
    FollowUp part =
        new FollowUp(
            new TransferTarget("paused", 0),
            new PartitionKey(7),
            LoopHarness.items("part").getFirst());
    long timeout = 2 * Micros.of(FlowHarness.EXPIRY);
    flow.ask(
        new LeaseCommand.Split(
            harness.lease(1).getFirst().id(),
            new SplitRequest(List.of(part), "", timeout, true, "", List.of(), false)));
    letSecondsPass(2);

    harness.advance(FlowHarness.EXPIRY);

    assertThat(harness.dead).hasSize(1);
    assertThat(harness.redriven).isEmpty();
    assertThat(harness.loop.stats().chains().outgoing()).isZero();
  }

  @Test
  void deletesTheJoinRecordOfAKeptRowThatIsGone() {
    flow.produce("//parent");
    FollowUp part =
        new FollowUp(
            new TransferTarget("parts", 0),
            new PartitionKey(7),
            LoopHarness.items("part").getFirst());
    flow.ask(
        new LeaseCommand.Split(
            harness.lease(1).getFirst().id(),
            new SplitRequest(List.of(part), "", Micros.of(SECOND), false, "", List.of(), false)));
    letSecondsPass(2);
    assertThat(flow.workOff(1)).hasSize(1);
    long position =
        harness.storedRows().stream().filter(ItemHead::isKept).findAny().orElseThrow().position();
    harness.advance(Duration.ofDays(2));
    letSecondsPass(2);
    assertThat(harness.storedRows()).isEmpty();
    KeyEntry orphan = new KeptJoinRecord(position, new KeyHash(1, 2)).encode();
    harness.write(opened -> Samples.batch(opened).keys(List.of(orphan)).build());

    harness.restart();
    harness.settle();

    assertThat(harness.storedKeys()).doesNotContain(orphan);
  }

  private void keep(int count) {
    flow.produce(count, "//kept#");
    assertThat(flow.workOff(1_000)).hasSize(count);
  }

  private void clear(boolean ready, boolean scheduled) {
    flow.ask(new RemovalCommand.Clear(ready, scheduled, false));
    harness.settle();
  }

  @Test
  void readsKeptItemsForTheFirstClearOnly() {
    keep(12_000);
    clear(true, true);
    harness.restart();
    rowsRead = 0;

    letSecondsPass(90);
    flow.produce("tenant//a");
    clear(true, true);

    assertThat(rowsRead).isLessThan(200);
  }

  @Test
  void deletesTheRowsOfEachKindOfClear() {
    keep(1);
    flow.produce(null, Duration.ofMinutes(30), "//delayed");
    flow.produce("tenant//waiting");
    clear(true, false);
    assertThat(harness.storedRows()).hasSize(2);
    flow.produce("tenant//later");

    flow.ask(new RemovalCommand.Clear(false, true, false));
    harness.background.clear();
    harness.restart();
    harness.advance(Duration.ofMinutes(1));

    assertThat(harness.storedRows()).extracting(ItemHead::isKept).containsExactly(true, false);
    assertThat(flow.workOff(10)).containsExactly("tenant//later");
  }

  @Test
  void deletesALeasedRowThatAnEarlierClearHasLeft() {
    keep(1);
    flow.produce("tenant//leased");
    assertThat(harness.lease(1)).hasSize(1);
    clear(true, false);

    flow.ask(new RemovalCommand.Clear(true, false, true));
    harness.settle();

    assertThat(harness.storedRows()).extracting(ItemHead::isKept).containsExactly(true);
  }

  @Test
  void expiresTheItemsOfATenantWithoutReadingKeptItems() {
    keep(BACKLOG);
    flow.produce("one//a", "two//b");
    rowsRead = 0;

    harness.advance(FlowHarness.EXPIRY);
    letSecondsPass(5);

    assertThat(harness.dead).hasSize(2);
    assertThat(rowsRead).isLessThan(50);
  }

  @Test
  void keepsAnExpiredItemThatALeaseRequestFindsBeforeTheScan() {
    Duration gap = Duration.ofMillis(100);
    flow.produce("tenant//a");
    harness.advance(gap);
    flow.produce("tenant//b");
    harness.advance(FlowHarness.EXPIRY.minus(gap));
    harness.advance(gap);
    assertThat(harness.dead).as("the scan pauses after the first item").hasSize(1);

    assertThat(harness.lease(1)).isEmpty();
    harness.settle();

    assertThat(harness.dead).hasSize(2);
    assertThat(harness.storedRows()).hasSize(2).allMatch(ItemHead::isKept);
    assertThat(harness.loop.stats().chains().kept()).isEqualTo(2);
  }

  private ItemId produce(Unique.While during, Duration delay, String text) {
    long window = during == Unique.While.WITHIN ? Micros.of(Duration.ofMinutes(10)) : 0;
    return flow.produce(new Unique(during, window, false, 0, ""), delay, text).ids().getFirst();
  }

  @Test
  void returnsTheFirstIdForADuplicateOfAnItemThatHasMoved() {
    for (String text : List.of("/group/a", "/other:key/a")) {
      ItemId first = produce(Unique.While.NOT_DONE, SECOND, text);
      harness.advance(SECOND);
      assertThat(produce(Unique.While.WAITING, Duration.ZERO, text)).isEqualTo(first);

      LeasedItem leased = harness.lease(1).getFirst();

      assertThat(leased.id()).isNotEqualTo(first);
      assertThat(produce(Unique.While.NOT_DONE, Duration.ZERO, text)).isEqualTo(first);
      flow.complete(List.of(leased));
    }
  }

  @Test
  void returnsTheFirstIdForADuplicateOfADelayedItemThatHasEnded() {
    for (String text : List.of("/group/a", "/other:key/a")) {
      ItemId first = produce(Unique.While.WITHIN, SECOND, text);
      harness.advance(SECOND);
      assertThat(flow.workOff(1)).hasSize(1);
      harness.restart();

      assertThat(produce(Unique.While.WITHIN, Duration.ZERO, text)).isEqualTo(first);
    }
    harness.advance(Duration.ofMinutes(11));
    letSecondsPass(5);
    assertThat(harness.storedKeys()).isEmpty();
  }

  @Test
  void reportsATransferWithoutProgressWhileOthersFlow() {
    unavailable.add("down");
    followUp("down", 1);
    long since = harness.loop.pending().since();

    letSecondsPass(30);
    followUp("open", 1);
    followUp("down", 1);

    assertThat(harness.loop.pending())
        .isEqualTo(new PendingWork(PendingWork.Kind.TRANSFER, "down", since));
    unavailable.clear();
    letSecondsPass(2);
    assertThat(harness.loop.pending()).isEqualTo(PendingWork.NONE);
  }
}
