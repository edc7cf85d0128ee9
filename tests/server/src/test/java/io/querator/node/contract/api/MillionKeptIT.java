package io.querator.node.contract.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.StorageItemsSearchRequest;
import io.querator.client.message.StorageItemsSearchResponse;
import io.querator.node.contract.ChainCalls;
import io.querator.node.contract.TestServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Lists one tenant's jobs on a PostgreSQL partition with a million kept jobs of 1,000 tenants. The
/// jobs have no keys at first, like rows that were stored without an index.
@Tag("soak")
class MillionKeptIT {
  private static final int JOBS = 1_000_000;

  /// Copies the only row of a table, and gives the copies other tenants.
  private static final String FILL =
      """
      INSERT INTO %1$s
      SELECT position + n, placed_at, created_at, expire_at, due_at, 1, 0, '', 'mail', 'order-' || n, '',
        payload, convert_to(replace(convert_from(extra, 'UTF8'), 'oldest', 't' || n %% 1000), 'UTF8')
      FROM %1$s, generate_series(1, %2$d) AS n
      """;

  private static final String SUMMARIZE =
      """
      UPDATE %1$s.state SET value = convert_to(((convert_from(value, 'UTF8')::jsonb - 'indexed_from' - 'tenant_keys')
        || jsonb_build_object('kept', %2$d, 'last_kept', (convert_from(value, 'UTF8')::jsonb ->> 'last_kept')::bigint + %2$d - 1))::text, 'UTF8')
      WHERE kind = 5
      """;

  private static final String IS_INDEXED =
      "SELECT convert_from(value, 'UTF8')::jsonb ->> 'indexed_from' = '1' FROM %s.state WHERE kind = 5";

  @Test
  void returnsTheFirstPageWithinASecond() throws SQLException {
    try (TestServer server = TestServer.start();
        Connection connection = connect(server);
        Statement sql = connection.createStatement()) {
      ChainCalls calls = new ChainCalls(server.client());
      String queue = calls.queue(request -> request.setKeep("1h").setDeadQueue(""));
      calls.produce(
          queue, QueueProduceItem.newBuilder().setTenant("oldest").setUtf8("x".repeat(100)));
      calls.complete(calls.lease(queue), "");
      server.awaitWarmUp();
      String table =
          value(
              sql,
              "SELECT schemaname || '.' || tablename FROM pg_tables WHERE tablename LIKE 'q\\_%'");
      String schema = table.substring(0, table.indexOf('.'));
      server.restart(() ->
          execute(sql, FILL.formatted(table, JOBS - 1) + ";" + SUMMARIZE.formatted(schema, JOBS)));
      StorageItemsSearchRequest.Builder search =
          StorageItemsSearchRequest.newBuilder()
              .setQueueName(queue)
              .setState("kept")
              .setSort("newest")
              .setPaged(true)
              .setTenant("t7");

      long began = System.nanoTime();
      StorageItemsSearchResponse scanned = server.client().searchItems(search.build());
      assertThat(scanned.getItems(0).getItem().getReference()).isEqualTo("order-999007");
      await()
          .atMost(Duration.ofMinutes(10))
          .pollInterval(Duration.ofSeconds(1))
          .until(() -> "t".equals(value(sql, IS_INDEXED.formatted(schema))));
      System.out.printf(
          "indexed in %d s%n", Duration.ofNanos(System.nanoTime() - began).toSeconds());

      assertFast(server, search, 100);
      assertFast(server, search.setOutcome("dead"), 0);
      assertFast(server, search.clearOutcome().setTenant("oldest"), 1);
    }
  }

  private static void assertFast(
      TestServer server, StorageItemsSearchRequest.Builder search, int items) {
    List<Long> millis = new ArrayList<>();
    for (int run = 0; run < 3; run++) {
      long began = System.nanoTime();
      StorageItemsSearchResponse page = server.client().searchItems(search.build());
      millis.add(Duration.ofNanos(System.nanoTime() - began).toMillis());
      assertThat(page.getItemsCount()).isEqualTo(items);
      assertThat(page.getNext().isEmpty()).isEqualTo(items < 100);
    }
    System.out.printf("%d jobs of %s: %s ms%n", items, search.getTenant(), millis);
    assertThat(millis.stream().sorted().toList().get(1)).as("the median").isLessThan(1_000);
  }

  private static Connection connect(TestServer server) throws SQLException {
    var database = server.database();
    return DriverManager.getConnection(database.jdbcUrl(), database.user(), database.password());
  }

  private static String value(Statement sql, String query) throws SQLException {
    try (ResultSet rows = sql.executeQuery(query)) {
      assertThat(rows.next()).isTrue();
      return Objects.toString(rows.getString(1), "");
    }
  }

  private static void execute(Statement sql, String statements) {
    try {
      sql.execute(statements);
    } catch (SQLException e) {
      throw new IllegalStateException("cannot fill the table", e);
    }
  }
}
