package io.querator.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.awaitility.Awaitility.await;

import io.querator.node.recorded.TextDatabase;
import io.querator.storage.CutProxy;
import io.querator.storage.TestPorts;
import io.querator.storage.TestPostgres;
import io.querator.storage.TestPostgresServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// How a node's process finds its database again.
final class ReconnectIT {
  private static final String QUEUE = "{\"queue_name\": \"mail\"}";
  private static final String ITEM =
      "{\"queue_name\": \"mail\", \"request_timeout\": \"2s\", \"items\": [{\"utf8\": \"a\"}]}";
  private static final Duration LONGER_THAN_THE_CACHE = Duration.ofSeconds(4);

  @TempDir private Path directory;

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "needs a second loopback address")
  void followsANewAddressBeforeJavasDefaultCacheWouldExpire() throws IOException {
    int port = TestPorts.reserve();
    Path hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.2 database.test\n");
    try (ServerSocket before = new ServerSocket(port, 50, InetAddress.ofLiteral("127.0.0.2"));
        ServerSocket after = new ServerSocket(port, 50, InetAddress.ofLiteral("127.0.0.1"));
        NodeProcess _ =
            NodeProcess.start(
                directory,
                List.of(),
                Map.of("JAVA_TOOL_OPTIONS", "-Djdk.net.hosts.file=" + hosts),
                "--storage=postgres://app@database.test:" + port + "/app")) {
      before.setSoTimeout(120_000);
      before.accept().close();

      Files.writeString(hosts, "127.0.0.1 database.test\n");
      before.close();

      after.setSoTimeout(20_000);
      assertThatNoException().isThrownBy(() -> after.accept().close());
    }
  }

  /// The server behind a deleted name may be an old primary that has been replaced.
  @ParameterizedTest
  @EnumSource
  @Tag("long")
  void keepsItsConnectionsButOpensNoneWhileTheNameDoesNotResolve(TextDatabase.Kind kind)
      throws IOException {
    Path hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.1 database.test\n");
    List<String> flags = new ArrayList<>(kind.fresh().flags());
    String url = flags.stream().filter(flag -> flag.contains("://")).findFirst().orElseThrow();
    try (CutProxy proxy = CutProxy.before(url)) {
      flags.set(flags.indexOf(url), proxy.through(url).replace("127.0.0.1", "database.test"));
      try (NodeProcess node =
          NodeProcess.start(
              directory,
              List.of(),
              Map.of("JAVA_TOOL_OPTIONS", "-Djdk.net.hosts.file=" + hosts),
              flags.toArray(String[]::new))) {
        node.awaitReady();

        awaitAcknowledged(node, "/v1/queues.put", QUEUE);
        awaitAcknowledged(node, "/v1/queue.produce", ITEM);

        Files.writeString(hosts, "");
        await()
            .atMost(Duration.ofMinutes(1))
            .during(LONGER_THAN_THE_CACHE)
            .until(() -> node.post("/v1/queue.produce", ITEM).statusCode() == 200);

        proxy.cutAll();
        proxy.restore();
        await()
            .atMost(Duration.ofMinutes(1))
            .during(LONGER_THAN_THE_CACHE)
            .failFast(() -> node.post("/v1/queue.produce", ITEM).statusCode() == 200)
            .until(() -> node.get("/health").statusCode() == 503);

        Files.writeString(hosts, "127.0.0.1 database.test\n");
        awaitAcknowledged(node, "/v1/queue.produce", ITEM);
      }
    }
  }

  @Test
  @Tag("long")
  void givesNoAdviceAboutPoolsAfterARestart() throws IOException {
    try (TestPostgresServer postgres = TestPostgres.ownServer();
        NodeProcess node =
            NodeProcess.start(
                directory,
                "--storage=" + postgres.database().jdbcUrl(),
                "--storages-0-user=" + postgres.database().user(),
                "--storages-0-password=" + postgres.database().password())) {
      node.awaitReady();

      postgres.stop();
      node.awaitOutput("the storage cannot be used");
      postgres.start();
      node.awaitOutput("the storage can be used again");
      awaitAcknowledged(node, "/v1/queues.put", QUEUE);

      assertThat(node.output()).doesNotContain("maxLifetime");
    }
  }

  private static void awaitAcknowledged(NodeProcess node, String path, String request) {
    await().atMost(Duration.ofMinutes(1)).until(() -> node.post(path, request).statusCode() == 200);
  }
}
