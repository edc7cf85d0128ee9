package io.querator.node.contract.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.node.contract.DoctorRun;
import io.querator.node.contract.TestQueue;
import io.querator.node.contract.TestServer;
import io.querator.storage.CountingProxy;
import io.querator.storage.ReplicatedPostgres;
import io.querator.storage.Replication;
import io.querator.storage.TestMysql;
import io.querator.storage.TestMysqlServer;
import io.querator.storage.TestPostgres;
import io.querator.storage.TestPostgresServer;
import io.querator.storage.sql.Query;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// What a running node does when the database's owner changes a setting or holds a snapshot.
final class DatabaseRisksIT {
  /// The embedded server does not let anybody change this setting.
  @Test
  void takesNoItemsWhileFsyncIsOff() throws Throwable {
    try (ReplicatedPostgres postgres = ReplicatedPostgres.start(Replication.ASYNCHRONOUS);
        TestServer server = nodeOn(postgres);
        Connection admin = postgres.connect()) {
      checkRefuses(
          server,
          "fsync",
          () -> execute(admin, "ALTER SYSTEM SET fsync = off", "SELECT pg_reload_conf()"),
          () -> execute(admin, "ALTER SYSTEM RESET fsync", "SELECT pg_reload_conf()"));
    }
  }

  private static TestServer nodeOn(ReplicatedPostgres postgres) {
    List<String> hosts = postgres.ports().stream().map(port -> "127.0.0.1:" + port).toList();
    return TestServer.onStorages(TestServer.storage(0, postgres.url(hosts), "", ""));
  }

  /// The node's user has only the privileges that the manual grants.
  @ParameterizedTest
  @EnumSource
  @Tag("long")
  void takesNoItemsWhileTheLogIsNotFlushed(TestMysql.Kind kind) throws Throwable {
    try (TestMysqlServer mysql = TestMysql.ownServer(kind);
        Connection admin = mysql.database().connect()) {
      execute(admin, PageCommands.blocks("mysql.md", "Prepare the database", "sql").getFirst());
      String url = mysql.database().named("querator").url();
      try (TestServer server =
          TestServer.onStorages(TestServer.storage(0, url, "querator", "change-me"))) {
        checkRefuses(
            server,
            "innodb_flush_log_at_trx_commit",
            () -> execute(admin, "SET GLOBAL innodb_flush_log_at_trx_commit = 2"),
            () -> execute(admin, "SET GLOBAL innodb_flush_log_at_trx_commit = 1"));
      }
    }
  }

  private static void checkRefuses(
      TestServer server, String setting, ThrowingRunnable change, ThrowingRunnable undo)
      throws Throwable {
    TestQueue queue = server.queue();
    String metric = "queue_storage_unsafe_settings{setting=\"" + setting + "\"} ";
    queue.produce("before");

    change.run();

    DoctorRun doctor =
        await().until(() -> DoctorRun.of(server), run -> run.text().contains("Unsafe"));
    assertThat(doctor.status()).isOne();
    assertThat(doctor.text())
        .contains("critical: Unsafe setting (storage default", "Remedy: Set " + setting + " = ");
    assertThat(server.api().get("/health").text()).contains("\"status\":\"warn\"", setting);
    assertThat(server.api().get("/metrics").text()).contains(metric + "1");
    assertThat(server.api().get("/health/ready").status()).isEqualTo(200);
    String produce = "{'queue_name':'%s','request_timeout':'1s','items':[{'utf8':'unsafe'}]}";
    assertThat(server.api().json("/v1/queue.produce", produce.formatted(queue.name())).status())
        .isEqualTo(454);
    queue.complete(queue.lease(1));

    undo.run();

    await().until(() -> !DoctorRun.of(server).text().contains(setting));
    assertThat(server.api().get("/health").text()).contains("\"status\":\"pass\"");
    assertThat(server.api().get("/metrics").text()).contains(metric + "0");
    queue.produce("after");
    assertThat(TestQueue.payloads(queue.items())).containsExactly("after");
  }

  @Test
  @Tag("long")
  void namesASnapshotThatHoldsBackManyRows() throws SQLException {
    try (TestPostgresServer postgres = TestPostgres.ownServer();
        TestServer server = TestServer.on(postgres.database());
        Connection admin = postgres.database().connect();
        Connection report = postgres.database().connect()) {
      String metric = "queue_storage_snapshot_seconds{storage=\"default\"} ";
      execute(report, "SET application_name = 'report'");
      execute(report, "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1");

      execute(
          admin,
          "CREATE TABLE querator.passed AS SELECT generate_series(1, 500000)",
          "DELETE FROM querator.passed");

      DoctorRun doctor =
          await().until(() -> DoctorRun.of(server), run -> run.text().contains("Snapshot held"));
      assertThat(doctor.status()).isZero();
      assertThat(doctor.text())
          .containsPattern("warning: Snapshot held \\(storage default, seen by .* for \\d")
          .contains("application 'report'");
      assertThat(server.api().get("/metrics").text()).contains(metric).doesNotContain(metric + "0");

      execute(report, "COMMIT");

      await().until(() -> !DoctorRun.of(server).text().contains("Snapshot held"));
      assertThat(server.api().get("/metrics").text()).contains(metric + "0");
    }
  }

  @ParameterizedTest
  @EnumSource
  @Tag("long")
  void namesASnapshotThatHoldsBackPurge(TestMysql.Kind kind) throws SQLException {
    try (TestMysqlServer mysql = TestMysql.ownServer(kind)) {
      TestMysql.Database database = mysql.createDatabase();
      try (TestServer server =
              TestServer.onStorages(
                  TestServer.storage(0, database.url(), database.user(), database.password()));
          Connection admin = database.connect();
          Connection report = database.connect()) {
        execute(admin, "CREATE TABLE passed (n INT AUTO_INCREMENT PRIMARY KEY)");
        execute(report, "START TRANSACTION WITH CONSISTENT SNAPSHOT");
        long session = Query.of("SELECT CONNECTION_ID()").single(report, row -> row.getLong(1));
        String insert = "INSERT INTO passed VALUES ()" + ", ()".repeat(999);
        String delete = "DELETE FROM passed WHERE n >= LAST_INSERT_ID()";

        await()
            .atMost(Duration.ofMinutes(3))
            .pollInterval(Duration.ofMillis(10))
            .until(() -> {
              execute(admin, insert, delete);
              return server.api().get("/cluster").text().contains("snapshot_held");
            });

        assertThat(DoctorRun.of(server).text()).contains("Snapshot held", "KILL " + session);
      }
    }
  }

  /// A slow machine makes only fewer checks, so this cannot fail by timing.
  @Test
  @Tag("long")
  void checksAtMostEveryFiveSeconds() throws IOException {
    TestPostgres.Database database = TestPostgres.database();
    try (CountingProxy proxy =
            new CountingProxy(database.jdbcUrl(), Pattern.compile("dead_tuples"));
        TestServer server =
            TestServer.on(
                new TestPostgres.Database(proxy.url(), database.user(), database.password()),
                "--storages-0-prepared-statements=false")) {
      long began = System.nanoTime();
      CountingProxy.Counts before = proxy.counts();

      await()
          .until(() ->
              server.api().get("/health").ok() && proxy.counts().since(before).matching() >= 4);

      long checks = proxy.counts().since(before).matching();
      assertThat(checks - 1)
          .isLessThanOrEqualTo(Duration.ofNanos(System.nanoTime() - began).toSeconds() / 5);
    }
  }

  private static void execute(Connection connection, String... statements) throws SQLException {
    for (String sql : statements) {
      Query.of(sql).execute(connection);
    }
  }
}
