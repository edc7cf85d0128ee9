package io.querator.queue.flow;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.FlowHarness;
import io.querator.queue.LeaseCommand;
import io.querator.queue.LoopHarness;
import io.querator.queue.Outcome;
import io.querator.queue.waiting.Waiter;
import io.querator.storage.Micros;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Items expire although a pusher keeps releasing them with a delay.
final class PushDeferralTest {
  private final FlowHarness queue = new FlowHarness(FlowHarness.tenants());
  private final LoopHarness loop = queue.loop;

  private void leaseAndDefer(String client) {
    Waiter waiter = new Waiter(client, 1, null);
    loop.room.park(waiter);
    loop.settle();
    loop.room.leave(waiter, Outcome.Reason.TIMEOUT);
    LoopHarness.items(waiter)
        .forEach(item ->
            queue.ask(
                new LeaseCommand.Release(List.of(item.id()), Micros.of(Duration.ofMinutes(1)))));
  }

  @ParameterizedTest
  @CsvSource({"push@a-0000002a, acme//1, 1", "push@a-0000002a, acme/g/1, 1", "worker, acme//1, 0"})
  void onlyTheDelayOfAWorkerRestartsTheExpiry(String client, String item, int expired) {
    queue.produce(item);
    loop.advance(FlowHarness.EXPIRY.minusSeconds(30));
    leaseAndDefer(client);
    loop.advance(Duration.ofSeconds(29));
    assertThat(loop.dead).isEmpty();

    leaseAndDefer(client);
    loop.advance(Duration.ofMinutes(2));

    assertThat(loop.dead).hasSize(expired);
    assertThat(queue.workOff(1)).hasSize(1 - expired);
  }
}
