package io.querator.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.LeaseCommand.Complete;
import io.querator.queue.LeaseCommand.Next;
import io.querator.queue.LeaseCommand.RetryItem;
import io.querator.queue.Outcome.Done;
import io.querator.queue.waiting.Waiter;
import io.querator.queue.waiting.WaitingRoom.Parked;
import io.querator.storage.Batch;
import io.querator.storage.Faults.CommitFault;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// One call ends what a worker has done and gives it more.
final class NextTest {
  private static Waiter held(LoopHarness partition, int batch) {
    Waiter waiter = new Waiter("worker", batch);
    assertThat(partition.room.admit(waiter)).isEqualTo(Parked.WAITING);
    return waiter;
  }

  private static List<ItemId> ids(List<LeasedItem> items) {
    return items.stream().map(LeasedItem::id).toList();
  }

  @Test
  void completesRetriesAndLeasesInOneCommit() {
    LoopHarness partition = LoopHarness.simple();
    partition.produce("a", "b", "c", "d", "e");
    List<ItemId> ids = ids(partition.lease(2));
    Waiter waiter = held(partition, 2);
    List<Batch> written = new ArrayList<>();
    partition.loop.listen(
        new CommitListener() {
          @Override
          public void committed(Batch batch) {
            written.add(batch);
          }

          @Override
          public void lost() {}
        });

    RetryItem failed = new RetryItem(ids.get(1), Command.AT_ONCE, false);
    Outcome<List<ItemId>> outcome =
        partition.call(new Next(ids.subList(0, 1), List.of(failed), waiter));

    assertThat(outcome).isEqualTo(new Done<>(List.of()));
    assertThat(LoopHarness.items(waiter))
        .extracting(LoopHarness::payload)
        .containsExactly("c", "d");
    assertThat(written).hasSize(1);
    assertThat(partition.lease(5)).extracting(LoopHarness::payload).containsExactly("e", "b");
  }

  @Test
  void isNotServedBeforeItsCommandIsDecided() {
    LoopHarness partition = LoopHarness.simple();
    partition.produce("a");
    Waiter waiter = held(partition, 1);

    partition.loop.step();
    assertThat(waiter.answer()).isNotDone();

    partition.call(new Next(List.of(), List.of(), waiter));
    assertThat(LoopHarness.items(waiter)).hasSize(1);
  }

  @Test
  void namesWhatIsLostAndDoesTheRest() {
    LoopHarness partition = LoopHarness.simple();
    partition.produce("a", "b", "c", "d");
    List<ItemId> ids = ids(partition.lease(3));
    partition.call(new Complete(ids.subList(0, 1)));
    Waiter waiter = held(partition, 5);

    Outcome<List<ItemId>> outcome = partition.call(new Next(ids, List.of(), waiter));

    assertThat(outcome).isEqualTo(new Done<>(ids.subList(0, 1)));
    assertThat(LoopHarness.items(waiter)).extracting(LoopHarness::payload).containsExactly("d");
    assertThat(partition.loop.stats().total()).isEqualTo(1);
  }

  @Test
  void completesAlthoughNothingIsReadyThenWaits() {
    LoopHarness partition = LoopHarness.simple();
    partition.produce("a");
    List<ItemId> ids = ids(partition.lease(1));
    Waiter waiter = held(partition, 1);

    assertThat(partition.call(new Next(ids, List.of(), waiter))).isEqualTo(new Done<>(List.of()));
    assertThat(partition.loop.stats().total()).isZero();
    assertThat(waiter.answer()).isNotDone();

    partition.produce("b");
    assertThat(LoopHarness.items(waiter)).extracting(LoopHarness::payload).containsExactly("b");
  }

  @Test
  void findsWhatIsNotInMemoryWithoutWaiting() {
    LoopHarness partition = LoopHarness.simple();
    partition.produce("a");
    RetryItem failed = new RetryItem(partition.lease(1).getFirst().id(), Command.AT_ONCE, false);
    partition.call(new LeaseCommand.Retry(List.of(failed)));
    partition.background.clear();
    Waiter waiter = held(partition, 1);

    partition.call(new Next(List.of(), List.of(), waiter));

    assertThat(LoopHarness.items(waiter)).extracting(LoopHarness::payload).containsExactly("a");
  }

  @Test
  void isDecidedAgainIfTheTurnWasNotWritten() {
    LoopHarness partition = LoopHarness.simple();
    partition.produce("a", "b");
    List<ItemId> ids = ids(partition.lease(1));
    Waiter waiter = held(partition, 1);
    partition.nextCommit = CommitFault.NOT_COMMITTED;

    assertThat(partition.call(new Next(ids, List.of(), waiter))).isEqualTo(new Done<>(List.of()));

    assertThat(LoopHarness.items(waiter)).extracting(LoopHarness::payload).containsExactly("b");
    assertThat(partition.loop.stats().total()).isEqualTo(1);
  }

  @Test
  void doesNotComeBackIfItsClientWentBeforeItsTurn() {
    LoopHarness partition = LoopHarness.simple();
    partition.produce("a");
    Waiter waiter = held(partition, 1);
    partition.room.abandon(waiter);

    partition.call(new Next(List.of(), List.of(), waiter));

    assertThat(partition.lease(1)).hasSize(1);
    assertThat(held(partition, 1)).isNotNull();
  }
}
