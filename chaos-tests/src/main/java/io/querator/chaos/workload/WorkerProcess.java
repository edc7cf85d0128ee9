package io.querator.chaos.workload;

import io.querator.chaos.history.Entry;
import io.querator.chaos.history.History;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// One of the [WorkerProcesses].
///
/// @param attempts the file in which it records its attempts
record WorkerProcess(String name, Process process, Path attempts) {
  /// @param directory gets the file of the attempts, and the worker's log
  /// @param startNanos the [System#nanoTime] at which the run began
  static WorkerProcess start(Class<?> main, URI nodes, String name, Path directory, long startNanos)
      throws IOException {
    Path attempts = Files.writeString(directory.resolve(name + ".jsonl"), "");
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx128m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "--sun-misc-unsafe-memory-access=allow",
                "-Dlogback.configurationFile=logback-chaos.xml",
                "-cp",
                System.getProperty("java.class.path"),
                main.getName(),
                nodes.toString(),
                name,
                attempts.toString(),
                Long.toString(startNanos))
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve(name + ".log").toFile())
            .start();
    return new WorkerProcess(name, process, attempts);
  }

  /// Whether the process is alive, but has not handled an item yet.
  boolean isStarting() throws IOException {
    return process.isAlive() && Files.size(attempts) == 0;
  }

  /// Ends the process as `kill -9` does, and returns its attempts.
  ///
  /// @throws IllegalStateException if the process has ended by itself
  List<Entry> kill() throws IOException, InterruptedException {
    if (!process.isAlive()) {
      throw new IllegalStateException(
          "worker " + name + " has ended by itself; see its log in " + attempts.getParent());
    }
    process.destroyForcibly().waitFor();
    // The kill may have cut the last line short. That attempt has made no call.
    String lines = Files.readString(attempts);
    Files.writeString(attempts, lines.substring(0, lines.lastIndexOf('\n') + 1));
    List<Entry> entries = History.read(attempts);
    Files.delete(attempts);
    return entries;
  }
}
