package io.querator.queue.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.AddCommand;
import io.querator.queue.Command;
import io.querator.queue.InspectCommand.Holders;
import io.querator.queue.InspectCommand.Locate;
import io.querator.queue.ItemId;
import io.querator.queue.LeaseCommand.Complete;
import io.querator.queue.LeaseCommand.Extend;
import io.querator.queue.LeaseCommand.Release;
import io.querator.queue.LeasedItem;
import io.querator.queue.LoopHarness;
import io.querator.queue.Outcome;
import io.querator.queue.Outcome.Done;
import io.querator.queue.inspect.ItemLocation.Leased;
import io.querator.queue.inspect.ItemLocation.NotInMemory;
import io.querator.queue.inspect.ItemLocation.Waiting;
import io.querator.queue.waiting.Waiter;
import io.querator.storage.item.Subqueue;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class InquiriesTest {
  private static final long SECOND = 1_000_000;

  private final LoopHarness partition = LoopHarness.simple();

  private <R> R ask(Command<R> command) {
    Outcome<R> outcome = partition.call(command);
    assertThat(outcome).isInstanceOf(Done.class);
    return ((Done<R>) outcome).value();
  }

  private List<LeasedItem> lease(String client, int batch) {
    Waiter waiter = partition.wait(client, batch);
    partition.settle();
    return LoopHarness.items(waiter);
  }

  @Test
  void tellsWhoHoldsItemsAndForHowLong() {
    partition.produce("a", "b", "c");
    long start = partition.clock.micros();
    ItemId first = lease("old", 1).getFirst().id();
    partition.advance(Duration.ofSeconds(5));
    lease("young", 2);
    assertThat(ask(new Extend(List.of(first), 60 * SECOND))).hasSize(1);

    assertThat(ask(new Holders()))
        .containsExactly(
            new LeaseHolder("old", 1, start, start + 65 * SECOND),
            new LeaseHolder("young", 2, start + 5 * SECOND, start + 15 * SECOND));
  }

  /// When the lease began is not stored; the queue's settings say it.
  @Test
  void tellsItAfterAFailoverToo() {
    partition.produce("a");
    long start = partition.clock.micros();
    lease("client", 1);
    partition.advance(Duration.ofSeconds(4));
    partition.restart();

    assertThat(ask(new Holders()))
        .containsExactly(new LeaseHolder("client", 1, start, start + 10 * SECOND));
  }

  @Test
  void findsAnItemWhereverItIs() {
    partition.produce("a", "b", "c", "d");
    long start = partition.clock.micros();
    List<ItemId> ids = lease("client", 4).stream().map(LeasedItem::id).toList();
    assertThat(ask(new Locate(ids.getFirst())))
        .isEqualTo(new Leased("client", start, start + 10 * SECOND, 1));

    ask(new Release(ids.subList(0, 3), 0));
    partition.settle();
    ask(new Complete(ids.subList(3, 4)));

    assertThat(ask(new Locate(ids.get(2)))).isEqualTo(new Waiting(2, 0, true));
    assertThat(ask(new Locate(ids.get(3))))
        .isEqualTo(new NotInMemory(Map.of(Subqueue.PRIORITY_NORMAL, 3)));
  }

  @Test
  void knowsWhenAScheduledItemIsDue() {
    long due = partition.clock.micros() + 90 * SECOND;
    partition.call(
        new AddCommand.Produce(
            List.of(new AddCommand.NewItem(LoopHarness.content("later", ""), due)),
            partition.clock.micros(),
            null));

    assertThat(partition.loop.firstDue()).isEqualTo(due);
    partition.advance(Duration.ofSeconds(90));
    assertThat(partition.loop.firstDue()).isEqualTo(Long.MAX_VALUE);
  }
}
