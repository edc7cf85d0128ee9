package io.querator.storage.state;

import static java.util.Objects.requireNonNull;

import io.querator.storage.PartitionKey;

/// The origin of a sequence of batches. A sender has at most one open batch for each target
/// partition.
///
/// @param queue the name of the queue that `partition` belongs to
public record TransferSender(String queue, PartitionKey partition, TransferSource source) {
  public TransferSender {
    requireNonNull(queue, "queue");
    requireNonNull(partition, "partition");
    requireNonNull(source, "source");
  }

  /// Returns the key of this sender's [TransferReceipt] in a target partition.
  public StateKey receiptKey() {
    return new StateKey(StateKind.TRANSFER_RECEIPT, source.stateName(partition));
  }
}
