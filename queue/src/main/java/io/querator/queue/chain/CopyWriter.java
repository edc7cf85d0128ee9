package io.querator.queue.chain;

import io.querator.queue.budget.MemoryPool;
import io.querator.queue.model.Transfer;
import io.querator.queue.model.TransferItem;
import io.querator.queue.model.TransferTarget;
import io.querator.queue.transfer.OutgoingTransfers;
import io.querator.queue.transfer.TransferTargets;
import io.querator.queue.turn.TurnContext;
import io.querator.storage.PartitionKey;
import io.querator.storage.catalog.Subscription;
import io.querator.storage.item.Heads;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.StoredItem;
import io.querator.storage.state.TransferBatch;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Stores the copies of [Subscriptions], as open batches or as outgoing rows. Owned by the
/// partition loop; lives for one turn.
public record CopyWriter(TurnContext turn, TransferTargets targets, OutgoingTransfers transfers) {
  /// See [TransferTargets#partitionForCopies].
  int partition(String queue, long anchor) {
    return targets.partitionForCopies(queue, new PartitionKey(anchor));
  }

  /// See [OutgoingTransfers#tryOpen].
  int openBatches(Subscription subscription, int partition, List<CopySource> rows) {
    TransferTarget target = new TransferTarget(subscription.to(), partition);
    return transfers.tryOpen(
        new TransferBatch.Copies(subscription.id(), subscription.anchor()),
        rows.stream().map(CopySource::head).toList(),
        rows.stream()
            .map(
                row -> new Transfer(Transfer.Reason.COPY, target, new TransferItem("", row.copy())))
            .toList());
  }

  /// Writes copies as outgoing rows, and returns the position of the last one.
  long write(List<CopySource> rows, String queue, long anchor, int partition) {
    ItemChain.Send send = new ItemChain.Send(queue, anchor, partition, 0, null, true);
    long last = 0;
    for (CopySource row : rows) {
      ItemContent copy = row.outgoing(send);
      last = new ChainWriter(turn).send(anchor, copy, ChainWriter.NO_EXPIRY).position();
      // The copy outlives its page, and the commit encodes it once more.
      turn.budget().reserve(2 * copy.sizeBytes());
    }
    return last;
  }

  /// Like [#write(List, String, long, int)], even if the queue does not accept copies now.
  long write(List<CopySource> rows, String queue, long anchor) {
    return write(rows, queue, anchor, Math.max(0, partition(queue, anchor)));
  }

  /// Returns the kept rows of a batch, without those that are damaged or that a client has deleted.
  /// Blocks.
  List<ItemHead> storedRows(TransferBatch batch) {
    Map<Long, ItemHead> stored = turn.rows().heads(batch.positions());
    return batch.positions().stream().map(stored::get).filter(Objects::nonNull).toList();
  }

  /// Whether the turn has room for the copies of `rows`. An empty turn has room for any page.
  boolean fit(List<ItemHead> rows) {
    return rows.isEmpty()
        || turn.changes().bytes() == 0
        || Heads.sizeBytes(rows) <= turn.changes().movableBytes();
  }

  /// Reads kept rows within the turn's memory. Blocks.
  List<CopySource> read(List<ItemHead> heads) {
    turn.budget().reserve(MemoryPool.costOf(heads));
    return turn
        .rows()
        .withContents(heads.stream().map(StoredItem::withoutContent).toList())
        .stream()
        .map(row -> new CopySource(row, turn.settings().queue()))
        .toList();
  }
}
