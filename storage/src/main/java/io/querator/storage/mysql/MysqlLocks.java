package io.querator.storage.mysql;

import io.querator.storage.PartitionKey;
import io.querator.storage.sql.LockQueries;
import io.querator.storage.sql.Query;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Finds locks on MySQL and MariaDB. Their holders are listed only in the Performance Schema, which
/// needs a privilege, and which MariaDB turns off by default.
record MysqlLocks(Tables tables) implements LockQueries {
  private static final Pattern ITEM_TABLE = Pattern.compile("q_[a-p][a-z2-7]{12}");

  /// A table is also in use during an ordinary statement, so it is checked only if it is in use
  /// this many times in a row.
  private static final int SAMPLES = 4;

  /// On MySQL, the check of each locked table takes 20 ms. Once this many are confirmed, the other
  /// tables in use count as locked too, and the side lane checks them.
  private static final int CONFIRMED_MAX = 50;

  @Override
  public Set<PartitionKey> lockedTables(Connection connection) throws SQLException {
    Set<PartitionKey> locked = new HashSet<>();
    for (PartitionKey key : tablesInUse(connection)) {
      if (locked.size() >= CONFIRMED_MAX || blocksWrites(connection, key)) {
        locked.add(key);
      }
    }
    return locked;
  }

  /// Requests the metadata lock that a write needs, but no row locks. MySQL's `NOWAIT` applies only
  /// to rows, and its shortest lock timeout is a second.
  private boolean blocksWrites(Connection connection, PartitionKey key) throws SQLException {
    String sql =
        Session.isMariadb(connection)
            ? "SELECT 1 FROM %s WHERE FALSE FOR UPDATE NOWAIT"
            : "SELECT /*+ MAX_EXECUTION_TIME(20) */ 1 FROM %s WHERE FALSE FOR UPDATE";
    try {
      Query.of(sql.formatted(tables.items(key))).execute(connection);
      return false;
    } catch (SQLException e) {
      if (e.getErrorCode() == MysqlErrors.QUERY_TIMEOUT || new MysqlErrors().isLockTimeout(e)) {
        return true;
      }
      throw e;
    }
  }

  private Set<PartitionKey> tablesInUse(Connection connection) throws SQLException {
    Query inUse = Query.of("SHOW OPEN TABLES FROM `" + tables.database() + "` WHERE In_use > 0");
    Set<String> names = new HashSet<>(inUse.list(connection, row -> row.getString(2)));
    for (int sample = 1; sample < SAMPLES && !names.isEmpty(); sample++) {
      Query.of("DO SLEEP(0.02)").execute(connection);
      names.retainAll(Set.copyOf(inUse.list(connection, row -> row.getString(2))));
    }
    return names.stream()
        .filter(ITEM_TABLE.asMatchPredicate())
        .map(name -> PartitionKey.parse(name.substring(2)))
        .collect(Collectors.toSet());
  }

  @Override
  public List<Holder> holders(Connection connection, PartitionKey key) throws SQLException {
    List<Holder> own = holders(connection, "q_" + key);
    return own.isEmpty() ? holders(connection, "fence,lease,key,due,low_water,state") : own;
  }

  /// The holder of a row lock also has a metadata lock on the table. Sessions that write turns are
  /// recognized by their label, see [Sessions].
  private List<Holder> holders(Connection connection, String names) throws SQLException {
    String sql =
        """
        SELECT t.processlist_id, t.processlist_user,
          (SELECT MAX(a.attr_value) FROM performance_schema.session_connect_attrs a
            WHERE a.processlist_id = t.processlist_id AND a.attr_name = 'program_name'),
          MIN(CONCAT(l.lock_type, ' on ', l.object_name)), MAX(t.processlist_time), MAX(LEFT(t.processlist_info, 100))
        FROM performance_schema.metadata_locks l
          JOIN performance_schema.threads t ON t.thread_id = l.owner_thread_id
        WHERE l.object_type = 'TABLE' AND l.object_schema = ? AND FIND_IN_SET(l.object_name, ?)
          AND l.lock_type <> 'SHARED_READ' AND (l.lock_status = 'GRANTED' OR l.lock_type <> 'SHARED_WRITE')
          AND t.processlist_id IS NOT NULL
          AND t.thread_id NOT IN (SELECT owner_thread_id FROM performance_schema.metadata_locks
            WHERE object_type = 'USER LEVEL LOCK' AND object_name LIKE 'querator/%')
        GROUP BY t.processlist_id, t.processlist_user
        ORDER BY MIN(l.lock_type = 'SHARED_WRITE'), 5 DESC LIMIT ?
        """;
    return Query.of(sql, tables.database(), names, HOLDERS_MAX).list(connection, Holder::read);
  }

  @Override
  public String termination(long session) {
    return "KILL " + session;
  }

  @Override
  public String searchAdvice() {
    return "Look for it with SHOW PROCESSLIST. Querator names the session if the Performance Schema"
        + " records metadata locks, and its user has SELECT on performance_schema.*.";
  }
}
