package io.querator.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.querator.storage.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a new user types into a shell, with nothing set up: commands find the node and its key.
@Tag("long")
final class FirstMinuteIT {
  @TempDir private static Path home;
  private static NodeProcess node;

  @BeforeAll
  static void startNode() throws IOException {
    TestShell.writeLauncher(home);
    node =
        NodeProcess.start(
                Files.createDirectory(home.resolve("elsewhere")),
                List.of(),
                Map.of(
                    "XDG_CONFIG_HOME",
                    home + "/config",
                    "JDK_JAVA_OPTIONS",
                    "-Dquerator.command=./querator"),
                "--storage=memory",
                "--access-mode=keys",
                "--listen=127.0.0.1:" + TestPorts.reserve())
            .awaitOutput("./querator work");
    assertThat(home.resolve("config/querator/local.properties")).exists();
  }

  @AfterAll
  static void stopNode() throws IOException, InterruptedException {
    try (NodeProcess running = node) {
      assertThat(running.signal("TERM").awaitEnd()).isZero();
    }
    assertThat(home.resolve("config/querator/local.properties")).doesNotExist();
  }

  /// @return its stdout
  private static String type(String script) throws IOException, InterruptedException {
    return TestShell.type(home, script);
  }

  private static String commands(String text) {
    return text.lines()
        .map(String::strip)
        .filter(line -> line.matches("(seq .*)?\\./querator .*"))
        .collect(Collectors.joining("\n"));
  }

  @Test
  void theCommandsOfTheWelcomeWork() throws IOException, InterruptedException {
    String commands = commands(node.output().substring(node.output().indexOf("The dashboard:")));

    assertThat(commands).hasLineCount(3).doesNotContain("--url");
    assertThat(type(commands)).isEqualTo("Hello, Ann!\nHello, Bob!\n");
  }

  @Test
  void theTourOfTheReadmeWorks() throws IOException, InterruptedException {
    String readme = Files.readString(Path.of("../../README.md")).replace("\n$ ", "\n");

    String printed =
        type(
            commands(
                readme.substring(
                    readme.indexOf("## A short tour"), readme.indexOf("If the program fails"))));

    assertThat(printed).contains("sent {\"to\": \"ann\"}", "sent {\"to\": \"bob\"}", "WAITING");
  }

  @Test
  void aSignalToWorkerAndProgramCostsNoAttempt() throws IOException, InterruptedException {
    String printed =
        type(
            """
            ./querator queues create signalled
            ./querator produce signalled a
            ./querator work signalled -- sh -c 'kill $PPID $$'
            ./querator items signalled | cut -f 2,3
            """);

    assertThat(printed).isEqualTo("waiting\t0\n");
  }

  @Test
  void aReaderThatHasEnoughCostsNoAttempt() throws IOException, InterruptedException {
    String printed =
        type(
            """
            ./querator queues create piped
            ./querator produce piped a b
            ./querator work piped -- yes | head -n 1
            echo "${PIPESTATUS[0]}"
            ./querator work piped -- sh -c 'trap "" PIPE; while echo n; do :; done; exit 1' | head -n 1
            echo "${PIPESTATUS[0]}"
            ./querator items piped | cut -f 2,3
            """);

    assertThat(printed).isEqualTo("y\n141\nn\n141\nwaiting\t0\nwaiting\t0\n");
  }

  @Test
  void topLeavesTheTerminalAsItWas() throws IOException, InterruptedException {
    assumeTrue(
        type("script --version || true").contains("util-linux"),
        "there is no script to make a terminal");

    type(
        """
        see() { until grep -qs "$1" screen; do sleep 0.1; done; }
        { see 'by notice'; printf s; see 'by name'; printf q; see ended; } |
          script -qfec 'stty -g >before; ./querator top; stty -g >after; echo ended' /dev/null >screen
        cmp before after
        """);

    assertThat(Files.readString(home.resolve("screen")))
        .containsSubsequence("\033[?1049h", "WAITING", "\033[?1049l");
  }

  /// Setting that class up takes a tenth of a command's time.
  @Test
  void aCommandDoesWithoutBigDecimal() throws IOException, InterruptedException {
    type(
        """
        ./querator queues create quick
        JAVA_TOOL_OPTIONS=-Xlog:class+init:file=classes ./querator produce quick a
        """);

    assertThat(home.resolve("classes"))
        .content()
        .contains("Initializing 'io/querator/client/Limits'")
        .doesNotContain("Initializing 'java/math/BigDecimal'");
  }

  @Test
  void bashCompletesOptions() throws IOException, InterruptedException {
    String printed =
        type(
            """
            ./querator completion >completion
            set +e
            . ./completion
            COMP_WORDS=(querator queues create --lease) COMP_CWORD=3 COMP_LINE='querator queues create --lease'
            _complete_querator
            echo "${COMPREPLY[@]}"
            """);

    assertThat(printed).isEqualTo("--lease-timeout\n");
  }
}
