package io.querator.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs the packaged command.
final class SimulationIT {
  private static final int JDK = 25;

  private record Run(int status, String output) {
    String lastLine() {
      return output.lines().toList().getLast();
    }
  }

  @BeforeAll
  static void requireTheKnownJdk() {
    assumeTrue(Runtime.version().feature() == JDK, "the simulation uses internals of JDK " + JDK);
  }

  @Test
  @Tag("long")
  void replaysASeedInAnotherJvm() throws Exception {
    String options = " --seconds 10 --faults kill-leader --jobs 10 --sagas 5";

    Run first = simulate("--seed 1" + options);
    Run again = simulate("--seed 1" + options);

    assertThat(first.status).as(first.output).isZero();
    assertThat(first.lastLine()).matches("seed 1: 0 violations, .* trace [0-9a-f]{16}");
    assertThat(again.lastLine()).isEqualTo(first.lastLine());
  }

  /// In this seed's plan, a node starts an hour ahead, stores delays, and loses its partitions.
  @Test
  @Tag("long")
  void deliversItemsThatWereDelayedByAWrongClock() throws Exception {
    Run run =
        simulate(
            "--seed 2 --faults move-clock,kill-node --load 5 --workflows 0 --jobs 0 --sagas 0");

    assertThat(run.status).as(run.output).isZero();
    assertThat(Path.of("../../target/simulation/seed-2/log")).content().contains("an hour ahead");
  }

  @Test
  @Tag("long")
  void makesEveryCallOfTheOperatorWhileNodesAreKilled() throws Exception {
    Run run = simulate("--seed 1 --seconds 20 --faults kill-node --deletions 120");

    assertThat(run.status).as(run.output).isZero();
    assertThat(Path.of("../../target/simulation/seed-1/log"))
        .content()
        .contains("120 queues deleted and recreated", "each of its calls has succeeded");
  }

  @Test
  @Tag("long")
  void handsEveryDeadLetterToAWorkerWhileNodesFreezeAndLinksAreReset() throws Exception {
    Run run = simulate("--seed 2 --faults pause-mid-call,reset-mid-call --single-attempts 3000");

    assertThat(run.status).as(run.output).isZero();
    assertThat(Path.of("../../target/simulation/seed-2/log"))
        .content()
        .contains(" dead letters, 0 of them never delivered");
  }

  @Test
  void passesAHandover() throws Exception {
    passes("handover");
  }

  @ParameterizedTest
  @ValueSource(strings = {"resize", "drain", "abandon", "redrive", "schedules", "handlers"})
  @Tag("long")
  void passes(String scenario) throws Exception {
    Run run = simulate("--seed 1 --scenario " + scenario);

    assertThat(run.status).as(run.output).isZero();
  }

  @Test
  @Tag("soak")
  void findsAPlantedDefectAndPrintsHowToReplayIt() throws Exception {
    String patch = "../../chaos-tests/sabotage/drop-deletes.patch";

    Run run = simulate("--seed 1 --seeds 10 --parallel 1 --scenario resize --patch " + patch);

    assertThat(run.status).as(run.output).isEqualTo(1);
    assertThat(run.output)
        .contains("A_DROP_IS_NO_DELETION")
        .containsPattern(
            "replay: ./querator simulate --seed \\d+ --scenario resize --patch '" + patch + "'");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--faults fill-disk", "--seeds 0", "--seconds 1", "--load 0"})
  void refusesBadOptions(String options) throws Exception {
    Run run = simulate(options);

    assertThat(run.status).isEqualTo(2);
    assertThat(run.output)
        .contains(options.startsWith("--faults") ? "fill-disk" : options.split(" ")[0]);
  }

  private static Run simulate(String options) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-XX:TieredStopAtLevel=1", "-jar", "target/querator-simulation.jar"));
    command.addAll(List.of(options.split(" ")));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    try {
      String output = new String(process.getInputStream().readAllBytes(), UTF_8);
      return new Run(process.waitFor(), output);
    } finally {
      process.destroy();
    }
  }
}
