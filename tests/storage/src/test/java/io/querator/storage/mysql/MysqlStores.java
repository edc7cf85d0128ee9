package io.querator.storage.mysql;

import io.querator.storage.TestMysql;
import java.time.Duration;

/// Settings for stores in databases of tests.
final class MysqlStores {
  /// A store abandons a write after half of this time. The product's default would leave too little
  /// time for a large item on a busy machine. Tests of timeouts pass their own value.
  private static final Duration COMMIT_TIMEOUT = Duration.ofMinutes(2);

  private MysqlStores() {}

  static MysqlSettings settings(TestMysql.Database database) {
    return settings(database, database.url(), COMMIT_TIMEOUT);
  }

  static MysqlSettings settings(TestMysql.Database database, String url, Duration commitTimeout) {
    return new MysqlSettings(
        "test",
        url,
        database.user(),
        database.password(),
        MysqlSettings.DEFAULT_SCHEMA,
        2,
        commitTimeout);
  }
}
