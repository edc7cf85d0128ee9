package io.querator.queue.model;

import static java.util.Objects.requireNonNull;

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

    /// The item is a follow-up, a part, or a subscription's copy that has an outgoing row.
    FOLLOW_UP,

    /// The item is a subscription's copy, in the form in which the target stores it.
    COPY,

    /// The payload is a [io.querator.storage.state.PartReport].
    REPORT
  }

  public Transfer {
    requireNonNull(reason, "reason");
    requireNonNull(target, "target");
    requireNonNull(item, "item");
  }
}
