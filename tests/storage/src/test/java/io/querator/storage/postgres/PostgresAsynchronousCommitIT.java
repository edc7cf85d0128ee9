package io.querator.storage.postgres;

import static io.querator.storage.ReplicatedSql.DATABASE;
import static io.querator.storage.ReplicatedSql.PASSWORD;
import static io.querator.storage.ReplicatedSql.USER;
import static io.querator.storage.Samples.batch;
import static io.querator.storage.Samples.claim;
import static io.querator.storage.Samples.item;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.storage.AccessChange;
import io.querator.storage.CommitResult.Committed;
import io.querator.storage.Epoch;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionKey;
import io.querator.storage.ReplicatedPostgres;
import io.querator.storage.Replication;
import io.querator.storage.Samples;
import io.querator.storage.TestPgBouncer;
import io.querator.storage.TestPostgres;
import io.querator.storage.item.PositionRange;
import io.querator.storage.sql.Query;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The database's owner changes `synchronous_commit`, for example for a bulk import.
final class PostgresAsynchronousCommitIT {
  private static final PartitionKey KEY = new PartitionKey(7);

  /// A deferred trigger runs within the commit, and so sees the value that the commit uses.
  private static final String RECORD_COMMITS =
      """
      CREATE TABLE public.commit_mode (written text, mode text);
      CREATE FUNCTION public.record_mode() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
        INSERT INTO public.commit_mode VALUES (TG_TABLE_NAME, current_setting('synchronous_commit'));
        RETURN NULL;
      END $$;
      DO $$ DECLARE name text; BEGIN
        FOR name IN SELECT tablename FROM pg_tables WHERE schemaname = 'querator' LOOP
          EXECUTE format('CREATE CONSTRAINT TRIGGER mode AFTER INSERT OR UPDATE ON querator.%I
            INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION public.record_mode()', name);
        END LOOP;
      END $$
      """;

  private TestPostgres.Database database;

  @BeforeEach
  void create() {
    database = TestPostgres.database();
  }

  /// The embedded server does not let a reload change the setting.
  @Test
  void losesNothingInACrashAfterAReloadHasTurnedItOff() throws SQLException {
    try (ReplicatedPostgres server = ReplicatedPostgres.start(Replication.ASYNCHRONOUS)) {
      String url = "jdbc:postgresql://127.0.0.1:" + server.ports().getFirst() + "/" + DATABASE;
      database = new TestPostgres.Database(url, USER, PASSWORD);
      try (PostgresPartitionStore store = open(url)) {
        Opened opened = createAndOpen(store);
        turnOff(server);
        for (int i = 0; i < 50; i++) {
          assertThat(store.commit(List.of(batch(opened).items(item(opened, i)).build())))
              .allMatch(Committed.class::isInstance);
        }
        server.killPrimary();
      }
      server.restartPrimary();

      try (PostgresPartitionStore store = open(url)) {
        Opened opened = (Opened) store.open(Map.of(KEY, Epoch.NONE), claim(2)).getFirst();
        assertThat(store.heads(opened, PositionRange.READY, 99)).hasSize(50);
      }
    }
  }

  private void turnOff(ReplicatedPostgres server) throws SQLException {
    try (Connection owner = server.connect()) {
      Query.of("ALTER SYSTEM SET wal_writer_delay = '10s'").execute(owner);
      Query.of("ALTER SYSTEM SET synchronous_commit = off").execute(owner);
      Query.of("SELECT pg_reload_conf()").execute(owner);
    }
    await().until(() -> texts("SHOW synchronous_commit").equals(List.of("off")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"off", "local", "remote_write", "remote_apply"})
  void replacesOnlyOff(String mode) throws SQLException {
    assertCommitModes(database.jdbcUrl(), mode);
  }

  @ParameterizedTest
  @ValueSource(strings = {"off", "remote_apply"})
  void replacesOnlyOffBehindPgBouncer(String mode) throws SQLException, IOException {
    try (TestPgBouncer pooler = new TestPgBouncer(database, TestPgBouncer.Mode.TRANSACTION)) {
      assertCommitModes(pooler.through(database.jdbcUrl()), mode);
    }
  }

  private void assertCommitModes(String url, String mode) throws SQLException {
    try (PostgresPartitionStore store = open(database.jdbcUrl())) {
      store.create(KEY);
    }
    execute(RECORD_COMMITS);
    String name = texts("SELECT current_database()").getFirst();
    execute("ALTER DATABASE " + name + " SET synchronous_commit = " + mode);

    try (PostgresPartitionStore store = open(url)) {
      store.create(new PartitionKey(8));
      Opened opened = createAndOpen(store);
      store.commit(List.of(batch(opened).items(item(opened, 1)).build()));
      store.catalogue().create(Samples.queue(KEY));
      store.accessLog().add(List.of(new AccessChange(1, "user", "ann", "{}", Instant.EPOCH)));
      store.accessLog().erase("user", List.of("ann"), 2);
      store.catalogue().lockOutOldReleases();
    }

    assertThat(texts("SELECT DISTINCT written FROM public.commit_mode"))
        .containsExactlyInAnyOrder("fence", "q_" + KEY, "queue", "access", "schema_version");
    assertThat(texts("SELECT DISTINCT mode FROM public.commit_mode"))
        .containsExactly(mode.equals("off") ? "on" : mode);
  }

  private PostgresPartitionStore open(String url) {
    return PostgresPartitionStore.open(
        TestStores.settings(database, url, TestStores.COMMIT_TIMEOUT), null);
  }

  private static Opened createAndOpen(PostgresPartitionStore store) {
    store.create(KEY);
    return (Opened) store.open(Map.of(KEY, Epoch.NONE), claim(1)).getFirst();
  }

  private void execute(String sql) throws SQLException {
    try (Connection connection = database.connect()) {
      Query.of(sql).execute(connection);
    }
  }

  private List<String> texts(String sql) throws SQLException {
    try (Connection connection = database.connect()) {
      return Query.of(sql).list(connection, row -> row.getString(1));
    }
  }
}
