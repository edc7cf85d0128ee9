package io.querator.packaging;

import io.querator.storage.TestPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs the printed Docker and Docker Compose commands. Containers, volumes and images get unique
/// names, so that the test cannot touch those of the developer.
@Tag("packages")
@ResourceLock("packages")
final class DockerPagesIT {
  private final String name = "querator-test-" + UUID.randomUUID();

  @TempDir private Path directory;

  @Test
  void runsTheContainer() throws IOException {
    try (Walkthrough reader =
        new Walkthrough(DockerPagesIT.class, "docs/getting-started/install.md", directory)) {
      reader.enterClone().replace("127.0.0.1:2319:", "127.0.0.1:" + TestPorts.reserve() + ":");
      for (String word : List.of("-t", "--name", "-v", "ALL", "exec")) {
        reader.replace(word + " querator", word + " " + name);
      }
      try {
        reader.typeRest();
      } finally {
        reader
            .shell()
            .run(
                "docker rm -f %1$s; docker volume rm -f %1$s; docker rmi -f %1$s; true"
                    .formatted(name));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "README.md",
        "docs/operations/cluster.md",
        "docs/operations/backup.md",
        "docs/operations/upgrading.md"
      })
  void keepsAnItemThroughTheComposeCommands(String page) throws IOException {
    try (Walkthrough reader = new Walkthrough(DockerPagesIT.class, page, directory)) {
      Shell shell = reader.enterClone().replace("querator_postgres", name + "_postgres").shell();
      // A new directory in the clone would change the build context, and so rebuild the image.
      reader.replace("$PWD/backup", directory + "/backup");
      shell.run(
          "sed -i 's/image: querator$/image: " + name + "/' docker-compose.yml",
          "mkdir ../backup",
          "export COMPOSE_PROJECT_NAME=%s QUERATOR_PORT=%s HAPROXY_STATS_PORT=%d"
              .formatted(name, reader.address().replace("localhost:", ""), TestPorts.reserve()));
      if (!page.equals("README.md")) {
        // These pages start many nodes, each too briefly for the optimizing compiler to pay off.
        shell.run(
            "sed -i '/^x-cluster:/a\\  QUERATOR_JAVA_OPTS: -XX:TieredStopAtLevel=1' docker-compose.yml");
      }
      try {
        if (reader.peek().startsWith("docker compose up")) {
          reader.typeNext();
        } else {
          shell.run("docker compose up --build --wait");
        }
        MainJob.produce(shell);
        reader.typeRest();
        shell.run("docker compose up --wait");
        MainJob.work(shell);
      } finally {
        shell.run("docker compose down --volumes", "docker rmi -f " + name);
      }
    }
  }
}
