package io.querator.storage.postgres;

import io.querator.storage.IsolationContract;
import io.querator.storage.PartitionStore;
import io.querator.storage.Rival;
import io.querator.storage.TestPostgres;
import io.querator.storage.catalog.Catalogue;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;

@Tag("long")
final class PostgresIsolationIT extends IsolationContract {
  private final TestPostgres.Database database = TestPostgres.database();

  @Override
  protected PartitionStore open() throws SQLException {
    String user = "u" + UUID.randomUUID().toString().replace("-", "");
    try (Rival admin = rival()) {
      admin.execute("CREATE ROLE " + user + " LOGIN PASSWORD 'secret' IN ROLE pg_read_all_stats");
      admin.execute("CREATE SCHEMA querator AUTHORIZATION " + user);
      admin.commit();
    }
    return PostgresPartitionStore.open(
        new PostgresSettings(
            "test", database.jdbcUrl(), user, "secret", "querator", 1, COMMIT_TIMEOUT, true),
        null);
  }

  @Override
  protected Catalogue catalogue() {
    return ((PostgresPartitionStore) store).catalogue();
  }

  @Override
  protected Rival rival() throws SQLException {
    Rival rival = new PostgresRival(database);
    rival.execute("SET search_path = querator; SET application_name = 'maintenance'");
    return rival;
  }

  @Override
  protected String lockStatement(List<String> tables) {
    return "LOCK TABLE " + String.join(", ", tables);
  }

  @Override
  protected String blockerPattern() {
    return "session (\\d+) \\(user "
        + database.user()
        + ", application maintenance, .*, age \\d+ s, statement (LOCK|UPDATE)\\).*pg_terminate_backend\\(\\1\\)";
  }
}
