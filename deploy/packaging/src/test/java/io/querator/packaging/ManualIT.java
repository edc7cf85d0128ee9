package io.querator.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs the examples of each page against a new node, and checks the output that the page shows.
@Order(1) // This class starts first, because it takes as long as all other classes together.
final class ManualIT {
  static final String LAUNCHER =
      """
      #!/bin/sh
      . "$ROOT/bin/run-java"
      run_java "$JAVA_HOME" "$ROOT/node/target/querator.jar" querator "$@"
      """;

  private static final String COMMANDS_PAGE = "docs/reference/cli.md";

  /// Its scripts call `querator` from within a job, which must also work with API keys.
  private static final String SHELL_PAGE = "docs/guides/shell.md";

  /// `doctor` reads the ownership table, which lists a new partition as served only after a further
  /// Raft commit.
  private static final String ALL_PARTITIONS_SERVED =
      """
      curl -fs "$QUERATOR_URL/cluster" | jq -n -e 'input.partitions | all(.state == "serving")'\
      """;

  @TempDir private Path directory;

  static List<String> pages() throws IOException {
    return Claim.pages(ManualIT.class).stream()
        .filter(page -> !page.equals(COMMANDS_PAGE))
        .toList();
  }

  @ParameterizedTest
  @MethodSource("pages")
  void theExamplesWorkAsShown(String page) throws IOException {
    try (Walkthrough reader = new Walkthrough(ManualIT.class, page, directory)) {
      if (page.equals(SHELL_PAGE)) {
        requireAKey(reader.shell());
      }
      reader.startNode();
      if (page.startsWith("docs/operations/")) {
        reader.shell().run("querator queues create email-queue");
        reader.shell().repeat(ALL_PARTITIONS_SERVED);
      }
      reader.typeRest();
    }
  }

  @Test
  void theExamplesOfTheCommandLineWorkAsShown() throws IOException {
    List<String> authorizations = new CopyOnWriteArrayList<>();
    HttpServer hook = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    hook.createContext(
        "/hook",
        exchange -> {
          try (exchange) {
            authorizations.add(exchange.getRequestHeaders().getFirst("Authorization"));
            exchange.sendResponseHeaders(204, -1);
          }
        });
    hook.start();
    try (Walkthrough reader = new Walkthrough(ManualIT.class, COMMANDS_PAGE, directory)) {
      requireAKey(reader.shell());
      reader
          .startNode()
          .replace("localhost:3000", "127.0.0.1:" + hook.getAddress().getPort())
          .replace("https://queue.example.com", "http://" + reader.address());

      reader.typeThrough("querator forward");
      reader.shell().eventually(() -> assertThat(authorizations).contains("Bearer secret"));
      reader.stopServers();
      reader.typeRest();
    } finally {
      hook.stop(0);
    }
  }

  private static void requireAKey(Shell shell) {
    shell.run(
        "echo " + Release.ADMIN_KEY + " >prod.key",
        "export QUERATOR_API_KEY=$(cat prod.key) QUERATOR_ACCESS_ADMIN_KEY=$(cat prod.key)");
  }
}
