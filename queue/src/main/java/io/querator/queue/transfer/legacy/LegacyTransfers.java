package io.querator.queue.transfer.legacy;

import io.querator.queue.CronRun;
import io.querator.queue.Outcome;
import io.querator.queue.model.TransferItem;
import io.querator.queue.model.TransferTarget;
import io.querator.storage.state.KeyHash;
import java.util.List;
import java.util.Optional;

/// How a partition reaches its targets with the per-item protocol. All methods block.
public interface LegacyTransfers {
  /// Delivers `items`. The target takes each item once, however often it is sent.
  Delivery deliver(TransferTarget target, List<TransferItem> items);

  /// Asks the target how a delivered cron run has ended; empty if it no longer knows.
  Outcome<Optional<CronRun.Ended>> runResult(TransferTarget target, TransferItem run);

  /// Tells the target that the sender has deleted these items, so that it may delete their keys. A
  /// failure is ignored, because a key that stays only costs a row.
  void forget(TransferTarget target, List<KeyHash> keys);

  /// The result of a delivery.
  enum Delivery {
    /// The target has stored the items.
    TAKEN,
    /// The queue does not exist for certain.
    NO_SUCH_QUEUE,
    /// The target's database rejects these items, for example because they are too large.
    REFUSED,
    /// The delivery has failed or its outcome is unknown, so it must be repeated.
    FAILED
  }
}
