package io.querator.storage.postgres;

import static io.querator.storage.Samples.batch;
import static io.querator.storage.Samples.claim;
import static io.querator.storage.Samples.item;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.querator.storage.CommitResult.Committed;
import io.querator.storage.Counting;
import io.querator.storage.CountingProxy;
import io.querator.storage.Epoch;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionKey;
import io.querator.storage.StorageException;
import io.querator.storage.TestPgBouncer;
import io.querator.storage.TestPgBouncer.Mode;
import io.querator.storage.TestPostgres;
import io.querator.storage.item.PositionRange;
import io.querator.storage.sql.Query;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What the store finds out by itself about a pooler.
final class PgBouncerSetupIT {
  private final TestPostgres.Database database = TestPostgres.database();

  private PostgresSettings through(TestPgBouncer pooler) {
    return TestStores.settings(
        database, pooler.through(database.jdbcUrl()), Duration.ofSeconds(10));
  }

  @ParameterizedTest
  @CsvSource({
    "SESSION, ''",
    "TRANSACTION, ''",
    "TRANSACTION, 'ignore_startup_parameters = extra_float_digits, options'"
  })
  void worksBehindAPooler(Mode mode, String setting) throws IOException, SQLException {
    try (TestPgBouncer pooler = new TestPgBouncer(database, mode, setting);
        PostgresPartitionStore store = PostgresPartitionStore.open(through(pooler), null)) {
      PartitionKey key = new PartitionKey(1);
      store.create(key);
      Opened opened = (Opened) store.open(Map.of(key, Epoch.NONE), claim(1)).getFirst();

      for (int i = 0; i < 10; i++) {
        assertThat(store.commit(List.of(batch(opened).items(item(opened, i)).build())).getFirst())
            .isInstanceOf(Committed.class);
      }

      assertThat(store.heads(opened, PositionRange.READY, 99)).hasSize(10);
      try (Counting counting = store.count(opened, PositionRange.READY, Instant.EPOCH)) {
        assertThat(counting.await().items()).isEqualTo(10);
      }
      store.drop(key);
      assertThat(PoolerSearch.adapt(through(pooler)).preparedStatements()).isFalse();
    }
  }

  @Test
  void bringsItsSettingsToWhateverSessionItReaches() throws IOException, SQLException {
    try (TestPgBouncer pooler = new TestPgBouncer(database, Mode.TRANSACTION);
        Connection connection =
            new PostgresConnector(PoolerSearch.adapt(through(pooler)), 8).connect()) {
      for (Map.Entry<String, String> setting : Session.required().entrySet()) {
        try (Statement statement = connection.createStatement();
            ResultSet row = statement.executeQuery("SHOW " + setting.getKey())) {
          assertThat(row.next()).isTrue();
          assertThat(row.getString(1)).as(setting.getKey()).isEqualTo(setting.getValue());
        }
      }
    }
  }

  /// The pooler has one session, so another client changes the defaults of the store's session.
  @Test
  void sendsASetOnlyOnceTheDefaultIsolationDiffers() throws IOException, SQLException {
    try (TestPgBouncer pooler =
            new TestPgBouncer(database, Mode.TRANSACTION, "max_db_connections = 1");
        CountingProxy proxy =
            new CountingProxy(
                pooler.through(database.jdbcUrl()), Pattern.compile("SET (?i:transaction)"));
        PostgresPartitionStore store =
            PostgresPartitionStore.open(
                TestStores.settings(database, proxy.url(), TestStores.COMMIT_TIMEOUT), null);
        Connection admin = database.connect();
        Connection other =
            DriverManager.getConnection(
                pooler.through(database.jdbcUrl()) + "?prepareThreshold=0",
                database.user(),
                database.password())) {
      PartitionKey key = new PartitionKey(1);
      store.create(key);
      Opened opened = (Opened) store.open(Map.of(key, Epoch.NONE), claim(1)).getFirst();
      String table = new Tables("querator").items(key);
      Query.of(
              "ALTER TABLE %s ADD level text DEFAULT current_setting('transaction_isolation')"
                  .formatted(table))
          .execute(admin);
      store.commit(List.of(batch(opened).items(item(opened, 1)).build()));
      store.count(opened, PositionRange.READY, Instant.EPOCH).close();
      assertThat(proxy.counts().matching()).isZero();

      Query.of("SET default_transaction_isolation = serializable").execute(other);

      assertThat(store.commit(List.of(batch(opened).items(item(opened, 2)).build())).getFirst())
          .isInstanceOf(Committed.class);
      assertThat(store.claim(key)).isPresent();
      assertThat(Query.of("SELECT level FROM " + table).list(admin, row -> row.getString(1)))
          .containsExactly("read committed", "read committed");
      assertThat(proxy.counts().matching()).isPositive();
    }
  }

  @Test
  void refusesAPoolerWithoutTransactions() throws IOException {
    try (TestPgBouncer pooler = new TestPgBouncer(database, Mode.STATEMENT)) {
      assertThatThrownBy(() -> PostgresPartitionStore.open(through(pooler), null))
          .isInstanceOf(StorageException.Corrupt.class)
          .hasMessage(
              "storage test: the connection pooler allows no transactions; set its pool_mode to transaction or session");
    }
  }

  @Test
  void saysThatThePoolerDoesNotKnowThePassword() throws IOException {
    try (TestPgBouncer pooler = new TestPgBouncer(database, Mode.TRANSACTION)) {
      TestPostgres.Database other =
          new TestPostgres.Database(
              pooler.through(database.jdbcUrl()), database.user(), "no password");

      assertThatThrownBy(() -> PostgresPartitionStore.open(TestStores.settings(other), null))
          .isInstanceOf(StorageException.Corrupt.class)
          .hasMessageContaining("password authentication failed");
    }
  }
}
