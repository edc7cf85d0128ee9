package io.querator.storage.postgres;

import io.querator.storage.sql.Query;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Configures each implicit transaction behind a connection pooler. Thread-safe.
///
/// Only a `SET` can change a transaction's isolation level, and some poolers stop sharing a session
/// that has seen one. So it is sent only once a session has had another default. That can happen at
/// any time, so the query for the other settings asks for the level too. If the level differs, that
/// query fails before the statement behind it has run, and the statement can be repeated.
final class PoolerPrefix implements PrefixedConnection.Prefix {
  private final List<String> withoutSet;
  private final List<String> withSet;
  private volatile boolean defaultDiffers;

  /// @param session the server settings under which statements run
  PoolerPrefix(Map<String, String> session) {
    Map<String, String> settings = new LinkedHashMap<>(session);
    settings.put("transaction_isolation", Session.READ_COMMITTED);
    String query = Session.local(settings);
    withoutSet = List.of(query);
    // Unlike SET LOCAL and SET TRANSACTION, this form logs no warning in an implicit transaction.
    withSet = List.of("SET transaction_isolation = '" + Session.READ_COMMITTED + "';", query);
  }

  /// Reads the default of a new connection, so that its first statement does not fail.
  void readDefault(Connection connection) throws SQLException {
    String level =
        Query.of("SELECT current_setting('transaction_isolation')")
            .single(connection, row -> row.getString(1));
    if (!level.equals(Session.READ_COMMITTED)) {
      defaultDiffers = true;
    }
  }

  @Override
  public List<String> statements() {
    return defaultDiffers ? withSet : withoutSet;
  }

  @Override
  public void failed(SQLException error) {
    if (PostgresErrors.ISOLATION_TOO_LATE.equals(error.getSQLState())) {
      defaultDiffers = true;
    }
  }
}
