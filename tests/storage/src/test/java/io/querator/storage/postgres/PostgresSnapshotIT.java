package io.querator.storage.postgres;

import static io.querator.storage.Samples.batch;
import static io.querator.storage.Samples.claim;
import static io.querator.storage.Samples.state;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.storage.BatchBuilder;
import io.querator.storage.Epoch;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionKey;
import io.querator.storage.Samples;
import io.querator.storage.TestPostgres;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.KeyKind;
import io.querator.storage.state.LowWater;
import io.querator.storage.state.StateEntry;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.function.Executable;
import org.postgresql.Driver;

/// Counts the pages that statements read while a long transaction keeps deleted rows.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class PostgresSnapshotIT {
  private static final Tables TABLES = new Tables("querator");
  private static final PartitionKey KEY = new PartitionKey(7);

  private final PostgresQueries queries = new PostgresQueries(TABLES, KEY);
  @AutoClose private PostgresPartitionStore store;
  @AutoClose private Connection snapshot;
  @AutoClose private Connection connection;
  private Opened opened;

  @BeforeAll
  void open() throws SQLException {
    TestPostgres.Database database = TestPostgres.database();
    PostgresSettings settings = TestStores.settings(database);
    store = PostgresPartitionStore.open(settings, null);
    store.create(KEY);
    opened = (Opened) store.open(Map.of(KEY, Epoch.NONE), claim(1)).getFirst();
    connection =
        new Driver()
            .connect(PostgresUrl.parse(settings.url()).jdbc(), Session.properties(settings, 0));
    execute(
        connection,
        "SET synchronous_commit = off; SET statement_timeout = 0; SET idle_in_transaction_session_timeout = 0");
    snapshot = database.connect();
    execute(snapshot, "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1");
  }

  /// The old versions fill about a hundred pages. When a version starts a new page, PostgreSQL
  /// reads all of them to check that the key is unique, so this test takes the mean.
  @Test
  void replacesAndReadsAStateRecordWithoutReadingItsOldVersions() throws Throwable {
    StateEntry record = state("hot", "x".repeat(200));
    put(record, 3_000);

    for (int round = 0; round < 2; round++) {
      assertThat(pagesRead("state", () -> put(record, 100)) / 100).isBetween(1L, 20L);
      assertThat(
              pagesRead(
                  "state",
                  () ->
                      assertThat(queries.state(connection, Set.of(record.key())))
                          .containsExactly(record)))
          .isBetween(1L, 5L);
      execute(connection, "VACUUM ANALYZE querator.state");
    }
  }

  @Test
  void findsKeysWithoutReadingDeletedKeys() throws Throwable {
    execute(
        connection,
        """
        INSERT INTO querator.key
        SELECT 7, %d, ('fffffff1' || left(md5(n::text), 24))::uuid, md5('')::uuid, 1, 1
        FROM generate_series(1, 10000) n;
        DELETE FROM querator.key
        """
            .formatted(KeyEntry.KEPT));
    KeyHash start = KeyKind.LOCATION.numbered(0);

    long ofProduce =
        pagesRead("key", () -> queries.keys(connection, Set.of(KeyHash.of('i', "new")), 1_000));
    long ofLookup =
        pagesRead(
            "key", () -> queries.keysBetween(connection, start, KeyKind.LOCATION.numbered(-1), 8));
    long unbounded =
        pagesRead("key", () -> queries.keysAfter(connection, KeyKind.LOCATION.start(), 8));

    assertThat(ofProduce).isLessThan(5);
    assertThat(ofLookup).isLessThan(5);
    assertThat(unbounded).as("the deleted keys are still there").isGreaterThan(100);
  }

  /// A queue whose items all have groups writes the same mark again and again.
  @Test
  void prunesEqualLowWaterMarks() throws SQLException {
    for (int i = 0; i < 3; i++) {
      write(batch(opened).lowWater(new LowWater(5, -1)));
    }

    store.pruneKeys(opened, 0);

    assertThat(number("SELECT count(*) FROM querator.low_water")).isOne();
  }

  private void put(StateEntry record, int times) throws SQLException {
    for (int i = 0; i < times; i++) {
      write(batch(opened).state(Samples.puts(record)));
    }
  }

  private void write(BatchBuilder batch) throws SQLException {
    assertThat(new PostgresTurns(TABLES).write(connection, batch.build()).written()).isTrue();
  }

  private long pagesRead(String table, Executable work) throws Throwable {
    String sql = "SELECT pg_stat_get_xact_blocks_fetched('querator.%s'::regclass)".formatted(table);
    execute(connection, "BEGIN");
    try {
      long before = number(sql);
      work.execute();
      return number(sql) - before;
    } finally {
      execute(connection, "COMMIT");
    }
  }

  private long number(String sql) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(sql)) {
      row.next();
      return row.getLong(1);
    }
  }

  private static void execute(Connection session, String sql) throws SQLException {
    try (Statement statement = session.createStatement()) {
      statement.execute(sql);
    }
  }
}
