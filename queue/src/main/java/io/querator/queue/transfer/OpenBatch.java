package io.querator.queue.transfer;

import io.querator.queue.TransferCommand;
import io.querator.storage.item.ItemHead;
import io.querator.storage.state.TransferBatch;
import io.querator.storage.state.TransferSender;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A stored batch whose result the sender does not know yet. Owned by the partition loop.
final class OpenBatch {
  final TransferBatch stored;

  /// By position, the rows of the batch that have not been deleted or cleared since. A batch with
  /// [TransferBatch#copies] has none.
  final TreeMap<Long, ItemHead> rows = new TreeMap<>();

  /// Whether the target's database has rejected the data of this batch.
  boolean rejected;

  /// The command with the items, until it is sent. It is never sent a second time.
  private TransferCommand.@Nullable Accept unsent;

  /// @param unsent null for a batch that was loaded from the store
  OpenBatch(TransferBatch stored, List<ItemHead> heads, TransferCommand.@Nullable Accept unsent) {
    this.stored = stored;
    this.unsent = unsent;
    heads.forEach(head -> rows.put(head.position(), head));
  }

  boolean isUnsent() {
    return unsent != null;
  }

  /// The batch with its items the first time, and its cancellation after that.
  TransferTargets.Offer nextOffer(TransferSender sender) {
    TransferCommand.Accept command =
        unsent == null ? TransferCommand.Accept.cancel(sender, stored.id()) : unsent;
    unsent = null;
    return new TransferTargets.Offer(stored.queue(), stored.target(), command);
  }
}
