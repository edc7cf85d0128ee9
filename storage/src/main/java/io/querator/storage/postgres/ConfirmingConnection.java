package io.querator.storage.postgres;

import static io.querator.storage.sql.Proxies.call;
import static io.querator.storage.sql.Proxies.proxy;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.postgresql.util.PSQLWarning;

/// A connection in autocommit mode whose statements succeed only if their commit is on the disk,
/// and the synchronous standby has confirmed it.
///
/// Each statement gets [Session#DURABLE] as a prefix, unless it already ends with that expression.
///
/// When a commit's wait for the standby is cancelled, PostgreSQL reports success with a warning.
/// The warning's text is translated and its SQLSTATE is generic, so the warning is recognised by
/// the source file that raised it. [Session] sets `client_min_messages`, so that it is always sent.
final class ConfirmingConnection {
  private static final String SYNCHRONOUS_REPLICATION = "syncrep.c";
  private static final List<String> PREFIX = List.of("SELECT " + Session.DURABLE + ";");

  private ConfirmingConnection() {}

  static Connection wrap(Connection connection) {
    return proxy(
        Connection.class,
        (_, method, arguments) -> {
          boolean isDurable =
              arguments != null
                  && arguments[0] instanceof String sql
                  && sql.endsWith(Session.DURABLE);
          Connection durable =
              isDurable ? connection : PrefixedConnection.wrap(connection, () -> PREFIX);
          return switch (call(durable, method, arguments)) {
            case PreparedStatement statement -> wrap(PreparedStatement.class, statement);
            case Statement statement -> wrap(Statement.class, statement);
            case null -> null;
            case Object other -> other;
          };
        });
  }

  private static <S extends Statement> S wrap(Class<S> type, S statement) {
    return proxy(
        type,
        (_, method, arguments) -> {
          Object result = call(statement, method, arguments);
          if (method.getName().startsWith("execute")) {
            requireConfirmation(statement.getWarnings());
          }
          return result;
        });
  }

  static void requireConfirmation(@Nullable SQLWarning first) throws SQLException {
    for (SQLWarning warning = first; warning != null; warning = warning.getNextWarning()) {
      if (warning instanceof PSQLWarning sent
          && String.valueOf(sent.getServerErrorMessage().getFile())
              .endsWith(SYNCHRONOUS_REPLICATION)) {
        throw new SQLException(
            "a commit's wait for a synchronous standby was cancelled",
            PostgresErrors.COMPLETION_UNKNOWN,
            warning);
      }
    }
  }
}
