package io.querator.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.flow.limit.LimitScope;
import io.querator.queue.waiting.Waiter;
import io.querator.storage.Micros;
import io.querator.storage.catalog.KeepRule;
import io.querator.storage.catalog.PauseHistory;
import io.querator.storage.catalog.QueueDefinition.Flow;
import io.querator.storage.catalog.QueueDefinition.RetryRule;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// A release with `hold` stops the deliveries of its partition.
final class DeliveryHoldTest {
  private static final Duration HOLD = Duration.ofSeconds(4);

  private final LoopHarness loop = LoopHarness.simple();

  private void release(LeasedItem item, Duration hold) {
    loop.call(new LeaseCommand.Release(List.of(item.id()), 0, Micros.of(hold)));
  }

  @Test
  void servesAWaitingLeaseWhenTheHoldEnds() {
    loop.produce("a", "b");
    release(loop.lease(1).getFirst(), HOLD);
    loop.produce("c");

    Waiter waiter = loop.wait("worker", 5);
    loop.settle();
    assertThat(waiter.answer()).isNotDone();
    assertThat(loop.loop.stats().hasReady()).isFalse();
    assertThat(loop.loop.nextStep()).isLessThanOrEqualTo(loop.loop.stats().heldUntil());
    loop.advance(HOLD.minusMillis(1));
    assertThat(loop.loop.nextStep()).isEqualTo(loop.clock.micros() + 1_000);
    loop.advance(Duration.ofMillis(1));

    assertThat(FlowHarness.texts(LoopHarness.items(waiter))).containsExactly("a", "b", "c");
    assertThat(loop.loop.stats().heldUntil()).isZero();
  }

  private void configure(long resumedIn) {
    loop.call(
        new ControlCommand.Configure(
            new QueueSettings(
                "",
                Duration.ofMinutes(1),
                Duration.ofHours(1),
                0,
                "",
                RetryRule.NONE,
                false,
                Flow.NONE,
                new PauseHistory(List.of(), Map.of(), resumedIn),
                LimitScope.ALONE,
                false,
                KeepRule.NONE,
                "",
                false,
                false,
                true,
                false)));
  }

  @Test
  void aResumeEndsTheHoldAndServesAWaitingLease() {
    loop.produce("a");
    release(loop.lease(1).getFirst(), HOLD);
    Waiter waiter = loop.wait("worker", 1);
    loop.settle();

    configure(7);

    assertThat(waiter.answer()).isDone();
    assertThat(FlowHarness.texts(LoopHarness.items(waiter))).containsExactly("a");
    loop.call(new ControlCommand.Reload());
    assertThat(loop.loop.stats().heldUntil()).isZero();
  }

  @Test
  void anEarlierResumeEndsNoHold() {
    configure(7);
    loop.produce("a");
    release(loop.lease(1).getFirst(), HOLD);

    configure(7);
    configure(0); // An older node drops the number when it changes the queue.

    assertThat(loop.lease(1)).isEmpty();
  }

  @Test
  void theLaterEndWins() {
    loop.produce("a", "b", "c");
    List<LeasedItem> items = loop.lease(3);

    release(items.get(0), Duration.ofSeconds(1));
    release(items.get(1), HOLD);
    release(items.get(2), Duration.ofSeconds(2));

    assertThat(loop.loop.stats().heldUntil()).isEqualTo(loop.clock.micros() + Micros.of(HOLD));
  }

  @Test
  void outlastsAReloadButNotANewOwner() {
    loop.produce("a");
    release(loop.lease(1).getFirst(), HOLD);

    loop.call(new ControlCommand.Reload());
    assertThat(loop.lease(1)).isEmpty();

    loop.restart();
    assertThat(loop.lease(1)).hasSize(1);
  }
}
