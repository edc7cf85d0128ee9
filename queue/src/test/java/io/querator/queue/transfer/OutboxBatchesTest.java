package io.querator.queue.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.AddCommand;
import io.querator.queue.Command;
import io.querator.queue.FlowHarness;
import io.querator.queue.LeasedItem;
import io.querator.queue.TransferCommand;
import io.querator.storage.Micros;
import io.querator.storage.catalog.QueueDefinition.Flow;
import io.querator.storage.state.BatchDecision;
import io.querator.storage.state.BatchId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// How a partition accepts the batches of an outbox.
final class OutboxBatchesTest {
  private static final String OUTBOX = "default";

  private final FlowHarness partition = new FlowHarness(Flow.NONE);
  private long lastNumber;

  private BatchDecision send(String text, long enqueueAt) {
    List<AddCommand.NewItem> items =
        List.of(new AddCommand.NewItem(FlowHarness.content(text), enqueueAt));
    AddCommand.Produce produce = new AddCommand.Produce(items, partition.loop.clock.micros(), null);
    return partition.ask(
        new TransferCommand.AcceptOutbox(OUTBOX, new BatchId(++lastNumber, 1), produce, null));
  }

  private long in(Duration time) {
    return partition.loop.clock.micros() + Micros.of(time);
  }

  private List<String> consume() {
    List<String> texts = new ArrayList<>();
    for (List<LeasedItem> items = partition.loop.lease(1);
        !items.isEmpty();
        items = partition.loop.lease(1)) {
      texts.addAll(FlowHarness.texts(items));
      assertThat(partition.complete(items)).isEmpty();
    }
    return texts;
  }

  @ParameterizedTest
  @ValueSource(ints = {500, 900, 950, 999, 1_000, 1_050, 2_000})
  void keepsTheOrderOfEqualDelaysWheneverTheLaterRowsArrive(int arrivalMillis) {
    long dueAt = in(Duration.ofSeconds(1));
    send("/g/1", dueAt);

    partition.loop.clock.advance(Duration.ofMillis(arrivalMillis));
    send("/g/2", dueAt);
    send("/g/3", dueAt);
    partition.loop.advance(Duration.ofMillis(60));
    send("/g/4", dueAt + 1);
    partition.loop.advance(Duration.ofSeconds(1));

    assertThat(consume()).containsExactly("/g/1", "/g/2", "/g/3", "/g/4");
  }

  @Test
  void postponesNoRowThatCannotOvertakeAnother() {
    send("/g/later", in(Duration.ofSeconds(1)));
    send("/g/overdue", in(Duration.ofSeconds(-1)));
    partition.loop.advance(Duration.ofMillis(950));
    send("/g/not delayed", Command.AT_ONCE);

    assertThat(consume()).containsExactly("/g/overdue", "/g/not delayed");
  }

  @Test
  void keepsAReceiptLongAfterIdempotencyKeysHaveExpired() {
    BatchDecision receipt = send("//once", Command.AT_ONCE);
    assertThat(consume()).containsExactly("//once");

    partition.loop.advance(Duration.ofDays(30));
    partition.loop.restart();

    assertThat(partition.ask(TransferCommand.AcceptOutbox.cancel(OUTBOX, receipt.batch())))
        .isEqualTo(receipt)
        .matches(BatchDecision::accepted);
  }
}
