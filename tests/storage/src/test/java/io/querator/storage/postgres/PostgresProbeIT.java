package io.querator.storage.postgres;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.querator.storage.Async;
import io.querator.storage.ReplicatedPostgres;
import io.querator.storage.Replication;
import io.querator.storage.ServerSetting;
import io.querator.storage.TestPostgres;
import io.querator.storage.TestPostgres.Database;
import io.querator.storage.TestPostgresServer;
import io.querator.storage.postgres.check.PostgresProbe;
import io.querator.storage.sql.Query;
import io.querator.storage.sql.ServerProbe.Holder;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// What a role without special privileges finds out about the holders of old snapshots.
final class PostgresProbeIT {
  private static final String SNAPSHOT = "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1";
  private static final String WRITE = "SELECT pg_current_xact_id()";

  private final PostgresProbe probe = new PostgresProbe("querator");

  @Test
  void namesASessionAndCountsTheDeadRows() throws SQLException {
    try (TestPostgresServer server = TestPostgres.ownServer();
        Connection admin = server.database().connect();
        Connection node = plainRole(server.database()).connect();
        Connection report = server.database().connect()) {
      execute(admin, "CREATE SCHEMA querator; CREATE TABLE querator.t (n int)");
      execute(report, "SET application_name = 'report'");
      execute(report, SNAPSHOT);
      execute(admin, "INSERT INTO querator.t SELECT generate_series(1, 1000)");
      execute(admin, "DELETE FROM querator.t");

      Holder holder = await().until(() -> holder(node), one -> one != null && one.deadRows() > 0);

      assertThat(holder.deadRows()).isEqualTo(1_000);
      assertThat(holder.age()).as("hidden from this role").isZero();
      assertThat(holder.cause())
          .startsWith(
              "Session %d (user '%s', application 'report')"
                  .formatted(pid(report), server.database().user()));

      execute(admin, "GRANT pg_read_all_stats TO plain");
      await().until(() -> requireNonNull(holder(node)).age().compareTo(Duration.ZERO) > 0);

      followRemedy(admin, holder);
      await().until(() -> holder(node) == null);
    }
  }

  @Test
  void blamesAnotherDatabaseOnlyForItsWriters() throws SQLException {
    try (TestPostgresServer server = TestPostgres.ownServer();
        Connection admin = server.database().connect();
        Connection node = plainRole(server.database()).connect();
        Connection other = otherDatabase(server.database()).connect()) {
      execute(other, SNAPSHOT);
      execute(admin, WRITE);
      await().until(() -> holder(node) == null);

      execute(other, WRITE);
      execute(admin, SNAPSHOT);

      awaitHolder(node, "Session " + pid(other) + " ");
    }
  }

  @Test
  void skipsTheWorkersOfAParallelVacuum() throws SQLException {
    try (TestPostgresServer server = TestPostgres.ownServer();
        Connection admin = server.database().connect();
        Connection node = plainRole(server.database()).connect();
        Connection vacuum = server.database().connect()) {
      // The table is small and its indexes are large, so a throttled vacuum stays in the indexes.
      execute(
          admin,
          """
          CREATE TABLE t WITH (autovacuum_enabled = off) AS SELECT generate_series(1, 600) AS n;
          CREATE INDEX ON t (repeat(md5(n::text), 10)) WITH (fillfactor = 10);
          CREATE INDEX ON t (repeat(md5(n::text), 11)) WITH (fillfactor = 10);
          DELETE FROM t WHERE n % 2 = 0
          """);
      execute(
          vacuum,
          "SET min_parallel_index_scan_size = 0; SET vacuum_cost_delay = 100; SET vacuum_cost_limit = 1");
      CompletableFuture<?> running =
          Async.supply(() -> catchThrowable(() -> execute(vacuum, "VACUUM (PARALLEL 1) t")));
      Query worker =
          Query.of(
              "SELECT FROM pg_stat_activity WHERE backend_type = 'parallel worker' AND backend_xmin IS NOT NULL");
      await().until(() -> worker.exists(admin));
      execute(admin, WRITE);

      await().until(() -> holder(node) == null);

      assertThat(worker.exists(admin)).isTrue();
      execute(admin, "SELECT pg_cancel_backend(pid) FROM pg_stat_progress_vacuum");
      running.join();
    }
  }

  @Test
  void namesAPreparedTransaction() throws SQLException {
    try (TestPostgresServer server = TestPostgres.ownServer()) {
      try (Connection admin = server.database().connect()) {
        execute(admin, "ALTER SYSTEM SET max_prepared_transactions = 1");
      }
      server.stop();
      server.start();
      try (Connection admin = server.database().connect();
          Connection node = plainRole(server.database()).connect()) {
        execute(admin, "BEGIN; CREATE TABLE t (n int); PREPARE TRANSACTION 'it''s'");

        followRemedy(admin, awaitHolder(node, "The prepared transaction 'it''s' "));

        await().until(() -> holder(node) == null);
      }
    }
  }

  @Test
  void namesAStandbyAndItsSlot() throws SQLException {
    try (ReplicatedPostgres database = ReplicatedPostgres.start(Replication.ASYNCHRONOUS);
        Connection node = database.connect();
        Connection primary = database.connect();
        Connection standby = database.administerStandby();
        Connection report = database.administerStandby()) {
      set(standby, "wal_receiver_status_interval = 1");
      set(standby, "hot_standby_feedback = on");
      execute(report, SNAPSHOT);
      execute(primary, WRITE);
      awaitHolder(node, "The standby '");

      execute(primary, "SELECT pg_create_physical_replication_slot('reports')");
      set(standby, "primary_slot_name = 'reports'");
      Holder slot = awaitHolder(node, "The replication slot 'reports' ");

      set(standby, "primary_conninfo = ''");
      await()
          .until(() -> !Query.of("SELECT FROM pg_replication_slots WHERE active").exists(primary));
      followRemedy(primary, slot);
      await().until(() -> holder(node) == null);
    }
  }

  /// The embedded server does not let anybody change these settings.
  @Test
  void readsTheSettingsWithAndWithoutPrivileges() throws SQLException {
    try (ReplicatedPostgres database = ReplicatedPostgres.start(Replication.ASYNCHRONOUS);
        Connection admin = database.connect();
        Connection node = database.connect()) {
      assertThat(probe.read(node, true).unsafe()).isEmpty();

      set(admin, "fsync = off");
      set(admin, "full_page_writes = off");

      await().until(() -> probe.read(node, true).unsafe().size() == 2);
      execute(admin, "REVOKE SELECT ON pg_stat_activity FROM PUBLIC");
      assertThat(probe.read(node, false).unsafe())
          .containsOnlyKeys(ServerSetting.FSYNC, ServerSetting.FULL_PAGE_WRITES);
    }
  }

  private @Nullable Holder holder(Connection node) throws SQLException {
    return probe.read(node, true).holder();
  }

  private Holder awaitHolder(Connection node, String start) {
    return await().until(() -> holder(node), one -> one != null && one.cause().startsWith(start));
  }

  private static void followRemedy(Connection admin, Holder holder) throws SQLException {
    execute(admin, holder.remedy().split("`", -1)[1]);
  }

  private static Database plainRole(Database database) throws SQLException {
    try (Connection admin = database.connect()) {
      execute(admin, "CREATE ROLE plain LOGIN PASSWORD 'secret'");
    }
    return new Database(database.jdbcUrl(), "plain", "secret");
  }

  private static Database otherDatabase(Database database) {
    return new Database(
        database.jdbcUrl().replaceFirst("[^/]+$", "postgres"),
        database.user(),
        database.password());
  }

  private static int pid(Connection connection) throws SQLException {
    return Query.of("SELECT pg_backend_pid()").single(connection, row -> row.getInt(1));
  }

  private static void set(Connection admin, String assignment) throws SQLException {
    execute(admin, "ALTER SYSTEM SET " + assignment);
    execute(admin, "SELECT pg_reload_conf()");
  }

  private static void execute(Connection connection, String sql) throws SQLException {
    Query.of(sql).execute(connection);
  }
}
