package io.querator.cli.spawn;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.charset.Charset;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// Runs programs. Called by many platform threads at once.
public sealed interface Spawner extends AutoCloseable permits JavaSpawner, LinuxSpawner {
  /// Between SIGTERM and SIGKILL.
  Duration KILL_AFTER = Duration.ofSeconds(2);

  /// The encoding of arguments and variables.
  Charset LOCALE = Charset.forName(System.getProperty("sun.jnu.encoding", "UTF-8"), UTF_8);

  /// The cheapest one that this system has.
  static Spawner open() {
    return LinuxSpawner.ifSupported().orElseGet(JavaSpawner::new);
  }

  /// Runs a program until it ends.
  ///
  /// @param command the path of the program, and its arguments
  /// @param variables added to those of this process; without NUL
  /// @return its exit status, or 128 plus the signal that has ended it
  /// @throws IOException if it cannot be run
  /// @throws InterruptedException after it has been ended, with all that it has started
  int run(List<String> command, Map<String, String> variables, Streams streams)
      throws IOException, InterruptedException;

  /// Whether the stdout of this process is known to have no reader any more.
  boolean isStdoutClosed();

  @Override
  void close();
}
