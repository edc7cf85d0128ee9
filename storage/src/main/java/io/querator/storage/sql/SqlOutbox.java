package io.querator.storage.sql;

import io.querator.storage.StorageException;
import io.querator.storage.outbox.LockedRowsException;
import io.querator.storage.outbox.OutboxName;
import io.querator.storage.outbox.OutboxRow;
import io.querator.storage.outbox.OutboxState;
import io.querator.storage.outbox.OutboxTable;
import java.sql.BatchUpdateException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// An [OutboxTable] in PostgreSQL, MySQL or MariaDB. Used by one thread.
public final class SqlOutbox implements OutboxTable {
  private static final int ERROR_CHARACTERS_MAX = 500;
  private static final Logger log = LoggerFactory.getLogger(SqlOutbox.class);

  private final Connection connection;
  private final OutboxDialect dialect;
  private final OutboxName name;
  private final String table;
  private final String stateTable;
  private final PrimaryReads reads;
  private final OutboxReader pages;

  /// The number of the state that this connection has last read or written.
  private long stateNumber;

  /// Whether a step has timed out on a lock. Only then do steps look for locked rows first, which
  /// costs a statement.
  private boolean expectsLocks;

  private record Group(Count count, long lastId) {}

  @FunctionalInterface
  private interface Work<T> {
    T run() throws SQLException;
  }

  private SqlOutbox(Connection connection, OutboxDialect dialect, OutboxName name) {
    this.connection = connection;
    this.dialect = dialect;
    this.name = name;
    table = name.quoted(dialect.quote());
    stateTable = name.state().quoted(dialect.quote());
    reads = dialect.reads();
    pages = new OutboxReader(connection, dialect, name);
  }

  /// Connects, and checks that the table exists.
  public static OutboxTable open(Connector connector, OutboxDialect dialect, OutboxName name) {
    SqlOutbox outbox;
    try {
      outbox = new SqlOutbox(connector.connect(), dialect, name);
    } catch (SQLException e) {
      throw new StorageException.Unavailable(dialect.errors().text("cannot connect", e), e);
    }
    String probe = "SELECT id FROM " + outbox.table + " WHERE 1 = 0";
    outbox.run("read", name, () -> outbox.exists(probe));
    return outbox;
  }

  @Override
  public OutboxState state() {
    OutboxState state = run("read", name.state(), this::readOrCreateState);
    stateNumber = state.number();
    return state;
  }

  private OutboxState readOrCreateState() throws SQLException {
    String sql = "SELECT number, parts FROM " + stateTable + " ORDER BY number DESC LIMIT 1";
    Optional<OutboxState> stored =
        reads.optional(
            connection, sql, row -> OutboxState.decode(row.getLong(1), row.getString(2)));
    if (stored.isPresent()) {
      return stored.get();
    }
    begin();
    dialect.insertState(connection, OutboxState.INITIAL);
    end(true);
    // If another node was first, the next step fails and the state is read again.
    return OutboxState.INITIAL;
  }

  @Override
  public Page read(Set<String> skipped, long rowBytesMax, Memory memory) {
    return run("read", name, () -> pages.read(stateNumber, skipped, rowBytesMax, memory));
  }

  @Override
  public Set<String> waitingIds(String queue, int limit) {
    String sql =
        "SELECT id FROM %s WHERE %s AND %s = ? LIMIT %s"
            .formatted(table, OutboxDialect.IS_WAITING, dialect.queue(), limit);
    return run(
        "read",
        name,
        () -> Set.copyOf(reads.list(connection, sql, row -> Long.toString(row.getLong(1)), queue)));
  }

  @Override
  public Optional<String> setupProblem() {
    return run("check", name, () -> dialect.setupProblem(connection));
  }

  @Override
  public boolean step(Step step) {
    return run(
        "change",
        name,
        () -> {
          boolean changed = beginAndChange(step);
          end(changed);
          if (changed) {
            stateNumber = step.next().number();
          }
          return changed;
        });
  }

  private boolean beginAndChange(Step step) throws SQLException {
    begin();
    try {
      return change(step);
    } catch (SQLException e) {
      if (expectsLocks || !dialect.errors().isLockTimeout(e)) {
        throw e;
      }
      end(false);
      expectsLocks = true;
      return beginAndChange(step);
    }
  }

  private boolean change(Step step) throws SQLException {
    Query replace =
        Query.of(
            "UPDATE " + stateTable + " SET number = ?, parts = ? WHERE number = ?",
            step.next().number(),
            step.next().encodeParts(),
            step.expected());
    if (replace.update(connection) == 0) {
      return false;
    }
    if (expectsLocks) {
      lockRows(step);
    }
    long[] ids = step.deleted().stream().mapToLong(Long::parseLong).toArray();
    if (ids.length > 0 && dialect.delete(connection, ids) < ids.length) {
      checkNoneIsWaiting(step.deleted(), "DELETE");
    }
    if (!step.refused().isEmpty()) {
      refuse(step.refused());
    }
    return true;
  }

  /// Locks the rows of `step` without waiting, or rolls back and throws [LockedRowsException].
  private void lockRows(Step step) throws SQLException {
    Set<String> skipped = new HashSet<>(step.deleted());
    skipped.addAll(step.refused().keySet());
    skipped.removeAll(select(skipped, "FOR UPDATE SKIP LOCKED"));
    Set<String> existing = select(skipped, "");
    try {
      // A row security policy also makes the database skip a row, but only a lock makes this fail.
      select(existing, "FOR UPDATE NOWAIT");
    } catch (SQLException e) {
      if (!dialect.errors().isLockTimeout(e)) {
        throw e;
      }
      end(false);
      throw new LockedRowsException(existing);
    }
  }

  private Set<String> select(Set<String> ids, String locking) throws SQLException {
    if (ids.isEmpty()) {
      return Set.of();
    }
    String sql =
        "SELECT id FROM %s WHERE id IN (%s) %s".formatted(table, String.join(",", ids), locking);
    return Set.copyOf(reads.list(connection, sql, row -> Long.toString(row.getLong(1))));
  }

  private void refuse(Map<String, String> errors) throws SQLException {
    int width = errorWidth();
    try (PreparedStatement update =
        connection.prepareStatement("UPDATE " + table + " SET error = ? WHERE id = ?")) {
      for (Map.Entry<String, String> error : errors.entrySet()) {
        String text = error.getValue();
        update.setString(1, text.substring(0, Math.min(width, text.length())));
        update.setLong(2, Long.parseLong(error.getKey()));
        update.addBatch();
      }
      if (Arrays.stream(update.executeBatch()).anyMatch(rows -> rows == 0)) {
        checkNoneIsWaiting(errors.keySet(), "UPDATE");
      }
    } catch (BatchUpdateException e) {
      // MariaDB's driver may put the error code only into the cause.
      throw e.getCause() instanceof SQLException cause ? cause : e;
    }
  }

  /// An ORM may have created `error` as a short `varchar`, and a message that did not fit would
  /// stop the whole outbox.
  private int errorWidth() throws SQLException {
    String sql = "SELECT o.error FROM (SELECT 1) one LEFT JOIN " + table + " o ON 1 = 0";
    int width = reads.list(connection, sql, row -> row.getMetaData().getPrecision(1)).getFirst();
    return width > 0 ? width : Integer.MAX_VALUE;
  }

  private boolean exists(String sql) throws SQLException {
    return reads.optional(connection, sql, _ -> true).isPresent();
  }

  /// A statement changes fewer rows if a user has deleted some, which is harmless. But a row that
  /// the database silently keeps would be sent again and again.
  private void checkNoneIsWaiting(Collection<String> ids, String statement) throws SQLException {
    String sql = "SELECT id FROM %s WHERE id IN (%s) AND %s LIMIT 1";
    if (exists(sql.formatted(table, String.join(",", ids), OutboxDialect.IS_WAITING))) {
      close();
      throw new StorageException.Corrupt(
          "%s has no effect on table '%s'; check its triggers and row security policies"
              .formatted(statement, name),
          null);
    }
  }

  @Override
  public List<Count> count() {
    return run(
        "count",
        name,
        () -> {
          List<Group> groups = new ArrayList<>(groups(OutboxDialect.IS_WAITING));
          // No index finds refused rows, so the search must not run through a whole backlog.
          long last =
              groups.stream().mapToInt(group -> group.count().rows()).sum() < COUNTED_MAX
                  ? Long.MAX_VALUE
                  : groups.stream().mapToLong(Group::lastId).reduce(pages.highestSeen(), Math::max);
          groups.addAll(groups(OutboxDialect.IS_REFUSED + " AND id <= " + last));
          return groups.stream()
              .sorted(Comparator.comparingLong(Group::lastId))
              .map(Group::count)
              .toList();
        });
  }

  private List<Group> groups(String where) throws SQLException {
    String sql =
        """
        SELECT name, n, oldest, latest, (SELECT NULLIF(LEFT(error, %7$s), '') FROM %1$s WHERE id = latest) FROM (
          SELECT name, COUNT(*) AS n, MIN(created) AS oldest, MAX(id) AS latest
          FROM (SELECT id, %2$s AS name, %3$s AS created,
              LEFT(COALESCE(error, ''), POSITION(';' IN CONCAT(LEFT(error, %7$s), ';'))) AS reason
            FROM %1$s WHERE %4$s ORDER BY id LIMIT %5$s) r
          GROUP BY name, reason LIMIT %6$s) g
        """
            .formatted(
                table,
                dialect.queue(),
                dialect.createdAt(),
                where,
                COUNTED_MAX,
                COUNTED_QUEUES_MAX,
                ERROR_CHARACTERS_MAX);
    return reads.list(
        connection,
        sql,
        row ->
            new Group(
                new Count(
                    row.getString(1),
                    row.getInt(2),
                    OutboxRow.time(row.getDouble(3)),
                    row.getString(5)),
                row.getLong(4)));
  }

  @Override
  public String refusedQuery() {
    return "SELECT id, queue, error FROM " + table + " WHERE " + OutboxDialect.IS_REFUSED;
  }

  private void begin() throws SQLException {
    connection.setAutoCommit(false);
    dialect.begin(connection);
  }

  private void end(boolean commit) throws SQLException {
    if (commit) {
      dialect.commit(connection);
    } else {
      connection.rollback();
    }
    connection.setAutoCommit(true);
  }

  /// Closes the connection after a failure, because its session may be in any state.
  private <T> T run(String verb, OutboxName subject, Work<T> work) {
    try {
      return work.run();
    } catch (SQLException e) {
      close();
      SqlErrors errors = dialect.errors();
      String what = "cannot " + verb + " table '" + subject + "'";
      if (errors.isLockTimeout(e)) {
        throw new StorageException.Unavailable(
            what + ": another transaction has locked the table or one of its rows", e);
      }
      throw switch (errors.meaning(e)) {
        case NO_TABLE -> subject.missing(e);
        case SETUP ->
            new StorageException.Corrupt(
                errors.text(what, e) + "; 'querator outbox ddl' prints the tables and privileges",
                e);
        default -> errors.exception(what, e);
      };
    }
  }

  @Override
  public void close() {
    try {
      connection.close();
    } catch (SQLException e) {
      log.atDebug().addKeyValue("table", name).setCause(e).log("cannot close a connection");
    }
  }
}
