package io.querator.storage.postgres;

import static io.querator.storage.postgres.Proxies.call;
import static io.querator.storage.postgres.Proxies.proxy;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/// A connection through a pooler, where each transaction may run in a different server session.
///
/// In autocommit mode, each statement is prefixed with the session settings. The driver sends both
/// in one round trip and one transaction, and the settings end with that transaction. A caller that
/// begins an explicit transaction must apply its own settings.
final class PoolerConnection implements InvocationHandler {
  private final Connection connection;
  private final String settings;

  private PoolerConnection(Connection connection, String settings) {
    this.settings = settings;
    this.connection = connection;
  }

  /// @param settings see [Session#local]
  static Connection wrap(Connection connection, String settings) {
    return proxy(Connection.class, new PoolerConnection(connection, settings));
  }

  @Override
  public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments)
      throws Throwable {
    return switch (method.getName()) {
      case "prepareStatement" -> prepareStatement(method, arguments);
      case "createStatement" -> createStatement(method, arguments);
      default -> call(connection, method, arguments);
    };
  }

  private @Nullable Object prepareStatement(Method method, Object @Nullable [] arguments)
      throws Throwable {
    if (arguments == null || arguments.length > 1 || !connection.getAutoCommit()) {
      return call(connection, method, arguments);
    }
    PreparedStatement statement = connection.prepareStatement(settings + arguments[0]);
    return proxy(
        PreparedStatement.class,
        (_, called, values) -> {
          if (values != null || !called.getName().startsWith("execute")) {
            return call(statement, called, values);
          }
          statement.execute();
          return result(statement, called);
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
          statement.execute(settings + values[0]);
          return result(statement, called);
        });
  }

  /// Skips the result of the settings, and returns the next result in the form of `executed`.
  private static @Nullable Object result(Statement statement, Method executed) throws SQLException {
    boolean hasRows = statement.getMoreResults();
    return switch (executed.getName()) {
      case "execute" -> hasRows;
      case "executeQuery" -> statement.getResultSet();
      case "executeUpdate" -> statement.getUpdateCount();
      default -> throw new UnsupportedOperationException(executed + " through a pooler");
    };
  }
}
