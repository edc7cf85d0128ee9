package io.querator.storage.postgres;

import io.querator.storage.PartitionKey;
import io.querator.storage.sql.Fence;
import io.querator.storage.sql.Query;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/// Reads fence rows.
final class Fences {
  private final Tables tables;

  Fences(Tables tables) {
    this.tables = tables;
  }

  /// Returns the partitions whose table has size 0 and that have no lease.
  Set<PartitionKey> withoutPagesAndLeases(Connection connection, Set<PartitionKey> keys)
      throws SQLException {
    String sql =
        """
        SELECT partition FROM %s WHERE partition = ANY (?) AND pg_relation_size(to_regclass('%s' || name)) = 0
          AND partition <> ALL (ARRAY(SELECT DISTINCT partition FROM %s WHERE partition = ANY (?)))
        """
            .formatted(tables.fence(), tables.itemsPrefix(), tables.lease());
    ArrayParameter asked = ArrayParameter.keys(keys);
    return keys(connection, Query.of(sql, asked, asked));
  }

  /// Returns the fences of those partitions that exist and are not being dropped.
  Map<PartitionKey, Fence> fences(Connection connection, Set<PartitionKey> keys)
      throws SQLException {
    String sql =
        """
        SELECT partition, epoch, format, coalesce(generation, -1), coalesce(version, -1), incarnation, owner
        FROM %s WHERE partition = ANY (?) AND dropped_at IS NULL
        """
            .formatted(tables.fence());
    return Query.of(sql, ArrayParameter.keys(keys)).map(connection, Fences::key, Fences::fence);
  }

  Set<PartitionKey> unlocked(Connection connection, Set<PartitionKey> keys) throws SQLException {
    String sql =
        "SELECT partition FROM %s WHERE partition = ANY (?) FOR NO KEY UPDATE SKIP LOCKED"
            .formatted(tables.fence());
    return keys(connection, Query.of(sql, ArrayParameter.keys(keys)));
  }

  private static Fence fence(ResultSet row) throws SQLException {
    return new Fence(
        row.getLong(2),
        row.getInt(3),
        row.getLong(4),
        row.getLong(5),
        row.getObject(6, UUID.class),
        row.getString(7));
  }

  private static Set<PartitionKey> keys(Connection connection, Query query) throws SQLException {
    return new HashSet<>(query.list(connection, Fences::key));
  }

  /// Reads the partition from the first column.
  static PartitionKey key(ResultSet row) throws SQLException {
    return new PartitionKey(row.getLong(1));
  }

  long highestGeneration(Connection connection) throws SQLException {
    String sql = "SELECT coalesce(max(generation), 0) FROM %s".formatted(tables.fence());
    return Query.of(sql).single(connection, row -> row.getLong(1));
  }

  /// Reads no table, so that a table lock cannot block the heartbeat.
  ///
  /// @throws SQLException as a write would, if the database is read-only or lacks the schema
  Instant databaseTime(Connection connection) throws SQLException {
    String sql =
        "SELECT timestamptz_send(clock_timestamp()), current_setting('transaction_read_only'), to_regclass('%s') IS NULL"
            .formatted(tables.fence());
    return Query.of(sql).single(connection, this::timeIfWritable);
  }

  private Instant timeIfWritable(ResultSet row) throws SQLException {
    if (row.getString(2).equals("on")) {
      throw new SQLException("nothing can be written", PostgresErrors.READ_ONLY);
    }
    if (row.getBoolean(3)) {
      throw new SQLException(
          "the table " + tables.fence() + " is missing; restore the schema from a backup",
          PostgresErrors.UNDEFINED_TABLE);
    }
    return Times.instant(row, 1);
  }
}
