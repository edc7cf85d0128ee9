package io.querator.benchmarks.sdk;

import com.sun.management.OperatingSystemMXBean;
import io.querator.client.QueratorClient;
import io.querator.client.work.Worker;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/// The process of one side of [Batches], which runs a worker with an empty handler and prints a
/// [Usage] after each backlog. Its arguments are the node, the queue, the side and the size of a
/// backlog. It needs Linux.
final class Drainer {
  /// The log goes to standard error, because [Batches] parses every line of standard output. The
  /// compiler's threads must stay, because their times are read from `/proc`.
  ///
  /// By default, the compiler optimizes a method after 5,000 to 15,000 calls, so a batch worker
  /// would still be compiling after ten million items. The lower thresholds shorten that warm-up.
  static final List<String> JVM_OPTIONS =
      List.of(
          "--sun-misc-unsafe-memory-access=allow",
          "-Dlogback.configurationFile=logback-benchmarks.xml",
          "-XX:-UseDynamicNumberOfCompilerThreads",
          "-XX:CompileThresholdScaling=0.05");

  private static final int BATCH_SIZE = 1000;
  private static final Duration PATIENCE = Duration.ofMinutes(10);

  private final long backlog;
  private final AtomicLong handled = new AtomicLong();

  /// Gets a permit for each backlog whose handlers have run.
  private final Semaphore drained = new Semaphore(0);

  enum Side {
    CONCURRENCY_50(50, 0),
    CONCURRENCY_50_PREFETCH_300(50, 300),
    CONCURRENCY_500_PREFETCH_1000(500, 1000),
    BATCHES(2, 0);

    private final int concurrency;
    private final int prefetch;

    Side(int concurrency, int prefetch) {
      this.concurrency = concurrency;
      this.prefetch = prefetch;
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
  }

  /// What the process has used since the end of the previous backlog.
  ///
  /// @param processorNanos the user and system time of all threads
  /// @param compilerNanos the JIT compiler's part of that time
  /// @param peakKibibytes the highest resident memory since the process began
  record Usage(long processorNanos, long compilerNanos, long peakKibibytes) {
    static Usage parse(String line) {
      long[] numbers = Stream.of(line.split(" ", -1)).mapToLong(Long::parseLong).toArray();
      return new Usage(numbers[0], numbers[1], numbers[2]);
    }

    String line() {
      return processorNanos + " " + compilerNanos + " " + peakKibibytes;
    }

    double compilerPercent() {
      return 100.0 * compilerNanos / processorNanos;
    }
  }

  private Drainer(long backlog) {
    this.backlog = backlog;
  }

  static void main(String[] arguments) throws IOException, InterruptedException {
    List<Path> compilers = compilerThreads();
    Side side = Side.valueOf(arguments[2]);
    Drainer drainer = new Drainer(Long.parseLong(arguments[3]));
    try (QueratorClient client = QueratorClient.to(URI.create(arguments[0]));
        Worker worker = drainer.build(Worker.builder(client, arguments[1]), side).start()) {
      drainer.report(worker, compilers);
    }
  }

  private Worker build(Worker.Builder worker, Side side) {
    worker.concurrency(side.concurrency).prefetch(side.prefetch);
    return side == Side.BATCHES
        ? worker.batches(BATCH_SIZE).handleBatch(Object.class, all -> count(all.size())).build()
        : worker.handle(Object.class, _ -> count(1)).build();
  }

  private void count(int items) {
    if (handled.addAndGet(items) % backlog < items) {
      drained.release();
    }
  }

  /// Runs until the process is ended. It polls for the completions only after the handlers have
  /// run.
  private void report(Worker worker, List<Path> compilers)
      throws IOException, InterruptedException {
    OperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    long processorBefore = 0;
    long compilerBefore = 0;
    for (long mark = backlog; ; mark += backlog) {
      if (!drained.tryAcquire(PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
        throw new IOException("only " + handled + " of " + mark + " items have arrived");
      }
      while (worker.summary().completed() < mark) {
        if (!worker.isRunning()) {
          throw new IOException("the worker has stopped: " + worker.summary());
        }
        LockSupport.parkNanos(Duration.ofMillis(1).toNanos());
      }
      long processor = system.getProcessCpuTime();
      long compiler = processorNanos(compilers);
      IO.println(
          new Usage(processor - processorBefore, compiler - compilerBefore, peakKibibytes())
              .line());
      processorBefore = processor;
      compilerBefore = compiler;
    }
  }

  /// `CompilationMXBean` would report elapsed time, which is too high on a busy machine.
  private static List<Path> compilerThreads() throws IOException {
    List<Path> compilers = new ArrayList<>();
    try (Stream<Path> threads = Files.list(Path.of("/proc/self/task"))) {
      for (Path thread : threads.toList()) {
        if (Files.readString(thread.resolve("comm")).contains("Compiler")) {
          compilers.add(thread);
        }
      }
    }
    return compilers;
  }

  private static long processorNanos(List<Path> threads) throws IOException {
    long nanos = 0;
    for (Path thread : threads) {
      nanos += Long.parseLong(Files.readString(thread.resolve("schedstat")).split(" ", -1)[0]);
    }
    return nanos;
  }

  private static long peakKibibytes() throws IOException {
    return Files.readAllLines(Path.of("/proc/self/status")).stream()
        .filter(line -> line.startsWith("VmHWM:"))
        .map(line -> Long.parseLong(line.replaceAll("\\D", "")))
        .findFirst()
        .orElseThrow();
  }
}
