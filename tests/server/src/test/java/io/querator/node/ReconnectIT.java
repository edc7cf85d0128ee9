package io.querator.node;

import static org.assertj.core.api.Assertions.assertThatNoException;

import io.querator.storage.TestPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// How a node's process finds its database again.
final class ReconnectIT {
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
}
