package io.querator.cli.spawn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Runs a spawner as process 1 of a new PID namespace, as in a container.
final class OrphansIT {
  private static final String UNSHARE = "unshare --map-root-user --pid --fork --mount-proc";

  @Test
  @Timeout(180)
  void leavesNoZombiesAndLosesNoExitStatus() throws Exception {
    assumeTrue(
        new ProcessBuilder("sh", "-c", UNSHARE + " true").start().waitFor() == 0,
        "needs the right to create a PID namespace");

    Process first =
        new ProcessBuilder(
                "sh",
                "-c",
                "exec " + UNSHARE + " --kill-child \"$@\"",
                "sh",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "-XX:TieredStopAtLevel=1",
                "-XX:-UsePerfData",
                "-cp",
                System.getProperty("java.class.path"),
                OrphansIT.class.getName())
            .redirectErrorStream(true)
            .start();
    try {
      String output = first.inputReader().readAllAsString();
      assertThat(first.waitFor()).as(output).isZero();
    } finally {
      first.destroyForcibly();
    }
  }

  static void main() throws Exception {
    assertThat(ProcessHandle.current().pid()).isOne();
    try (Spawner spawner = new Spawner()) {
      leaveOrphans(spawner);
    }
  }

  private static void leaveOrphans(Spawner spawner) throws Exception {
    // The last orphan keeps stderr open, so the job is a zombie itself during a sweep.
    for (String orphan : List.of("sleep 0.1 2>&-", "true", "sleep 0.7")) {
      List<String> job = List.of("/bin/sh", "-c", "(" + orphan + " &); exit 7");
      assertThat(spawner.run(job, Map.of(), new Streams(new byte[0], null, _ -> {}))).isEqualTo(7);
    }
    await()
        .atMost(Duration.ofSeconds(30))
        .until(() -> ProcessHandle.current().children().findAny().isEmpty());
  }
}
