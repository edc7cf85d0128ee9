package io.querator.storage.postgres;

import io.querator.storage.outbox.OutboxDdl;
import io.querator.storage.outbox.OutboxName;
import io.querator.storage.outbox.OutboxState;
import io.querator.storage.outbox.OutboxTable;
import io.querator.storage.sql.Connector;
import io.querator.storage.sql.OutboxDialect;
import io.querator.storage.sql.PrimaryReads;
import io.querator.storage.sql.Query;
import io.querator.storage.sql.SqlErrors;
import io.querator.storage.sql.SqlOutbox;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.postgresql.util.PGobject;

/// The statements for an outbox table in PostgreSQL. They keep nothing in the session, so that they
/// also work through a pooler in transaction mode.
public final class PostgresOutbox implements OutboxDialect {
  private static final int SILENT_SECONDS = 65;

  private static final String SETTINGS = settings();

  /// Pgpool-II balances reads even within a transaction, unless they begin with this comment.
  private static final String ON_PRIMARY = "/*NO LOAD BALANCE*/";

  /// If the database's default level is serializable, a read at that level would take predicate
  /// locks that make the application's transactions fail.
  private static final PrimaryReads READS =
      new PrimaryReads(ON_PRIMARY, List.of("BEGIN ISOLATION LEVEL READ COMMITTED", SETTINGS));

  private final OutboxName name;

  /// The oldest observation whose writers have not all ended yet.
  private @Nullable Observation pending;

  private long complete;

  /// The highest id, and the transactions that were writing to the table just after it was read.
  ///
  /// @param hasPrepared whether one of them is a prepared transaction
  private record Observation(long highestId, Set<String> writers, boolean hasPrepared) {}

  PostgresOutbox(OutboxName name) {
    this.name = name;
  }

  /// The statement that configures each transaction. An outbox's statistics are usually outdated,
  /// so the planner is forced to walk the primary key.
  private static String settings() {
    Map<String, String> settings = Session.required();
    settings.put("plan_cache_mode", "auto");
    settings.put("enable_bitmapscan", "off");
    settings.put("enable_sort", "off");
    settings.put("max_parallel_workers_per_gather", "0");
    settings.put("statement_timeout", "1min");
    settings.put("lock_timeout", "2s");
    settings.put("idle_in_transaction_session_timeout", "10s");
    return Session.query(settings);
  }

  /// @throws io.querator.storage.StorageException if it cannot connect, or the table is missing
  public static OutboxTable open(PostgresSettings settings, OutboxName name) {
    return SqlOutbox.open(connector(settings), new PostgresOutbox(name), name);
  }

  /// Creates the tables unless they exist. A name without a schema is created in `public`.
  public static void create(PostgresSettings settings, OutboxName name) {
    OutboxName placed = name.schema().isEmpty() ? new OutboxName("public", name.table()) : name;
    String ddl =
        OutboxDdl.POSTGRES.text(placed).replace("CREATE TABLE", "CREATE TABLE IF NOT EXISTS");
    try (Connection connection = connector(settings).connect();
        Statement statement = connection.createStatement()) {
      statement.execute("CREATE SCHEMA IF NOT EXISTS \"" + placed.schema() + "\"; " + ddl);
    } catch (SQLException e) {
      throw PostgresDialect.ERRORS.exception("cannot create table '" + name + "'", e);
    }
  }

  private static Connector connector(PostgresSettings settings) {
    PostgresConnector connector =
        new PostgresConnector(settings.withoutPreparedStatements(), SILENT_SECONDS);
    return connector::connectWithoutSettings;
  }

  @Override
  public SqlErrors errors() {
    return PostgresDialect.ERRORS;
  }

  @Override
  public PrimaryReads reads() {
    return READS;
  }

  /// Row-level security hides rows without an error. A policy is trusted if it has no condition or
  /// if it names the nodes' role. Any other policy was probably written for the application.
  @Override
  public Optional<String> setupProblem(Connection connection) throws SQLException {
    String table = name.quoted(quote());
    String sql =
        """
        SELECT quote_ident(current_user) FROM (
          SELECT polpermissive AS permissive,
            pg_get_expr(polqual, polrelid) = 'true' OR quote_ident(current_user)::regrole::oid = ANY (polroles) AS trusted
          FROM pg_policy
          WHERE polrelid = ?::text::regclass AND polcmd IN ('r', '*') AND polqual IS NOT NULL
            AND EXISTS (SELECT FROM unnest(polroles) r WHERE CASE WHEN r = 0 THEN true ELSE pg_has_role(r, 'USAGE') END)) p
        HAVING row_security_active(?::text)
          AND (bool_or(permissive AND trusted) AND bool_and(permissive OR trusted)) IS NOT TRUE
        """;
    String problem =
        "row-level security may hide rows of table '%s'; run CREATE POLICY querator ON %s TO %s"
            + " USING (true), and exempt that role from restrictive policies";
    return READS.optional(
        connection, sql, row -> problem.formatted(name, table, row.getString(1)), table, table);
  }

  @Override
  public char quote() {
    return '"';
  }

  @Override
  public String queue() {
    return "LEFT(COALESCE(queue::text, ''), 513)";
  }

  @Override
  public String text(String column) {
    return column + "::text";
  }

  @Override
  public boolean isText(ResultSet row, int column) throws SQLException {
    Object value = row.getObject(column);
    return value instanceof String
        || (value instanceof PGobject other && Set.of("json", "jsonb").contains(other.getType()));
  }

  @Override
  public String createdAt() {
    return "COALESCE(date_part('epoch', created_at), date_part('epoch', now()))";
  }

  /// The subquery is hashed, whereas `<> ALL` may compare each row with every name.
  @Override
  public Condition notIn(Set<String> skipped) {
    return new Condition(
        queue() + " NOT IN (SELECT unnest(?::text[]))",
        List.of((Object) skipped.toArray(String[]::new)));
  }

  @Override
  public void begin(Connection connection) throws SQLException {
    Query.of("SET LOCAL transaction_isolation = 'read committed';" + ON_PRIMARY + SETTINGS)
        .execute(connection);
  }

  @Override
  public void commit(Connection connection) throws SQLException {
    connection.clearWarnings();
    connection.commit();
    ConfirmingConnection.requireConfirmation(connection.getWarnings());
  }

  /// The primary key changes with every step, so only a lock can prevent a second row.
  @Override
  public void insertState(Connection connection, OutboxState state) throws SQLException {
    String table = name.state().quoted(quote());
    Query.of("LOCK TABLE " + table + " IN SHARE ROW EXCLUSIVE MODE").execute(connection);
    Query.of(
            "INSERT INTO %1$s (number, parts) SELECT ?, ? WHERE NOT EXISTS (SELECT FROM %1$s)"
                .formatted(table),
            state.number(),
            state.encodeParts())
        .update(connection);
  }

  @Override
  public int delete(Connection connection, long[] ids) throws SQLException {
    return Query.of(
            "DELETE FROM " + name.quoted(quote()) + " WHERE id = ANY (?::bigint[])", (Object) ids)
        .update(connection);
  }

  /// An `INSERT` takes `RowExclusiveLock` before it draws an id, and keeps the lock until its
  /// transaction is visible. So all ids up to the highest one are final once the transactions that
  /// held that lock have ended. Preparing a transaction may change its identity in `pg_locks`, so
  /// nothing is concluded while one exists.
  @Override
  public long completeUpTo(Connection connection, long from, long highestSeen, Set<String> skipped)
      throws SQLException {
    Observation now = observe(connection, Math.max(highestSeen, complete));
    Observation before = pending;
    if (now.writers().isEmpty()) {
      complete = now.highestId();
      pending = null;
    } else if (before == null) {
      pending = now;
    } else if (!now.hasPrepared() && Collections.disjoint(before.writers(), now.writers())) {
      complete = before.highestId();
      pending = now;
    }
    return complete;
  }

  private Observation observe(Connection connection, long highestKnown) throws SQLException {
    String table = name.quoted(quote());
    String sql =
        """
        SELECT COALESCE((SELECT id FROM %s WHERE id > ? ORDER BY id DESC LIMIT 1), ?),
          COALESCE(array_agg(virtualtransaction), '{}'), COALESCE(bool_or(pid IS NULL), false)
        FROM pg_locks
        WHERE locktype = 'relation' AND mode = 'RowExclusiveLock' AND relation = ?::text::regclass
          AND database = (SELECT oid FROM pg_database WHERE datname = current_database())
        """
            .formatted(table);
    return READS
        .list(
            connection,
            sql,
            row ->
                new Observation(
                    row.getLong(1),
                    Set.copyOf(List.of((String[]) row.getArray(2).getArray())),
                    row.getBoolean(3)),
            highestKnown,
            highestKnown,
            table)
        .getFirst();
  }

  @Override
  public void forgetIds() {
    pending = null;
    complete = 0;
  }
}
