package io.querator.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.benchmarks.queues.QueuesBench;
import io.querator.benchmarks.queues.QueuesFlags;
import io.querator.cli.shell.Arguments;
import io.querator.storage.embedded.TestPrograms;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A small run of `querator bench queues`, in which the clients must see no failure.
@Tag("long")
final class QueuesBenchIT {
  @TempDir private Path directory;

  @BeforeAll
  static void providePrograms() {
    TestPrograms.provide();
  }

  @Test
  void failsNoJobDuringAKillAndARollingRestart() throws Exception {
    QueuesFlags flags =
        Arguments.parse(
            new QueuesFlags(),
            List.of(
                "--queues=30",
                "--settle=0",
                "--idle=1",
                "--directory=" + directory,
                "--jar=" + ComparisonIT.JAR));

    List<String> lines = QueuesBench.run(flags, Options.builtJar(), _ -> {});

    assertThat(lines)
        .filteredOn(line -> line.contains(", clients: "))
        .hasSize(2)
        .allMatch(line -> line.contains(", 0 failed produces, 0 failed jobs"));
    assertThat(lines).noneMatch(line -> line.startsWith("doctor has failed"));
    assertThat(directory).isEmptyDirectory();
  }
}
