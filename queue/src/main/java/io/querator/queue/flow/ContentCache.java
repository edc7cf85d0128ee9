package io.querator.queue.flow;

import io.querator.queue.PartitionLimits;
import io.querator.queue.memory.CacheShare;
import io.querator.storage.item.Heads;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.StoredItem;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/// Caches payloads for the rows in [Subqueues] and in transfer lanes, which hold only their heads.
/// It keeps the payloads of new rows while there is room, and reads ahead for the items that are
/// likely to be leased next. Owned by the partition loop.
public final class ContentCache {
  private static final int READ_FIRST = 16;
  private static final int READ_MAX = 256;

  private final SequencedMap<Long, ItemContent> byPosition = new LinkedHashMap<>();
  private final PartitionLimits limits;
  private final CacheShare share;
  private long bytes;
  private int readItems = READ_FIRST;

  ContentCache(PartitionLimits limits, CacheShare share) {
    this.limits = limits;
    this.share = share;
  }

  /// Caches the payload of a new item if there is room. Half of the cache is kept free for reads.
  public void offer(StoredItem item) {
    long size = item.heldBytes();
    if (isCacheable(item.head())
        && bytes + size <= limits.windowSize().bytes() / 2
        && size + CacheShare.ROW_BYTES <= share.room()) {
      put(item.position(), item.content());
    }
  }

  private static boolean isCacheable(ItemHead head) {
    return head.sizeBytes() <= CacheShare.ITEM_BYTES_MAX;
  }

  /// Returns the item of `head`. Its content is read if it is not cached, or left out if the cache
  /// has no room for it.
  ///
  /// @param upcoming returns up to the given number of rows that are likely to be leased next, so
  ///   that the same query can read them
  StoredItem of(ItemHead head, TurnRows rows, IntFunction<Stream<ItemHead>> upcoming) {
    if (!byPosition.containsKey(head.position()) && isCacheable(head)) {
      read(
          Stream.concat(Stream.of(head), upcoming.apply(readItems))
              .filter(row -> isCacheable(row) && !byPosition.containsKey(row.position()))
              .distinct()
              .limit(readItems)
              .toList(),
          rows);
    }
    ItemContent content = byPosition.get(head.position());
    return content == null ? StoredItem.withoutContent(head) : new StoredItem(head, content);
  }

  /// Reads contents into the cache if evicting older ones makes enough room.
  private void read(List<ItemHead> wanted, TurnRows rows) {
    List<ItemHead> page = Heads.first(wanted, limits.refillSize().bytes());
    long size = Heads.sizeBytes(page);
    // The driver's buffer is a second copy.
    long cost = 2 * size + (long) page.size() * CacheShare.ROW_BYTES;
    while (!byPosition.isEmpty()
        && (bytes + size > limits.windowSize().bytes() || cost > share.room())) {
      removeOldest();
    }
    if (cost > share.room()) {
      readItems = Math.max(READ_FIRST, readItems / 2);
      return;
    }
    share.add(cost);
    rows.contents(page.stream().map(ItemHead::position).toList()).forEach(this::put);
    share.add(-cost);
    readItems = Math.min(READ_MAX, 2 * readItems);
  }

  /// Evicts contents if other caches need their memory.
  public void evictExcess() {
    while (share.excess() > 0) {
      removeOldest();
    }
  }

  private void removeOldest() {
    remove(byPosition.firstEntry().getKey());
  }

  private void put(long position, ItemContent content) {
    byPosition.put(position, content);
    bytes += content.sizeBytes();
    share.add(content.sizeBytes() + CacheShare.ROW_BYTES);
  }

  /// Removes the contents of `rows` from the cache.
  ///
  /// @return the rows with their contents, or an empty list unless all of them were cached
  public List<StoredItem> take(List<ItemHead> rows) {
    List<StoredItem> items = new ArrayList<>(rows.size());
    for (ItemHead row : rows) {
      ItemContent content = byPosition.get(row.position());
      if (content != null) {
        items.add(new StoredItem(row, content));
        remove(row.position());
      }
    }
    return items.size() == rows.size() ? items : List.of();
  }

  public void remove(long position) {
    ItemContent content = byPosition.remove(position);
    if (content != null) {
      bytes -= content.sizeBytes();
      share.add(-content.sizeBytes() - CacheShare.ROW_BYTES);
    }
  }

  void clear() {
    share.resize(0);
    bytes = 0;
    byPosition.clear();
  }
}
