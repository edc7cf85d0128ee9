package io.querator.chaos.workload;

import io.querator.chaos.history.Entry;
import io.querator.chaos.history.History;
import io.querator.chaos.process.Child;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// One of the [WorkerProcesses].
///
/// @param attempts the file in which it records its attempts
record WorkerProcess(String name, Child process, Path attempts) {
  /// @param startNanos the [System#nanoTime] at which the run began
  static WorkerProcess start(WorkerProcesses.Program program, String name, long startNanos)
      throws IOException {
    Path attempts = Files.writeString(program.directory().resolve(name + ".jsonl"), "");
    List<String> arguments =
        List.of(program.nodes().toString(), name, attempts.toString(), Long.toString(startNanos));
    Path log = program.directory().resolve(name + ".log");
    Child process = program.processes().startWorker(program.main(), arguments, log);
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
    process.kill();
    // The kill may have cut the last line short. That attempt has made no call.
    String lines = Files.readString(attempts);
    Files.writeString(attempts, lines.substring(0, lines.lastIndexOf('\n') + 1));
    List<Entry> entries = History.read(attempts);
    Files.delete(attempts);
    return entries;
  }
}
