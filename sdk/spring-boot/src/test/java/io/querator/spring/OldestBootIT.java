package io.querator.spring;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Repeats the tests of transactions and handlers with the Spring and Hibernate of the oldest
/// Spring Boot that the guide names. `SpringExamplesIT` starts whole applications on it.
@Tag("long")
final class OldestBootIT {
  private static final String NEWEST_ONLY = ".*[/\\\\](spring-|hibernate-)[^/\\\\]*\\.jar";

  @TempDir private Path directory;

  @Test
  void passesTheSameTests() throws Exception {
    Path libraries = directory.resolve("libraries");
    run(
        List.of(
            "mvn",
            "--batch-mode",
            "--file=src/test/resources/oldest-boot.xml",
            "-Dlauncher.version=" + Test.class.getPackage().getImplementationVersion(),
            "-Dmdep.outputFile=" + libraries,
            "dependency:build-classpath"));
    Stream<String> rest =
        Stream.of(requireNonNull(System.getProperty("java.class.path")).split(File.pathSeparator))
            .filter(entry -> !entry.matches(NEWEST_ONLY));
    String classPath =
        Stream.concat(Stream.of(Files.readString(libraries)), rest)
            .collect(Collectors.joining(File.pathSeparator));
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Djava.io.tmpdir=" + System.getProperty("java.io.tmpdir"),
                "-cp",
                classPath,
                "org.junit.platform.console.ConsoleLauncher",
                "execute",
                "--fail-if-no-tests",
                // This test uses a class of the newest Micrometer.
                "--exclude-methodname=.*#observesAJob.*",
                "--select-class=" + HandlersTest.class.getName()));
    Stream.of(OutboxTransactionsIT.class, TransactionsIT.class, SchedulesTest.class)
        .forEach(test -> command.add("--select-class=" + test.getName()));

    assertThat(classPath).contains("spring-tx-6.2.7.jar").containsOnlyOnce("spring-tx-");
    run(command);
  }

  private void run(List<String> command) throws Exception {
    Path log = directory.resolve("output.log");
    Process process =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      assertThat(process.waitFor(Duration.ofMinutes(10))).as("has ended").isTrue();
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
    assertThat(process.exitValue()).as("%s", Files.readString(log)).isZero();
  }
}
