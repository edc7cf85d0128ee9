package io.querator.storage.postgres.check;

import io.querator.storage.SetupRisk;
import io.querator.storage.sql.Query;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/// Compares the locks that a dump and a restore of a schema need with the server's lock table.
///
/// A transaction that overflows this table fails with "out of shared memory". The comparison uses
/// the size that PostgreSQL reserves. The table can grow a little beyond it, so the warning comes
/// early.
///
/// @param sessions the number of processes and prepared transactions that the server allows
public record BackupLocks(long tables, long sessions, long locksPerSession) {
  /// A restore locks each table, its row type, its primary key, its two indexes, and its TOAST
  /// table with its index. A dump locks only the table.
  private static final int RESTORE_LOCKS_PER_TABLE = 7;

  public static BackupLocks read(Connection connection, String schema) throws SQLException {
    String sql =
        """
        SELECT count(*),
          (SELECT sum(setting::integer) FROM pg_settings WHERE name IN ('max_connections', 'max_prepared_transactions',
            'autovacuum_max_workers', 'max_worker_processes', 'max_wal_senders')),
          current_setting('max_locks_per_transaction')::bigint
        FROM pg_class WHERE relkind = 'r' AND relnamespace = (SELECT oid FROM pg_namespace WHERE nspname = ?)
        """;
    return Query.of(sql, schema)
        .single(connection, row -> new BackupLocks(row.getLong(1), row.getLong(2), row.getLong(3)));
  }

  public Optional<SetupRisk> problem() {
    long available = sessions * locksPerSession;
    long needed = tables * RESTORE_LOCKS_PER_TABLE;
    if (needed <= available) {
      return Optional.empty();
    }
    String affected = tables > available ? "pg_dump and a restore" : "restoring a dump";
    return Optional.of(
        new SetupRisk(
            "backup_at_risk",
            "The schema has %d tables, and PostgreSQL reserves only %d locks, so %s can fail with 'out of shared memory'."
                .formatted(tables, available, affected),
            "Raise max_locks_per_transaction from %d to at least %d, and restart PostgreSQL. Change any standby servers first."
                .formatted(locksPerSession, Math.ceilDiv(needed, sessions))));
  }
}
