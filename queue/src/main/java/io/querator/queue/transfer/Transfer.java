package io.querator.queue.transfer;

import static java.util.Objects.requireNonNull;

import io.querator.queue.cron.RunLabel;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.StoredItem;
import io.querator.storage.state.TransferSource;

/// An item on its way to another partition.
public record Transfer(Reason reason, TransferTarget target, TransferItem item) {
  /// Why an item is transferred.
  public enum Reason {
    /// The item has died, and goes to its queue's dead-letter queue.
    DEAD_LETTER,
    /// The item was in a dead-letter queue, and is to be processed again.
    REDRIVE,
    /// A cron schedule has created the item, and its tenant or group may be in another partition.
    CRON_RUN,

    /// The item is a follow-up, a part, or a subscription's copy.
    FOLLOW_UP,

    /// The payload is a [io.querator.storage.state.PartReport].
    REPORT
  }

  public Transfer {
    requireNonNull(reason, "reason");
    requireNonNull(target, "target");
    requireNonNull(item, "item");
  }

  /// The transfer that a dead or redriven row is waiting for.
  ///
  /// @param deadQueue the current dead-letter queue of the row's queue
  static Transfer of(TransferSource source, StoredItem row, String deadQueue) {
    String sourceId = row.head().sourceId();
    if (source == TransferSource.DEAD) {
      return new Transfer(
          Reason.DEAD_LETTER,
          new TransferTarget(deadQueue, 0),
          new TransferItem(sourceId, row.content()));
    }
    ItemExtra extra = row.extra();
    return new Transfer(
        RunLabel.is(sourceId) ? Reason.CRON_RUN : Reason.REDRIVE,
        TransferTarget.of(extra.redrivenTo()),
        new TransferItem(sourceId, row.content().with(extra.revived())));
  }
}
