package io.querator.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;
import static org.hamcrest.Matchers.equalTo;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.querator.cli.process.ChildNode;
import io.querator.node.metric.Exposition;
import io.querator.storage.TestDirectories;
import io.querator.storage.TestPorts;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The life of a node as its user sees it: processes, signals, exit statuses.
class NodeIT {
  private static final AtomicInteger QUEUES = new AtomicInteger();

  /// For the tests that do not mind what others have left, because it takes a second to fill.
  private static Path shared = Path.of("");

  private final List<NodeProcess> nodes = new ArrayList<>();
  private final String queue = "email-queue-" + QUEUES.incrementAndGet();
  private Path directory = Path.of("");

  @BeforeAll
  static void createSharedDirectory() throws IOException {
    shared = TestDirectories.create("nodes");
  }

  @BeforeEach
  void useSharedDirectory() {
    directory = shared;
  }

  @AfterEach
  void endProcesses() throws IOException, InterruptedException {
    for (NodeProcess node : nodes) {
      node.close();
      node.awaitEnd();
    }
  }

  @Test
  void servesTheFrontPagesRequestAndStopsCleanly() throws IOException, InterruptedException {
    // Its own, since it counts commits: the leases that other tests have left run out meanwhile.
    directory = TestDirectories.create("node");
    NodeProcess node = start().awaitReady();
    node.awaitOutput("The dashboard: http://localhost:" + node.port() + "/");

    assertThat(node.post("/v1/queues.create", create()).body()).isEqualTo("{\"code\":200}");
    assertThat(node.post("/v1/queue.produce", produce()).body()).contains("\"ids\":[");
    assertThat(node.get("/health").statusCode()).isEqualTo(200);
    assertThat(node.get("/health/ready").statusCode()).isEqualTo(200);
    assertThat(node.get("/openapi.yaml").body()).contains("openapi: 3.1");
    await()
        .untilAsserted(() ->
            assertThat(metrics(node))
                .containsEntry(
                    "queue_items_produced_total{partition=\"0\",queue=\"" + queue + "\"}", 1.0)
                .containsEntry("queue_waiting_items{partition=\"0\",queue=\"" + queue + "\"}", 1.0)
                .containsEntry("http_handler_duration_count{path=\"/v1/queue.produce\"}", 1.0)
                .containsEntry("queue_commit_seconds_count", 1.0)
                .containsEntry("hikaricp_connections_max{pool=\"default-lane-0\"}", 2.0));

    assertThat(node.signal("TERM").awaitEnd()).isZero();
    assertThat(node.output()).contains("stopped").doesNotContain("WARN").doesNotContain("ERROR");
    assertThat(database()).isEmpty();
  }

  @Test
  @Tag("long")
  void listensWhereThereIsNoIpv6() throws IOException, InterruptedException {
    Map<String, String> noIpv6 = Map.of("JAVA_TOOL_OPTIONS", "-Djava.net.preferIPv4Stack=true");
    NodeProcess node =
        NodeProcess.start(
            directory,
            List.of(),
            noIpv6,
            "--listen=localhost:0",
            "--storage=postgres://u:p@127.0.0.1:1/none");
    nodes.add(node);

    assertThat(node.get("/health/live").statusCode()).isEqualTo(200);
    assertThat(node.output())
        .contains("cannot listen on this additional address; continuing without it");
  }

  @Test
  @Tag("long")
  void findsItsItemsAfterARestart() throws IOException, InterruptedException {
    produceAnd(node -> assertThat(node.signal("INT").awaitEnd()).isZero());

    assertThat(leaseAfterRestart().output()).contains("found-running=false");
  }

  @Test
  @Tag("long")
  void findsItsItemsAfterItWasKilledWhileTheDatabaseRunsOn()
      throws IOException, InterruptedException {
    produceAnd(node -> node.signal("KILL").awaitEnd());
    assertThat(database()).isPresent();

    NodeProcess node = leaseAfterRestart();

    assertThat(node.output()).contains("found-running=true");
    assertThat(node.signal("TERM").awaitEnd()).isZero();
    assertThat(database()).isEmpty();
  }

  @Test
  void findsItsItemsAfterNodeAndDatabaseWereKilled() throws IOException, InterruptedException {
    produceAnd(node -> {
      node.signal("KILL").awaitEnd();
      ProcessHandle database = database().orElseThrow();
      database.destroyForcibly();
      await().until(() -> !database.isAlive());
    });

    assertThat(leaseAfterRestart().output()).contains("found-running=false");
  }

  @Test
  @Tag("long")
  void runsAsAnOrdinaryUser() throws IOException, InterruptedException {
    assumeThat(System.getProperty("user.name")).isEqualTo("root");
    directory = TestDirectories.create("node");
    new ProcessBuilder("chown", "nobody", directory.toString()).start().waitFor();
    List<String> prefix =
        List.of(
            "setpriv",
            "--reuid=nobody",
            "--clear-groups",
            "--inh-caps=-all",
            "--bounding-set=-all");
    NodeProcess node = NodeProcess.start(directory, prefix, Map.of());
    nodes.add(node);
    node.awaitReady();

    assertThat(node.post("/v1/queues.create", create()).body()).isEqualTo("{\"code\":200}");
    assertThat(node.post("/v1/queue.produce", produce()).body()).contains("\"ids\":[");
    assertThat(Files.getOwner(directory.resolve("data/postgres")).getName()).isEqualTo("nobody");
    assertThat(node.signal("TERM").awaitEnd()).isZero();
    assertThat(database()).isEmpty();
  }

  @Test
  void fitsTheAheadOfTimeCacheThatTheBuildMade() throws IOException, InterruptedException {
    Path jar = NodeProcess.JAR;
    Path java = Path.of(System.getProperty("java.home"), "bin", "java");
    List<String> command = new ArrayList<>(List.of(java.toString(), "-XX:AOTMode=on"));
    command.addAll(ChildNode.cache(jar));
    command.addAll(List.of("-jar", jar.toString(), "--version"));

    // the cache is demanded, so the JVM ends where it does not fit
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();

    assertThat(command).anyMatch(option -> option.endsWith("querator.aot"));
    assertThat(process.inputReader().readLine()).startsWith("querator ");
    assertThat(process.waitFor()).isZero();
  }

  @Test
  void saysThatThePortIsInUseBeforeItTouchesADatabase() throws IOException, InterruptedException {
    directory = TestDirectories.create("node");
    try (ServerSocket taken = new ServerSocket(0)) {
      String address = "127.0.0.1:" + taken.getLocalPort();

      NodeProcess node = run("--listen=" + address);

      assertThat(node.awaitEnd()).isEqualTo(1);
      assertThat(lastLine(node))
          .isEqualTo(
              "querator: cannot listen on %s: another process listens there; stop it, or choose another port with --listen"
                  .formatted(address));
      assertThat(directory.resolve("data")).doesNotExist();
    }
  }

  @Test
  @Tag("long")
  void saysThatAnotherNodeUsesItsFolder() throws IOException, InterruptedException {
    NodeProcess first = start().awaitReady();

    NodeProcess second = start();

    assertThat(second.awaitEnd()).isEqualTo(1);
    assertThat(lastLine(second)).startsWith("querator: ").contains("in use by process");
    assertThat(first.get("/health").statusCode()).isEqualTo(200);
    assertThat(first.signal("TERM").awaitEnd()).isZero();
  }

  @Test
  void saysWhatIsWrongWithItsSettings() throws IOException, InterruptedException {
    directory = TestDirectories.create("node");
    Files.writeString(directory.resolve("querator.yaml"), "http: {prodce-body-max: 1MB}\n");

    NodeProcess node = start("--log-level=loud");

    assertThat(node.awaitEnd()).isEqualTo(2);
    assertThat(node.output().lines())
        .containsExactly(
            "querator: querator.yaml:1:8: unknown key 'http.prodce-body-max'; did you mean 'http.produce-body-max'?",
            "querator: flag --log-level: log.level: must be one of error, warn, info, debug, trace, not 'loud'");
  }

  @Test
  @Tag("long")
  void waitsForADatabaseThatIsNotThere() throws IOException, InterruptedException {
    directory = TestDirectories.create("node");

    NodeProcess node = start("--storage=postgres://127.0.0.1:" + TestPorts.reserve() + "/queues");

    node.awaitOutput("storage cannot be reached, retrying");
    assertThat(node.get("/health/live").statusCode()).isEqualTo(200);
    assertThat(node.get("/health/ready").statusCode()).isEqualTo(503);
    assertThat(node.get("/health").statusCode()).isEqualTo(503);
    HttpResponse<String> refused = node.post("/v1/queue.produce", produce());
    assertThat(refused.statusCode()).isEqualTo(454);
    assertThat(refused.body()).contains("\"outcome\":\"not-executed\"");
    assertThat(node.signal("TERM").awaitEnd()).isZero();
  }

  @Test
  @Tag("long")
  void givesUpADatabaseThatIsNotThereInTime() throws IOException, InterruptedException {
    directory = TestDirectories.create("node");
    String storage = "--storage=postgres://me:s3cret@127.0.0.1:" + TestPorts.reserve() + "/queues";

    NodeProcess node = start(storage, "--start-timeout=1s");

    assertThat(node.awaitEnd()).isEqualTo(1);
    assertThat(lastLine(node))
        .startsWith("querator: storage default: cannot ")
        .endsWith("gave up after 1 s");
    assertThat(node.output()).doesNotContain("s3cret");
    assertThat(directory.resolve("data")).doesNotExist();
  }

  @Test
  @Tag("long")
  void stopsWhileItStarts() throws IOException, InterruptedException {
    directory = TestDirectories.create("node");
    NodeProcess waiting =
        start("--storage=postgres://127.0.0.1:" + TestPorts.reserve() + "/queues");
    waiting.awaitOutput("cannot be reached, retrying");
    NodeProcess creating = start();
    creating.awaitOutput("embedded database: ");

    assertThat(waiting.signal("TERM").awaitEnd()).isZero();
    assertThat(creating.signal("TERM").awaitEnd()).isZero();

    assertThat(database()).isEmpty();
    NodeProcess again = start().awaitReady();
    assertThat(again.signal("TERM").awaitEnd()).isZero();
  }

  @Test
  @Tag("long")
  void endsAtOnceWhenItIsAskedTwice() throws IOException, InterruptedException {
    NodeProcess node = start().awaitReady();
    try (Socket slow = new Socket("127.0.0.1", node.port())) {
      slow.getOutputStream()
          .write(
              "POST /v1/queue.produce HTTP/1.1\r\nHost: h\r\nContent-Length: 9\r\n\r\n{"
                  .getBytes(StandardCharsets.US_ASCII));
      await().until(() -> metrics(node).get("http_calls_in_flight"), equalTo(1.0));

      node.signal("INT").awaitOutput("stopping, Ctrl-C to end at once");

      assertThat(node.signal("INT").awaitEnd()).isEqualTo(130);
    }
  }

  @Test
  void answersWhatIsUnderWayBeforeItStops() throws IOException, InterruptedException {
    NodeProcess node = start().awaitReady();
    assertThat(node.post("/v1/queues.create", create()).statusCode()).isEqualTo(200);
    List<HttpResponse<String>> answers = new ArrayList<>();
    Thread waiter =
        Thread.ofVirtual()
            .start(() -> {
              try {
                answers.add(node.post("/v1/queue.lease", lease("1m")));
              } catch (IOException | InterruptedException e) {
                throw new IllegalStateException(e);
              }
            });
    await()
        .until(
            () -> metrics(node).get("queue_lease_waiters{queue=\"" + queue + "\"}"), equalTo(1.0));

    assertThat(node.signal("TERM").awaitEnd()).isZero();

    waiter.join();
    assertThat(answers)
        .singleElement()
        .satisfies(answer -> assertThat(answer.statusCode()).isEqualTo(453));
    assertThat(answers.getFirst().body()).contains("is shutting down");
  }

  @Test
  @Tag("long")
  void logsJsonThroughout() throws IOException, InterruptedException {
    NodeProcess node = start("--log-format=json");
    node.awaitOutput("\"message\":\"ready\"");
    assertThat(node.signal("TERM").awaitEnd()).isZero();

    for (String line : node.output().lines().toList()) {
      assertThat(new ObjectMapper().readTree(line).get("time").textValue()).endsWith("Z");
    }
  }

  @Test
  void checksSettingsWithoutStarting() throws IOException, InterruptedException {
    NodeProcess node = start("--check-config", "--storage=postgres://me:s3cret@h/d");

    assertThat(node.awaitEnd()).isZero();
    assertThat(node.output()).contains("url: postgres://me:********@h/d").doesNotContain("s3cret");
  }

  @Test
  @Tag("long")
  void warnsEverywhereAboutASecretThatIsAPlaceholder() throws IOException, InterruptedException {
    Path file =
        Files.writeString(
            directory.resolve("placeholder.yaml"), "cluster.secret: ${CLUSTER_SECRET}");
    String warning = "placeholder.yaml:1:17: cluster.secret has a placeholder like ${NAME}";

    assertThat(run("--config=" + file, "--check-config").output()).contains(warning);
    NodeProcess node = start("--config=" + file, "--storage=memory").awaitReady();

    assertThat(node.output()).contains(warning).doesNotContain("CLUSTER_SECRET");
    assertThat(run("doctor", "--url=" + node.uri(), "-o", "json").output())
        .contains("setting_placeholder", warning);
  }

  @Test
  void knowsItsSubCommands() throws IOException, InterruptedException {
    assertThat(run("server", "--version").output()).startsWith("querator ");
    assertThat(run("--help").output()).contains("usage: querator [command] [flags]", "server ");

    NodeProcess unknown = run("serve");

    assertThat(unknown.awaitEnd()).isEqualTo(2);
    assertThat(unknown.output())
        .isEqualTo("querator: there is no sub-command 'serve'; see querator --help");
  }

  /// Something that ends a node.
  private interface End {
    void end(NodeProcess node) throws IOException, InterruptedException;
  }

  private void produceAnd(End end) throws IOException, InterruptedException {
    NodeProcess node = start().awaitReady();
    assertThat(node.post("/v1/queues.create", create()).statusCode()).isEqualTo(200);
    assertThat(node.post("/v1/queue.produce", produce()).statusCode()).isEqualTo(200);
    end.end(node);
  }

  private NodeProcess leaseAfterRestart() throws IOException, InterruptedException {
    NodeProcess node = start().awaitReady();
    HttpResponse<String> answer = node.post("/v1/queue.lease", lease("1m"));
    JsonNode items = new ObjectMapper().readTree(answer.body()).get("items");
    assertThat(items).as(answer.body()).hasSize(1);
    assertThat(items.get(0).get("reference").textValue()).isEqualTo("user-123");
    return node;
  }

  private String create() {
    return """
    {"queue_name": "%s","lease_timeout": "1m","expire_timeout": "24h","max_attempts": 10,"requested_partitions": 1}\
    """
        .formatted(queue);
  }

  private String produce() {
    return """
    {"queue_name": "%s","items": [{"kind": "welcome-email","reference": "user-123","utf8": "{\\"email\\": \\"user@example.com\\"}"}]}\
    """
        .formatted(queue);
  }

  private String lease(String timeout) {
    return """
    {"queue_name": "%s", "client_id": "me", "batch_size": 10, "request_timeout": "%s"}\
    """
        .formatted(queue, timeout);
  }

  private NodeProcess run(String... arguments) throws IOException, InterruptedException {
    NodeProcess process = NodeProcess.run(directory, List.of(), Map.of(), List.of(arguments));
    nodes.add(process);
    process.awaitEnd();
    return process;
  }

  private NodeProcess start(String... flags) throws IOException {
    NodeProcess node = NodeProcess.start(directory, flags);
    nodes.add(node);
    return node;
  }

  private Optional<ProcessHandle> database() throws IOException {
    return NodeProcess.database(directory.resolve("data"));
  }

  private static Map<String, Double> metrics(NodeProcess node)
      throws IOException, InterruptedException {
    return Exposition.parse(node.get("/metrics").body().getBytes(StandardCharsets.UTF_8)).samples();
  }

  private static String lastLine(NodeProcess node) {
    return node.output().lines().reduce((_, last) -> last).orElse("");
  }

  @Test
  void reportsAnUnusableKeyFileWithoutAStackTrace(@TempDir Path folder) throws Exception {
    Path keys = Files.write(folder.resolve("keys"), new byte[] {'a', (byte) 0xe4, 'b'});

    try (NodeProcess refused = NodeProcess.start(folder, "--access-admin-key-file=" + keys)) {
      assertThat(refused.awaitEnd()).isEqualTo(1);
      assertThat(refused.output())
          .contains("querator: cannot use access.admin-key-file", "is not text in UTF-8")
          .doesNotContain("Exception");
    }
  }
}
