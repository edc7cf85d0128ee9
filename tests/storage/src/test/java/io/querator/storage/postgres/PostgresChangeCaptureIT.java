package io.querator.storage.postgres;

import static io.querator.storage.Samples.batch;
import static io.querator.storage.Samples.claim;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.storage.CommitResult.Committed;
import io.querator.storage.Epoch;
import io.querator.storage.OpenResult;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionKey;
import io.querator.storage.Samples;
import io.querator.storage.TestPostgres;
import io.querator.storage.TestPostgres.Database;
import io.querator.storage.TestPostgresServer;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Move;
import io.querator.storage.item.Position;
import io.querator.storage.item.StoredItem;
import io.querator.storage.sql.Query;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// What a tool such as Debezium receives through logical decoding.
final class PostgresChangeCaptureIT {
  private static final PartitionKey KEY = new PartitionKey(1);
  private static final String PAYLOAD = "x".repeat(9_000);

  @Test
  void theEventOfAMoveHasItsLargePayloadOnceTheServerAllowsDecoding() throws SQLException {
    try (TestPostgresServer postgres = TestPostgres.ownServer();
        var store = PostgresPartitionStore.open(TestStores.settings(postgres.database()), null)) {
      Database database = postgres.database();
      store.create(KEY);
      Opened first = (Opened) store.open(Map.of(KEY, Epoch.NONE), claim(1)).getFirst();
      StoredItem item = Samples.item(first, 1, PAYLOAD);
      store.commit(List.of(batch(first).items(item).build()));
      long position = move(store, first, item.position());
      execute(database, "ALTER SYSTEM SET wal_level = logical");
      postgres.stop();
      postgres.start();
      execute(database, "CREATE PUBLICATION cdc FOR ALL TABLES WITH (publish = 'insert, delete')");
      execute(database, "SELECT pg_create_logical_replication_slot('cdc', 'pgoutput')");
      OpenResult second =
          await()
              .until(
                  () -> store.open(Map.of(KEY, first.epoch()), claim(2)).getFirst(),
                  Opened.class::isInstance);

      move(store, (Opened) second, position);

      assertThat(events(database)).contains(PAYLOAD);
    }
  }

  private static long move(PostgresPartitionStore store, Opened opened, long from) {
    long to = Position.ready(opened.epoch(), 2);
    Move move = new Move(from, to, Samples.NOW, ItemHead.READY, 1, null);
    assertThat(
            store.commit(List.of(batch(opened).moves(move).movedBytes(PAYLOAD.length()).build())))
        .hasOnlyElementsOfType(Committed.class);
    return to;
  }

  private static String events(Database database) throws SQLException {
    String sql =
        """
        SELECT string_agg(encode(data, 'escape'), '') FROM pg_logical_slot_get_binary_changes(
          'cdc', NULL, NULL, 'proto_version', '1', 'publication_names', 'cdc', 'binary', 'true')
        """;
    try (Connection connection = database.connect()) {
      return Query.of(sql).single(connection, row -> row.getString(1));
    }
  }

  private static void execute(Database database, String sql) throws SQLException {
    try (Connection connection = database.connect();
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }
}
