package io.querator.storage.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.querator.storage.AccessLog;
import io.querator.storage.AccessLogContract;
import io.querator.storage.StorageException;
import io.querator.storage.TestPostgres;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class PostgresAccessLogIT extends AccessLogContract {
  private PostgresPartitionStore store;

  @BeforeAll
  void open() {
    store = PostgresPartitionStore.open(TestStores.settings(TestPostgres.database()), null);
  }

  @AfterAll
  void close() {
    store.close();
  }

  @Override
  protected AccessLog log() {
    return store.accessLog();
  }

  private static String execute(TestPostgres.Database database, String sql) throws SQLException {
    try (Connection connection = database.connect();
        Statement statement = connection.createStatement()) {
      if (!statement.execute(sql)) {
        return "";
      }
      try (ResultSet row = statement.getResultSet()) {
        return row.next() ? row.getString(1) : "";
      }
    }
  }

  /// Older programs read the row of the newest version.
  @Test
  void letsOlderProgramsInUntilItIsClosed() throws SQLException {
    TestPostgres.Database database = TestPostgres.database();
    String oldest =
        "SELECT oldest_reader FROM querator.schema_version ORDER BY version DESC LIMIT 1";
    try (PostgresPartitionStore open =
        PostgresPartitionStore.open(TestStores.settings(database), null)) {
      assertThat(execute(database, oldest)).isEqualTo("1");

      open.catalogue().lockOutOldReleases();
    }

    assertThat(execute(database, oldest)).isEqualTo("7");
    PostgresPartitionStore.open(TestStores.settings(database), null).close();
  }

  /// The right to create schemas is needed once.
  @Test
  void addsItsTablesWithTheRightsThatARoleKeeps() throws SQLException {
    TestPostgres.Database database = atVersion2();
    String role = role(database);
    execute(database, "ALTER SCHEMA querator OWNER TO " + role);
    execute(database, "GRANT ALL ON ALL TABLES IN SCHEMA querator TO " + role);

    try (PostgresPartitionStore open = PostgresPartitionStore.open(as(database, role), null)) {
      assertThat(open.accessLog().after(0, 1)).isEmpty();
    }
  }

  @Test
  void saysThatItMayNotMakeTheTables() throws SQLException {
    TestPostgres.Database database = atVersion2();
    String role = role(database);
    execute(database, "GRANT USAGE ON SCHEMA querator TO " + role);
    execute(database, "GRANT ALL ON ALL TABLES IN SCHEMA querator TO " + role);

    assertThatThrownBy(() -> PostgresPartitionStore.open(as(database, role), null))
        .isInstanceOf(StorageException.Corrupt.class)
        .hasMessageContaining("permission denied for schema querator");
  }

  private static TestPostgres.Database atVersion2() throws SQLException {
    TestPostgres.Database database = TestPostgres.database();
    PostgresPartitionStore.open(TestStores.settings(database), null).close();
    execute(database, "DROP TABLE querator.access, querator.access_use, querator.state");
    execute(database, "DELETE FROM querator.schema_version WHERE version >= 3");
    return database;
  }

  private static String role(TestPostgres.Database database) throws SQLException {
    String role = "role_" + UUID.randomUUID().toString().replace("-", "");
    execute(database, "CREATE ROLE " + role + " LOGIN PASSWORD 'secret'");
    return role;
  }

  private static PostgresSettings as(TestPostgres.Database database, String role) {
    return new PostgresSettings(
        "test", database.jdbcUrl(), role, "secret", "querator", 1, Duration.ofSeconds(10), true);
  }
}
