package io.querator.queue.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.AddCommand;
import io.querator.queue.Command;
import io.querator.queue.ControlCommand;
import io.querator.queue.FlowHarness;
import io.querator.queue.QueueSettings;
import io.querator.queue.TransferCommand;
import io.querator.queue.flow.limit.LimitScope;
import io.querator.queue.model.Transfer;
import io.querator.queue.model.TransferItem;
import io.querator.queue.model.TransferTarget;
import io.querator.storage.PartitionKey;
import io.querator.storage.catalog.KeepRule;
import io.querator.storage.catalog.PauseHistory;
import io.querator.storage.catalog.QueueDefinition.Flow;
import io.querator.storage.catalog.QueueDefinition.RetryRule;
import io.querator.storage.state.BatchId;
import io.querator.storage.state.TransferSender;
import io.querator.storage.state.TransferSource;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Batches that reach their turn after the queue has been paused for producers.
final class PausedTargetTest {
  private final FlowHarness partition = new FlowHarness(Flow.NONE);

  @ParameterizedTest
  @CsvSource({"OUTGOING, FOLLOW_UP, 0", "REDRIVEN, REDRIVE, 0", "DEAD, DEAD_LETTER, 1"})
  void acceptsOnlyDeadLetters(TransferSource source, Transfer.Reason reason, int stored) {
    TransferSender sender = new TransferSender("sender", new PartitionKey(7), source);
    TransferItem item = new TransferItem("id", FlowHarness.content("//a"));
    List<Transfer> transfers = List.of(new Transfer(reason, new TransferTarget("", 0), item));
    pauseProducers(true);

    boolean accepted =
        partition
            .ask(new TransferCommand.Accept(sender, new BatchId(1, 1), transfers, null))
            .accepted();

    assertThat(accepted).isEqualTo(stored > 0);
    assertThat(partition.work(2)).hasSize(stored);
  }

  @Test
  void declinesNewOutboxBatchesButRepeatsAnEarlierDecision() {
    assertThat(acceptsOutboxBatch(1)).isTrue();
    pauseProducers(true);

    assertThat(acceptsOutboxBatch(1)).isTrue();
    assertThat(acceptsOutboxBatch(2)).isFalse();

    pauseProducers(false);
    assertThat(acceptsOutboxBatch(3)).isTrue();
    assertThat(partition.work(5)).containsExactly("//1", "//3");
  }

  private boolean acceptsOutboxBatch(long number) {
    List<AddCommand.NewItem> items =
        List.of(new AddCommand.NewItem(FlowHarness.content("//" + number), Command.AT_ONCE));
    AddCommand.Produce produce = new AddCommand.Produce(items, partition.loop.clock.micros(), null);
    return partition
        .ask(new TransferCommand.AcceptOutbox("default", new BatchId(number, 1), produce, null))
        .accepted();
  }

  private void pauseProducers(boolean paused) {
    QueueSettings settings =
        new QueueSettings(
            "",
            Duration.ofMinutes(1),
            FlowHarness.EXPIRY,
            0,
            "dead",
            RetryRule.NONE,
            false,
            Flow.NONE,
            PauseHistory.NONE,
            LimitScope.ALONE,
            false,
            KeepRule.NONE,
            "",
            paused,
            false,
            false,
            false);
    partition.ask(new ControlCommand.Configure(settings));
  }
}
