package io.querator.queue.chain;

import io.querator.queue.memory.CacheShare;
import io.querator.storage.state.JoinRecord;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/// Caches the joins that a partition has used last. Owned by the partition loop.
///
/// A join that is missing here is read from the store, as all joins are after a failover. The
/// oldest entries are forgotten when the node is short of memory.
public final class RecentJoins {
  /// Beyond this number, each map forgets its oldest entry.
  private static final int JOINS_MAX = 1_000;

  private static final int ENTRY_BYTES = 192;

  /// Null if nothing is cached.
  private final @Nullable CacheShare share;

  /// The rows as they are after the current turn, by [JoinRecord#hash].
  private final SequencedMap<KeyHash, KeyEntry> rows = new LinkedHashMap<>();

  /// The joins of the jobs that were leased after all their parts had ended, by the job's position.
  /// Such a join never changes.
  private final SequencedMap<Long, JoinRecord> ofLeased = new LinkedHashMap<>();

  public RecentJoins(@Nullable CacheShare share) {
    this.share = share;
  }

  /// Returns a cache that stays empty, for a reader outside of the partition loop.
  static RecentJoins none() {
    return new RecentJoins(null);
  }

  @Nullable KeyEntry row(KeyHash hash) {
    return rows.get(hash);
  }

  void remember(KeyHash hash, KeyEntry row) {
    put(rows, hash, row);
  }

  void forget(KeyHash hash) {
    rows.remove(hash);
    charge();
  }

  /// Records that the job at `position` is being leased.
  public void leased(long position, JoinRecord join) {
    if (join.ended() == join.total()) {
      put(ofLeased, position, join);
    }
  }

  /// Records that a row has been moved or deleted.
  void left(long position) {
    if (!ofLeased.isEmpty()) {
      ofLeased.remove(position);
      charge();
    }
  }

  /// Returns the complete join of the leased job at `position`, or null if none is known.
  public @Nullable JoinRecord ofLeased(long position) {
    return ofLeased.get(position);
  }

  /// Releases the memory that other caches need.
  public void evictExcess() {
    for (long excess = share == null ? 0 : share.excess(); excess > 0; excess -= ENTRY_BYTES) {
      (rows.size() >= ofLeased.size() ? rows : ofLeased).pollFirstEntry();
      charge();
    }
  }

  private <K, V> void put(SequencedMap<K, V> map, K key, V value) {
    boolean isNew = map.putLast(key, value) == null;
    if (isNew && (map.size() > JOINS_MAX || share == null || share.room() < ENTRY_BYTES)) {
      map.pollFirstEntry();
    }
    charge();
  }

  private void charge() {
    if (share != null) {
      share.resize((long) (rows.size() + ofLeased.size()) * ENTRY_BYTES);
    }
  }
}
