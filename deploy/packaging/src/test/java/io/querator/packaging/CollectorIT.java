package io.querator.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The garbage collector and the heap that the launchers give a node in a small container.
final class CollectorIT {
  @ParameterizedTest
  @CsvSource({
    "QUERATOR_JAVA_OPTS=, G1",
    "QUERATOR_JAVA_OPTS=-XX:+UseParallelGC, Parallel",
    "JAVA_TOOL_OPTIONS=-XX:+UseSerialGC, Serial",
    "JDK_JAVA_OPTIONS=@options, Parallel"
  })
  void isG1UnlessTheUserNamesAnother(String variable, String collector, @TempDir Path directory)
      throws IOException {
    Files.writeString(directory.resolve("querator"), Walkthrough.LAUNCHER);
    Files.writeString(directory.resolve("options"), "-XX:+UseParallelGC");

    try (Shell shell = new Shell(directory)) {
      shell.run(
          "export " + variable,
          // With --version, the JVM ends before it starts the node.
          "QUERATOR_JAVA_OPTS=\"$QUERATOR_JAVA_OPTS -XX:ActiveProcessorCount=1 -Xlog:gc --version\"");

      assertThat(shell.run("sh querator server")).contains("Using " + collector);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "QUERATOR_JAVA_OPTS=, 128M",
    "QUERATOR_JAVA_OPTS=-Xmx24m, 24M",
    "JDK_JAVA_OPTIONS=-Xms200m, 200M",
    "JAVA_TOOL_OPTIONS=-XX:InitialHeapSize=256m, 256M"
  })
  void startsWithASmallHeapUnlessTheUserSetsOne(
      String variable, String size, @TempDir Path directory) throws IOException {
    Files.writeString(directory.resolve("querator"), Walkthrough.LAUNCHER);

    try (Shell shell = new Shell(directory)) {
      shell.run(
          "export JAVA_TOOL_OPTIONS= QUERATOR_JAVA_OPTS= " + variable,
          "QUERATOR_JAVA_OPTS=\"$QUERATOR_JAVA_OPTS -Xlog:gc+init --version\"");

      assertThat(shell.run("sh querator server")).contains("Heap Initial Capacity: " + size);
    }
  }
}
