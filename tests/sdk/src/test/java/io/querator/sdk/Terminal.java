package io.querator.sdk;

import static io.querator.sdk.Patience.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;

/// A program that runs in the background, while a test types into it and reads its output.
final class Terminal implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofMinutes(10);

  private final Process process;
  private final Path log;

  /// @param name of the log file
  Terminal(String name, ProcessBuilder program) throws IOException {
    log = Nodes.logs().resolve(name + ".log");
    process = program.redirectErrorStream(true).redirectOutput(log.toFile()).start();
  }

  void type(String line) throws IOException {
    process.outputWriter(UTF_8).append(line).append('\n').flush();
  }

  String output() throws IOException {
    return new String(Files.readAllBytes(log), UTF_8);
  }

  /// Waits until the output passes the assertions, and fails at once if the program exits without
  /// such output.
  void awaitOutput(Consumer<String> assertions) throws IOException {
    try {
      await()
          .atMost(Patience.LIMIT.multipliedBy(3))
          .untilAsserted(() -> {
            if (process.isAlive()) {
              assertions.accept(output());
            }
          });
    } catch (ConditionTimeoutException e) {
      throw new AssertionError("%s has:%n%s".formatted(log, output()), e);
    }
    assertions.accept(output());
  }

  /// Ends the input, and waits until the program has exited with status 0.
  ///
  /// @return the output
  String finish() throws IOException, InterruptedException {
    try {
      process.getOutputStream().close();
      assertThat(process.waitFor(LIMIT) && process.exitValue() == 0)
          .as("%s has:%n%s", log, output())
          .isTrue();
      return output();
    } finally {
      close();
    }
  }

  /// Kills the program and its child processes.
  @Override
  public void close() {
    List<ProcessHandle> all =
        Stream.concat(Stream.of(process.toHandle()), process.descendants()).toList();
    all.forEach(ProcessHandle::destroyForcibly);
    process.onExit().join();
  }
}
