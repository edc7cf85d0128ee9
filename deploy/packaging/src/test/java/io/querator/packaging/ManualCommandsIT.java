package io.querator.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the examples of the command-line reference against a node with API keys.
@Tag("long")
final class ManualCommandsIT {
  private static final String COMMANDS_PAGE = "docs/reference/cli.md";

  @Test
  void theExamplesOfTheCommandLineWorkAsShown(@TempDir Path directory) throws IOException {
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
    try (Walkthrough reader = new Walkthrough(ManualCommandsIT.class, COMMANDS_PAGE, directory)) {
      reader
          .requireAKey()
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
}
