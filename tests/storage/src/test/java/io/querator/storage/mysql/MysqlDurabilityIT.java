package io.querator.storage.mysql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.querator.storage.PartitionKey;
import io.querator.storage.ServerSetting;
import io.querator.storage.SetupRisk;
import io.querator.storage.StorageException;
import io.querator.storage.TestMysql;
import io.querator.storage.TestMysql.Database;
import io.querator.storage.TestMysql.Kind;
import io.querator.storage.TestMysqlServer;
import io.querator.storage.sql.Query;
import io.querator.storage.sql.ServerProbe;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// States of the server in which commits are not durable, as a user with only the privileges of the
/// manual sees them.
@Tag("long")
final class MysqlDurabilityIT {
  @Test
  void reportsAndRefusesADisabledRedoLog() throws SQLException {
    try (TestMysqlServer server = TestMysql.ownServer(Kind.MYSQL);
        Connection admin = server.database().connect()) {
      Database login = plainUser(server.createDatabase());
      try (MysqlPartitionStore store = open(login)) {
        execute(admin, "ALTER INSTANCE DISABLE INNODB REDO_LOG");

        SetupRisk risk = await().until(() -> risks(store), found -> !found.isEmpty()).getFirst();
        assertThat(risk.unsafeSetting()).isEqualTo(ServerSetting.INNODB_REDO_LOG_ENABLED);
        assertThatThrownBy(() -> open(login))
            .isInstanceOf(StorageException.Corrupt.class)
            .hasMessageContaining("innodb_redo_log_enabled is OFF");

        execute(admin, risk.remedy().split("`", -1)[1]);

        await().until(() -> risks(store).isEmpty());
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void reportsAndRefusesItsOwnTablesInAnotherEngine(Kind kind) throws SQLException {
    Database database = withHyphen(TestMysql.changeableDatabase(kind));
    Database login = plainUser(database);
    PartitionKey key = new PartitionKey(1);
    try (Connection admin = database.connect();
        Connection node = login.connect()) {
      execute(admin, "CREATE TABLE application (n INT) ENGINE = MyISAM");
      try (MysqlPartitionStore store = open(login)) {
        store.create(key);
      }
      ServerProbe probe =
          new Tables(database.name())
              .inOtherEngines()
              .addedTo(new MysqlProbe(ServerCheck.variables(admin, "GLOBAL").keySet()), "default");
      String table = new Tables(database.name()).items(key);

      execute(admin, "ALTER TABLE " + table + " ENGINE = MyISAM");

      await()
          .pollInterval(Duration.ofMillis(1))
          .until(() -> probe.read(node, false).unsafe().containsValue(table));
      assertThat(probe.read(node, false).unsafe().keySet())
          .isEqualTo(Set.of(ServerSetting.TABLE_ENGINE));
      assertThatThrownBy(() -> open(login))
          .isInstanceOf(StorageException.Corrupt.class)
          .hasMessageContaining(table + " is not InnoDB");

      execute(admin, ServerSetting.TABLE_ENGINE.risk(table).remedy().split("\"", -1)[1]);

      assertThat(probe.read(node, false).unsafe()).isEmpty();
    }
  }

  @Test
  void acceptsThatMariadbFlushesAtThePrepareToo() {
    try (TestMysqlServer server = TestMysql.ownServer(Kind.MARIADB)) {
      server.stop();
      server.startWith(List.of("--innodb-flush-log-at-trx-commit=3"));

      try (MysqlPartitionStore store = open(server.createDatabase())) {
        assertThat(store.setupRisks()).isEmpty();
      }
    }
  }

  private static MysqlPartitionStore open(Database login) {
    return MysqlPartitionStore.open(MysqlStores.settings(login), null);
  }

  /// A heartbeat starts the next check if it is due.
  private static List<SetupRisk> risks(MysqlPartitionStore store) {
    store.databaseTime();
    return store.setupRisks();
  }

  /// Creates another database, whose name must be quoted in statements.
  private static Database withHyphen(Database database) throws SQLException {
    try (Connection admin = database.connect()) {
      execute(admin, "CREATE DATABASE `" + database.name() + "-a`");
    }
    return new Database(
        database.kind(), database.place() + "-a", database.user(), database.password());
  }

  private static Database plainUser(Database database) throws SQLException {
    String user = "plain_" + database.name().substring(5, 20);
    try (Connection admin = database.connect()) {
      execute(admin, "CREATE USER " + user + " IDENTIFIED BY 'secret'");
      execute(
          admin,
          "GRANT SELECT, INSERT, UPDATE, DELETE, CREATE, DROP, ALTER ON `%s`.* TO %s"
              .formatted(database.name(), user));
    }
    return new Database(database.kind(), database.place(), user, "secret");
  }

  private static void execute(Connection connection, String sql) throws SQLException {
    Query.of(sql).execute(connection);
  }
}
