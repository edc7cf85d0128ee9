package io.querator.storage.mysql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.querator.storage.AccessLog;
import io.querator.storage.AccessLogContract;
import io.querator.storage.StorageException;
import io.querator.storage.TestMysql;
import io.querator.storage.TestMysql.Database;
import io.querator.storage.TestMysql.Kind;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// On either server.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class MysqlAccessLogSuite extends AccessLogContract {
  private final Kind kind;
  @AutoClose private MysqlPartitionStore store;

  MysqlAccessLogSuite(Kind kind) {
    this.kind = kind;
  }

  @BeforeAll
  void open() {
    store = MysqlPartitionStore.open(MysqlStores.settings(TestMysql.database(kind)), null);
  }

  @Override
  protected AccessLog log() {
    return store.accessLog();
  }

  private static String execute(Database database, String sql) throws SQLException {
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
    Database database = TestMysql.database(kind);
    String oldest = "SELECT oldest_reader FROM schema_version ORDER BY version DESC LIMIT 1";
    try (MysqlPartitionStore open =
        MysqlPartitionStore.open(MysqlStores.settings(database), null)) {
      assertThat(execute(database, oldest)).isEqualTo("1");

      open.catalogue().lockOutOldReleases();
    }

    assertThat(execute(database, oldest)).isEqualTo("6");
    MysqlPartitionStore.open(MysqlStores.settings(database), null).close();
  }

  @Test
  void saysThatItMayNotMakeTheTables() throws SQLException {
    Database database = TestMysql.database(kind);
    MysqlPartitionStore.open(MysqlStores.settings(database), null).close();
    execute(database, "DELETE FROM schema_version WHERE version >= 2");
    execute(database, "DROP TABLE access");
    String user = "few_" + database.name().substring(5, 20);
    execute(database, "CREATE USER " + user + " IDENTIFIED BY 'secret'");
    execute(
        database, "GRANT SELECT, INSERT, UPDATE, DELETE ON " + database.name() + ".* TO " + user);

    assertThatThrownBy(() ->
            MysqlPartitionStore.open(
                new MysqlSettings(
                    "test", database.url(), user, "secret", "querator", 1, Duration.ofSeconds(10)),
                null))
        .isInstanceOf(StorageException.Corrupt.class)
        .hasMessageContaining("CREATE command denied to user");
  }
}
