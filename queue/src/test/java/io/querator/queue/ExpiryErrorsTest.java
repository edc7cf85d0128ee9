package io.querator.queue;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.LeaseCommand.Retry;
import io.querator.queue.LeaseCommand.RetryItem;
import io.querator.storage.item.ItemExtra;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The error of an item that dies because its lease has run out.
final class ExpiryErrorsTest {
  private final LoopHarness loop =
      new LoopHarness(
          new QueueSettings(LoopHarness.LEASE, Duration.ofHours(1), 2, "dead"),
          PartitionLimits.DEFAULT,
          10);

  private String errorAfterExpiry() {
    loop.advance(Duration.ofMinutes(1));
    return ItemExtra.decode(loop.dead.getFirst().content().extra()).error();
  }

  @Test
  void namesTheDurationAndTheWorker() {
    loop.produce("a");
    loop.lease(1);
    loop.advance(Duration.ofMinutes(1));
    assertThat(loop.lease(1, Duration.ofMillis(2_500)).getFirst().extra().error()).isEmpty();

    assertThat(errorAfterExpiry())
        .isEqualTo("the lease ran out after 2.5s\nThe worker 'client2' had the item.");
  }

  @Test
  void keepsAnEarlierErrorWithinTheLimitAndGuessesNoDurationAfterARestart() {
    loop.produce("a");
    ItemId first = loop.lease(1).getFirst().id();
    loop.call(new Retry(List.of(new RetryItem(first, Command.AT_ONCE, false, "é".repeat(1_000)))));
    loop.lease(1);
    loop.restart();

    String error = errorAfterExpiry();

    assertThat(error)
        .startsWith(
            "the lease ran out\nThe worker 'client2' had the item.\nAn earlier attempt failed with: é")
        .endsWith("é");
    assertThat(error.getBytes(UTF_8).length).isBetween(1_999, 2_000);
  }
}
