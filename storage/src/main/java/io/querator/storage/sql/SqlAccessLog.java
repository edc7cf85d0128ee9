package io.querator.storage.sql;

import io.querator.storage.AccessChange;
import io.querator.storage.AccessLog;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Stores the access data in a table, one row per change. Thread-safe.
public abstract class SqlAccessLog implements AccessLog {
  /// Qualified table names.
  ///
  /// @param access the table of changes
  /// @param accessUse the table that records when each API key was last used
  public record Names(String access, String accessUse) {}

  private final ConnectionPool pool;
  private final SqlTimes times;
  private final Names names;

  protected SqlAccessLog(ConnectionPool pool, SqlTimes times, Names names) {
    this.pool = pool;
    this.times = times;
    this.names = names;
  }

  /// One statement that adds the changes.
  protected abstract Query adding(List<AccessChange> changes);

  /// Builds an upsert that keeps the later time for each API key.
  ///
  /// @param lastUse not empty. It is sorted so that concurrent statements cannot deadlock
  protected abstract Query noting(TreeMap<String, Instant> lastUse);

  @Override
  public final List<AccessChange> after(long revision, int max) {
    String sql =
        "SELECT revision, kind, id, record, changed_at FROM %s WHERE revision > ? ORDER BY revision LIMIT ?"
            .formatted(names.access());
    return pool.repeatable(
        "read access data",
        connection -> Query.of(sql, revision, max).list(connection, this::change));
  }

  private AccessChange change(ResultSet row) throws SQLException {
    return new AccessChange(
        row.getLong(1), row.getString(2), row.getString(3), row.getString(4), times.read(row, 5));
  }

  /// The primary key serializes concurrent writers of the same revision.
  @Override
  public final boolean add(List<AccessChange> changes) {
    if (addNext(changes)) {
      return true;
    }
    // The caller may now find its own earlier attempt, which the standby may not have yet.
    pool.confirmWrites();
    return false;
  }

  @Override
  public final String server() {
    return pool.watch().current();
  }

  private boolean addNext(List<AccessChange> changes) {
    long first = AccessLog.first(changes);
    return pool.once(
        "change access data",
        connection -> {
          if (first != newest(connection) + 1) {
            return false;
          }
          try {
            return adding(changes).update(connection) > 0;
          } catch (SQLException e) {
            if (pool.errors().isDuplicateKey(e)) {
              return false;
            }
            throw e;
          }
        });
  }

  private long newest(Connection connection) throws SQLException {
    String sql = "SELECT MAX(revision) FROM %s".formatted(names.access());
    return Query.of(sql).single(connection, row -> row.getLong(1));
  }

  @Override
  public final void erase(String kind, List<String> ids, long before) {
    String sql =
        "UPDATE %s SET record = NULL WHERE revision < ? AND kind = ? AND id IN (?%s)"
            .formatted(names.access(), ", ?".repeat(ids.size() - 1));
    Object[] parameters = Stream.concat(Stream.<Object>of(before, kind), ids.stream()).toArray();
    var _ = pool.repeatableWrite("erase deleted access data", Query.of(sql, parameters)::update);
  }

  @Override
  public final void tidy(Instant before) {
    pool.repeatable(
        "tidy access data",
        connection -> {
          removeChanges(connection, end(connection, before));
          return removeUses(connection);
        });
  }

  /// Returns the first revision to keep. The cutoff is a revision and not a time, because with
  /// clock skew a tombstone could otherwise be removed before the record that it deleted.
  private long end(Connection connection, Instant before) throws SQLException {
    String sql =
        "SELECT COALESCE(MIN(CASE WHEN changed_at >= ? THEN revision END), MAX(revision)) FROM %s"
            .formatted(names.access());
    return Query.of(sql, times.parameter(before)).single(connection, row -> row.getLong(1));
  }

  /// MySQL lets a `DELETE` read its own table only through a derived table. `DISTINCT` keeps the
  /// optimizer from merging that table into the outer query.
  private void removeChanges(Connection connection, long end) throws SQLException {
    String sql =
        """
        DELETE FROM %1$s WHERE revision IN (SELECT revision FROM (
          SELECT DISTINCT a.revision FROM %1$s a JOIN (
              SELECT kind, id, MIN(revision) AS oldest, MAX(revision) AS newest FROM %1$s GROUP BY kind, id
            ) b ON b.kind = a.kind AND b.id = a.id
          WHERE a.revision < ? AND (a.revision < b.newest OR (a.record IS NULL AND a.revision = b.oldest))
        ) old)
        """
            .formatted(names.access());
    Query.of(sql, end).update(connection);
  }

  private int removeUses(Connection connection) throws SQLException {
    String sql =
        "DELETE FROM %s WHERE key_id NOT IN (SELECT id FROM %s WHERE record IS NOT NULL)"
            .formatted(names.accessUse(), names.access());
    return Query.of(sql).update(connection);
  }

  @Override
  public final void used(Map<String, Instant> lastUse) {
    if (lastUse.isEmpty()) {
      return;
    }
    var _ = pool.repeatable("note the use of keys", noting(new TreeMap<>(lastUse))::update);
  }

  @Override
  public final Map<String, Instant> lastUses() {
    String sql = "SELECT key_id, used_at FROM %s".formatted(names.accessUse());
    return pool.repeatable(
        "read the use of keys",
        connection ->
            Query.of(sql).map(connection, row -> row.getString(1), row -> times.read(row, 2)));
  }
}
