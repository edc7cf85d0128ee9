package io.querator.storage.sql;

import io.querator.storage.Claim;
import io.querator.storage.Epoch;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionKey;
import io.querator.storage.state.LowWater;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// The fence rows, which record the owner of each partition. Thread-safe.
///
/// Each update of epochs is its own transaction. It waits for turns that have locked the row, and
/// terminates a session that holds the lock for more than a second.
public interface FenceTable {
  /// The highest low-water mark of a partition, and when it was read by the database's clock. Its
  /// numbers are not checked yet, so that a bad row can be read with others.
  record Mark(Instant databaseTime, long ready, long notReady) {
    /// Reads the third and fourth column, which are null if the partition has no mark.
    public static Mark read(Instant databaseTime, ResultSet row) throws SQLException {
      long ready = row.getLong(3);
      return row.wasNull()
          ? new Mark(databaseTime, LowWater.NONE.ready(), LowWater.NONE.notReady())
          : new Mark(databaseTime, ready, row.getLong(4));
    }
  }

  /// Returns the fences of those partitions that exist and are not being dropped.
  Map<PartitionKey, Fence> read(Set<PartitionKey> keys);

  /// Returns the partitions whose fence rows nobody has locked. Does not wait for row locks.
  Set<PartitionKey> unlocked(Set<PartitionKey> keys);

  /// Returns the highest low-water mark of each partition.
  Map<PartitionKey, Mark> marks(Set<PartitionKey> keys);

  /// Takes over the partitions that are unowned or owned by an older claim, and have an
  /// [Epoch#after] left. This is not retried, because a second attempt would find its own claim and
  /// be rejected as stale. With several partitions it gives up on a lock sooner, because all of
  /// them are waiting.
  ///
  /// @param seen for each partition, an epoch that the new one must exceed
  Map<PartitionKey, Raised> take(Map<PartitionKey, Epoch> seen, Claim claim);

  /// Raises a partition's epoch if it is still `stored`, and the claim of `last` is the stored
  /// claim or a newer one. The check of `stored` makes a repeated or late statement harmless.
  ///
  /// @return empty if the conditions no longer hold
  Optional<Raised> raise(Opened last, Epoch stored);

  /// Marks the partition as dropped and fences its owner permanently. The fence row remains until
  /// all other data has been deleted.
  void condemn(PartitionKey key);
}
