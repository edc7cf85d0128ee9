package io.querator.chaos.workload;

import io.querator.chaos.history.History;
import io.querator.chaos.history.Span;
import io.querator.chaos.history.WorkerKill;
import io.querator.chaos.process.Processes;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/// Two worker processes, which are killed and replaced in turn. What a process has recorded is
/// added to the history when it is killed.
///
/// A process gets four arguments: the URL of the nodes, its name, the file for its entries, and the
/// [System#nanoTime] at which the run began. On Linux and macOS, all processes share that clock.
public final class WorkerProcesses implements AutoCloseable {
  private static final int PROCESSES = 2;
  private static final int KILL_PAUSE_MIN_MILLIS = 10_000;
  private static final int KILL_PAUSE_MAX_MILLIS = 20_000;

  private final Program program;
  private final History history;
  private final long startNanos;

  /// The oldest is first.
  private final Deque<WorkerProcess> processes = new ConcurrentLinkedDeque<>();

  /// @param prefix the beginning of the processes' names
  /// @param directory an existing directory for their logs
  public record Program(
      Processes processes, Class<?> main, String prefix, URI nodes, Path directory) {}

  public WorkerProcesses(Program program, History history, long startNanos) {
    this.program = program;
    this.history = history;
    this.startNanos = startNanos;
  }

  public void start() throws IOException {
    for (int i = 1; i <= PROCESSES; i++) {
      start(i);
    }
  }

  private void start(int number) throws IOException {
    processes.add(WorkerProcess.start(program, program.prefix() + number, startNanos));
  }

  /// Replaces the older process again and again, until `end` is open.
  public void killInTurn(RandomGenerator random, CountDownLatch end)
      throws IOException, InterruptedException {
    int number = PROCESSES;
    while (!end.await(
        random.nextInt(KILL_PAUSE_MIN_MILLIS, KILL_PAUSE_MAX_MILLIS), TimeUnit.MILLISECONDS)) {
      if (processes.getLast().isStarting()) {
        // On a slow machine, no worker would otherwise live long enough to work.
        continue;
      }
      long start = System.nanoTime() - startNanos;
      WorkerProcess oldest = processes.remove();
      oldest.kill().forEach(history::add);
      history.add(new WorkerKill(new Span(start, System.nanoTime() - startNanos), oldest.name()));
      start(++number);
    }
  }

  /// Kills the remaining processes, and collects their entries.
  public void finish() throws IOException, InterruptedException {
    while (!processes.isEmpty()) {
      processes.remove().kill().forEach(history::add);
    }
  }

  @Override
  public void close() throws IOException {
    for (WorkerProcess worker : processes) {
      try {
        worker.process().kill();
      } catch (InterruptedException e) {
        // Only the wait for the end of the process was interrupted.
        Thread.currentThread().interrupt();
      }
    }
  }
}
