package io.querator.storage.postgres;

import io.querator.storage.Batch;
import io.querator.storage.sql.Query;
import io.querator.storage.sql.TurnWriter;
import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/// Writes each turn with a single statement.
final class PostgresTurns implements TurnWriter {
  /// Since version 19, logical decoding can begin at any time, whatever `wal_level` is.
  private static final String CAN_DECODE =
      """
      SELECT current_setting('wal_level') = 'logical'
        OR current_setting('server_version_num')::integer >= 190000
      """;

  /// Whether a server allows logical decoding. Changing that needs a restart, which gives the
  /// server a new [identity][PostgresServer#IDENTITY].
  private record Decoding(String server, boolean isPossible) {}

  private final Tables tables;
  private volatile @Nullable Decoding decoding;

  /// The server's major version at the first turn. SQL for that version still works after an
  /// upgrade.
  private volatile int version;

  PostgresTurns(Tables tables) {
    this.tables = tables;
  }

  @Override
  public Outcome write(Connection connection, Batch batch) throws SQLException {
    if (version == 0) {
      version = connection.getMetaData().getDatabaseMajorVersion();
    }
    return new TurnStatement(tables, version, batch, moveMethod(connection, batch))
        .execute(connection);
  }

  /// Logical decoding omits a large value that an update has not written, so change data capture
  /// would lose the payload of a moved row. Rows are therefore copied where decoding is possible.
  private MoveMethod moveMethod(Connection connection, Batch batch) throws SQLException {
    if (MoveMethod.fasterFor(batch) == MoveMethod.COPY) {
      return MoveMethod.COPY;
    }
    String server = batch.partition().server();
    Decoding known = decoding;
    if (known == null || !known.server().equals(server)) {
      known =
          new Decoding(server, Query.of(CAN_DECODE).single(connection, row -> row.getBoolean(1)));
      decoding = known;
    }
    return known.isPossible() ? MoveMethod.COPY : MoveMethod.UPDATE;
  }

  @Override
  public boolean isStored(Connection connection, Batch batch) throws SQLException {
    return new TurnEvidence(tables, batch).isStored(connection);
  }
}
