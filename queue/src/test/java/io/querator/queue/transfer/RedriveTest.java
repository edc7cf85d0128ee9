package io.querator.queue.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.AddCommand;
import io.querator.queue.Command;
import io.querator.queue.ItemId;
import io.querator.queue.LeaseCommand;
import io.querator.queue.LeasedItem;
import io.querator.queue.LoopHarness;
import io.querator.queue.Outcome;
import io.querator.queue.QueueSettings;
import io.querator.queue.RemovalCommand;
import io.querator.queue.RemovalCommand.RedriveItem;
import io.querator.queue.RemovalCommand.Redriven;
import io.querator.queue.Rows;
import io.querator.queue.model.TransferItem;
import io.querator.queue.transfer.legacy.LegacyTransfers.Delivery;
import io.querator.storage.Faults.CommitFault;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemExtra.Death;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/// Items that people send from one queue to another.
@ParameterizedClass(name = "batches: {0}")
@ValueSource(booleans = {true, false})
final class RedriveTest {
  private final LoopHarness partition = LoopHarness.simple();

  RedriveTest(boolean startsBatches) {
    partition.startsBatches = startsBatches;
  }

  /// Produces an item, and gives its id.
  private ItemId produced(String payload) {
    partition.produce(payload);
    LeasedItem item = partition.lease(1).getFirst();
    partition.call(new LeaseCommand.Release(List.of(item.id()), 0));
    return item.id();
  }

  private Outcome<Redriven> redrive(String to, ItemId... ids) {
    return partition.call(
        new RemovalCommand.Redrive(Stream.of(ids).map(id -> new RedriveItem(id, to)).toList()));
  }

  private List<TransferItem> sentTo(String queue) {
    return partition.redriven.getOrDefault(queue, List.of());
  }

  private List<String> arrived(String queue) {
    return sentTo(queue).stream().map(item -> Rows.name(item.content())).toList();
  }

  @Test
  void sendsReadyItemsToTheQueuesThatAreNamed() {
    ItemId first = produced("a");
    partition.produce("b");

    assertThat(redrive("orders", first))
        .isEqualTo(new Outcome.Done<>(new Redriven(1, false, false, Set.of())));
    partition.settle();

    assertThat(arrived("orders")).containsExactly("a");
    assertThat(sentTo("orders").getFirst().sourceId()).isEqualTo(first.toString());
    assertThat(partition.loop.stats().total()).isEqualTo(1);
    assertThat(partition.loop.stats().scheduled()).isZero();
    assertThat(redrive("orders", first))
        .isEqualTo(new Outcome.Done<>(new Redriven(0, true, true, Set.of())));
  }

  @Test
  void leavesLeasedItemsToTheirConsumers() {
    partition.produce("a");
    LeasedItem leased = partition.lease(1).getFirst();

    assertThat(redrive("orders", leased.id()))
        .isEqualTo(new Outcome.Done<>(new Redriven(0, true, true, Set.of())));
    assertThat(partition.call(new LeaseCommand.Complete(List.of(leased.id()))))
        .isEqualTo(new Outcome.Done<>(List.of()));
  }

  @Test
  void anItemArrivesWithItsErrorAndWithoutItsDeath() {
    String origin = new ItemId(1, LoopHarness.KEY, 2).toString();
    ItemExtra dead =
        new ItemExtra(
            Map.of("tenant", "7"), origin, "no such user", new Death("orders", "attempts", 5, 10));
    AddCommand.NewItem item =
        new AddCommand.NewItem(LoopHarness.content("a", "").with(dead), Command.AT_ONCE);
    partition.call(new AddCommand.Produce(List.of(item), partition.clock.micros(), null));
    ItemId id = partition.lease(1).getFirst().id();
    partition.call(new LeaseCommand.Release(List.of(id), 0));

    redrive("orders", id);
    partition.settle();

    assertThat(sentTo("orders"))
        .extracting(sent -> ItemExtra.decode(sent.content().extra()))
        .containsExactly(
            new ItemExtra(Map.of("tenant", "7"), origin, "no such user", Death.NONE).released(1));
  }

  @Test
  void goesOnAfterARestartAndWhenTheOtherQueueIsBack() {
    partition.redelivery = _ -> Delivery.FAILED;
    ItemId id = produced("a");
    redrive("orders", id);
    partition.settle();
    assertThat(partition.loop.stats().scheduled()).as("it waits").isEqualTo(1);

    partition.restart();
    partition.redelivery = _ -> Delivery.TAKEN;
    partition.advance(Duration.ofSeconds(2));

    assertThat(arrived("orders")).containsExactly("a");
    assertThat(partition.loop.stats().scheduled()).isZero();
  }

  @Test
  void anItemComesBackWhoseQueueIsGone() {
    partition.redelivery = queue -> queue.equals("gone") ? Delivery.NO_SUCH_QUEUE : Delivery.TAKEN;
    ItemId lost = produced("a");
    redrive("gone", lost);
    partition.settle();

    LeasedItem back = partition.lease(1).getFirst();
    assertThat(LoopHarness.payload(back)).isEqualTo("a");
    partition.call(new LeaseCommand.Release(List.of(back.id()), 0));
    redrive("orders", back.id());
    partition.settle();

    assertThat(arrived("orders")).containsExactly("a");
  }

  @Test
  void sendsEachItemOnceIfItsTurnIsNotWritten() {
    ItemId id = produced("a");
    partition.nextCommit = CommitFault.NOT_COMMITTED;

    assertThat(redrive("orders", id))
        .isEqualTo(new Outcome.Done<>(new Redriven(1, false, false, Set.of())));
    partition.settle();

    assertThat(arrived("orders")).containsExactly("a");
  }

  @Test
  void sendsWhatLiesBeyondTheWindowAndMoreThanThePipelineKnows() {
    QueueSettings settings = new QueueSettings(LoopHarness.LEASE, Duration.ofHours(1), 0, "");
    LoopHarness small = new LoopHarness(settings, LoopHarness.small(3, 3), 100);
    small.startsBatches = partition.startsBatches;
    small.redelivery = _ -> Delivery.FAILED;
    List<ItemId> ids = new ArrayList<>();
    List<String> payloads = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      payloads.add("item " + i);
    }
    small.produce(payloads.toArray(String[]::new));
    small.lease(20).forEach(item -> ids.add(item.id()));
    small.call(new LeaseCommand.Release(ids, 0));

    Outcome<Redriven> sent =
        small.call(
            new RemovalCommand.Redrive(
                ids.stream().map(id -> new RedriveItem(id, "orders")).toList()));
    assertThat(sent).isEqualTo(new Outcome.Done<>(new Redriven(20, false, false, Set.of())));
    small.settle();
    small.restart();
    small.redelivery = _ -> Delivery.TAKEN;
    small.settle();

    assertThat(small.redriven.get("orders"))
        .extracting(item -> Rows.name(item.content()))
        .containsExactlyInAnyOrderElementsOf(payloads);
    assertThat(small.loop.stats().scheduled()).isZero();
  }
}
