package io.querator.sdk;

import static io.querator.sdk.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// A running worker or producer that is written with an SDK. The module's README says what it
/// prints.
final class Driver implements AutoCloseable {
  /// Many that start at once would take the processors from those that must extend leases.
  private static final Semaphore STARTING =
      new Semaphore(Runtime.getRuntime().availableProcessors(), true);

  private final Process process;
  private final Path output;
  private final Path log;

  /// What a driver is started with.
  ///
  /// @param collector gets its spans; null: it makes none
  record Plan(Sdk sdk, String queue, List<URI> nodes, @Nullable URI collector) {
    Plan through(URI... others) {
      return new Plan(sdk, queue, List.of(others), collector);
    }

    /// Makes a worker serve this queue too.
    Plan and(TestQueue other) {
      return new Plan(sdk, queue + "," + other.name(), nodes, collector);
    }

    Plan tracedTo(URI endpoint) {
      return new Plan(sdk, queue, nodes, endpoint);
    }

    Driver producer() throws IOException, InterruptedException {
      return producer(sdk.driver());
    }

    /// Starts a producer from another build of the driver.
    Driver producer(List<String> program) throws IOException, InterruptedException {
      return new Driver(this, program, "produce", "16");
    }

    /// Starts at most three child processes, because many scenarios run at the same time.
    Driver worker(int concurrency) throws IOException, InterruptedException {
      return worker(
          sdk.hasProcesses() ? Math.min(concurrency, 3) : concurrency, Duration.ofSeconds(25));
    }

    Driver worker(int concurrency, Duration grace) throws IOException, InterruptedException {
      return start(sdk.driver(), "work", concurrency, grace);
    }

    /// Starts a worker from another build of the driver.
    Driver worker(List<String> program, int concurrency) throws IOException, InterruptedException {
      return start(program, "work", concurrency, Duration.ofSeconds(25));
    }

    /// Starts a worker that has health probes and a maximum runtime, and that soon abandons a
    /// handler which it has cancelled.
    Driver limitedWorker(int concurrency, int healthPort) throws IOException, InterruptedException {
      return start(limited(healthPort, Duration.ofMillis(200)), "work", concurrency, Duration.ZERO);
    }

    private List<String> limited(int healthPort, Duration cancelGrace)
        throws IOException, InterruptedException {
      List<String> program = new ArrayList<>(List.of("env", "DRIVER_HEALTH_PORT=" + healthPort));
      program.add("DRIVER_CANCEL_GRACE_MS=" + cancelGrace.toMillis());
      program.addAll(sdk.driver());
      return program;
    }

    Driver batchWorker(int concurrency, int size, Duration wait)
        throws IOException, InterruptedException {
      return start(
          sdk.driver(), "batches", concurrency, Duration.ofSeconds(25), size, wait.toMillis());
    }

    /// Starts a worker with one slot, a maximum runtime and no batch wait. Its cancel grace is
    /// long, because the items of an abandoned call stay leased.
    Driver limitedBatchWorker(int size, int healthPort) throws IOException, InterruptedException {
      return start(limited(healthPort, Patience.LIMIT), "batches", 1, Duration.ZERO, size, 0);
    }

    Driver taskProducer() throws IOException, InterruptedException {
      return new Driver(this, sdk.driver(), "enqueue", "1");
    }

    Driver taskWorker() throws IOException, InterruptedException {
      return start(sdk.driver(), "tasks", 4, Duration.ofSeconds(25));
    }

    private Driver start(
        List<String> program, String mode, int concurrency, Duration grace, long... more)
        throws IOException, InterruptedException {
      STARTING.acquire();
      try {
        String[] numbers =
            LongStream.concat(LongStream.of(concurrency, grace.toMillis()), LongStream.of(more))
                .mapToObj(Long::toString)
                .toArray(String[]::new);
        Driver worker = new Driver(this, program, mode, numbers);
        worker.awaitLines("ready");
        return worker;
      } finally {
        STARTING.release();
      }
    }
  }

  private Driver(Plan plan, List<String> program, String mode, String... more)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(program);
    String urls = plan.nodes().stream().map(URI::toString).collect(Collectors.joining(","));
    command.addAll(List.of(mode, urls, plan.queue()));
    command.addAll(List.of(more));
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().keySet().removeIf(name -> name.matches("(QUERATOR|OTEL)_.*"));
    // else Python compiles its libraries for each of the many starts
    builder.environment().remove("PYTHONDONTWRITEBYTECODE");
    if (plan.collector() != null) {
      builder.environment().put("OTEL_EXPORTER_OTLP_ENDPOINT", plan.collector().toString());
    }
    output = Files.createTempFile(Nodes.logs(), plan.queue() + "-" + plan.sdk() + "-", "." + mode);
    log = Path.of(output + ".log");
    process = builder.redirectOutput(output.toFile()).redirectError(log.toFile()).start();
    Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
  }

  /// The whole lines that it has printed.
  List<String> lines() {
    String text = contentOf(output.toFile());
    return text.substring(0, text.lastIndexOf('\n') + 1).lines().toList();
  }

  /// The names of the jobs in the lines that begin with `event`.
  List<String> names(String event) {
    return lines().stream()
        .filter(line -> line.startsWith(event + " "))
        .map(line -> line.split(" ", -1)[1])
        .toList();
  }

  /// Returns the rest of each line that starts with the words in `prefix`.
  List<String> after(String prefix) {
    return lines().stream()
        .filter(line -> line.startsWith(prefix + " "))
        .map(line -> line.substring(prefix.length() + 1))
        .toList();
  }

  boolean isAlive() {
    return process.isAlive();
  }

  String log() {
    return contentOf(log.toFile());
  }

  void awaitLines(String... lines) {
    await().until(this::toString, _ -> !process.isAlive() || lines().containsAll(List.of(lines)));
    assertThat(lines()).as(this::toString).contains(lines);
  }

  /// Has a producer send it.
  void send(Job job) throws IOException {
    send(job.json());
  }

  void send(String line) throws IOException {
    process.outputWriter().append(line).append('\n').flush();
  }

  /// Tells a producer that there is no more, and waits for its end.
  void finish() throws IOException, InterruptedException {
    process.outputWriter().close();
    awaitEnd();
  }

  /// Sends SIGTERM.
  void terminate() {
    process.destroy();
  }

  /// Stops a worker as a deploy does.
  void stop() throws InterruptedException {
    terminate();
    awaitEnd();
  }

  void awaitEnd() throws InterruptedException {
    assertThat(process.waitFor(Patience.LIMIT)).as("has ended: %s", this).isTrue();
    assertThat(process.exitValue()).as(this::toString).isZero();
  }

  /// As `kill -9`.
  void kill() {
    process.destroyForcibly().onExit().join();
  }

  @Override
  public void close() {
    kill();
  }

  @Override
  public String toString() {
    return output + ", which logged:\n" + contentOf(log.toFile());
  }
}
