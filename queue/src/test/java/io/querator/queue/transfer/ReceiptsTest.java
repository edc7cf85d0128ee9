package io.querator.queue.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.Command;
import io.querator.queue.ItemId;
import io.querator.queue.LeaseCommand;
import io.querator.queue.LeasedItem;
import io.querator.queue.LoopHarness;
import io.querator.queue.Outcome;
import io.querator.queue.PartitionLimits;
import io.querator.queue.QueueSettings;
import io.querator.queue.TransferCommand;
import io.querator.queue.model.Transfer;
import io.querator.queue.model.TransferItem;
import io.querator.queue.model.TransferTarget;
import io.querator.storage.PartitionKey;
import io.querator.storage.catalog.QueueDefinition.Flow;
import io.querator.storage.catalog.QueueDefinition.RetryRule;
import io.querator.storage.state.BatchDecision;
import io.querator.storage.state.BatchId;
import io.querator.storage.state.StateKind;
import io.querator.storage.state.TransferReceipt;
import io.querator.storage.state.TransferSender;
import io.querator.storage.state.TransferSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What a target remembers of its senders, and how a sender deals with the answers.
final class ReceiptsTest {
  private static final TransferSender SENDER =
      new TransferSender("work", LoopHarness.KEY, TransferSource.DEAD);

  private final LoopHarness target = LoopHarness.simple();
  private final LoopHarness sender =
      new LoopHarness(
          new QueueSettings(
              "work",
              LoopHarness.LEASE,
              Duration.ofHours(1),
              0,
              "dead",
              RetryRule.NONE,
              false,
              Flow.NONE),
          PartitionLimits.DEFAULT,
          100);

  private BatchDecision offer(TransferSender from, long number, String payload) {
    TransferItem item = new TransferItem("id-" + payload, LoopHarness.content(payload, ""));
    Transfer transfer = new Transfer(Transfer.Reason.DEAD_LETTER, TransferTarget.of("dead"), item);
    return decide(
        new TransferCommand.Accept(from, new BatchId(number, 1), List.of(transfer), null));
  }

  private BatchDecision decide(TransferCommand.Accept command) {
    return ((Outcome.Done<BatchDecision>) target.call(command)).value();
  }

  private List<String> consume() {
    List<LeasedItem> items = target.lease(10);
    target.call(new LeaseCommand.Complete(items.stream().map(LeasedItem::id).toList()));
    return items.stream().map(LoopHarness::payload).toList();
  }

  private void deadLetter(String payload) {
    sender.produce(payload);
    ItemId id = sender.lease(1).getFirst().id();
    sender.call(
        new LeaseCommand.Retry(List.of(new LeaseCommand.RetryItem(id, Command.AT_ONCE, true))));
    sender.settle();
  }

  @Test
  void acceptsABatchOnceHoweverLateItIsRepeated() {
    BatchDecision first = offer(SENDER, 5, "a");
    assertThat(consume()).containsExactly("a");

    target.advance(Duration.ofDays(30));
    target.restart();

    assertThat(offer(SENDER, 5, "a")).isEqualTo(first);
    assertThat(decide(TransferCommand.Accept.cancel(SENDER, first.batch())).accepted()).isTrue();
    assertThat(consume()).isEmpty();
    assertThat(target.storedKeys()).isEmpty();
  }

  @Test
  void declinesABatchThatArrivesAfterItsCancellation() {
    decide(TransferCommand.Accept.cancel(SENDER, new BatchId(5, 1)));
    target.restart();

    assertThat(offer(SENDER, 5, "a").accepted()).isFalse();
    assertThat(consume()).isEmpty();
  }

  @Test
  void removesTheReceiptOfADeletedSenderAfterADayAndStillDeclinesItsBatches() {
    TransferSender deleted =
        new TransferSender("deleted", new PartitionKey(1), TransferSource.DEAD);
    assertThat(offer(deleted, 1, "a").accepted()).isFalse();
    offer(SENDER, 1, "b");

    target.advance(Duration.ofHours(25));
    TransferSender next = new TransferSender("next", new PartitionKey(2), TransferSource.DEAD);
    offer(next, 1, "c");

    assertThat(target.storedState(StateKind.TRANSFER_RECEIPT))
        .extracting(entry -> TransferReceipt.decode(entry).sender())
        .containsExactlyInAnyOrder(SENDER, next);
    assertThat(offer(deleted, 1, "a").accepted()).isFalse();
  }

  /// The target has a receipt from a part of the sender's history that the backup does not contain.
  @ParameterizedTest
  @ValueSource(longs = {0, 1L << 50})
  void aSenderThatWasRestoredFromABackupLosesNothing(long numbersAhead) {
    List<TransferCommand.Accept> offers = new ArrayList<>();
    sender.recipient =
        command -> {
          TransferCommand.Accept accept = (TransferCommand.Accept) command;
          if (offers.isEmpty()) {
            offer(SENDER, accept.batch().number() + numbersAhead, "before the restore");
          }
          offers.add(accept);
          return target.call(accept);
        };

    deadLetter("after the restore");

    assertThat(consume()).containsExactly("before the restore", "after the restore");
    assertThat(offers).hasSize(2);
    assertThat(sender.storedRows()).isEmpty();
  }

  @Test
  void keepsThePerItemProtocolForRowsFromBeforeTheFirstBatch() {
    List<Command<?>> sent = new ArrayList<>();
    sender.startsBatches = false;
    sender.recipient = _ -> new Outcome.Unknown<>();
    deadLetter("old");
    assertThat(sender.loop.usesBatches()).isFalse();
    assertThat(sender.storedState(StateKind.TRANSFER_START)).isEmpty();

    sender.startsBatches = true;
    deadLetter("new");
    sender.restart();
    sender.startsBatches = false;
    sender.recipient =
        command -> {
          sent.add(command);
          return target.call(command);
        };
    sender.settle();

    assertThat(sent)
        .hasExactlyElementsOfTypes(
            TransferCommand.LegacyTakeDead.class, TransferCommand.Accept.class);
    assertThat(consume()).containsExactly("old", "new");
    assertThat(sender.loop.usesBatches()).isTrue();
    assertThat(target.loop.usesBatches()).isTrue();
  }
}
