package io.querator.queue.transfer;

import io.querator.storage.Batch;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.RowState;
import io.querator.storage.item.StoredItem;
import io.querator.storage.state.JoinRecord;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.PartResults;
import java.util.List;

/// A fault in the rows of joins that a [ChainHistory] plants, to show that its checks notice.
enum JoinDefect {
  NONE,

  /// A row with several results has them in another order than its label.
  RESULTS_SWAPPED,

  /// The commit of a split lacks the parts that stay in its partition.
  LOCAL_PARTS_LOST,

  /// New counts reach only the owner's memory, which hides that until a failover.
  COUNTS_NOT_STORED;

  Batch plant(Batch batch) {
    if (this == NONE) {
      return batch;
    }
    List<KeyHash> replaced =
        batch.keys().stream()
            .filter(key -> this == COUNTS_NOT_STORED && JoinRecord.mayBe(key))
            .map(KeyEntry::hash)
            .filter(hash -> batch.removedKeys().contains(hash.twin()))
            .toList();
    return new Batch(
        batch.partition(),
        batch.token(),
        batch.items().stream()
            .filter(row -> this != LOCAL_PARTS_LOST || !isLocalPart(row, batch))
            .map(this::plant)
            .toList(),
        batch.moves(),
        batch.removed(),
        batch.leases(),
        batch.endedLeases(),
        batch.keys().stream().filter(key -> !replaced.contains(key.hash())).toList(),
        batch.removedKeys().stream().filter(hash -> !replaced.contains(hash.twin())).toList(),
        batch.lowWater(),
        batch.state(),
        0,
        0);
  }

  private StoredItem plant(StoredItem row) {
    if (this != RESULTS_SWAPPED
        || row.head().state() != RowState.PART_RESULT
        || row.head().sourceId().isEmpty()) {
      return row;
    }
    return new StoredItem(
        row.head(), new PartResults(PartResults.decode(row).reports().reversed()).encode());
  }

  /// Whether `row` is a part that the commit of its parent's split inserts.
  private static boolean isLocalPart(StoredItem row, Batch batch) {
    ItemChain.Part part = row.extra().chain().part();
    return part != null
        && row.head().isItem()
        && part.partition() == batch.partition().key().bits()
        && batch.moves().stream().anyMatch(move -> move.to() == part.join());
  }
}
