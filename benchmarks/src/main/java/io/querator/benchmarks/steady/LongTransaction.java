package io.querator.benchmarks.steady;

import io.querator.benchmarks.sides.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.postgresql.PGConnection;

/// A session that holds a snapshot, as a backup or a long report does. Used by one thread.
final class LongTransaction implements AutoCloseable {
  private final PostgresServer database;
  private final Connection connection;
  private boolean open;

  LongTransaction(PostgresServer database) throws SQLException {
    this.database = database;
    connection = database.connect();
  }

  void setOpen(boolean wanted) throws SQLException {
    if (wanted != open) {
      open = wanted;
      try (Statement statement = connection.createStatement()) {
        statement.execute(open ? "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1" : "COMMIT");
      }
    }
  }

  /// Asks the server whether this session keeps vacuum from removing rows.
  boolean holdsSnapshot() throws SQLException {
    int pid = connection.unwrap(PGConnection.class).getBackendPID();
    return database.number("SELECT count(backend_xmin) FROM pg_stat_activity WHERE pid = " + pid)
        > 0;
  }

  @Override
  public void close() throws SQLException {
    connection.close();
  }
}
