package io.querator.storage.postgres;

import io.querator.storage.Claim;
import io.querator.storage.Epoch;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionKey;
import io.querator.storage.postgres.ArrayParameter.Element;
import io.querator.storage.sql.Fence;
import io.querator.storage.sql.Query;
import io.querator.storage.sql.Raised;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;

/// The statements that raise epochs. Each is its own transaction, and waits for locked fence rows
/// as described in [FenceLock].
final class EpochUpdate {
  private final Tables tables;

  EpochUpdate(Tables tables) {
    this.tables = tables;
  }

  /// Takes over the partitions that are unowned or owned by an older claim.
  Map<PartitionKey, Raised> take(
      Connection connection, String session, Map<PartitionKey, Epoch> seen, Claim claim)
      throws SQLException {
    String sql =
        """
        WITH %s
        UPDATE %s f SET epoch = greatest(f.epoch, u.seen) + 1, previous_epoch = f.epoch,
          owner = ?, incarnation = ?, generation = ?, version = ?, opened_at = clock_timestamp()
        FROM patience, unnest(?, ?) AS u (partition, seen)
        WHERE f.partition = ANY (?) AND f.partition = u.partition
          AND f.format <= ? AND f.dropped_at IS NULL AND f.epoch >= 0 AND greatest(f.epoch, u.seen) < ?
          AND (f.generation IS NULL OR (f.generation, f.version) < (?, ?))
        RETURNING f.epoch, f.previous_epoch, %s, f.format, f.partition
        """
            .formatted(
                seen.size() > 1 ? FenceLock.BATCH_PATIENCE : FenceLock.PATIENCE,
                tables.fence(),
                PostgresServer.IDENTITY);
    var partitions = new ArrayParameter(Element.INT8, seen.size());
    var epochs = new ArrayParameter(Element.INT8, seen.size());
    seen.forEach((key, epoch) -> {
      partitions.add(key.bits());
      epochs.add(epoch.value());
    });
    return Query.of(
            sql,
            session,
            claim.owner(),
            claim.incarnation(),
            claim.generation(),
            claim.version(),
            partitions,
            epochs,
            partitions,
            Fence.FORMAT,
            Epoch.MAX,
            claim.generation(),
            claim.version())
        .map(connection, row -> new PartitionKey(row.getLong(5)), EpochUpdate::raised);
  }

  /// Raises a partition's epoch if it is still `stored`, and the claim of `last` is the stored
  /// claim or a newer one.
  ///
  /// @return empty if the conditions no longer hold
  Optional<Raised> raise(Connection connection, String session, Opened last, Epoch stored)
      throws SQLException {
    String sql =
        """
        WITH %s
        UPDATE %s f SET epoch = greatest(f.epoch, ?) + 1, previous_epoch = f.epoch,
          owner = ?, incarnation = ?, generation = ?, version = ?, opened_at = clock_timestamp()
        FROM patience
        WHERE f.partition = ? AND f.epoch = ? AND f.format <= ? AND f.dropped_at IS NULL
          AND ((f.generation, f.version) < (?, ?) OR (f.generation, f.version, f.incarnation) = (?, ?, ?))
        RETURNING f.epoch, f.previous_epoch, %s, f.format
        """
            .formatted(FenceLock.PATIENCE, tables.fence(), PostgresServer.IDENTITY);
    Claim claim = last.claim();
    return Query.of(
            sql,
            session,
            last.epoch().value(),
            claim.owner(),
            claim.incarnation(),
            claim.generation(),
            claim.version(),
            last.key().bits(),
            stored.value(),
            Fence.FORMAT,
            claim.generation(),
            claim.version(),
            claim.generation(),
            claim.version(),
            claim.incarnation())
        .optional(connection, EpochUpdate::raised);
  }

  private static Raised raised(ResultSet row) throws SQLException {
    return new Raised(
        new Epoch(row.getLong(1)), new Epoch(row.getLong(2)), row.getString(3), row.getInt(4));
  }

  /// Marks the partition as dropped, and raises its epoch for the last time.
  int condemn(Connection connection, String session, PartitionKey key) throws SQLException {
    String sql =
        """
        WITH %s
        UPDATE %s f SET epoch = f.epoch + 1, dropped_at = clock_timestamp()
        FROM patience WHERE f.partition = ? AND f.dropped_at IS NULL
        """
            .formatted(FenceLock.PATIENCE, tables.fence());
    return Query.of(sql, session, key.bits()).update(connection);
  }
}
