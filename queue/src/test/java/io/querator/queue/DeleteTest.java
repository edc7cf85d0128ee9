package io.querator.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.AddCommand.NewItem;
import io.querator.queue.AddCommand.Produce;
import io.querator.queue.LeaseCommand.Release;
import io.querator.queue.Outcome.Done;
import io.querator.queue.RemovalCommand.Delete;
import io.querator.queue.waiting.Waiter;
import io.querator.storage.Epoch;
import io.querator.storage.item.Position;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// What is deleted is gone, whatever else happens in the same turn.
final class DeleteTest {
  private static List<ItemId> ids(List<LeasedItem> items) {
    return items.stream().map(LeasedItem::id).toList();
  }

  private static NewItem due(String payload, long at) {
    return new NewItem(LoopHarness.content(payload, ""), at);
  }

  @Test
  void deletesAnItemThatIsReleasedJustBefore() {
    LoopHarness partition = LoopHarness.simple();
    partition.produce("a", "b");
    List<ItemId> ids = ids(partition.lease(1));

    partition.submit(new Release(ids, 0));

    assertThat(partition.call(new Delete(ids))).isEqualTo(new Done<>(true));
    assertThat(partition.lease(5)).extracting(LoopHarness::payload).containsExactly("b");
  }

  @Test
  void deletesAnItemThatWaitsBehindAReleasedOne() {
    LoopHarness partition = LoopHarness.simple();
    partition.produce("a", "b", "c");
    List<ItemId> ids = ids(partition.lease(3));
    partition.call(partition.giveBack(ids));
    partition.lease(1);

    partition.submit(new Release(ids.subList(0, 1), 0));

    assertThat(partition.call(new Delete(ids.subList(1, 2)))).isEqualTo(new Done<>(true));
    assertThat(partition.lease(5)).extracting(LoopHarness::payload).containsExactly("a", "c");
  }

  @Test
  void deletesAScheduledItemThatMemoryHasNoRoomForAnyMore() {
    QueueSettings settings = new QueueSettings(LoopHarness.LEASE, Duration.ofHours(1), 0, "");
    LoopHarness partition = new LoopHarness(settings, LoopHarness.small(10, 5), 10);
    long now = partition.clock.micros();
    long later = now + 60_000_000;
    List<NewItem> full = IntStream.range(0, 5).mapToObj(i -> due("p" + i, later + i)).toList();
    partition.call(new Produce(full, now, null));
    Epoch epoch = new Epoch(partition.loop.stats().epoch());
    ItemId last = ItemId.of(LoopHarness.KEY, now, Position.notReady(epoch, 5));

    partition.submit(new Produce(List.of(due("first", later - 1)), now, null));

    assertThat(partition.call(new Delete(List.of(last)))).isEqualTo(new Done<>(true));
    assertThat(partition.loop.stats().scheduled()).isEqualTo(5);
  }

  @Test
  void keepsARefillThatEndsBeforeTheDeletedItem() {
    LoopHarness partition = deletingDuringRefill("p19");
    AtomicInteger reads = new AtomicInteger();
    partition.duringRead = reads::incrementAndGet;
    Waiter worker = partition.wait("second", 3);

    partition.loop.step();

    assertThat(LoopHarness.items(worker))
        .extracting(item -> LoopHarness.payload(item).strip())
        .containsExactly("p4", "p5", "p6");
    assertThat(reads).hasValue(0);
  }

  @Test
  void doesNotLeaseAnItemThatWasDeletedAfterARefillHadReadIt() {
    LoopHarness partition = deletingDuringRefill("p6");

    assertThat(partition.lease(3))
        .extracting(item -> LoopHarness.payload(item).strip())
        .containsExactly("p4", "p5", "p7");
  }

  /// Deletes one of 20 items after a refill has read `p4` to `p6`, and before the loop gets them.
  private static LoopHarness deletingDuringRefill(String payload) {
    QueueSettings settings = new QueueSettings(LoopHarness.LEASE, Duration.ofHours(1), 0, "");
    LoopHarness partition = new LoopHarness(settings, LoopHarness.small(4, 3), 1_000);
    List<String> payloads = IntStream.range(0, 20).mapToObj(i -> "p" + i).toList();
    // A window exceeds its limit of items while they are tiny.
    partition.produce(
        payloads.stream().map(name -> name + " ".repeat(5_000)).toArray(String[]::new));
    partition.settle();
    partition.wait("first", 4);
    partition.loop.step();
    ItemId id = ItemId.of(LoopHarness.KEY, partition.storedRows().get(payloads.indexOf(payload)));
    partition.duringCommit = partition.background.removeFirst();
    assertThat(partition.call(new Delete(List.of(id)))).isEqualTo(new Done<>(true));
    partition.duringCommit = () -> {};
    return partition;
  }
}
