package io.querator.storage;

import static java.util.Objects.requireNonNull;

import io.querator.storage.item.Move;
import io.querator.storage.item.StoredItem;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.LowWater;
import io.querator.storage.state.StateChanges;
import io.querator.storage.state.StoredLease;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The net changes of one turn of a partition. The arrays are not copied.
///
/// Each position occurs at most once. A new position must never have been sent before, and must
/// belong to the epoch of `partition`. While a partition receives a copy, it may also belong to any
/// epoch up to the highest one passed to the first opening, see [PartitionStore].
///
/// @param partition nothing is written unless its epoch is still current
/// @param items new rows. Ready and not-ready rows are each in ascending order of position
/// @param moves rows that move to a new position
/// @param removed the positions of rows to delete, in ascending order
/// @param leases new leases
/// @param endedLeases the ids of leases to delete
/// @param keys new keys, none of which is stored yet
/// @param removedKeys the hashes of [KeyEntry#KEPT] keys to delete
/// @param lowWater a new low-water mark, or null. Neither of its parts may decrease
/// @param state changes to the `state` table. The first one raises the partition's format
/// @param workBytes about how many bytes the database must move, or 0 if that is not known
/// @param movedBytes the total size of the rows in `moves`, or 0 if that is not known
public record Batch(
    OpenResult.Opened partition,
    TurnToken token,
    List<StoredItem> items,
    List<Move> moves,
    long[] removed,
    List<StoredLease> leases,
    long[] endedLeases,
    List<KeyEntry> keys,
    List<KeyHash> removedKeys,
    @Nullable LowWater lowWater,
    StateChanges state,
    long workBytes,
    long movedBytes) {
  public Batch {
    requireNonNull(partition, "partition");
    requireNonNull(token, "token");
    requireNonNull(state, "state");
    items = List.copyOf(items);
    moves = List.copyOf(moves);
    leases = List.copyOf(leases);
    keys = List.copyOf(keys);
    removedKeys = List.copyOf(removedKeys);
  }

  /// Returns the same changes under a raised epoch. Use this only for a batch without new
  /// positions, because they would still belong to the old epoch.
  public Batch under(OpenResult.Opened raised) {
    return new Batch(
        raised,
        token,
        items,
        moves,
        removed,
        leases,
        endedLeases,
        keys,
        removedKeys,
        lowWater,
        state,
        workBytes,
        movedBytes);
  }
}
