package io.querator.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.LeaseCommand.Complete;
import io.querator.queue.LeaseCommand.Next;
import io.querator.queue.LeaseCommand.RetryItem;
import io.querator.queue.waiting.Waiter;
import io.querator.storage.state.SqsNames;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The cases of a late complete that the random histories rarely reach.
final class LateCompleteTest {
  private static final Duration LATE = Duration.ofMinutes(2);

  private final FlowHarness queue = new FlowHarness(FlowHarness.tenants());
  private final LoopHarness loop = queue.loop;

  private ItemId expired() {
    ItemId id = loop.lease(1).getFirst().id();
    loop.advance(LATE);
    return id;
  }

  @Test
  void countsInTheTurnThatExpiresTheLease() {
    queue.produce("//a", "/g/b");
    List<LeasedItem> items = loop.lease(2);

    loop.clock.advance(LATE);

    assertThat(queue.complete(items)).isEmpty();
    assertThat(loop.storedRows()).isEmpty();
    assertThat(loop.lease(2)).isEmpty();
  }

  @Test
  void changesNothingIfAnotherIdOfTheCallIsLost() {
    queue.produce("//a");
    ItemId first = expired();
    ItemId second = expired();

    assertThat(queue.ask(new Complete(List.of(first, second)))).containsExactly(second);
    assertThat(loop.storedRows()).hasSize(1);
  }

  @Test
  void winsOverARetryOfTheLaterDeliveryInTheSameCall() {
    queue.produce("//a");
    ItemId first = expired();
    ItemId second = loop.lease(1).getFirst().id();
    Waiter waiter = new Waiter("worker", 1);
    loop.room.admit(waiter);

    List<RetryItem> failed = List.of(new RetryItem(second, Command.AT_ONCE, false));

    assertThat(queue.ask(new Next(List.of(first), failed, waiter))).containsExactly(second);
    assertThat(loop.storedRows()).isEmpty();
  }

  @Test
  void isLeftToFollowForAnSqsClient() {
    queue.produce("/g/a");
    Waiter waiter = loop.wait(SqsNames.clientId("node", "host:1"), 1);
    loop.settle();
    loop.advance(LATE);

    assertThat(queue.complete(LoopHarness.items(waiter))).hasSize(1);
  }
}
