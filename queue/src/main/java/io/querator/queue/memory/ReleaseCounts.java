package io.querator.queue.memory;

import io.querator.queue.ItemId;
import io.querator.queue.change.TurnChanges;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.ReleaseRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Counts how often each item was released at its current position. Owned by the partition loop.
///
/// Releasing an item does not rewrite its row, so the count is stored separately as a
/// [ReleaseRecord]. The record is deleted with the item. If the item moves, the count is added to
/// the `extra` field of its new row. The records have the highest hashes in the `key` table, so one
/// range scan loads them all. An item that was never released has no record.
///
/// The count also gives each lease of the row its own id, see [ItemId#delivery]. It is committed
/// together with the release, so every owner derives the same id.
public final class ReleaseCounts {
  /// For how many items releases are counted. Released items are the first to be leased again, so
  /// the limit is reached only if about as many items are leased at once.
  private static final int ITEMS_MAX = 100_000;

  /// The releases that make up the id of an item's delivery, by position.
  private final Map<Long, Integer> withNewIds = new HashMap<>();

  /// The releases after which the item was leased under the same id, by position.
  private final Map<Long, Integer> withSameId = new HashMap<>();

  /// Records whose items no longer exist, because a node that ignores them deleted the items.
  private final List<KeyHash> stray = new ArrayList<>();

  /// Loads a stored record.
  ///
  /// @param there whether the item is still at its position
  void load(ReleaseRecord stored, boolean there) {
    if (there) {
      counts(stored.changesId()).put(stored.position(), stored.count());
    } else {
      stray.add(stored.hash());
    }
  }

  private Map<Long, Integer> counts(boolean changesId) {
    return changesId ? withNewIds : withSameId;
  }

  /// Returns how often the item was released at `position`.
  public int of(long position) {
    return count(position, true) + count(position, false);
  }

  private int count(long position, boolean changesId) {
    Map<Long, Integer> counts = counts(changesId);
    return counts.isEmpty() ? 0 : counts.getOrDefault(position, 0);
  }

  /// Returns the id of the current or next lease of the row that has the id `row`.
  public ItemId deliveryOf(ItemId row) {
    return row.delivery(count(row.position(), true));
  }

  /// Whether two leases of the item at `position` can have had the same id.
  public boolean hasRepeatedId(long position) {
    return count(position, false) > 0;
  }

  /// Whether the item at `position` may stay there when it is released. Otherwise it must move,
  /// which deletes its count again.
  public boolean hasRoomFor(long position) {
    return withNewIds.size() + withSameId.size() < ITEMS_MAX || of(position) > 0;
  }

  /// Counts a release of the item at `position`.
  ///
  /// @param changesId see [ReleaseRecord#changesId]
  public void add(long position, boolean changesId, TurnChanges changes) {
    int count = remove(position, changesId, changes) + 1;
    counts(changesId).put(position, count);
    changes.addKey(new ReleaseRecord(position, count, changesId).encode());
  }

  /// Deletes the count of an item that is deleted or moved.
  ///
  /// @return how often the item was released at `position`
  public int remove(long position, TurnChanges changes) {
    return remove(position, true, changes) + remove(position, false, changes);
  }

  private int remove(long position, boolean changesId, TurnChanges changes) {
    int count = count(position, changesId);
    if (count > 0) {
      counts(changesId).remove(position);
      changes.removeKey(new ReleaseRecord(position, count, changesId).hash());
    }
    return count;
  }

  /// Deletes up to `max` records whose items no longer exist.
  public void removeStray(int max, TurnChanges changes) {
    List<KeyHash> some = stray.subList(Math.max(0, stray.size() - max), stray.size());
    some.forEach(changes::removeKey);
    some.clear();
  }
}
