package io.querator.queue.transfer;

import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionStore;
import io.querator.storage.state.BatchId;
import io.querator.storage.state.OutboxReceipt;
import io.querator.storage.state.TransferReceipt;
import io.querator.storage.state.TransferSender;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/// Checks that no sender needs the receipts of a draining partition any more. Blocks.
///
/// A sender that finds its target gone concludes that its open batch was not accepted, and sends
/// the rows elsewhere. So a partition may be dropped only after these steps:
///
/// 1. [#read] its receipts.
/// 2. Ask the senders whether they [have settled][#isSettled] the accepted batches.
/// 3. End the partition's loop.
/// 4. Check that the receipts are [unchanged][#isUnchanged].
public record ReceiptCheck(
    PartitionStore store,
    Opened opened,
    List<TransferReceipt> receipts,
    List<OutboxReceipt> outboxReceipts) {
  public static ReceiptCheck read(PartitionStore store, Opened opened) {
    return new ReceiptCheck(
        store,
        opened,
        TransferState.readReceipts(store, opened),
        TransferState.readOutboxReceipts(store, opened));
  }

  /// @param hasSettled whether a sender is gone, or has answered [TransferCommand.IsSettled] with
  ///   true
  public boolean isSettled(Predicate<TransferSender> hasSettled) {
    return receipts.stream()
        .filter(receipt -> receipt.decision().accepted())
        .map(TransferReceipt::sender)
        .allMatch(hasSettled);
  }

  /// Like [#isSettled], for the batches of outboxes.
  ///
  /// @param isClosed whether the outbox with a given name has deleted the rows of a batch
  public boolean areOutboxesSettled(BiPredicate<String, BatchId> isClosed) {
    return outboxReceipts.stream()
        .filter(receipt -> receipt.decision().accepted())
        .allMatch(receipt -> isClosed.test(receipt.outbox(), receipt.decision().batch()));
  }

  public boolean isUnchanged() {
    return equals(read(store, opened));
  }
}
