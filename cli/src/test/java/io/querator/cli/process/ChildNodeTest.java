package io.querator.cli.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Starts and stops shell scripts that stand in for nodes.
@Tag("slow")
final class ChildNodeTest {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  @Test
  void waitsLongerThanItsPatienceWhileTheNodePrints(@TempDir Path directory)
      throws IOException, InterruptedException {
    ChildNode node =
        start(
            directory,
            """
            for i in $(seq 40); do echo starting; sleep 0.1; done
            echo '{"message": "ready", "port": 7}'
            """);

    node.awaitReady(Duration.ofSeconds(3));

    assertThat(node.uri()).hasPort(7);
  }

  @Test
  void givesUpOnANodeThatMakesNoProgress(@TempDir Path directory)
      throws IOException, InterruptedException {
    ChildNode node = start(directory, "exec sleep 600");
    try {
      assertThatThrownBy(() -> node.awaitReady(Duration.ofMillis(100)))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("made no progress");
    } finally {
      node.kill();
    }
  }

  @Test
  void passesOnWhatANodePrintsWhileItStops(@TempDir Path directory)
      throws IOException, InterruptedException {
    CompletableFuture<String> lastLine = new CompletableFuture<>();
    ChildNode node =
        start(
            directory,
            """
            trap 'sleep 0.2; echo stopped; exit' TERM
            echo '{"message": "ready", "port": 7}'
            while sleep 0.1; do :; done
            """,
            line -> {
              if (!line.contains("ready")) {
                lastLine.complete(line);
              }
            });
    node.awaitReady(PATIENCE);

    node.stop(PATIENCE);

    assertThat(lastLine).succeedsWithin(PATIENCE).isEqualTo("stopped");
  }

  private static ChildNode start(Path directory, String script) throws IOException {
    return start(directory, script, _ -> {});
  }

  private static ChildNode start(Path directory, String script, Consumer<String> log)
      throws IOException {
    return ChildNode.start(
        directory, List.of("sh", "-c", script), List.of("unused"), List.of(), Map.of(), log);
  }
}
