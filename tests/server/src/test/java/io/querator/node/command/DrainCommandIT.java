package io.querator.node.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.node.contract.TestServer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DrainCommandIT {
  @Test
  void healthFailsWhileTheOnlyNodeIsDrained(@TempDir Path home) {
    try (TestServer server = TestServer.start("--name=only")) {
      User user = User.of(server.uri(), home);

      assertThat(user.run("cluster drain only").err()).contains("last active node", "use force");
      assertThat(server.api().get("/health").status()).isEqualTo(200);

      String note = user.ok("cluster drain --force only").err();

      assertThat(note).contains("no other node is active", "querator cluster undrain only");
      await().atMost(User.PATIENCE).until(() -> server.api().get("/health").status() == 503);
      assertThat(user.run("doctor").out()).contains("all nodes are drained");

      user.ok("cluster undrain only");
      await().atMost(User.PATIENCE).until(() -> server.api().get("/health").status() == 200);
    }
  }
}
