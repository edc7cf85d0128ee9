package io.querator.queue.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.ItemId;
import io.querator.queue.LeaseCommand.Complete;
import io.querator.queue.LeaseCommand.Release;
import io.querator.queue.LeasedItem;
import io.querator.queue.LoopHarness;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// When the rows of leases go that are over.
final class EndedLeasesTest {
  private final LoopHarness partition = LoopHarness.simple();

  private List<ItemId> leased(int items) {
    partition.produce(Integer.toString(items).repeat(items).split(""));
    return partition.lease(items).stream().map(LeasedItem::id).toList();
  }

  private void complete(ItemId id) {
    partition.call(new Complete(List.of(id)));
  }

  @Test
  void goTogetherWhenTheyAreMany() {
    for (int i = 1; i < 128; i++) {
      complete(leased(1).getFirst());
      assertThat(partition.storedLeases()).hasSize(i);
    }

    complete(leased(1).getFirst());

    assertThat(partition.storedLeases()).isEmpty();
  }

  @Test
  void goAfterAWhileWhenNothingElseHappens() {
    complete(leased(1).getFirst());
    partition.advance(Duration.ofSeconds(9));
    assertThat(partition.storedLeases()).hasSize(1);

    assertThat(partition.loop.nextStep())
        .isEqualTo(partition.clock.micros() + Duration.ofSeconds(1).toNanos() / 1_000);
    partition.advance(Duration.ofSeconds(1));

    assertThat(partition.storedLeases()).isEmpty();
  }

  @Test
  void goWhenThePartitionIsGivenAway() {
    complete(leased(1).getFirst());

    partition.handOver();

    assertThat(partition.storedLeases()).isEmpty();
  }

  @Test
  void meanNothingToTheNextOwner() {
    complete(leased(1).getFirst());

    partition.restart();

    assertThat(partition.storedLeases()).hasSize(1);
    assertThat(partition.loop.stats().leased()).isZero();
    partition.advance(Duration.ofSeconds(10));
    assertThat(partition.storedLeases()).isEmpty();
  }

  /// Else the next owner would take the released item for leased.
  @Test
  void goAtOnceWhenAnItemOfTheirsIsBackInItsPlace() {
    List<ItemId> ids = leased(2);
    complete(ids.getFirst());

    partition.call(new Release(ids.subList(1, 2), 0));

    assertThat(partition.storedLeases()).isEmpty();
    partition.restart();
    assertThat(partition.lease(2)).hasSize(1);
  }
}
