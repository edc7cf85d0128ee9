package io.querator.queue.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.querator.queue.AddCommand;
import io.querator.queue.Command;
import io.querator.queue.ItemId;
import io.querator.queue.LeaseCommand;
import io.querator.queue.LeaseCommand.RetryItem;
import io.querator.queue.LeasedItem;
import io.querator.queue.LoopHarness;
import io.querator.queue.QueueSettings;
import io.querator.queue.RemovalCommand;
import io.querator.queue.RemovalCommand.RedriveItem;
import io.querator.queue.Rows;
import io.querator.queue.model.TransferItem;
import io.querator.queue.transfer.legacy.LegacyTransfers.Delivery;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemFlow;
import io.querator.storage.item.Subqueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/// Dead letters and redriven items reach their targets, whatever happens to the items before them.
@ParameterizedClass(name = "batches: {0}")
@ValueSource(booleans = {true, false})
final class DeliveriesTest {
  private static final QueueSettings SETTINGS =
      new QueueSettings(LoopHarness.LEASE, Duration.ofHours(1), 0, "dead");

  /// Knows five waiting items at a time.
  private final LoopHarness partition = new LoopHarness(SETTINGS, LoopHarness.small(100, 100), 100);

  DeliveriesTest(boolean startsBatches) {
    partition.startsBatches = startsBatches;
  }

  private List<ItemId> leased(String... payloads) {
    partition.produce(payloads);
    List<ItemId> ids = new ArrayList<>();
    while (ids.size() < payloads.length) {
      List<LeasedItem> items = partition.lease(payloads.length);
      assertThat(items).isNotEmpty();
      items.forEach(item -> ids.add(item.id()));
    }
    return ids;
  }

  private void deadLetter(String... payloads) {
    partition.call(
        new LeaseCommand.Retry(
            leased(payloads).stream()
                .map(id -> new RetryItem(id, Command.AT_ONCE, true, ""))
                .toList()));
  }

  /// Redrives items whose payloads are their numbers.
  private void redrive(int count, IntFunction<String> target) {
    List<ItemId> ids = leased(numbers(0, count).toArray(String[]::new));
    partition.call(new LeaseCommand.Release(ids, 0));
    partition.call(
        new RemovalCommand.Redrive(
            IntStream.range(0, count)
                .mapToObj(i -> new RedriveItem(ids.get(i), target.apply(i)))
                .toList()));
  }

  private static List<String> numbers(int from, int to) {
    return IntStream.range(from, to).mapToObj(Integer::toString).toList();
  }

  private static List<String> names(List<TransferItem> items) {
    return items.stream().map(item -> Rows.name(item.content())).toList();
  }

  private List<String> arrived(String target) {
    return names(partition.redriven.getOrDefault(target, List.of()));
  }

  @Test
  void boundsABatchByBytesAndSendsALargerItemAlone() {
    List<Integer> batches = new ArrayList<>();
    partition.refuses = items -> !batches.add(items.size());
    String large = "x".repeat(1_500_000);

    deadLetter(large, large, large, "x".repeat(5_000_000), "small");
    partition.settle();

    assertThat(batches).containsExactly(2, 1, 1, 1);
    assertThat(partition.dead).hasSize(5);
    assertThat(partition.storedRows()).isEmpty();
  }

  @Test
  void deliversDeadItemsPastThoseThatAreRefusedAndKeepsThose() {
    List<String> refused = numbers(1, 9);
    partition.refuses = items -> names(items).stream().anyMatch(refused::contains);

    deadLetter(numbers(0, 12).toArray(String[]::new));
    partition.settle();
    assertThat(names(partition.dead)).containsExactly("0", "9", "10", "11");
    assertThat(partition.storedRows()).hasSize(8);

    partition.refuses = _ -> false;
    partition.advance(Duration.ofSeconds(31));
    assertThat(names(partition.dead)).containsExactlyInAnyOrderElementsOf(numbers(0, 12));
    assertThat(partition.storedRows()).isEmpty();
  }

  @Test
  void aRefusedItemDoesNotHoldBackTheLaterItemsOfItsGroup() {
    ItemExtra group = ItemExtra.NONE.with(new ItemFlow(Subqueue.PRIORITY_NORMAL, "", "group"));
    partition.refuses = items -> names(items).contains("0");
    for (String payload : numbers(0, 3)) {
      AddCommand.NewItem item =
          new AddCommand.NewItem(LoopHarness.content(payload, "").with(group), Command.AT_ONCE);
      partition.call(new AddCommand.Produce(List.of(item), partition.clock.micros(), null));
      ItemId id = partition.lease(1).getFirst().id();
      partition.call(new LeaseCommand.Retry(List.of(new RetryItem(id, Command.AT_ONCE, true, ""))));
    }
    partition.settle();

    assertThat(names(partition.dead)).containsExactly("1", "2");

    partition.refuses = _ -> false;
    partition.advance(Duration.ofSeconds(31));
    assertThat(names(partition.dead)).containsExactly("1", "2", "0");
  }

  @Test
  void redrivesPastAnUnavailableTargetWhichLaterGetsItsItemsInOrder() {
    List<String> attempts = new ArrayList<>();
    partition.redelivery =
        target -> {
          attempts.add(target);
          return target.equals("down") ? Delivery.FAILED : Delivery.TAKEN;
        };

    redrive(30, i -> i < 18 || i == 29 ? "down" : "up");
    partition.settle();
    assertThat(arrived("up")).isEqualTo(numbers(18, 29));
    assertThat(attempts).containsOnlyOnce("down");

    partition.redelivery = _ -> Delivery.TAKEN;
    partition.advance(Duration.ofSeconds(2));
    assertThat(arrived("down")).hasSize(19).containsSequence(numbers(0, 18)).endsWith("29");
    assertThat(partition.storedRows()).isEmpty();
  }

  @Test
  void retriesWorkThatThrewSomethingUnexpected() {
    partition.refuses =
        _ -> {
          throw new UnsupportedOperationException("a defect");
        };
    deadLetter("a");

    assertThatThrownBy(partition::settle)
        .hasMessageContaining("DELIVER_DEAD")
        .hasRootCauseMessage("a defect");
    partition.refuses = _ -> false;
    partition.settle();
    partition.advance(Duration.ofSeconds(1));

    assertThat(names(partition.dead)).containsExactly("a");
  }
}
