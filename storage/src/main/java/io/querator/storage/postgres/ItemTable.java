package io.querator.storage.postgres;

import io.querator.storage.PartitionKey;
import io.querator.storage.sql.Fence;
import io.querator.storage.sql.Query;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;

/// Creates and drops the table of a partition.
final class ItemTable {
  private static final int CHUNK = 50_000;

  private final Tables tables;

  ItemTable(Tables tables) {
    this.tables = tables;
  }

  /// Creates the table and its fence row in one transaction. The advisory lock is needed because
  /// concurrent `CREATE TABLE IF NOT EXISTS` statements can fail.
  ///
  /// Rows are appended at the tail and deleted from the head, so pages are filled completely and
  /// vacuumed early. Large fields are not compressed, because that would cost more than everything
  /// else that the database does with them.
  void create(Connection connection, PartitionKey key) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(
          """
          SELECT pg_advisory_xact_lock(hashtextextended('%1$s', 0));
          CREATE TABLE IF NOT EXISTS %1$s (
            position bigint PRIMARY KEY,
            placed_at timestamptz NOT NULL,
            created_at timestamptz NOT NULL,
            expire_at timestamptz NOT NULL,
            due_at timestamptz,
            attempts integer NOT NULL,
            max_attempts integer NOT NULL,
            source_id text NOT NULL,
            kind text NOT NULL,
            reference text NOT NULL,
            encoding text NOT NULL,
            payload bytea NOT NULL,
            extra bytea
          ) USING heap WITH (
            fillfactor = 100,
            toast_tuple_target = 4080,
            autovacuum_vacuum_threshold = 10000,
            autovacuum_vacuum_scale_factor = 0.05,
            autovacuum_analyze_threshold = 50000,
            autovacuum_analyze_scale_factor = 0.5,
            toast.autovacuum_vacuum_threshold = 10000,
            toast.autovacuum_vacuum_scale_factor = 0.05
          );
          ALTER TABLE %1$s ALTER COLUMN payload SET STORAGE EXTERNAL, ALTER COLUMN extra SET STORAGE EXTERNAL,
            ALTER COLUMN kind SET STORAGE EXTERNAL, ALTER COLUMN reference SET STORAGE EXTERNAL,
            ALTER COLUMN encoding SET STORAGE EXTERNAL;
          CREATE INDEX IF NOT EXISTS %2$s_due ON %1$s (due_at, position) WHERE due_at IS NOT NULL;
          INSERT INTO %3$s (partition, name, format) VALUES (%4$d, '%5$s', %6$d) ON CONFLICT DO NOTHING
          """
              .formatted(
                  tables.items(key),
                  Tables.itemsName(key),
                  tables.fence(),
                  key.bits(),
                  key,
                  Fence.INITIAL_FORMAT));
    }
  }

  /// Removes some leases, keys, marks and state records, so that the last step is short.
  ///
  /// @return whether there may be more
  boolean dropSome(Connection connection, PartitionKey key) throws SQLException {
    return deleteSome(connection, tables.key(), key)
        || deleteSome(connection, tables.lease(), key)
        || deleteSome(connection, tables.lowWater(), key)
        || deleteSome(connection, tables.state(), key);
  }

  private static boolean deleteSome(Connection connection, String table, PartitionKey key)
      throws SQLException {
    String sql =
        "DELETE FROM %1$s WHERE ctid = ANY (ARRAY(SELECT ctid FROM %1$s WHERE partition = ? LIMIT ?))"
            .formatted(table);
    return Query.of(sql, key.bits(), CHUNK).update(connection) == CHUNK;
  }

  /// Deletes the rest of the partition in one transaction. If a long query is reading the table,
  /// this times out and leaves that query running.
  void drop(Connection connection, PartitionKey key) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(
          """
          SELECT set_config('lock_timeout', '2s', true);
          DROP TABLE IF EXISTS %2$s;
          DELETE FROM %3$s WHERE partition = %1$d;
          DELETE FROM %4$s WHERE partition = %1$d;
          DELETE FROM %5$s WHERE partition = %1$d;
          DELETE FROM %6$s WHERE partition = %1$d;
          DELETE FROM %7$s WHERE partition = %1$d
          """
              .formatted(
                  key.bits(),
                  tables.items(key),
                  tables.lease(),
                  tables.key(),
                  tables.lowWater(),
                  tables.state(),
                  tables.fence()));
    }
  }
}
