package io.querator.node.contract.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.client.Call;
import io.querator.node.contract.Answer;
import io.querator.node.contract.TestQueue;
import io.querator.node.contract.TestServer;
import io.querator.node.contract.Traffic;
import io.querator.storage.TestPostgres;
import io.querator.storage.TestPostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A database is stopped under load and later started again. Callers get an error within their
/// timeouts, no acknowledged item is lost, and the node recovers automatically.
///
/// The database stays down until the node has logged the outage and refused a number of calls, or
/// for `-Dquerator.outage.seconds=20`.
@Tag("long")
class OutageIT {
  private static final int PARTITIONS = 7;

  /// However long the outage is.
  private static final int LINES_MAX = 100;

  private static final int PAIRS = 4;
  private static final int MANY = 100;
  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  /// From the moment that the database accepts connections: a second or two, and what a busy
  /// machine adds.
  private static final Duration BACK_WITHIN = Duration.ofSeconds(10);

  @Test
  void recoversAutomaticallyWhenTheDatabaseIsBack() {
    try (TestPostgresServer database = TestPostgres.ownServer();
        TestServer server = TestServer.on(database.database());
        NodeLines log = new NodeLines()) {
      TestQueue queue =
          server.queue(info -> info.setRequestedPartitions(PARTITIONS).setLeaseTimeout("3s"));
      Traffic traffic = new Traffic(server.api(), queue, PARTITIONS, TIMEOUT).start(PAIRS);
      try {
        traffic.awaitMore(MANY);

        database.stop();
        awaitOutage(server, traffic);
        // a turn whose outcome is asked for keeps its partition from failing for some seconds
        await()
            .atMost(PATIENCE)
            .until(() ->
                log.tells("partition cannot reach its storage")
                    && log.tells("the storage cannot be used"));
        database.start();
        Instant accepts = Instant.now();
        int before = traffic.acknowledged();
        await().atMost(PATIENCE).until(() -> traffic.acknowledged() > before);
        Duration back = Duration.between(accepts, Instant.now());
        traffic.awaitEveryPartition();
        traffic.awaitMore(MANY);

        assertThat(back).isLessThan(BACK_WITHIN);
        await().atMost(PATIENCE).until(() -> server.api().get("/health").status() == 200);
        System.out.printf(
            "acknowledged %d, refused %d, unknown %d; back after %d ms; %d lines logged%n",
            traffic.acknowledged(),
            traffic.refused(),
            traffic.unknown().size(),
            back.toMillis(),
            log.lines().size());
      } finally {
        traffic.stop();
      }
      traffic.assertNothingLost();
      await()
          .until(() ->
              log.tells("partition serves again") && log.tells("the storage can be used again"));
      assertThat(log.lines()).hasSizeLessThan(LINES_MAX);
    }
  }

  @Test
  void reportsAReadOnlyDatabaseAsTheCauseOfFailures() throws SQLException {
    try (TestPostgresServer database = TestPostgres.ownServer();
        TestServer server = TestServer.on(database.database());
        NodeLines log = new NodeLines()) {
      TestQueue queue = server.queue();
      queue.produce("before");

      readOnly(database, "on");
      await()
          .atMost(PATIENCE)
          .until(() -> server.api().get("/health").text().contains("the database is read-only"));
      Answer refused = server.api().send(Call.QUEUE_PRODUCE, queue.produceRequest("during"));

      assertThat(refused.status()).isEqualTo(454);
      assertThat(refused.reply().getDetailsMap()).containsEntry("outcome", "not-executed");
      await().atMost(PATIENCE).until(() -> log.tells("the storage cannot be used"));
      assertThat(log.tells("let the url lead to the primary")).isTrue();
      assertThat(server.api().json(Call.QUEUES_PUT.path(), "{\"queue_name\": \"new\"}").status())
          .isEqualTo(454);
      assertThat(log.lines())
          .anySatisfy(line ->
              assertThat(line).contains("internal error", Call.QUEUES_PUT.path(), "read-only"));
      assertThat(log.tells("read_only = off")).isFalse();
      await()
          .untilAsserted(() ->
              assertThat(server.api().get("/metrics").text())
                  .contains("\ncluster_partitions_not_serving 1.0\n"));

      readOnly(database, "off");
      await()
          .atMost(PATIENCE)
          .until(() ->
              server.api().send(Call.QUEUE_PRODUCE, queue.produceRequest("after")).status() == 200);
      await().atMost(PATIENCE).until(() -> server.api().get("/health").status() == 200);
    }
  }

  private static void readOnly(TestPostgresServer server, String value) throws SQLException {
    try (Connection connection = server.database().connect();
        Statement statement = connection.createStatement()) {
      statement.execute("ALTER SYSTEM SET default_transaction_read_only = " + value);
      statement.execute("SELECT pg_reload_conf()");
    }
  }

  private static void awaitOutage(TestServer server, Traffic traffic) {
    Duration away = Duration.ofSeconds(Integer.getInteger("querator.outage.seconds", 0));
    Instant until = Instant.now().plus(away);
    int refused = traffic.refused() + 3 * PAIRS;
    await().atMost(PATIENCE).until(() -> server.api().get("/health").status() == 503);
    assertThat(server.api().get("/health/live").status()).isEqualTo(200);
    await()
        .atMost(PATIENCE.plus(away))
        .until(() -> traffic.refused() >= refused && Instant.now().isAfter(until));
  }
}
