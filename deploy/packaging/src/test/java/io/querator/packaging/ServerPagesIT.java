package io.querator.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.storage.TestMysql;
import io.querator.storage.TestPorts;
import io.querator.storage.TestPostgres;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs the commands of the pages that start their own nodes, clusters and databases.
@Tag("long")
final class ServerPagesIT {
  private static final Pattern DATABASE_URL = Pattern.compile("(postgres|mysql)://[^']*");

  @TempDir private Path directory;

  private Walkthrough open(String page) throws IOException {
    return new Walkthrough(ServerPagesIT.class, page, directory);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "docs/guides/sdks.md",
        "docs/guides/tracing.md",
        "docs/operations/databases/embedded.md",
        "docs/operations/security.md",
        "docs/operations/tls.md"
      })
  void startsANode(String page) throws IOException {
    try (Walkthrough reader = open(page)) {
      reader.shell().assumeInstalled("curl", "openssl");
      reader
          .replace("127.0.0.1:2400", reader.address())
          .replace("localhost:4318", "localhost:" + TestPorts.reserve())
          .replace("/var/lib/querator", directory.resolve("lib").toString())
          .typeRest();
    }
  }

  /// The node checks the printed URL, and then runs on a test database.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "README.md",
        "docs/operations/databases/postgresql.md",
        "docs/operations/databases/mysql.md"
      })
  void startsANodeOnADatabase(String page) throws IOException {
    try (Walkthrough reader = open(page)) {
      reader.shell().run("./querator certs");
      reader
          .shell()
          .run(
              reader.peek().replace("/etc/ssl/db-ca.pem", "$PWD/certs/authority.pem")
                  + " --check-config");
      Matcher url = DATABASE_URL.matcher(reader.peek());
      assertThat(url.find()).isTrue();

      reader.replace(url.group(), url.group(1).equals("mysql") ? mysql() : postgres()).typeRest();

      reader.shell().run("querator queues create emails", "querator produce emails a");
    }
  }

  @Test
  void startsTheDemo() throws IOException {
    try (Walkthrough reader = open("docs/guides/dashboard.md")) {
      reader.replace("./querator demo", "./querator demo --port 0").typeRest();

      assertThat(reader.awaitOutput("The demo runs")).doesNotContain("cannot run PostgreSQL");
    }
  }

  @Test
  void triesAndSetsUpACluster() throws IOException {
    try (Walkthrough reader = open("docs/operations/cluster.md")) {
      tryAFailover(reader);
      setUpFourNodes(reader);

      assertThat(reader.typeThrough("./querator cluster drain")).contains("the others take");
      reader.shell().repeat("./querator cluster status | grep '^d  *draining'");
      reader.typeRest();
    }
  }

  private static void tryAFailover(Walkthrough reader) {
    reader.replace("./querator cluster", "./querator cluster --port 0").typeNext();
    reader.replace("./querator cluster", "./querator cluster");
    String table = reader.awaitOutput("quit ");
    for (int node = 2; node <= 3; node++) {
      Matcher address = Pattern.compile("n" + node + " .*(127\\.0\\.0\\.1:\\d+)").matcher(table);
      assertThat(address.find()).as(table).isTrue();
      reader.replace("localhost:" + (2318 + node), address.group(1));
    }
    assertThat(reader.typeThrough("./querator cluster status")).contains("orders");
    reader.stopServers();
  }

  /// The page shows the command of node a, and says that b and c are started in the same way.
  private static void setUpFourNodes(Walkthrough reader) {
    for (int host = 1; host <= 3; host++) {
      reader.replace("10.0.0." + host + ":2330", "127.0.0.1:" + TestPorts.reserve());
    }
    reader.replace("postgres://user:password@db.example.com/app", postgres());
    reader.shell().run("SECRET=0123456789abcdef");
    reader.typeThrough("export ");
    String first = reader.take();
    for (String name : List.of("a", "b", "c")) {
      String listen = name.equals("a") ? reader.address() : "127.0.0.1:0";
      reader.shell().run("export QUERATOR_DATA=" + name);
      reader.launchNode(
          first.replace("--name a", "--name " + name).replace(" :2319", " " + listen));
    }
    reader.awaitNodes();
    reader.shell().run("export QUERATOR_DATA=d");
    reader.replace(" :2319", " 127.0.0.1:0").replace(" :2330", " 127.0.0.1:" + TestPorts.reserve());
    reader.startNode(reader.take());
    reader.shell().repeat("./querator cluster status | grep '^d  *active'");
  }

  @Test
  void movesPartitionsToAnotherDatabase() throws IOException {
    String node =
        "./querator --storages-0-name old --storages-0-url '%s' --storages-1-name new --storages-1-url '%s'"
            .formatted(postgres(), postgres());
    try (Walkthrough reader = open("docs/operations/storages.md")) {
      Shell shell = reader.shell();
      reader.startNode(node + " --storages-1-affinity 0");
      shell.run(
          "querator queues create email-queue --partitions 2", "querator produce email-queue a b");

      reader.typeRest();

      shell.eventually(() ->
          assertThat(shell.run("querator partitions list email-queue"))
              .contains("new")
              .doesNotContain("old"));
      assertThat(shell.run("querator items email-queue | wc -l")).isEqualTo("2");
    }
  }

  private static String postgres() {
    TestPostgres.Database database = TestPostgres.database();
    URI url = URI.create(database.jdbcUrl().substring("jdbc:".length()));
    return "postgres://%s:%s@%s%s"
        .formatted(database.user(), database.password(), url.getAuthority(), url.getPath());
  }

  private static String mysql() {
    TestMysql.Database database = TestMysql.database(TestMysql.Kind.MYSQL);
    return database.url().replace("://", "://" + database.user() + ":" + database.password() + "@");
  }
}
