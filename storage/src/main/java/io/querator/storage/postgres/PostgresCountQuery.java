package io.querator.storage.postgres;

import io.querator.storage.Counting.Counts;
import io.querator.storage.item.CountedRows;
import io.querator.storage.item.PositionRange;
import io.querator.storage.item.Subqueue;
import io.querator.storage.sql.CountQuery;
import io.querator.storage.sql.Query;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Counts in a read-only transaction with a snapshot.
final class PostgresCountQuery implements CountQuery {
  /// The settings allow a long scan, and a sequential one, which may be the best plan here.
  private static final String OPENING = opening();

  private static String opening() {
    Map<String, String> settings = Session.required();
    settings.put("statement_timeout", "10min");
    settings.put("lock_timeout", "2s");
    settings.put("idle_in_transaction_session_timeout", "1min");
    settings.put("plan_cache_mode", "force_custom_plan");
    settings.put("enable_seqscan", "on");
    return "SET LOCAL transaction_read_only = on;" + Session.opening("repeatable read", settings);
  }

  /// The query for the settings takes the snapshot, and the last one checks that the table exists.
  /// The partition loop waits for these statements, so they share one round trip.
  @Override
  public void takeSnapshot(Connection connection, String table) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(OPENING + "SELECT 1 FROM " + table + " LIMIT 0");
    }
  }

  /// Rounds ages to whole microseconds first. A double holds those exactly, so `floor` is exact
  /// too. The transaction ends in the same round trip.
  @Override
  public Counts count(
      Connection connection, String table, PositionRange range, CountedRows kind, long baseMicros)
      throws SQLException {
    String sql =
        """
        SELECT count(*), coalesce(sum(
          floor(round(date_part('epoch', created_at - ?::timestamptz) * 1e6) / 1000)::bigint), 0)::bigint,
          count(*) FILTER (WHERE attempts > 0 AND due_at < ?)
        FROM %s WHERE position BETWEEN ? AND ?%s;
        ROLLBACK
        """
            .formatted(table, CountQuery.only(kind, "? AND ?"));
    List<Object> parameters =
        new ArrayList<>(
            List.of(
                Times.parameter(baseMicros),
                Times.parameter(Subqueue.MIN),
                range.from(),
                range.to()));
    if (kind != CountedRows.ALL) {
      parameters.addAll(
          List.of(Times.parameter(Subqueue.MIN), Times.parameter(CountQuery.lastSubqueue(kind))));
    }
    try (PreparedStatement statement = Query.of(sql, parameters.toArray()).prepare(connection)) {
      statement.execute();
      ResultSet row = statement.getResultSet();
      row.next();
      return new Counts(row.getLong(1), row.getLong(2), row.getLong(3));
    }
  }
}
