package io.querator.storage.postgres;

import io.querator.storage.TestPostgres;
import java.time.Duration;

/// Settings for stores in databases of tests.
final class TestStores {
  /// A write gets half of this time, but at most 10 s. The product's default would leave too little
  /// time for a large item on a busy machine. Tests of timeouts pass their own value.
  static final Duration COMMIT_TIMEOUT = Duration.ofMinutes(2);

  private TestStores() {}

  static PostgresSettings settings(TestPostgres.Database database) {
    return settings(database, database.jdbcUrl(), COMMIT_TIMEOUT);
  }

  static PostgresSettings settings(
      TestPostgres.Database database, String url, Duration commitTimeout) {
    return new PostgresSettings(
        "test", url, database.user(), database.password(), "querator", 2, commitTimeout, true);
  }
}
