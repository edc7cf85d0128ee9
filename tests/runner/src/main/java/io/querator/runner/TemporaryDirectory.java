package io.querator.runner;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// The temporary directory of one run. It is deleted at the end, together with the files of the
/// processes that tests have killed.
record TemporaryDirectory(Path path) {
  private static final int NAMES = 0x10000;

  /// The mode of `/tmp`, because some tests run programs as another user.
  private static final int OPEN_AND_STICKY = 0b1_111_111_111;

  /// The test fixtures delete a directory with this prefix shortly after its JVM has ended. They
  /// first need the files in it to find and stop its databases.
  private static final String WATCHED_PREFIX = "querator-test-";

  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration BETWEEN_CHECKS = Duration.ofMillis(50);

  /// Creates a directory with a short name, because the path of a Unix socket has at most 107
  /// bytes.
  static TemporaryDirectory in(Path parent, RandomGenerator random) throws IOException {
    while (true) {
      Path path = parent.resolve("qt-" + Integer.toHexString(random.nextInt(NAMES)));
      try {
        Files.setAttribute(Files.createDirectory(path), "unix:mode", OPEN_AND_STICKY);
        return new TemporaryDirectory(path);
      } catch (FileAlreadyExistsException e) {
        // Another run has this name, so the next attempt chooses a different one.
      }
    }
  }

  /// Makes a command use the directory. A JVM ignores `TMPDIR`, so Maven gets a property, which
  /// `pom.xml` passes on to the tests.
  void exportTo(Map<String, String> environment) {
    environment.put("TMPDIR", path.toString());
    environment.merge("MAVEN_OPTS", "-Djava.io.tmpdir=" + path, (given, own) -> given + " " + own);
  }

  /// Sends SIGTERM to `processes`, waits up to [#STOP_TIMEOUT] for their end, and deletes the
  /// directory. A server still writes files while it shuts down. No process gets SIGKILL, because
  /// the fixtures' watchers are among them, and must live to stop the databases.
  void delete(List<ProcessHandle> processes) throws IOException, InterruptedException {
    processes.forEach(ProcessHandle::destroy);
    // Unlike isAlive, onExit also notices the end of a child that nobody has reaped.
    var exits = processes.stream().map(ProcessHandle::onExit).toList();
    long startNanos = System.nanoTime();
    while ((isWatched() || !exits.stream().allMatch(Future::isDone))
        && System.nanoTime() - startNanos < STOP_TIMEOUT.toNanos()) {
      // The watchers are not children of this process, so it polls for the end of their work.
      Thread.sleep(BETWEEN_CHECKS);
    }
    // Unlike Files.walk, rm continues after an error, and reports what it could not delete.
    new ProcessBuilder("rm", "-rf", path.toString()).inheritIO().start().waitFor();
  }

  private boolean isWatched() throws IOException {
    try (Stream<Path> entries = Files.list(path)) {
      return entries.anyMatch(entry -> entry.getFileName().toString().startsWith(WATCHED_PREFIX));
    }
  }
}
