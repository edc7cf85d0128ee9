package io.querator.storage.state;

import static java.util.Objects.requireNonNull;

import io.querator.storage.encoding.StoredJson;

/// A target partition's decision about the latest batch of one sender.
///
/// @param decidedAt microseconds since 1970, by the database's clock
public record TransferReceipt(TransferSender sender, BatchDecision decision, long decidedAt) {
  private record Value(String queue, BatchDecision decision, long decidedAt) {}

  public TransferReceipt {
    requireNonNull(sender, "sender");
    requireNonNull(decision, "decision");
  }

  public StateKey key() {
    return sender.receiptKey();
  }

  public StateEntry encode() {
    return new StateEntry(key(), StoredJson.write(new Value(sender.queue(), decision, decidedAt)));
  }

  public static TransferReceipt decode(StateEntry entry) {
    Value value = StoredJson.read(entry.value(), Value.class);
    TransferSender sender =
        new TransferSender(
            value.queue(), TransferSource.partitionOf(entry.key()), TransferSource.of(entry.key()));
    return new TransferReceipt(sender, value.decision(), value.decidedAt());
  }
}
