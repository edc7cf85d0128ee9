package io.querator.queue.flow.affinity;

import io.querator.queue.memory.CacheShare;
import io.querator.storage.item.AffinityKey;
import io.querator.storage.state.KeyEntry;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/// The rows of the most recently used pins. Owned by the partition loop.
public final class PinCache {
  private final SequencedMap<AffinityKey, KeyEntry> rows = new LinkedHashMap<>();
  private final int rowsMax;
  private final CacheShare share;

  public PinCache(int rowsMax, CacheShare share) {
    this.rowsMax = rowsMax;
    this.share = share;
  }

  @Nullable KeyEntry get(AffinityKey affinityKey) {
    return rows.get(affinityKey);
  }

  void put(AffinityKey affinityKey, KeyEntry row) {
    if (rows.putLast(affinityKey, row) != null) {
      return;
    }
    if (rows.size() > rowsMax || share.room() < CacheShare.ROW_BYTES) {
      rows.pollFirstEntry();
    } else {
      share.add(CacheShare.ROW_BYTES);
    }
  }

  void remove(AffinityKey affinityKey) {
    if (rows.remove(affinityKey) != null) {
      share.add(-CacheShare.ROW_BYTES);
    }
  }

  /// Evicts rows if other caches need their memory.
  public void evictExcess() {
    while (share.excess() > 0) {
      remove(rows.firstEntry().getKey());
    }
  }
}
