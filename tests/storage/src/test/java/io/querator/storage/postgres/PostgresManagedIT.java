package io.querator.storage.postgres;

import static io.querator.storage.Samples.batch;
import static io.querator.storage.Samples.claim;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.storage.Epoch;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionKey;
import io.querator.storage.TestPostgres;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Databases that are set up as hosting providers and change data capture tools set them up.
final class PostgresManagedIT {
  private static final PartitionKey KEY = new PartitionKey(1);

  private static final String WITHOUT_REPLICA_IDENTITY =
      """
      SELECT relname FROM pg_class c
      WHERE relnamespace = 'querator'::regnamespace AND relkind = 'r' AND relreplident <> 'f'
        AND NOT EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND indisprimary)
      """;

  private final TestPostgres.Database database = TestPostgres.database();

  private List<String> execute(String sql) throws SQLException {
    List<String> rows = new ArrayList<>();
    try (Connection connection = database.connect();
        Statement statement = connection.createStatement()) {
      if (statement.execute(sql)) {
        try (ResultSet row = statement.getResultSet()) {
          while (row.next()) {
            rows.add(row.getString(1));
          }
        }
      }
    }
    return rows;
  }

  private PostgresPartitionStore open() {
    return PostgresPartitionStore.open(TestStores.settings(database), null);
  }

  private static Opened partitionWithAKey(PostgresPartitionStore store) {
    store.create(KEY);
    Opened opened = (Opened) store.open(Map.of(KEY, Epoch.NONE), claim(1)).getFirst();
    KeyHash hash = KeyHash.of('i', "order-1");
    store.commit(List.of(batch(opened).keys(List.of(new KeyEntry(hash, 5, hash, 1, 1))).build()));
    assertThat(store.keysAfter(opened, null, 10)).hasSize(1);
    return opened;
  }

  /// An existing schema can lack it.
  private void removeReplicaIdentity() throws SQLException {
    execute("ALTER TABLE querator.low_water REPLICA IDENTITY DEFAULT");
  }

  @Test
  void cleansUpUnderAPublicationForAllTables() throws SQLException {
    execute("CREATE PUBLICATION cdc FOR ALL TABLES");
    try (PostgresPartitionStore store = open()) {
      Opened opened = partitionWithAKey(store);
      assertThat(execute(WITHOUT_REPLICA_IDENTITY)).isEmpty();

      store.pruneKeys(opened, 6);
      assertThat(store.keysAfter(opened, null, 10)).isEmpty();
      store.drop(KEY);
      assertThat(store.created(Instant.now().plusSeconds(3_600))).isEmpty();
    }
  }

  @Test
  void migratesAnExistingSchemaUnderARunningNodeThatReportsItsFailingCleanup() throws SQLException {
    try (PostgresPartitionStore running = open()) {
      Opened opened = partitionWithAKey(running);
      removeReplicaIdentity();
      execute("CREATE PUBLICATION cdc FOR ALL TABLES");
      String versions = "SELECT version || ' ' || oldest_reader FROM querator.schema_version";
      List<String> before = execute(versions);
      for (int i = 0; i < 3; i++) {
        running.pruneKeys(opened, 6);
      }
      assertThat(running.cleanupProblem().orElseThrow()).contains("replica identity");

      open().close();
      running.pruneKeys(opened, 6);

      assertThat(running.keysAfter(opened, null, 10)).isEmpty();
      assertThat(running.cleanupProblem()).isEmpty();
      assertThat(execute(versions)).as("older nodes may still start").isEqualTo(before);
    }
  }

  @Test
  void startsWhileADumpLocksTheTableAndMigratesItNextTime() throws SQLException {
    open().close();
    removeReplicaIdentity();

    try (PostgresRival dump = new PostgresRival(database)) {
      dump.execute("LOCK TABLE querator.low_water IN ACCESS SHARE MODE");
      open().close();
      assertThat(execute(WITHOUT_REPLICA_IDENTITY)).containsExactly("low_water");
    }

    open().close();
    assertThat(execute(WITHOUT_REPLICA_IDENTITY)).isEmpty();
  }
}
