package io.querator.storage.mysql;

import io.querator.storage.ServerSetting;
import io.querator.storage.sql.Query;
import io.querator.storage.sql.ServerProbe;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads the durability settings of MySQL or MariaDB, and finds what holds back InnoDB's purge.
///
/// InnoDB does not show which transactions have a snapshot. So purge counts as held back while the
/// history list does not shrink, and the oldest transaction that can have a snapshot is blamed.
/// Transactions need the privilege `PROCESS`, and on MySQL so does the history list.
final class MysqlProbe implements ServerProbe {
  /// The history list has an entry for each commit, and is rarely empty on a healthy server.
  private static final long HISTORY_MIN = 100;

  private static final String MARIADB_COUNTERS =
      """
      (SELECT variable_value FROM information_schema.global_status WHERE variable_name = 'INNODB_HISTORY_LIST_LENGTH') AS history,
      (SELECT variable_value FROM information_schema.global_status WHERE variable_name = 'HANDLER_DELETE') AS deletes
      """;

  private static final String MYSQL_COUNTERS =
      """
      (SELECT `count` FROM information_schema.innodb_metrics WHERE name = 'trx_rseg_history_len') AS history,
      (SELECT variable_value FROM performance_schema.global_status WHERE variable_name = 'Handler_delete') AS deletes
      """;

  /// `trx_started` is in the system's time zone, whatever the session's is. Below REPEATABLE READ,
  /// a snapshot lasts for one statement.
  private static final String OLDEST_TRANSACTION =
      """
      , t.* FROM (SELECT 1) AS one LEFT JOIN (
        SELECT trx_mysql_thread_id AS session_id, trx_started,
          TIMESTAMPDIFF(SECOND, CONVERT_TZ(trx_started, 'SYSTEM', '+00:00'), UTC_TIMESTAMP()) AS seconds,
          (SELECT user FROM information_schema.processlist WHERE id = trx_mysql_thread_id) AS user_name
        FROM information_schema.innodb_trx
        WHERE trx_mysql_thread_id <> 0
          AND (trx_isolation_level IN ('REPEATABLE READ', 'SERIALIZABLE') OR trx_query IS NOT NULL)
        ORDER BY trx_started, trx_mysql_thread_id LIMIT 1
      ) AS t ON TRUE
      """;

  private static final String HARM =
      "InnoDB cannot purge the rows of finished items, and the tables and undo logs grow.";

  /// A series of readings in which the history list has not shrunk.
  ///
  /// @param firstDeletes the server's count of deleted rows at the first reading
  /// @param history the length of the list at the latest reading
  private record Growth(long firstDeletes, long history) {}

  private final List<String> variables;
  private @Nullable Growth growth;

  /// @param known the names of the server's variables, since a hosted server may lack some
  MysqlProbe(Set<String> known) {
    variables =
        Stream.concat(
                Stream.of("log_bin", "binlog_storage_engine"),
                Stream.of(ServerSetting.values()).map(ServerSetting::variable))
            .filter(known::contains)
            .toList();
  }

  @Override
  public Reading read(Connection connection, boolean privileged) throws SQLException {
    boolean mariadb = Session.isMariadb(connection);
    boolean withCounters = mariadb || privileged;
    // Listing transactions briefly stops all locking, so it waits until the history is long.
    boolean withTransaction = privileged && growth != null;
    List<String> columns = new ArrayList<>();
    variables.forEach(name -> columns.add("@@global.%1$s AS %1$s".formatted(name)));
    if (withCounters) {
      columns.add(mariadb ? MARIADB_COUNTERS : MYSQL_COUNTERS);
    }
    String sql =
        "SELECT " + String.join(", ", columns) + (withTransaction ? OLDEST_TRANSACTION : "");
    Map<String, String> status = mariadb ? Map.of() : ServerCheck.status(connection);
    return Query.of(sql)
        .single(
            connection,
            row ->
                new Reading(
                    unsafe(row, status), withCounters ? holder(row, withTransaction) : null));
  }

  private Map<ServerSetting, String> unsafe(ResultSet row, Map<String, String> status)
      throws SQLException {
    Map<String, String> server = new HashMap<>(status);
    for (String name : variables) {
      server.put(name, row.getString(name));
    }
    return ServerCheck.unsafe(server);
  }

  private @Nullable Holder holder(ResultSet row, boolean withTransaction) throws SQLException {
    long history = row.getLong("history");
    long deletes = row.getLong("deletes");
    Growth before = growth;
    if (before == null || history < before.history()) {
      growth = history < HISTORY_MIN ? null : new Growth(deletes, history);
      return null;
    }
    growth = new Growth(before.firstDeletes(), history);
    // Each entry has at least one row, which also covers the time before this node started.
    long deadRows = Math.max(history, deletes - before.firstDeletes());
    return withTransaction ? transaction(row, deadRows) : unknownHolder(deadRows);
  }

  private static @Nullable Holder transaction(ResultSet row, long deadRows) throws SQLException {
    String session = row.getString("session_id");
    return session == null
        ? null
        : new Holder(
            session + "/" + row.getString("trx_started"),
            Duration.ofSeconds(row.getLong("seconds")),
            deadRows,
            "Session %s (user '%s') holds a snapshot, so %s"
                .formatted(session, row.getString("user_name"), HARM),
            "Let it finish if the disk has room, or end it with `KILL %s`.".formatted(session));
  }

  private static Holder unknownHolder(long deadRows) {
    return new Holder(
        "unknown",
        Duration.ZERO,
        deadRows,
        "The history list keeps growing, probably because a session holds a snapshot. " + HARM,
        "Find the oldest transaction in information_schema.innodb_trx. Nodes that start with the privilege PROCESS name it themselves.");
  }
}
