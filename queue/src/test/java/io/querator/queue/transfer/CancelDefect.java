package io.querator.queue.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.querator.storage.Batch;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.StoredItem;
import io.querator.storage.state.StateChanges;
import io.querator.storage.state.StateKind;
import io.querator.storage.state.cancel.CancelledJobRecord;

/// A fault that a [CancelHistory] plants, to show that its checks notice.
enum CancelDefect {
  NONE,
  // With each of these four, one way to end a lease overlooks that the item is cancelled.
  RETRY_UNCHECKED,
  REJECT_UNCHECKED,
  COMPLETE_UNCHECKED,
  SPLIT_UNCHECKED,
  /// The cancel of a leased item ends its lease at once.
  LEASE_ENDED_EARLY,
  /// A new owner does not know which leased items are cancelled.
  MARKS_LOST,
  /// A cancellation is not sent to the parts.
  CANCELLATIONS_LOST,
  /// A partition forgets a cancelled job as soon as it has removed the parts that it had.
  KEYS_LOST,
  /// A cancelled part does not report to its join.
  REPORTS_LOST;

  /// Returns what is stored in place of `batch`.
  Batch applyTo(Batch batch) {
    StateKind lost =
        switch (this) {
          case MARKS_LOST -> StateKind.CANCEL_MARK;
          case CANCELLATIONS_LOST -> StateKind.OUTGOING_CANCELLATION;
          default -> null;
        };
    return new Batch(
        batch.partition(),
        batch.token(),
        batch.items().stream().map(this::applyTo).toList(),
        batch.moves(),
        batch.removed(),
        batch.leases(),
        batch.endedLeases(),
        batch.keys().stream()
            .filter(key -> this != KEYS_LOST || !CancelledJobRecord.is(key))
            .toList(),
        batch.removedKeys(),
        batch.lowWater(),
        new StateChanges(
            batch.state().puts().stream().filter(put -> put.key().kind() != lost).toList(),
            batch.state().deletes()),
        0,
        0);
  }

  /// A report is lost if it names no parent.
  private StoredItem applyTo(StoredItem row) {
    String payload = ChainLedger.payload(row.content());
    if (this != REPORTS_LOST || !payload.contains("cancelled")) {
      return row;
    }
    byte[] report = payload.replace("\"parent\"", "\"nobody\"").getBytes(UTF_8);
    return new StoredItem(row.head(), new ItemContent("", "", "", report).with(row.extra()));
  }
}
