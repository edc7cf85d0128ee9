package io.querator.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.storage.TestPorts;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The image that `docker build URL` makes.
@Tag("packages")
@ResourceLock("packages")
final class ImageIT {
  private static final String IMAGE = "querator-test";

  /// Counted for `debian:bookworm-slim` with curl, whichever copy of it the engine has.
  private static final long BASE_MEGABYTES = 92;

  @TempDir private static Path directory;
  @AutoClose private static Shell host;

  @BeforeAll
  static void buildFromAUrl() throws IOException {
    host = new Shell(directory);
    int port = TestPorts.reserve();
    String url = "git://127.0.0.1:" + port + "/querator.git";
    host.run(
        "git init -q --bare -b main querator.git",
        "git -C \"$ROOT\" push -q \"$PWD/querator.git\" HEAD:refs/heads/main",
        "git daemon --export-all --base-path=. --listen=127.0.0.1 --port=" + port + " &");
    host.repeat("git ls-remote " + url);
    host.run("docker build -t " + IMAGE + " " + url + "#main");
  }

  @Test
  void isSmall() {
    String bytes = host.run("docker run --rm --entrypoint du " + IMAGE + " -sb /opt | cut -f 1");

    assertThat(Long.parseLong(bytes) / 1_000_000 + BASE_MEGABYTES).isLessThan(250);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "--user 54321:54321"})
  void keepsItemsAsAnyUserWithAReadOnlyRoot(String user) throws IOException {
    try (Container node =
        Container.start(
            host,
            user
                + " --read-only --cap-drop ALL --network none -e QUERATOR_ACCESS_MODE=private "
                + IMAGE)) {
      node.awaitHealthy();
      try (Shell shell = node.shell()) {
        MainJob.produce(shell);
        MainJob.assertLicences(shell, "/opt/querator");
        // fails if the cache does not fit
        shell.run(
            "java -XX:AOTMode=on -XX:AOTCache=/opt/querator/querator-cli.aot -jar /opt/querator/querator.jar --version");
      }

      node.stop();
      host.run("docker start " + node.name());

      try (Shell shell = node.shell()) {
        MainJob.work(shell);
      }
    }
  }
}
