package io.querator.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.AddCommand.Import;
import io.querator.queue.AddCommand.ImportItem;
import io.querator.queue.AddCommand.NewItem;
import io.querator.queue.AddCommand.Produce;
import io.querator.queue.LeaseCommand.Retry;
import io.querator.queue.LeaseCommand.RetryItem;
import io.querator.queue.TransferCommand.LegacyTakeDead;
import io.querator.queue.model.TransferItem;
import io.querator.queue.waiting.Waiter;
import io.querator.storage.Micros;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A lease gets what was acknowledged before it, although no background read has come back since.
final class NextLeaseTest {
  private final LoopHarness partition = LoopHarness.simple();

  /// What a call gets that the loop looks at now, and once more if the partition asks for it.
  private List<String> next(int batch) {
    Waiter waiter = partition.wait("next", batch);
    partition.loop.step();
    if (!waiter.answer().isDone()) {
      partition.loop.step();
    }
    return LoopHarness.items(waiter).stream().map(LoopHarness::payload).toList();
  }

  /// Leases `a` and leaves `b` waiting.
  private ItemId leaseOneOfTwo() {
    partition.produce("a", "b");
    return partition.lease(1).getFirst().id();
  }

  private void retry(ItemId id, long at) {
    partition.call(new Retry(List.of(new RetryItem(id, at, false))));
  }

  @Test
  void getsWhatWasRetried() {
    ItemId a = leaseOneOfTwo();

    retry(a, Command.AT_ONCE);

    assertThat(next(2)).containsExactly("b", "a");
  }

  @Test
  void getsWhatWasAddedAfterARetry() {
    ItemId a = leaseOneOfTwo();

    retry(a, Command.AT_ONCE);
    partition.produce("c");
    partition.call(
        new Import(
            List.of(
                new ImportItem(
                    LoopHarness.content("d", ""),
                    "",
                    ImportItem.NOT_GIVEN,
                    ImportItem.NOT_GIVEN,
                    0,
                    0)),
            0));
    partition.call(
        new LegacyTakeDead(List.of(new TransferItem("source", LoopHarness.content("e", "")))));

    assertThat(next(10)).containsExactly("b", "a", "c", "d", "e");
  }

  @Test
  void getsWhatIsDue() {
    long due = partition.clock.micros() + 5_000_000;
    partition.call(
        new Produce(List.of(new NewItem(LoopHarness.content("later", ""), due)), 0, null));
    partition.produce("b");

    partition.clock.advance(Duration.ofSeconds(5));

    assertThat(next(2)).containsExactly("b", "later");
  }

  @Test
  void getsWhatWasRetriedForLaterOnceThatIsDue() {
    ItemId a = leaseOneOfTwo();
    retry(a, partition.clock.micros() + 5_000_000);

    partition.clock.advance(Duration.ofSeconds(5));

    assertThat(next(2)).containsExactly("b", "a");
  }

  @Test
  void getsWhatComesBackFromALeaseThatRanOut() {
    leaseOneOfTwo();

    partition.clock.advance(LoopHarness.LEASE.plusMillis(30));

    assertThat(next(2)).containsExactly("b", "a");
  }

  @Test
  void hasItsWholeTimeHoweverLongTheStoreIsRead() {
    retry(leaseOneOfTwo(), Command.AT_ONCE);
    Waiter waiter = partition.wait("next", 2);
    partition.duringRead = () -> partition.clock.advance(Duration.ofSeconds(2));

    partition.loop.step();

    assertThat(LoopHarness.items(waiter))
        .hasSize(2)
        .allSatisfy(item ->
            assertThat(item.deadline())
                .isEqualTo(partition.clock.micros() + Micros.of(LoopHarness.LEASE)));
  }

  /// Also if there is always something that has just come to its time.
  @Test
  void isPutOffOnlyOnce() {
    long begin = partition.clock.micros();
    List<NewItem> items =
        List.of(1, 2, 3, 4, 5).stream()
            .map(i -> new NewItem(LoopHarness.content("due " + i, ""), begin + i * 1_000_000L))
            .toList();
    partition.call(new Produce(items, 0, null));
    partition.produce("b");
    Waiter waiter = partition.wait("next", 100);

    partition.clock.advance(Duration.ofSeconds(1));
    partition.loop.step();
    partition.clock.advance(Duration.ofSeconds(1));
    partition.loop.step();

    assertThat(LoopHarness.items(waiter))
        .extracting(LoopHarness::payload)
        .containsExactly("b", "due 1");
  }
}
