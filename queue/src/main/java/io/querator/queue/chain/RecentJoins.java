package io.querator.queue.chain;

import io.querator.storage.state.JoinRecord;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/// Caches the joins that a partition has used last. Owned by the partition loop.
///
/// A join that is missing here is read from the store, as all joins are after a failover.
public final class RecentJoins {
  /// Beyond this number, each map forgets its oldest entry.
  private static final int JOINS_MAX = 1_000;

  /// The rows as they are after the current turn, by [JoinRecord#hash].
  private final SequencedMap<KeyHash, KeyEntry> rows = new LinkedHashMap<>();

  /// The joins of the jobs that were leased after all their parts had ended, by the job's position.
  /// Such a join never changes.
  private final SequencedMap<Long, JoinRecord> ofLeased = new LinkedHashMap<>();

  @Nullable KeyEntry row(KeyHash hash) {
    return rows.get(hash);
  }

  void remember(KeyHash hash, KeyEntry row) {
    put(rows, hash, row);
  }

  void forget(KeyHash hash) {
    rows.remove(hash);
  }

  /// Records that the job at `position` is being leased.
  void leased(long position, JoinRecord join) {
    if (join.ended() == join.total()) {
      put(ofLeased, position, join);
    }
  }

  /// Records that a row has been moved or deleted.
  void left(long position) {
    if (!ofLeased.isEmpty()) {
      ofLeased.remove(position);
    }
  }

  /// Returns the complete join of the leased job at `position`, or null if none is known.
  public @Nullable JoinRecord ofLeased(long position) {
    return ofLeased.get(position);
  }

  private static <K, V> void put(SequencedMap<K, V> map, K key, V value) {
    map.putLast(key, value);
    if (map.size() > JOINS_MAX) {
      map.pollFirstEntry();
    }
  }
}
