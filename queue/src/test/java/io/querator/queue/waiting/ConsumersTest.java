package io.querator.queue.waiting;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.AddCommand.NewItem;
import io.querator.queue.AddCommand.Produce;
import io.querator.queue.ItemId;
import io.querator.queue.LeaseCommand.Complete;
import io.querator.queue.LeaseCommand.Extend;
import io.querator.queue.LeaseCommand.Release;
import io.querator.queue.LeasedItem;
import io.querator.queue.LoopHarness;
import io.querator.queue.Outcome.Reason;
import io.querator.storage.Faults.CommitFault;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Who looks at a queue sees its clients, and what is due next, without asking the loop.
final class ConsumersTest {
  private static List<LeasedItem> lease(LoopHarness partition, String client, int batch) {
    Waiter waiter = partition.wait(client, batch);
    partition.settle();
    return LoopHarness.items(waiter);
  }

  private static List<ItemId> ids(List<LeasedItem> items) {
    return items.stream().map(LeasedItem::id).toList();
  }

  @Test
  void areThoseWhoWaitOrHoldItems() {
    LoopHarness partition = LoopHarness.simple();
    partition.produce("a", "b", "c");

    List<ItemId> first = ids(lease(partition, "first", 2));
    List<ItemId> second = ids(lease(partition, "second", 1));
    Waiter third = partition.wait("third", 1);
    assertThat(partition.room.consumers().names())
        .containsExactlyInAnyOrder("first", "second", "third");

    partition.call(new Complete(first.subList(0, 1)));
    partition.call(new Extend(first.subList(1, 2), 60_000_000));
    partition.call(new Release(second, 60_000_000));
    partition.room.leave(third, Reason.TIMEOUT);
    assertThat(partition.room.consumers().names()).containsExactly("first");

    partition.advance(Duration.ofMinutes(2));
    assertThat(partition.room.consumers().names()).isEmpty();
  }

  @Test
  void areKnownAgainWhenMemoryIsReadAnew() {
    LoopHarness partition = LoopHarness.simple();
    partition.produce("a", "b");
    lease(partition, "client", 1);

    partition.nextCommit = CommitFault.NOT_COMMITTED;
    partition.produce("c");
    partition.restart();
    assertThat(partition.room.consumers().names()).containsExactly("client");

    partition.loop.close(Reason.SHUTDOWN);
    assertThat(partition.room.consumers().names()).isEmpty();
  }

  @Test
  void countsWhatIsDueSoonThoughNothingHappens() {
    LoopHarness partition = LoopHarness.simple();
    long now = partition.clock.micros();
    for (long seconds : List.of(30, 90, 600)) {
      NewItem item = new NewItem(LoopHarness.content("later", ""), now + seconds * 1_000_000);
      partition.call(new Produce(List.of(item), now, null));
    }

    assertThat(partition.loop.countDue(now + 60_000_000)).isEqualTo(1);
    assertThat(partition.loop.countDue(now + 90_000_000)).isEqualTo(2);
    partition.loop.close(Reason.SHUTDOWN);
    assertThat(partition.loop.countDue(now + 90_000_000)).isZero();
  }
}
