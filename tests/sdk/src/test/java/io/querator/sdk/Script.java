package io.querator.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/// Runs a program that must succeed.
final class Script {
  private static final Duration LIMIT = Duration.ofMinutes(20);

  private Script() {}

  /// @param name of its log
  static void run(String name, Map<String, String> environment, String... command)
      throws IOException, InterruptedException {
    Path log = Nodes.logs().resolve(name + ".log");
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().putAll(environment);
    Process process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    if (!process.waitFor(LIMIT)) {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly().waitFor();
      fail(
          "%s did not end within %d minutes. It printed:%n%s",
          builder.command(), LIMIT.toMinutes(), withoutPassedTests(log));
    }
    assertThat(process.exitValue())
        .as("%s printed:%n%s", builder.command(), withoutPassedTests(log))
        .isZero();
  }

  /// Node's test runner prints a line for each test, and hundreds of them would hide a failure.
  private static String withoutPassedTests(Path log) throws IOException {
    return Files.readString(log).replaceAll("(?m)^ *✔ .*\\R", "");
  }
}
