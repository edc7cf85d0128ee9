package io.querator.storage.postgres;

import io.querator.storage.PartitionStore;
import io.querator.storage.Rival;
import io.querator.storage.SqlUnknownOutcomeContract;
import io.querator.storage.TestPgBouncer;
import io.querator.storage.TestPgBouncer.Mode;
import io.querator.storage.TestPostgres;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;

/// The same where every turn may reach another session, or wait for one.
@Tag("long")
final class PgBouncerUnknownOutcomeIT extends SqlUnknownOutcomeContract {
  private final TestPostgres.Database database = TestPostgres.database();
  @AutoClose private final TestPgBouncer pooler;

  PgBouncerUnknownOutcomeIT() throws IOException {
    pooler = new TestPgBouncer(database, Mode.TRANSACTION);
  }

  @Override
  protected String url() {
    return pooler.through(database.jdbcUrl());
  }

  @Override
  protected PartitionStore open(String url, Duration commitTimeout) {
    return PostgresPartitionStore.open(TestStores.settings(database, url, commitTimeout), null);
  }

  @Override
  protected Rival rival() throws SQLException {
    return new PostgresRival(database);
  }

  @Override
  protected String turnMarker() {
    return "FOR SHARE";
  }
}
