package io.querator.storage.mysql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.storage.IsolationContract;
import io.querator.storage.PartitionKey;
import io.querator.storage.PartitionStore;
import io.querator.storage.Rival;
import io.querator.storage.TestMysql;
import io.querator.storage.TestMysqlServer;
import io.querator.storage.catalog.Catalogue;
import io.querator.storage.sql.Query;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// Uses a server of its own, because the shared ones run without the Performance Schema.
abstract class MysqlIsolationSuite extends IsolationContract {
  @AutoClose private final TestMysqlServer server;
  private final TestMysql.Database database;

  MysqlIsolationSuite(TestMysql.Kind kind) {
    server =
        TestMysql.ownServer(
            kind,
            "--performance-schema=ON",
            "--performance-schema-instrument=wait/lock/metadata/sql/mdl=ON");
    database = server.createDatabase();
  }

  @Override
  protected PartitionStore open() {
    return MysqlPartitionStore.open(
        new MysqlSettings(
            "test",
            database.url(),
            database.user(),
            database.password(),
            MysqlSettings.DEFAULT_SCHEMA,
            1,
            COMMIT_TIMEOUT),
        null);
  }

  @Override
  protected Catalogue catalogue() {
    return ((MysqlPartitionStore) store).catalogue();
  }

  @Override
  protected Rival rival() throws SQLException {
    return new MysqlRival(database);
  }

  @Override
  protected String lockStatement(List<String> tables) {
    return "LOCK TABLES " + String.join(" WRITE, ", tables) + " WRITE";
  }

  @Override
  protected String blockerPattern() {
    return "session (\\d+) \\(user " + database.user() + ", .*, age \\d+ s.*KILL \\1";
  }

  @Test
  void doesNotTakeABusyTableForALockedOne() throws SQLException {
    PartitionKey busy = new PartitionKey(11);
    PartitionKey locked = new PartitionKey(12);
    PartitionKey readOnly = new PartitionKey(13);
    List.of(busy, locked, readOnly).forEach(store::create);
    try (Rival reader = rival();
        Rival locker = rival();
        Connection connection = database.connect()) {
      // Like a long query, a handler keeps its table in use without blocking writes.
      reader.execute("HANDLER q_" + busy + " OPEN");
      locker.execute("LOCK TABLES q_%s WRITE, q_%s READ".formatted(locked, readOnly));
      assertThat(
              Query.of("SHOW OPEN TABLES WHERE In_use > 0")
                  .list(connection, row -> row.getString(2)))
          .contains("q_" + busy);

      MysqlLocks locks = new MysqlLocks(new Tables(database.name()));

      await()
          .untilAsserted(
              () -> assertThat(locks.lockedTables(connection)).containsOnly(locked, readOnly));
    }
  }
}
