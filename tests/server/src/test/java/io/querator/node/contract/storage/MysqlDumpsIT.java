package io.querator.node.contract.storage;

import static io.querator.node.contract.storage.PageCommands.blocks;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.client.Call;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.message.QueuesDeleteRequest;
import io.querator.node.contract.DoctorRun;
import io.querator.node.contract.TestQueue;
import io.querator.node.contract.TestServer;
import io.querator.node.contract.Times;
import io.querator.node.contract.storage.PageCommands.Result;
import io.querator.storage.TestDirectories;
import io.querator.storage.TestMysql;
import io.querator.storage.TestMysql.Kind;
import io.querator.storage.TestMysqlServer;
import io.querator.storage.sql.Query;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Checks what the manual says about dumps during which queues are created and deleted.
@Tag("long")
@SuppressWarnings("NullAway.Init") // Each test starts with the kind of server that it needs.
final class MysqlDumpsIT {
  private static final String PAGE = "mysql.md";
  private static final String APART = "Dump your application separately";

  private PageCommands shell;
  private TestMysqlServer mysql;
  private Connection admin;
  private TestServer server;

  @AfterEach
  void stop() throws SQLException {
    try (TestMysqlServer _ = mysql;
        Connection _ = admin;
        TestServer _ = server) {
      // Closes those that were started, the node first.
    }
  }

  @ParameterizedTest
  @EnumSource
  void onlyASeparateDumpOfTheApplicationSurvivesChangesOfQueues(Kind kind) throws Exception {
    start(kind);
    String apart = blocks(PAGE, APART, "sh").get(kind == Kind.MYSQL ? 0 : 1);
    TestQueue first = server.queue();
    TestQueue second = server.queue();

    Result together = dumpDuring(together(kind), "app.t", () -> replace(first));
    Result alone = dumpDuring(apart, "app.t", () -> replace(second));

    assertThat(together.status()).isNotZero();
    assertThat(together.output()).containsAnyOf("1412", "1146");
    assertThat(alone.status()).as(alone.output()).isZero();
    shell.run("grep 'CREATE TABLE `t`' app.sql && ! grep 'CREATE TABLE `fence`' app.sql");
  }

  @ParameterizedTest
  @EnumSource
  void aSeparateDumpOfTheQueuesFailsInsteadOfLackingATable(Kind kind) throws Exception {
    start(kind);
    execute("CREATE TABLE querator.a (n INT)");
    TestQueue queue = server.queue();

    Result dump = dumpDuring(commands(kind).getFirst(), "querator.a", () -> delete(queue));

    assertThat(dump.status()).as(dump.output()).isNotZero();
  }

  @Test
  void repairsARestoreThatLacksTables() throws Exception {
    start(Kind.MARIADB);
    TestQueue shrunk = server.queue(info -> info.setRequestedPartitions(2));
    shrunk.imported(0, 3);
    shrunk.imported(1, 2);
    TestQueue deleted = server.queue(info -> info.setKeep("1h"));
    deleted.produce("kept", "leased", "ready");
    deleted.complete(deleted.lease(1));
    deleted.lease(1);
    deleted.produce(Times.scheduled(TestQueue.item("delayed"), Duration.ofHours(1)));
    deleted.produce(TestQueue.item("grouped").toBuilder().setGroup("g").build());
    var resent = deleted.produceRequest("resent").setIdempotencyKey("once");
    deleted.produce(resent);
    Result dump =
        dumpDuring(
            together(Kind.MARIADB),
            "app.t",
            () -> {
              delete(deleted);
              shrink(shrunk);
            });
    assertThat(dump.status()).as(dump.output()).isZero();
    server.restart(() -> shell.run(commands(Kind.MARIADB).getLast()));
    await()
        .untilAsserted(() ->
            assertThat(DoctorRun.of(server).text())
                .contains(shrunk.name() + "/1", deleted.name() + "/0", "A table is missing"));

    server.restart(this::repair);

    assertThat(shrunk.total()).isEqualTo(3);
    assertThat(deleted.total()).isZero();
    deleted.produce(resent);
    deleted.produce(TestQueue.item("grouped again").toBuilder().setGroup("g").build());
    QueueLeaseResponse leased = deleted.lease(10);
    assertThat(TestQueue.payloads(leased)).containsExactlyInAnyOrder("resent", "grouped again");
    deleted.complete(leased);
    assertThat(DoctorRun.of(server).status()).isZero();
    delete(deleted);
    shrunk.imported(1, 1);
    assertThat(drain(shrunk)).isEqualTo(4);
  }

  private void repair() {
    try (Connection node =
        new TestMysql.Database(
                Kind.MARIADB, mysql.database().named("querator").place(), "querator", "change-me")
            .connect()) {
      String query = blocks(PAGE, "Repair a restore that lacks tables", "sql").getFirst();
      List<String> repairs = Query.of(query).list(node, row -> row.getString("repair"));
      assertThat(repairs).hasSize(2);
      for (String repair : repairs) {
        Query.of(repair).execute(node);
      }
    } catch (SQLException e) {
      throw new AssertionError(e);
    }
  }

  private void start(Kind kind) throws IOException, SQLException {
    Path folder = TestDirectories.create("dumps");
    shell = new PageCommands(folder);
    shell.provideMysqlClients(kind);
    mysql = TestMysql.ownServer(kind);
    admin = mysql.database().connect();
    execute(blocks(PAGE, "Prepare the database", "sql").getFirst());
    execute("CREATE DATABASE app; CREATE TABLE app.t (n INT)");
    String client =
        "[client]\nhost = 127.0.0.1\nport = %d\nuser = %s\npassword = %s\n%s"
            .formatted(
                mysql.port(),
                mysql.database().user(),
                mysql.database().password(),
                kind == Kind.MARIADB ? "skip-ssl\n" : "");
    Files.writeString(folder.resolve("client.cnf"), client);
    Files.writeString(folder.resolve("app.cnf"), client);
    String url = mysql.database().named("querator").url();
    server = TestServer.onStorages(TestServer.storage(0, url, "querator", "change-me"));
    server.awaitWarmUp();
  }

  private static List<String> commands(Kind kind) {
    return blocks(PAGE, kind == Kind.MYSQL ? "MySQL" : "MariaDB", "sh");
  }

  private static String together(Kind kind) {
    return commands(kind).getFirst().replace("--databases querator", "--databases app querator");
  }

  /// Runs a dump, and makes `change` while the dump has its snapshot and waits for `table`.
  private Result dumpDuring(String command, String table, Runnable change) throws SQLException {
    CompletableFuture<Result> dump;
    try (Connection locker = mysql.database().connect()) {
      Query.of("LOCK TABLES " + table + " WRITE").execute(locker);
      dump =
          CompletableFuture.supplyAsync(() -> shell.attempt(command), Thread::startVirtualThread);
      String waiting =
          "SELECT 1 FROM information_schema.processlist WHERE state = 'Waiting for table metadata lock' AND user = ?";
      await().until(() -> Query.of(waiting, mysql.database().user()).exists(admin));
      change.run();
    }
    return dump.join();
  }

  private void replace(TestQueue queue) {
    delete(queue);
    server.queue();
  }

  private void delete(TestQueue queue) {
    String table = tablesOf(queue).getFirst();
    var request = QueuesDeleteRequest.newBuilder().setQueueName(queue.name()).setForce(true);
    server.api().ok(Call.QUEUES_DELETE, request);
    awaitDrop(table);
  }

  private void shrink(TestQueue queue) {
    String table = tablesOf(queue).getLast();
    queue.update(info -> info.setRequestedPartitions(1));
    drain(queue);
    awaitDrop(table);
  }

  /// Completes all items, and returns their number.
  private static int drain(TestQueue queue) {
    int items = 0;
    while (queue.total() > 0) {
      QueueLeaseResponse leased = queue.lease(10);
      queue.complete(leased);
      items += leased.getItemsCount();
    }
    return items;
  }

  private List<String> tablesOf(TestQueue queue) {
    String sql =
        "SELECT CONCAT('q_', p.name) FROM querator.queue q, JSON_TABLE(q.partitions, '$[*]' COLUMNS (number INT PATH '$[0]', name VARCHAR(13) PATH '$[2]')) p WHERE q.name = ? ORDER BY p.number";
    try {
      return Query.of(sql, queue.name()).list(admin, row -> row.getString(1));
    } catch (SQLException e) {
      throw new AssertionError(e);
    }
  }

  private void awaitDrop(String table) {
    Query exists = Query.of("SELECT 1 FROM information_schema.tables WHERE table_name = ?", table);
    await().until(() -> !exists.exists(admin));
  }

  private void execute(String sql) throws SQLException {
    Query.of(sql).execute(admin);
  }
}
