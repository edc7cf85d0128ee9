package io.querator.node.contract.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.querator.client.Call;
import io.querator.client.ClientSettings;
import io.querator.client.QueratorClient;
import io.querator.client.message.APIKeyCreateRequest;
import io.querator.client.message.APIKeyCreateResponse;
import io.querator.client.message.APIKeysDeleteRequest;
import io.querator.client.message.APIKeysListRequest;
import io.querator.client.message.QueuesListRequest;
import io.querator.client.message.QueuesOverviewRequest;
import io.querator.client.message.Schedule;
import io.querator.client.message.SchedulesListRequest;
import io.querator.node.NodeProcess;
import io.querator.node.contract.Answer;
import io.querator.node.contract.ApiClient;
import io.querator.node.contract.TestCluster;
import io.querator.node.contract.TestQueue;
import io.querator.node.contract.TestServer;
import io.querator.storage.Async;
import io.querator.storage.CutProxy;
import io.querator.storage.CutProxy.Fault;
import io.querator.storage.TestDirectories;
import io.querator.storage.TestPorts;
import io.querator.storage.TestPostgres;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A node that requires API keys: how the first key is created, and what is served without a key.
class KeysIT {
  private static final String ADMIN = "qtr-admin-" + "0123456789".repeat(5);

  private static QueratorClient client(TestServer server, String key) {
    return new QueratorClient(ClientSettings.builder(List.of(server.uri())).apiKey(key).build());
  }

  /// The first version of the program that may open the database.
  private static int oldestReader(TestServer server) throws SQLException {
    return number(server.database(), "SELECT MAX(oldest_reader) FROM querator.schema_version");
  }

  private static int number(TestPostgres.Database database, String query) throws SQLException {
    try (Connection connection = database.connect();
        Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(query)) {
      row.next();
      return row.getInt(1);
    }
  }

  /// As a node leaves the database that is killed right after it has stored the first key.
  private static void reopenToOlderPrograms(TestServer server) throws SQLException {
    try (Connection connection = server.database().connect();
        Statement statement = connection.createStatement()) {
      statement.execute("UPDATE querator.schema_version SET oldest_reader = 1");
    }
  }

  @Test
  void hidesSecretHeadersAndDeadLettersFromAKeyThatMayOnlyLookAtOneQueue() {
    try (TestServer server = TestServer.start("--access-mode=keys")) {
      TestQueue dead = server.queue();
      TestQueue queue = server.queue(info -> info.setDeadQueue(dead.name()));
      Map<String, String> headers =
          Map.of("push-url", "https://hooks.example/hush", "push-header-x", "hush", "region", "eu");
      Schedule.Builder schedule =
          Schedule.newBuilder().setQueueName(queue.name()).setName("hook").setCron("@yearly");
      schedule.getItemBuilder().putAllHeaders(headers);
      server.api().ok(Call.SCHEDULES_PUT, schedule);
      var list = SchedulesListRequest.newBuilder().setQueueName(queue.name());
      var key =
          APIKeyCreateRequest.newBuilder().addPermissions("queue.stats").addQueues(queue.name());

      try (QueratorClient viewer =
          client(server, server.api().ok(Call.APIKEYS_CREATE, key).getKey())) {
        Schedule shown = viewer.schedules(list.build()).getItems(0);
        assertThat(shown.getItem().getHeadersMap())
            .isEqualTo(Map.of("push-url", "...", "push-header-x", "...", "region", "eu"));
        assertThat(server.api().refused(Call.SCHEDULES_PUT, shown).getMessage())
            .contains("needs their real values");
        assertThat(
                viewer
                    .overview(QueuesOverviewRequest.getDefaultInstance())
                    .getAll()
                    .getDeadHidden())
            .isTrue();
      }
      assertThat(server.api().ok(Call.SCHEDULES_LIST, list).getItems(0).getItem().getHeadersMap())
          .isEqualTo(headers);
      assertThat(
              server
                  .api()
                  .ok(Call.QUEUES_OVERVIEW, QueuesOverviewRequest.newBuilder())
                  .getAll()
                  .getDeadHidden())
          .isFalse();
    }
  }

  @Test
  void createsTheFirstKeyOnce() throws IOException, SQLException {
    try (TestServer server = TestServer.start("--access-mode=keys")) {
      Path file = server.folder().resolve("admin-key");
      String key = Files.readString(file).strip();
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
          .isEqualTo("rw-------");
      assertThat(oldestReader(server)).as("programs that know no keys").isGreaterThan(2);

      reopenToOlderPrograms(server);
      server.restart();
      assertThat(oldestReader(server)).isGreaterThan(2);
      try (QueratorClient client = client(server, key)) {
        String id = client.keys(APIKeysListRequest.getDefaultInstance()).getItems(0).getId();
        client.deleteKey(APIKeysDeleteRequest.newBuilder().setId(id).setForce(true).build());
      }
      Files.delete(file);
      server.restart();

      assertThat(file).doesNotExist();
      Answer refused = with(server, key, "/v1/access.me");
      assertThat(refused.status()).isEqualTo(401);
      assertThat(refused.header("WWW-Authenticate")).isEqualTo("Bearer");
    }
  }

  /// Before the database has the key, and after it has, but before the node knows.
  @Test
  @Tag("long")
  void createsOneFirstKeyEvenIfTheNodeIsKilledMeanwhile() throws IOException, InterruptedException {
    TestPostgres.Database database = TestPostgres.database();
    Path directory = TestDirectories.create("first-key");
    Path file = directory.resolve("data/admin-key");
    Set<String> written = new HashSet<>();
    try (CutProxy proxy = CutProxy.before(database.jdbcUrl())) {
      List<String> storage =
          TestServer.storage(
              0, proxy.through(database.jdbcUrl()), database.user(), database.password());
      String[] flags =
          Stream.concat(storage.stream(), Stream.of("--access-mode=keys")).toArray(String[]::new);
      for (Fault fault : List.of(Fault.SWALLOW_REQUEST, Fault.HOLD_ANSWER)) {
        proxy.arm(fault, "(revision, kind, id, record, changed_at)");
        try (NodeProcess node = NodeProcess.start(directory, flags)) {
          node.awaitOutput("Node: listening");
          proxy.awaitSeen();
          if (fault == Fault.HOLD_ANSWER) {
            await().until(() -> number(database, "SELECT COUNT(*) FROM querator.access") > 0);
          }
          node.signal("KILL").awaitEnd();
          assertThat(node.output()).doesNotContain("Node: ready");
        }
        written.add(Files.readString(file).strip());
      }

      try (NodeProcess node = NodeProcess.start(directory, flags).awaitReady();
          ApiClient api = new ApiClient(node::uri, () -> "Bearer " + written.iterator().next())) {
        assertThat(written).containsExactly(Files.readString(file).strip());
        assertThat(Files.getPosixFilePermissions(file))
            .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(api.ok(Call.APIKEYS_LIST, APIKeysListRequest.newBuilder()).getItemsList())
            .hasSize(1);
      }
    }
  }

  @Test
  void createsOneFirstKeyForNodesThatStartConcurrently() throws IOException {
    TestPostgres.Database database = TestPostgres.database();
    List<String> names = List.of("a", "b", "c");
    String seeds =
        names.stream()
            .map(name -> name + "=127.0.0.1:" + TestPorts.reserve())
            .collect(Collectors.joining(","));
    List<CompletableFuture<TestServer>> starting =
        names.stream()
            .map(name ->
                Async.supply(() ->
                    TestServer.on(
                        database,
                        "--access-mode=keys",
                        "--name=" + name,
                        "--cluster-seeds=" + seeds,
                        "--cluster-secret=" + TestCluster.SECRET)))
            .toList();
    List<TestServer> servers = starting.stream().map(CompletableFuture::join).toList();
    try {
      List<Path> files =
          servers.stream()
              .map(server -> server.folder().resolve("admin-key"))
              .filter(Files::exists)
              .toList();
      assertThat(files).hasSize(1);
      String key = Files.readString(files.getFirst()).strip();
      for (TestServer server : servers) {
        try (QueratorClient client = client(server, key)) {
          assertThat(client.keys(APIKeysListRequest.getDefaultInstance()).getItemsList())
              .hasSize(1);
        }
      }
    } finally {
      servers.forEach(TestServer::close);
    }
  }

  @Test
  void acceptsAnAdminKeyFromAConfiguredFile() throws IOException {
    Path file = Files.createTempFile("querator-admin-keys", "");
    try {
      Files.writeString(file, ADMIN + "\n");
      try (TestServer server = TestServer.start("--access-admin-key-file=" + file);
          QueratorClient client = client(server, ADMIN)) {
        String made =
            client
                .createKey(APIKeyCreateRequest.newBuilder().addPermissions("queue.list").build())
                .getKey();

        assertThat(server.folder().resolve("admin-key")).doesNotExist();
        try (QueratorClient limited = client(server, made)) {
          assertThat(limited.listQueues(QueuesListRequest.getDefaultInstance()).getItemsList())
              .isEmpty();
        }

        String next = ADMIN + "next";
        Files.writeString(file, next, StandardOpenOption.APPEND);
        await()
            .until(() -> {
              assertThat(with(server, ADMIN, "/v1/users.list").status()).isEqualTo(200);
              return with(server, next, "/v1/users.list").ok();
            });
      }
    } finally {
      Files.delete(file);
    }
  }

  private static String keyFor(TestServer server, String permission) {
    return server
        .api()
        .json(
            "/v1/apikeys.create",
            "{'permissions':['" + permission + "']}",
            "Authorization",
            "Bearer " + ADMIN)
        .as(APIKeyCreateResponse.getDefaultInstance())
        .getKey();
  }

  private static Answer with(TestServer server, String key, String path) {
    return server.api().json(path, "{}", "Authorization", "Bearer " + key);
  }

  @ParameterizedTest
  @CsvSource({"false, 403", "true, 200"})
  void letsAScopedKeyIntoTheSystemNamespaceOnlyIfConfigured(boolean on, int status) {
    try (TestServer server =
        TestServer.start(
            "--access-admin-key=" + ADMIN, "--access-scoped-keys-reach-system=" + on)) {
      ApiClient api = server.api();
      String[] admin = {"Authorization", "Bearer " + ADMIN};
      assertThat(api.json("/v1/namespaces.create", "{'name':'shop'}", admin).ok()).isTrue();
      for (String empty :
          List.of(
              "{'permissions':['*'],'queues':[]}",
              "{'permissions':['*'],'namespace_scope':''}",
              "{'permissions':['*'],'expires_in':''}",
              "{'permissions':[],'user_id':'ann'}")) {
        assertThat(api.json("/v1/apikeys.create", empty, admin).text())
            .contains("would select everything");
      }
      String scoped =
          api.json("/v1/apikeys.create", "{'namespace_scope':'shop','permissions':['*']}", admin)
              .as(APIKeyCreateResponse.getDefaultInstance())
              .getKey();

      assertThat(with(server, scoped, "/v1/users.list").status()).isEqualTo(status);
    }
  }

  @Test
  void healthIsPublicButClusterMetricsAndBacklogNeedPermissions() throws IOException {
    String metricsKey = "qtr-metrics-" + "0123456789abcdef".repeat(4);
    try (TestServer server =
        TestServer.start("--access-admin-key=" + ADMIN, "--access-metrics-key=" + metricsKey)) {
      ApiClient api = server.api();
      String[] scraper = {"Authorization", "Bearer " + metricsKey};
      assertThat(api.get("/metrics", scraper).status()).isEqualTo(200);
      assertThat(api.get("/cluster", scraper).status()).isEqualTo(401);
      assertThat(api.json("/v1/queues.list", "{}", scraper).status()).isEqualTo(401);
      for (String page :
          List.of("/health", "/health/live", "/health/ready", "/openapi.yaml", "/")) {
        assertThat(api.get(page).status()).as(page).isEqualTo(200);
      }
      Map<String, String> pages =
          Map.of(
              "/cluster", "system.health",
              "/metrics", "system.metrics",
              "/v1/backlog/nothing", "queue.backlog");
      assertThat(
              api.get(
                      "/v1/backlog/nothing",
                      "Authorization",
                      "Bearer " + keyFor(server, "queue.stats"))
                  .status())
          .isNotEqualTo(403);
      for (String page : pages.keySet()) {
        for (String permission : pages.values()) {
          assertThat(
                  api.get(page, "Authorization", "Bearer " + keyFor(server, permission)).status())
              .as("%s with %s", page, permission)
              .matches(status -> (status == 403) != permission.equals(pages.get(page)));
        }
        Answer refused = api.get(page);
        assertThat(refused.status()).as(page).isEqualTo(403);
        assertThat(new ObjectMapper().readTree(refused.body()).path("message").asText())
            .isEqualTo("access denied");
        assertThat(api.get(page, "Authorization", "Bearer " + ADMIN).status())
            .as(page)
            .isNotEqualTo(403);
        assertThat(api.get(page, "Authorization", "nothing").status()).as(page).isEqualTo(401);
      }
      assertThat(api.get("/metrics", "Authorization", "Bearer " + ADMIN).text())
          .contains(
              "access_refusals_total{enforced=\"true\",reason=\"permission\"} 9.0",
              "access_refusals_total{enforced=\"true\",reason=\"format\"} 3.0",
              "access_revision 11.0",
              "access_records 10.0")
          .doesNotContain(ADMIN);
    }
  }
}
