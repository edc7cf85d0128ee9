package io.querator.storage.mysql;

import io.querator.storage.IsolationContract;
import io.querator.storage.PartitionStore;
import io.querator.storage.Rival;
import io.querator.storage.TestMysql;
import io.querator.storage.TestMysqlServer;
import io.querator.storage.catalog.Catalogue;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.AutoClose;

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
}
