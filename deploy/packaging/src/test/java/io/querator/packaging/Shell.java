package io.querator.packaging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.querator.logs.ServerLogs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.core.ConditionTimeoutException;
import org.awaitility.core.ThrowingRunnable;

/// One session of `sh`, which keeps its variables and background jobs from command to command.
/// `$ROOT` is the checkout. Used by one thread.
final class Shell implements AutoCloseable {
  static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();

  /// Some commands build the project, or run a long chaos test.
  private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(45);

  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final Pattern ENDED = Pattern.compile("<ended with (\\d+)>\n");

  private final Path directory;
  private final Process process;
  private final Path screen = Files.createTempFile("querator-shell-", "");
  private int commandStart;

  Shell(Path directory) throws IOException {
    this(directory, List.of("sh"));
  }

  /// @param command starts the shell
  Shell(Path directory, List<String> command) throws IOException {
    this.directory = directory;
    ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
    Map<String, String> environment = builder.environment();
    environment.keySet().removeIf(name -> name.matches("(QUERATOR|HELM|KUBERNETES)_.*"));
    environment.put("ROOT", ROOT.toString());
    environment.put("JAVA_HOME", System.getProperty("java.home"));
    environment.put("KUBECONFIG", directory.resolve("kubeconfig").toString());
    environment.put("XDG_CONFIG_HOME", directory.resolve("config").toString());
    environment.put("QUERATOR_JAVA_OPTS", "-Xmx256m -XX:TieredStopAtLevel=1");
    process = builder.redirectErrorStream(true).redirectOutput(screen.toFile()).start();
  }

  /// Has a failed test show the end of a log in the directory in which the session started.
  void registerLog(String server, String file) {
    ServerLogs.file(server, directory.resolve(file));
  }

  /// Skips the test unless all of them are installed.
  void assumeInstalled(String... programs) {
    for (String program : programs) {
      assumeTrue(
          status("command -v " + program) == 0,
          program + " is not on the PATH: see deploy/packaging/TESTS.md");
    }
  }

  /// Runs commands that must succeed, and returns what the last one printed.
  String run(String... commands) {
    for (String command : commands) {
      assertThat(status(command)).as(() -> command + "\n" + output()).isZero();
    }
    return output();
  }

  /// Runs a command that must fail, and returns what it printed.
  String refused(String command) {
    assertThat(status(command)).as(() -> command + "\n" + output()).isNotZero();
    return output();
  }

  /// Repeats a command until it succeeds.
  void repeat(String command) {
    eventually(() -> run(command));
  }

  /// Repeats assertions until they hold.
  void eventually(ThrowingRunnable assertions) {
    try {
      await()
          .pollInSameThread()
          .pollDelay(Duration.ZERO)
          .pollInterval(Duration.ofMillis(500))
          .atMost(PATIENCE)
          .untilAsserted(assertions);
    } catch (ConditionTimeoutException e) {
      throw new AssertionError(
          "the session:\n" + screen().lines().distinct().collect(joining("\n")), e);
    }
  }

  /// What has been printed since the last command began, also by background jobs.
  String output() {
    return ENDED.matcher(screen().substring(commandStart)).replaceAll("").strip();
  }

  private int status(String command) {
    commandStart = screen().length();
    try {
      process
          .outputWriter(UTF_8)
          .append("{ " + command + "\n} </dev/null 2>&1; echo \"<ended with $?>\"\n")
          .flush();
    } catch (IOException e) {
      throw new UncheckedIOException(screen(), e);
    }
    await(command)
        .pollDelay(Duration.ZERO)
        .pollInterval((polls, _) -> Duration.ofMillis(Math.min(2L * polls, 50)))
        .atMost(COMMAND_TIMEOUT)
        .until(() -> ENDED.matcher(screen()).find(commandStart) || !process.isAlive());
    Matcher ended = ENDED.matcher(screen());
    assertThat(ended.find(commandStart)).as(() -> "the shell has ended: " + output()).isTrue();
    return Integer.parseInt(ended.group(1));
  }

  private String screen() {
    try {
      return new String(Files.readAllBytes(screen), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Stops the background jobs, with time for a node to stop its database.
  @Override
  public void close() throws IOException {
    List<ProcessHandle> jobs = process.descendants().toList();
    try {
      jobs.forEach(ProcessHandle::destroy);
      process.outputWriter(UTF_8).append("wait\n").close();
      await().atMost(PATIENCE).until(() -> !process.isAlive());
    } finally {
      jobs.forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
      Files.delete(screen);
    }
  }
}
