package io.querator.node.contract.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import io.querator.node.contract.TestQueue;
import io.querator.node.contract.TestServer;
import io.querator.node.contract.Traffic;
import io.querator.storage.StoppableServer;
import io.querator.storage.TestMysql;
import io.querator.storage.TestMysqlServer;
import io.querator.storage.TestPostgres;
import io.querator.storage.TestPostgresServer;
import io.querator.storage.mongo.TestMongoServer;
import io.querator.storage.sql.Query;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.bson.Document;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Follows the manual's recipe for rotating the database password, while clients are working.
@Tag("long")
final class PasswordRotationIT {
  private static final int ITEMS = 50;

  @TempDir private Path folder;

  @Test
  void followsThePasswordFileOnPostgres() throws Throwable {
    try (TestPostgresServer server = TestPostgres.ownServer()) {
      TestPostgres.Database database = server.database();
      execute(database.connect(), "CREATE ROLE app SUPERUSER LOGIN PASSWORD 'old'");

      rotate(
          server,
          database.jdbcUrl(),
          () -> execute(database.connect(), "ALTER ROLE app PASSWORD 'new'"));
    }
  }

  @ParameterizedTest
  @EnumSource
  void followsThePasswordFileOnMysql(TestMysql.Kind kind) throws Throwable {
    try (TestMysqlServer server = TestMysql.ownServer(kind)) {
      TestMysql.Database database = server.createDatabase();
      execute(database.connect(), "CREATE USER app IDENTIFIED BY 'old'; GRANT ALL ON *.* TO app");

      rotate(
          server,
          database.url(),
          () -> execute(database.connect(), "ALTER USER app IDENTIFIED BY 'new'"));
    }
  }

  @Test
  void followsThePasswordFileOnMongo() throws Throwable {
    try (TestMongoServer server = mongoWithLogins()) {
      String url = server.url();
      command(url, "{createUser: 'app', pwd: 'old', roles: ['root']}");

      rotate(
          server,
          url,
          () -> command(url.replace("//", "//app:old@"), "{updateUser: 'app', pwd: 'new'}"));
    }
  }

  private TestMongoServer mongoWithLogins() throws IOException {
    Assumptions.assumeTrue(TestMongoServer.program().isPresent(), "needs mongod");
    Path key = Files.writeString(folder.resolve("key"), "secretOfTheMembers");
    Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
    return new TestMongoServer("--auth", "--keyFile=" + key);
  }

  @Test
  void failsFewLoginsWhileTheFileIsLate() throws Throwable {
    try (TestPostgresServer server = TestPostgres.ownServer()) {
      TestPostgres.Database database = server.database();
      execute(database.connect(), "CREATE ROLE app SUPERUSER LOGIN PASSWORD 'old'");

      rotateLate(
          database.jdbcUrl(),
          8,
          () -> {
            execute(database.connect(), "ALTER ROLE app PASSWORD 'new'");
            execute(
                database.connect(),
                "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'app'");
          },
          () -> failedLogins(server));
    }
  }

  @ParameterizedTest
  @EnumSource
  void failsFewLoginsOnMysql(TestMysql.Kind kind) throws Throwable {
    String count =
        kind == TestMysql.Kind.MARIADB
            ? "SHOW GLOBAL STATUS LIKE 'Access_denied_errors'"
            : "SHOW GLOBAL STATUS LIKE 'Aborted_connects'";
    try (TestMysqlServer server = TestMysql.ownServer(kind)) {
      TestMysql.Database database = server.createDatabase();
      execute(database.connect(), "CREATE USER app IDENTIFIED BY 'old'; GRANT ALL ON *.* TO app");

      rotateLate(
          database.url(),
          8,
          () -> {
            execute(database.connect(), "ALTER USER app IDENTIFIED BY 'new'");
            server.kill();
            server.start();
          },
          () -> {
            try (Connection connection = database.connect()) {
              return Query.of(count).single(connection, row -> row.getLong(2));
            }
          });
    }
  }

  @Test
  void failsFewLoginsOnMongo() throws Throwable {
    try (TestMongoServer server = mongoWithLogins()) {
      String url = server.url();
      command(url, "{createUser: 'app', pwd: 'old', roles: ['root']}");

      rotateLate(
          url,
          16,
          () -> {
            command(url.replace("//", "//app:old@"), "{updateUser: 'app', pwd: 'new'}");
            server.kill();
            server.start();
          },
          () ->
              Files.readAllLines(server.log()).stream()
                  .filter(line -> line.contains("storedKey mismatch"))
                  .count());
    }
  }

  /// The outbox has no table, so it keeps logging in. There are two rounds of failed logins, and
  /// the bound allows for logins that overlap in a round.
  private void rotateLate(
      String url, long failedMax, Executable lockOut, Callable<Long> failedLogins)
      throws Throwable {
    Path file = Files.writeString(folder.resolve("password"), "old");
    List<String> flags =
        List.of(
            "--storage=" + url,
            "--storages-0-user=app",
            "--storages-0-password-file=" + file,
            "--outboxes-0-url=" + url,
            "--outboxes-0-user=app",
            "--outboxes-0-password-file=" + file);
    try (TestServer node = TestServer.onStorages(flags)) {
      TestQueue queue = node.queue(info -> info.setRequestedPartitions(4).setLeaseTimeout("3s"));
      Traffic traffic = new Traffic(node.api(), queue, 4, Duration.ofSeconds(1)).start(1);
      try {
        traffic.awaitMore(ITEMS);

        lockOut.execute();

        await()
            .pollInterval(Duration.ofSeconds(1))
            .during(Duration.ofSeconds(20))
            .atMost(Duration.ofSeconds(60))
            .untilAsserted(() -> assertThat(failedLogins.call()).isBetween(1L, failedMax));
        Files.writeString(file, "new");
        traffic.awaitEveryPartition();
        traffic.awaitMore(ITEMS);
      } finally {
        traffic.stop();
      }
      traffic.assertNothingLost();
    }
  }

  private static long failedLogins(TestPostgresServer server) throws IOException {
    long count = 0;
    try (Stream<Path> logs = Files.list(server.directory().resolve("log"))) {
      for (Path log : logs.toList()) {
        count +=
            Files.readAllLines(log).stream()
                .filter(line -> line.contains("password authentication failed"))
                .count();
      }
    }
    return count;
  }

  private void rotate(StoppableServer database, String url, Executable changePassword)
      throws Throwable {
    Path file = Files.writeString(folder.resolve("password"), "old\n");
    List<String> flags =
        List.of("--storage=" + url, "--storages-0-user=app", "--storages-0-password-file=" + file);
    try (TestServer node = TestServer.onStorages(flags)) {
      TestQueue queue = node.queue(info -> info.setLeaseTimeout("3s"));
      Traffic traffic =
          new Traffic(node.api(), queue, 1, Duration.ofSeconds(20)).patient().start(1);
      try {
        traffic.awaitMore(ITEMS);
        changePassword.execute();
        Files.writeString(file, "new\n");
        traffic.awaitMore(4 * ITEMS);

        // The restart ends the sessions that were opened with the old password.
        database.kill();
        database.start();
        traffic.awaitMore(ITEMS);
      } finally {
        traffic.stop();
      }
      traffic.assertNothingLost();
    }
  }

  private static void execute(Connection connection, String sql) throws SQLException {
    try (connection;
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  private static void command(String url, String json) {
    try (MongoClient client = MongoClients.create(url)) {
      client.getDatabase("admin").runCommand(Document.parse(json));
    }
  }
}
