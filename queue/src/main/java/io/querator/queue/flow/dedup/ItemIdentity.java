package io.querator.queue.flow.dedup;

import io.querator.queue.AddCommand.NewItem;
import io.querator.queue.flow.GroupSearch;
import io.querator.queue.model.Unique;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemFlow;
import io.querator.storage.item.Subqueue;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.SqsNames;
import io.querator.storage.state.UniqueRecord;
import java.util.List;
import java.util.stream.Stream;

/// What a new item has in common with its duplicates. A turn computes it once for each item,
/// because that takes parsing and hashing.
///
/// @param flow the item's tenant, group and unique key, with normal priority
/// @param keys the hashes of the stored keys that show whether the item is a duplicate, without
///   their twins. The list is empty if the item is not [Unique]
public record ItemIdentity(ItemFlow flow, List<KeyHash> keys) {

  public static ItemIdentity of(NewItem item) {
    ItemFlow flow =
        ItemExtra.decode(item.content().extra()).flow().withPriority(Subqueue.PRIORITY_NORMAL);
    Unique unique = item.unique();
    return new ItemIdentity(flow, unique == null ? List.of() : keys(flow, unique.partitionKey()));
  }

  /// Returns the [#keys], and the key of the whole group if the item has the key of its kind.
  /// Partitions can hold such group keys for unique items that were stored without a key.
  public List<KeyHash> keysToRead() {
    return flow.hasKeyOfKind()
        ? Stream.concat(keys.stream(), Stream.of(UniqueRecord.hash(GroupSearch.group(flow))))
            .toList()
        : keys;
  }

  /// An SQS message always has a key for its own group, so that a repeat is still recognized after
  /// the queue's deduplication scope has changed.
  private static List<KeyHash> keys(ItemFlow flow, String partitionKey) {
    if (partitionKey.isEmpty()) {
      return List.of(UniqueRecord.hash(flow));
    }
    KeyHash hash = hashInPartition(flow, partitionKey);
    return SqsNames.inGroupScope(partitionKey, flow.group())
        .map(inGroup -> List.of(hashInPartition(flow, inGroup), hash))
        .orElse(List.of(hash));
  }

  private static KeyHash hashInPartition(ItemFlow flow, String key) {
    return UniqueRecord.hash(new ItemFlow(flow.priority(), flow.tenant(), "", key));
  }
}
