package io.querator.sdk;

import static io.querator.sdk.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.querator.client.QueratorClient;
import io.querator.client.message.StorageItem;
import io.querator.client.message.StorageItemsListRequest;
import io.querator.client.work.LocalNode;
import io.querator.logs.ServerLogs;
import io.querator.storage.embedded.EmbeddedPostgres;
import io.querator.storage.embedded.TestPrograms;
import io.querator.storage.outbox.OutboxDdl;
import io.querator.storage.outbox.OutboxName;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Runs the commands of `examples/outbox/README.md` in a copy of the examples, and then each
/// example's type checker. The examples connect with no more privileges than the manual requires.
@Tag("long")
@Execution(ExecutionMode.SAME_THREAD)
final class OutboxExamplesIT {
  private static final String COPY =
      """
      (cd ../.. && tar cf - --exclude=node_modules --exclude=.venv --exclude=target sdk examples/outbox) |
        tar xf - -C "$COPY"
      cd "$COPY"
      """;

  private static final String READ_ID = "SELECT (id)";
  private static final String PYTHON =
      """
      python3 -m venv venv
      . venv/bin/activate
      export PIP_CONSTRAINT=sdk/python/constraints/outbox.txt
      export PIP_BUILD_CONSTRAINT=$PIP_CONSTRAINT
      """;

  /// Installs the client of this build under a version of its own, so that the example cannot use
  /// or replace one that the developer has installed.
  private static final String JAVA_CLIENT =
      """
      version=0.0.0-outbox-$$
      repository=$HOME/.m2/repository/io/querator
      trap 'rm -rf "$repository"/*/"$version"' EXIT
      mkdir -p "$repository/querator/$version" "$repository/querator-client/$version"
      current=$(sed -n 's|^  <version>\\(.*\\)</version>|\\1|p' "$ROOT/pom.xml")
      rename="/<artifactId>querator/{n;s/<version>$current</<version>$version</;}"
      sed "$rename" "$ROOT/pom.xml" >"$repository/querator/$version/querator-$version.pom"
      client=$repository/querator-client/$version/querator-client-$version
      sed "$rename" "$ROOT/sdk/java/pom.xml" >"$client.pom"
      mkdir classes
      for module in protocol client; do
        "$JAVA_HOME/bin/jar" -xf "$ROOT/node/target/lib/querator-$module-$current.jar" -C classes
      done
      "$JAVA_HOME/bin/jar" -cf "$client.jar" -C classes .
      sed -i.old "$rename" examples/outbox/spring-jpa/pom.xml
      PATH=$JAVA_HOME/bin:$PATH
      """;

  @TempDir private static Path directory;
  private static EmbeddedPostgres postgres;
  private static LocalNode node;
  @AutoClose private static QueratorClient client;

  @TempDir private Path copy;

  @BeforeAll
  static void start() throws Exception {
    TestPrograms.provide();
    ServerLogs.file("PostgreSQL", directory.resolve("postgres/log"));
    postgres = EmbeddedPostgres.start(directory.resolve("postgres"), _ -> {});
    try (Connection connection = connect();
        Statement statement = connection.createStatement()) {
      statement.execute(OutboxDdl.POSTGRES.text(OutboxName.parse(OutboxName.DEFAULT)));
      statement.execute(
          """
          CREATE TABLE orders (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, product text NOT NULL);
          CREATE ROLE shop LOGIN PASSWORD 'secret';
          GRANT ALL ON orders TO shop;
          """);
    }
    Path command =
        Files.writeString(
            directory.resolve("with-outbox"),
            "#!/bin/sh\nexec '%s' \"$@\" --outbox '%s' --outboxes-0-user '%s' --outboxes-0-password '%s'\n"
                .formatted(
                    Nodes.server(directory),
                    postgres.jdbcUrl(),
                    postgres.user(),
                    postgres.password()));
    assertThat(command.toFile().setExecutable(true)).isTrue();
    node = LocalNode.start(command.toString());
    client = QueratorClient.to(node.uri());
    client.putQueue("receipts");
  }

  @AfterAll
  static void stop() throws Exception {
    try {
      node.close();
    } finally {
      postgres.stop();
    }
  }

  @Test
  void django() throws Exception {
    assumeTrue(Toolchain.PYTHON.isPresent(), "needs Python");

    check(
        "Django",
        READ_ID,
        PYTHON,
        "pip install mypy==2.5.0 django-stubs==6.1.4\ncd examples/outbox/django\nmypy .");
  }

  @Test
  void sqlAlchemy() throws Exception {
    assumeTrue(Toolchain.PYTHON.isPresent(), "needs Python");

    check(
        "SQLAlchemy",
        READ_ID,
        PYTHON,
        "pip install mypy==2.5.0\nmypy --strict examples/outbox/sqlalchemy");
  }

  @Test
  void nodePostgres() throws Exception {
    assumeTrue(Toolchain.TYPESCRIPT.isPresent(), "needs Node.js");

    check("node-postgres", "INSERT", "", "cd examples/outbox/node-postgres\nnpm run check");
  }

  @Test
  void springWithJpa() throws Exception {
    check("Spring with JPA", "SELECT", JAVA_CLIENT, "");
  }

  /// @param privilege on the outbox, in addition to `INSERT`
  private void check(String heading, String privilege, String before, String after)
      throws Exception {
    try (Connection connection = connect();
        Statement statement = connection.createStatement()) {
      statement.execute("REVOKE ALL ON querator_outbox FROM shop");
      statement.execute("GRANT INSERT, " + privilege + " ON querator_outbox TO shop");
    }
    Matcher printed =
        Pattern.compile("(?s)## " + heading + "\n.*?```sh\n(.*?)```")
            .matcher(Files.readString(Path.of("../../examples/outbox/README.md")));
    assertThat(printed.find()).as(heading).isTrue();
    String log = "outbox-" + heading.replace(' ', '-');
    long lastOrder = number("SELECT coalesce(max(id), 0) FROM orders");
    int earlierJobs = jobs().size();

    Script.run(log, environment(), "sh", "-ec", COPY + before + printed.group(1) + after);

    assertThat(Nodes.logs().resolve(log + ".log"))
        .content()
        .contains("committed: book\nrolled back: lamp\n");
    assertThat(number("SELECT count(*) FROM orders WHERE id > " + lastOrder)).isOne();
    await().until(() -> number("SELECT count(*) FROM querator_outbox") == 0);
    String payload = "{\"order\":%d}".formatted(number("SELECT max(id) FROM orders"));
    assertThat(jobs().stream().skip(earlierJobs))
        .map(job -> List.of(job.getKind(), job.getEncoding(), job.getPayload().toStringUtf8()))
        .containsExactly(List.of("receipt", "json", payload));
  }

  private Map<String, String> environment() {
    Map<String, String> environment = new HashMap<>();
    environment.put("COPY", copy.toString());
    environment.put("ROOT", Path.of("../..").toAbsolutePath().toString());
    environment.put("PGHOST", "127.0.0.1");
    environment.put("PGPORT", Integer.toString(postgres.port()));
    environment.put("PGDATABASE", EmbeddedPostgres.DATABASE);
    environment.put("PGUSER", "shop");
    environment.put("PGPASSWORD", "secret");
    return Nodes.withJava(environment);
  }

  private static List<StorageItem> jobs() {
    return client
        .listItems(StorageItemsListRequest.newBuilder().setQueueName("receipts").build())
        .getItemsList();
  }

  private static Connection connect() throws SQLException {
    return DriverManager.getConnection(postgres.jdbcUrl(), postgres.user(), postgres.password());
  }

  private static long number(String query) throws SQLException {
    try (Connection connection = connect();
        Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(query)) {
      row.next();
      return row.getLong(1);
    }
  }
}
