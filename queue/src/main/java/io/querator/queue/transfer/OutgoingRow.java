package io.querator.queue.transfer;

import static java.util.Objects.requireNonNull;

import io.querator.queue.model.RunLabel;
import io.querator.queue.model.Transfer;
import io.querator.queue.model.Transfer.Reason;
import io.querator.queue.model.TransferItem;
import io.querator.queue.model.TransferTarget;
import io.querator.storage.PartitionKey;
import io.querator.storage.item.AffinityKey;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.StoredItem;
import io.querator.storage.state.TransferSource;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A row of a [TransferLane], and the transfer that it waits for.
///
/// @param send null unless the row is a follow-up, part, copy or report
public record OutgoingRow(ItemHead head, Transfer transfer, ItemChain.@Nullable Send send) {
  /// Rows with the same sequence must arrive in order, unless they have no tenant or group.
  public record Sequence(String queue, AffinityKey key) {}

  /// @param deadQueue the current dead-letter queue of the row's queue
  static OutgoingRow of(TransferSource source, StoredItem row, String deadQueue) {
    return switch (source) {
      case DEAD ->
          of(row, Reason.DEAD_LETTER, new TransferTarget(deadQueue, 0), row.content(), null);
      case REDRIVEN -> redriven(row);
      case OUTGOING -> chained(row, Reason.FOLLOW_UP);
      case REPORTS -> chained(row, Reason.REPORT);
    };
  }

  private static OutgoingRow of(
      StoredItem row,
      Reason reason,
      TransferTarget target,
      ItemContent content,
      ItemChain.@Nullable Send send) {
    TransferItem item = new TransferItem(row.head().sourceId(), content);
    return new OutgoingRow(row.head(), new Transfer(reason, target, item), send);
  }

  private static OutgoingRow redriven(StoredItem row) {
    ItemExtra extra = row.extra();
    Reason reason = RunLabel.is(row.head().sourceId()) ? Reason.CRON_RUN : Reason.REDRIVE;
    TransferTarget target = TransferTarget.of(extra.redrivenTo());
    ItemExtra revived = extra.revived();
    if (target.resumes()) {
      // The target recognizes a job that it must resume by the progress in its chain.
      ItemChain resumed = extra.chain().resumed();
      revived = revived.with(extra.chain().hadCheckpoints() ? resumed.withCheckpoints() : resumed);
    }
    return of(row, reason, target, row.content().with(revived), null);
  }

  private static OutgoingRow chained(StoredItem row, Reason reason) {
    ItemChain.Send send = requireNonNull(row.extra().chain().send(), "send");
    return of(row, reason, new TransferTarget(send.queue(), send.partition()), row.content(), send);
  }

  Sequence sequence() {
    return new Sequence(transfer.target().queue(), AffinityKey.of(transfer.item().content()));
  }

  /// See [ItemChain.Send#anchor].
  PartitionKey anchor() {
    return new PartitionKey(requireNonNull(send, "send").anchor());
  }

  TransferEvent held() {
    return new TransferEvent.Held(head.position(), sequence());
  }

  public static List<ItemHead> heads(List<OutgoingRow> rows) {
    return rows.stream().map(OutgoingRow::head).toList();
  }

  static List<Transfer> transfers(List<OutgoingRow> rows) {
    return rows.stream().map(OutgoingRow::transfer).toList();
  }
}
