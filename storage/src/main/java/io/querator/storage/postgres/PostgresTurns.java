package io.querator.storage.postgres;

import io.querator.storage.Batch;
import io.querator.storage.sql.TurnWriter;
import java.sql.Connection;
import java.sql.SQLException;

/// Writes a turn by one statement.
final class PostgresTurns implements TurnWriter {
  private final Tables tables;

  /// Of the server at the first turn. The statements for an older one work on a newer one, too.
  private volatile int version;

  PostgresTurns(Tables tables) {
    this.tables = tables;
  }

  @Override
  public Outcome write(Connection connection, Batch batch) throws SQLException {
    if (version == 0) {
      version = connection.getMetaData().getDatabaseMajorVersion();
    }
    return new TurnStatement(tables, version, batch).execute(connection);
  }

  @Override
  public boolean isStored(Connection connection, Batch batch) throws SQLException {
    return new TurnEvidence(tables, batch).isStored(connection);
  }
}
