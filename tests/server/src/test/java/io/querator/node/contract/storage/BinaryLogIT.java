package io.querator.node.contract.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

import io.querator.node.contract.TestQueue;
import io.querator.node.contract.TestServer;
import io.querator.storage.TestMysql;
import io.querator.storage.TestMysql.Kind;
import io.querator.storage.TestMysqlServer;
import io.querator.storage.sql.Query;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Checks the manual's table of how often a payload is written to the binary log.
@Tag("long")
final class BinaryLogIT {
  private static final int ITEMS = 100;
  private static final int PAYLOAD_BYTES = 10_000;
  private static final Pattern ROW =
      Pattern.compile("(?m)^\\| (MySQL|MariaDB) \\| (.*) \\| (\\d) \\| (\\d) \\|$");
  private static final Pattern SETTING = Pattern.compile("`(\\w+=\\w+)`");

  record Row(Kind kind, List<String> options, int plain, int kept) {}

  static List<Row> rows() {
    return ROW.matcher(PageCommands.text("mysql.md"))
        .results()
        .map(row ->
            new Row(
                row.group(1).equals("MySQL") ? Kind.MYSQL : Kind.MARIADB,
                SETTING.matcher(row.group(2)).results().map(one -> "--" + one.group(1)).toList(),
                Integer.parseInt(row.group(3)),
                Integer.parseInt(row.group(4))))
        .toList();
  }

  @ParameterizedTest
  @MethodSource("rows")
  void writesAPayloadAsOftenAsTheManualSays(Row row) throws SQLException {
    try (TestMysqlServer mysql =
        TestMysql.ownServer(row.kind(), row.options().toArray(String[]::new))) {
      TestMysql.Database database = mysql.createDatabase();
      try (Connection admin = database.connect();
          TestServer server =
              TestServer.onStorages(
                  TestServer.storage(0, database.url(), database.user(), database.password()))) {
        server.awaitWarmUp();
        double plain = copies(admin, server.queue());
        double kept = copies(admin, server.queue(info -> info.setKeep("1s")));

        assertThat(plain).isCloseTo(row.plain(), within(0.3));
        assertThat(kept).isCloseTo(row.kept(), within(0.3));
      }
    }
  }

  /// Passes items through the queue, until their rows are deleted.
  private static double copies(Connection admin, TestQueue queue) throws SQLException {
    long before = logBytes(admin);
    queue.produce(Collections.nCopies(ITEMS, "x".repeat(PAYLOAD_BYTES)).toArray(String[]::new));
    while (queue.total() > 0) {
      queue.complete(queue.lease(ITEMS));
    }
    String sql =
        "SELECT CONCAT('q_', JSON_UNQUOTE(JSON_EXTRACT(partitions, '$[0][2]'))) FROM queue WHERE name = ?";
    String table = Query.of(sql, queue.name()).single(admin, row -> row.getString(1));
    await()
        .atMost(Duration.ofMinutes(2))
        .until(() -> !Query.of("SELECT 1 FROM " + table).exists(admin));
    return (double) (logBytes(admin) - before) / ITEMS / PAYLOAD_BYTES;
  }

  private static long logBytes(Connection admin) throws SQLException {
    return Query.of("SHOW BINARY LOGS").list(admin, row -> row.getLong(2)).stream()
        .mapToLong(Long::longValue)
        .sum();
  }
}
