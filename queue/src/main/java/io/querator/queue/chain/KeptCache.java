package io.querator.queue.chain;

import io.querator.queue.memory.CacheShare;
import io.querator.queue.memory.PartitionMemory;
import io.querator.storage.item.Position;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The kept rows that the leading subscription has read, until the others have passed them too.
/// Subscriptions that keep up therefore share their reads, although their targets answer at
/// different times. Owned by the partition loop.
public final class KeptCache {
  private static final long BYTES_MAX = 8 << 20;

  private final PartitionMemory memory;

  /// By position number, all kept rows after [#after] and up to [#last].
  private final TreeMap<Long, CopySource> rows = new TreeMap<>();

  private long after;
  private long last;
  private long bytes;

  /// Null in a partition that has never had a subscription.
  private @Nullable CacheShare share;

  KeptCache(PartitionMemory memory) {
    this.memory = memory;
  }

  /// Whether the rows that directly follow the position number `place` are cached.
  boolean hasRowsAfter(long place) {
    return place >= after && rows.higherKey(place) != null;
  }

  Collection<CopySource> rowsAfter(long place) {
    return rows.tailMap(place, false).values();
  }

  /// Adds the rows that directly follow the position number `place`, unless they were read for a
  /// subscription that lags behind the cache.
  void add(long place, List<CopySource> page) {
    if (place < after || page.isEmpty()) {
      return;
    }
    if (place > last) {
      dropUpTo(place);
    }
    for (CopySource source : page) {
      long number = source.number();
      if (number > last && source.head().isKept()) {
        rows.put(number, source);
        bytes += cost(source);
      }
      last = Math.max(last, number);
    }
    if (share == null) {
      share = memory.evictableShare();
    }
    evictExcess();
  }

  /// Forgets a row that is being deleted.
  void remove(long position) {
    CopySource removed = rows.remove(Position.number(position));
    if (removed != null) {
      bytes -= cost(removed);
    }
  }

  /// Forgets the rows up to the position number `place`.
  void dropUpTo(long place) {
    while (!rows.isEmpty() && rows.firstKey() <= place) {
      dropFirst();
    }
    after = Math.max(after, place);
    last = Math.max(last, place);
    evictExcess();
  }

  /// Forgets the oldest rows if the cache is too large, or if other caches need its memory.
  public void evictExcess() {
    if (share != null) {
      long allowed = Math.min(BYTES_MAX, share.bytes() + share.room() - share.excess());
      while (!rows.isEmpty() && bytes > allowed) {
        dropFirst();
      }
      share.resize(bytes);
    }
  }

  private void dropFirst() {
    after = rows.firstKey();
    bytes -= cost(rows.pollFirstEntry().getValue());
  }

  /// The copy shares the payload, and has an `extra` of its own.
  private static long cost(CopySource source) {
    return 2 * (source.head().sizeBytes() + CacheShare.ROW_BYTES)
        - source.content().payload().length;
  }
}
