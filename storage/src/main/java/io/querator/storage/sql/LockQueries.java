package io.querator.storage.sql;

import io.querator.storage.PartitionKey;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Asks a database about the locks of other clients. None of these queries waits long for a lock.
public interface LockQueries {
  /// The maximum number of sessions that a message names.
  int HOLDERS_MAX = 2;

  /// A session of another client. Whatever the database does not show to this user is null.
  ///
  /// @param seconds the age of its transaction, or of its last statement
  /// @param statement the beginning of its last statement
  record Holder(
      long id,
      @Nullable String user,
      @Nullable String application,
      @Nullable String lock,
      @Nullable String seconds,
      @Nullable String statement) {
    /// Only these words of a statement are shown, because the rest may contain another
    /// application's data.
    private static final List<String> STATEMENT_KINDS =
        List.of(
            ("ALTER ANALYZE CALL CLUSTER COPY CREATE DELETE DROP FLUSH INSERT LOCK OPTIMIZE REINDEX"
                    + " RENAME SELECT TRUNCATE UPDATE VACUUM")
                .split(" "));

    private static final int NAME_LENGTH_MAX = 64;

    /// Reads a row whose columns are in the order of this record's components.
    public static Holder read(ResultSet row) throws SQLException {
      return new Holder(
          row.getLong(1),
          row.getString(2),
          row.getString(3),
          row.getString(4),
          row.getString(5),
          row.getString(6));
    }

    @Override
    public String toString() {
      return "session %d (user %s, application %s, lock %s, age %s, statement %s)"
          .formatted(
              id,
              printable(user),
              printable(application),
              printable(lock),
              seconds == null ? "unknown" : seconds + " s",
              kind());
    }

    private String kind() {
      String text = statement == null ? "" : statement.strip().toUpperCase(Locale.ROOT);
      return STATEMENT_KINDS.stream().filter(text::startsWith).findFirst().orElse("unknown");
    }

    private static String printable(@Nullable String name) {
      return name == null || name.isEmpty()
          ? "unknown"
          : name.substring(0, Math.min(name.length(), NAME_LENGTH_MAX)).replaceAll("\\p{C}", "?");
    }
  }

  /// Returns the partitions whose whole tables seem to be locked. This is only a hint.
  Set<PartitionKey> lockedTables(Connection connection) throws SQLException;

  /// Returns the sessions that hold locks on a partition's table, or else on the tables that all
  /// partitions share. The most likely blocker comes first.
  List<Holder> holders(Connection connection, PartitionKey key) throws SQLException;

  /// Returns the statement with which an operator ends a session.
  String termination(long session);

  /// Says how an operator can find a session that [#holders] does not return.
  String searchAdvice();

  /// Completes the sentence "… is locked by", and adds the remedy.
  default String describe(List<Holder> holders) {
    return holders.isEmpty()
        ? "another session. Wait for that session to finish, or end it. " + searchAdvice()
        : "%s. Wait for that session to finish, or end it with `%s`."
            .formatted(
                holders.stream().map(Holder::toString).collect(Collectors.joining(" or ")),
                termination(holders.getFirst().id()));
  }
}
