package io.querator.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.querator.storage.TestDirectories;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Whom a node without keys serves that listens on all addresses. It runs in a network namespace of
/// its own, which is connected to nothing, and in which clients can have any address.
@Tag("long")
class AddressesIT {
  /// Reserved for documentation (RFC 5737).
  private static final String PUBLIC = "203.0.113.7";

  private static final String PRIVATE = "10.1.2.3";
  private static final String NETWORK =
      "ip link set lo up && ip address add %s dev lo && ip address add %s dev lo"
          .formatted(PUBLIC, PRIVATE);
  private static final String CALL = "/v1/queues.list -H 'Content-Type: application/json' -d {}";

  @BeforeAll
  static void needsANetworkOfItsOwn() throws IOException {
    String said =
        shell(
            "unshare --net sh -c '%s && nsenter --net -t $$ curl -V && echo works'"
                .formatted(NETWORK));
    assumeTrue(said.endsWith("works"), "no network namespace can be made and entered: " + said);
  }

  @Test
  void servesPrivateAddressesOnlyInModePrivate() throws IOException {
    try (NodeProcess node = start(Map.of("QUERATOR_ACCESS_MODE", "private"))) {
      assertThat(node.output()).containsPattern("WARN .*private address");
      assertThat(request(node, PRIVATE, CALL)).endsWith(" 200");
      assertThat(request(node, PUBLIC, CALL + " -H 'X-Forwarded-For: " + PRIVATE + "'"))
          .contains("access denied; this node is open to private addresses only, see access.mode")
          .endsWith(" 403");
      assertThat(request(node, PUBLIC, "/metrics")).endsWith(" 403");
      assertThat(request(node, PUBLIC, "/health/live")).endsWith(" 200");
    }
  }

  @Test
  void servesEverybodyAndSaysSoInModeOpen() throws IOException {
    try (NodeProcess node = start(Map.of("QUERATOR_ACCESS_MODE", "open"))) {
      assertThat(request(node, PUBLIC, CALL)).endsWith(" 200");
      assertThat(request(node, PUBLIC, "/health")).contains("open to everybody who reaches");
    }
  }

  private static NodeProcess start(Map<String, String> environment) throws IOException {
    Path directory = TestDirectories.create("addresses");
    // a node that is killed leaves its temporary folder behind
    String temporary = "JAVA_TOOL_OPTIONS=-Djava.io.tmpdir=" + directory;
    List<String> prefix =
        List.of("unshare", "--net", "sh", "-c", NETWORK + " && exec env \"$@\"", "sh", temporary);
    return NodeProcess.start(
            directory, prefix, environment, "--listen=0.0.0.0:0", "--storage=memory")
        .awaitReady();
  }

  /// The body of the answer, and its status.
  ///
  /// @param path with further arguments of `curl`
  private static String request(NodeProcess node, String from, String path) throws IOException {
    return shell(
        "nsenter --net -t %d curl -sS -m 60 --noproxy '*' -w ' %%{http_code}' --interface %s %s%s"
            .formatted(node.pid(), from, node.uri(), path));
  }

  private static String shell(String command) throws IOException {
    Process process = new ProcessBuilder("sh", "-c", command).redirectErrorStream(true).start();
    return new String(process.getInputStream().readAllBytes(), UTF_8).strip();
  }
}
