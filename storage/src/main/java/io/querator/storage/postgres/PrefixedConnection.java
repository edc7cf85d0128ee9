package io.querator.storage.postgres;

import static io.querator.storage.sql.Proxies.call;
import static io.querator.storage.sql.Proxies.proxy;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A connection that applies settings to each statement's transaction, because a session cannot
/// hold them. Behind a pooler, for example, each transaction may run in a different server session.
///
/// In autocommit mode, each statement is prefixed with those that apply the settings. The driver
/// sends them all in one round trip and one transaction, and the settings end with that
/// transaction. A caller that begins an explicit transaction must apply its own settings.
final class PrefixedConnection implements InvocationHandler {
  @FunctionalInterface
  interface Prefix {
    /// Returns statements without parameters, each of which ends with a semicolon.
    List<String> statements();

    /// Called when the prefix or the statement behind it has failed.
    default void failed(SQLException error) {}
  }

  private final Connection connection;
  private final Prefix prefix;

  private PrefixedConnection(Connection connection, Prefix prefix) {
    this.connection = connection;
    this.prefix = prefix;
  }

  static Connection wrap(Connection connection, Prefix prefix) {
    return proxy(Connection.class, new PrefixedConnection(connection, prefix));
  }

  @Override
  public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments)
      throws Throwable {
    return switch (method.getName()) {
      case "prepareStatement" -> prepareStatement(method, arguments);
      case "createStatement" -> createStatement(method, arguments);
      // HikariCP calls this if the default differs. It would change a session that others share.
      case "setTransactionIsolation" -> null;
      default -> call(connection, method, arguments);
    };
  }

  private @Nullable Object prepareStatement(Method method, Object @Nullable [] arguments)
      throws Throwable {
    if (arguments == null || arguments.length > 1 || !connection.getAutoCommit()) {
      return call(connection, method, arguments);
    }
    List<String> first = prefix.statements();
    PreparedStatement statement =
        connection.prepareStatement(String.join("", first) + arguments[0]);
    return proxy(
        PreparedStatement.class,
        (_, called, values) -> {
          if (values != null || !called.getName().startsWith("execute")) {
            return call(statement, called, values);
          }
          execute(statement::execute);
          return result(statement, first.size(), called);
        });
  }

  private @Nullable Object createStatement(Method method, Object @Nullable [] arguments)
      throws Throwable {
    if (arguments != null || !connection.getAutoCommit()) {
      return call(connection, method, arguments);
    }
    Statement statement = connection.createStatement();
    return proxy(
        Statement.class,
        (_, called, values) -> {
          if (values == null || values.length > 1 || !called.getName().startsWith("execute")) {
            return call(statement, called, values);
          }
          List<String> first = prefix.statements();
          String sql = String.join("", first) + values[0];
          execute(() -> statement.execute(sql));
          return result(statement, first.size(), called);
        });
  }

  @FunctionalInterface
  private interface Execution {
    void run() throws SQLException;
  }

  private void execute(Execution execution) throws SQLException {
    try {
      execution.run();
    } catch (SQLException e) {
      prefix.failed(e);
      throw e;
    }
  }

  /// Skips the results of the prefix, and returns the next result in the form of `executed`.
  private static @Nullable Object result(Statement statement, int prefixStatements, Method executed)
      throws SQLException {
    boolean hasRows = false;
    for (int i = 0; i < prefixStatements; i++) {
      hasRows = statement.getMoreResults();
    }
    return switch (executed.getName()) {
      case "execute" -> hasRows;
      case "executeQuery" -> statement.getResultSet();
      case "executeUpdate" -> statement.getUpdateCount();
      default -> throw new UnsupportedOperationException(executed + " with a prefix");
    };
  }
}
