package io.querator.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.LeaseCommand.Complete;
import io.querator.queue.LeaseCommand.Extend;
import io.querator.queue.LeaseCommand.Extended;
import io.querator.queue.LeaseCommand.Release;
import io.querator.queue.LeaseCommand.Retry;
import io.querator.queue.LeaseCommand.RetryItem;
import io.querator.storage.catalog.QueueDefinition.Flow;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Each delivery of an item has its own id.
final class DeliveryIdsTest {
  private final FlowHarness queue = new FlowHarness(Flow.NONE);
  private final LoopHarness loop = queue.loop;

  private LeasedItem lease() {
    return loop.lease(1).getFirst();
  }

  private List<ItemId> release(ItemId id) {
    return queue.ask(new Release(List.of(id), 0));
  }

  private List<ItemId> complete(ItemId id) {
    return queue.ask(new Complete(List.of(id)));
  }

  @Test
  void aFormerHolderCannotAffectALaterLeaseEvenOnANewOwner() {
    queue.produce("//a", "//b");
    ItemId first = lease().id();
    release(first);
    LeasedItem second = lease();
    loop.restart();

    assertThat(release(first)).containsExactly(first);
    assertThat(complete(first)).containsExactly(first);
    assertThat(queue.ask(new Retry(List.of(new RetryItem(first, 0, false)))))
        .containsExactly(first);
    assertThat(queue.ask(new Extend(List.of(first), 0))).allMatch(Extended::isLost);

    assertThat(LoopHarness.payload(second)).isEqualTo("//a");
    assertThat(second.extra().origin()).isEqualTo(first.toString());
    assertThat(complete(second.id())).isEmpty();
    assertThat(loop.releaseKeys()).isEmpty();
  }

  @Test
  void aLeaseThatIsGivenBackUndeliveredDoesNotReviveAnEarlierId() {
    queue.produce("//a");
    ItemId first = lease().id();
    release(first);

    assertThat(queue.ask(loop.giveBack(List.of(lease().id())))).isTrue();

    assertThat(lease().id()).isNotEqualTo(first);
  }

  @Test
  void followFindsAnItemByTheIdOfItsSecondDelivery() {
    queue.produce("//a");
    release(lease().id());
    ItemId second = loop.lease(1, Duration.ofSeconds(1)).getFirst().id();
    loop.advance(Duration.ofSeconds(2));

    assertThat(queue.ask(new Complete(List.of(second), false, true))).isEmpty();
    assertThat(loop.storedRows()).isEmpty();
  }

  /// Previous release: its nodes know only the id of the row.
  @Test
  void idsChangeOnlyAfterTheUpgradeAndALeaseKeepsItsIdThroughIt() {
    loop.allNodesAreNew = false;
    queue.produce("//a");
    ItemId first = lease().id();
    release(first);
    assertThat(lease().id()).isEqualTo(first);

    loop.allNodesAreNew = true;
    loop.restart();

    assertThat(release(first)).isEmpty();
    LeasedItem third = lease();
    assertThat(third.id()).isNotEqualTo(first);
    assertThat(third.extra().releases()).isEqualTo(2);
    assertThat(complete(third.id())).isEmpty();
    assertThat(loop.releaseKeys()).isEmpty();
  }
}
