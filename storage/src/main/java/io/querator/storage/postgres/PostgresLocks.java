package io.querator.storage.postgres;

import io.querator.storage.PartitionKey;
import io.querator.storage.sql.LockQueries;
import io.querator.storage.sql.Query;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;

/// Reads `pg_locks`. Every user may do that, but the age and the statement of another user's
/// session need the role `pg_read_all_stats`.
record PostgresLocks(Tables tables) implements LockQueries {
  private static final String LOCKS_IN_SCHEMA =
      """
      pg_locks l JOIN pg_class c ON c.oid = l.relation AND l.locktype = 'relation'
        AND c.relnamespace = to_regnamespace(?)
        AND l.database = (SELECT oid FROM pg_database WHERE datname = current_database())
      """;

  private static final String BLOCKS_WRITES =
      "l.mode IN ('ShareLock', 'ShareRowExclusiveLock', 'ExclusiveLock', 'AccessExclusiveLock')";

  /// Includes locks that are not granted yet, because later statements queue up behind them.
  @Override
  public Set<PartitionKey> lockedTables(Connection connection) throws SQLException {
    String sql =
        "SELECT substr(c.relname, 3) FROM %s WHERE %s AND c.relname ~ '^q_[a-p][a-z2-7]{12}$'"
            .formatted(LOCKS_IN_SCHEMA, BLOCKS_WRITES);
    return Set.copyOf(
        Query.of(sql, tables.schema())
            .list(connection, row -> PartitionKey.parse(row.getString(1))));
  }

  @Override
  public List<Holder> holders(Connection connection, PartitionKey key) throws SQLException {
    List<Holder> own = holders(connection, Tables.itemsName(key));
    return own.isEmpty() ? holders(connection, "fence,lease,key,low_water,state") : own;
  }

  /// Row locks are not listed, but their holder also has a weak lock on the table.
  private List<Holder> holders(Connection connection, String names) throws SQLException {
    String sql =
        """
        SELECT a.pid, a.usename::text, a.application_name,
          (array_agg(l.mode || ' on ' || c.relname ORDER BY %2$s DESC))[1],
          date_part('epoch', clock_timestamp() - a.xact_start)::bigint::text, left(a.query, 100)
        FROM %1$s JOIN pg_stat_activity a ON a.pid = l.pid
        WHERE c.relname::text = ANY (string_to_array(?, ','))
          AND (%2$s OR l.granted AND l.mode IN ('RowShareLock', 'RowExclusiveLock')
            AND NOT starts_with(a.application_name, current_setting('application_name')))
        GROUP BY a.pid, a.usename, a.application_name, a.xact_start, a.query
        ORDER BY bool_or(%2$s) DESC, a.xact_start LIMIT %3$d
        """
            .formatted(LOCKS_IN_SCHEMA, BLOCKS_WRITES, HOLDERS_MAX);
    return Query.of(sql, tables.schema(), names).list(connection, Holder::read);
  }

  @Override
  public String termination(long session) {
    return "SELECT pg_terminate_backend(" + session + ")";
  }

  @Override
  public String searchAdvice() {
    return "Look for it in pg_locks and pg_prepared_xacts.";
  }
}
