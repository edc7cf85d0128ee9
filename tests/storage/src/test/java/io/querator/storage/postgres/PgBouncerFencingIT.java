package io.querator.storage.postgres;

import io.querator.storage.FencingContract;
import io.querator.storage.PartitionStore;
import io.querator.storage.Rival;
import io.querator.storage.TestPgBouncer;
import io.querator.storage.TestPgBouncer.Mode;
import io.querator.storage.TestPostgres;
import java.io.IOException;
import java.sql.SQLException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("who is ended must not come back sooner than the one who ends it goes on")
@Tag("long")
final class PgBouncerFencingIT extends FencingContract {
  private final TestPostgres.Database database = TestPostgres.database();
  @AutoClose private final TestPgBouncer pooler;

  PgBouncerFencingIT() throws IOException {
    pooler = new TestPgBouncer(database, Mode.TRANSACTION);
  }

  @Override
  protected String url() {
    return pooler.through(database.jdbcUrl());
  }

  @Override
  protected PartitionStore open(String url) {
    return PostgresPartitionStore.open(
        TestStores.settings(database, url, TestStores.COMMIT_TIMEOUT), null);
  }

  @Override
  protected Rival rival() throws SQLException {
    return new PostgresRival(database);
  }
}
