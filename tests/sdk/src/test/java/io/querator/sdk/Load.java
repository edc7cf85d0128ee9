package io.querator.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// A producer and a worker of one SDK that are kept busy on a queue of their own. Used by one
/// thread, while another feeds the producer.
final class Load implements AutoCloseable {
  private static final int CONCURRENCY = 10;
  private static final long PAUSE_MILLIS = 200;

  /// Outlasts a failover, also when a third of it is gone.
  private static final Duration LEASE = Duration.ofSeconds(20);

  private final Sdk sdk;
  private final List<String> workerProgram;
  private final TestQueue queue;
  private final Driver producer;
  private final ScheduledExecutorService feeder = Executors.newSingleThreadScheduledExecutor();
  private final AtomicInteger sent = new AtomicInteger();
  private final List<Driver> workers = new ArrayList<>();
  private final Set<Driver> killed = new HashSet<>();

  /// @param slow how long one job in a hundred takes
  Load(Sdk sdk, Nodes nodes, Duration slow) throws IOException, InterruptedException {
    this(sdk, sdk.driver(), sdk.driver(), nodes, slow);
  }

  /// Runs two builds of the SDK's driver.
  Load(
      Sdk sdk, List<String> producerProgram, List<String> workerProgram, Nodes nodes, Duration slow)
      throws IOException, InterruptedException {
    this.sdk = sdk;
    this.workerProgram = workerProgram;
    queue = nodes.queue(LEASE, 3);
    producer = queue.with(sdk).producer(producerProgram);
    startWorker();
    var _ = feeder.scheduleAtFixedRate(() -> feed(slow), 0, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
  }

  /// A job that cannot be sent is missed by [#verify].
  private void feed(Duration slow) {
    int number = sent.getAndIncrement();
    try {
      producer.send(
          Job.of("a" + number, "sleep", number % 100 == 0 ? slow : Duration.ofMillis(200)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  TestQueue queue() {
    return queue;
  }

  /// Holds once an item is done that is yet to be sent.
  Callable<Boolean> progress() {
    int next = sent.get();
    return () ->
        fed(workers.getLast(), "done").stream()
            .anyMatch(name -> Integer.parseInt(name.substring(1)) >= next);
  }

  /// Kills the worker, and starts another.
  void replaceWorker() throws IOException, InterruptedException {
    workers.getLast().kill();
    killed.add(workers.getLast());
    startWorker();
  }

  /// Stops the worker as a deploy does, and starts another.
  void restartWorker() throws IOException, InterruptedException {
    workers.getLast().stop();
    startWorker();
  }

  private void startWorker() throws IOException, InterruptedException {
    workers.add(queue.with(sdk).worker(workerProgram, CONCURRENCY));
  }

  /// The steps that the workers have run for the workflows that a test has submitted to the queue.
  List<String> steps() {
    return workers.stream().flatMap(worker -> worker.after("ran").stream()).toList();
  }

  /// Like [Driver#names], but only for the jobs that the feeder has sent.
  private static List<String> fed(Driver worker, String event) {
    return worker.names(event).stream().filter(name -> name.matches("a\\d+")).toList();
  }

  void stopFeeding() {
    feeder.close();
  }

  /// Checks that all was done, and nothing begun twice but what a killed worker can have held.
  ///
  /// @return the figures, for people
  String verify() throws IOException, InterruptedException {
    producer.finish();
    queue.awaitEmpty();
    workers.getLast().stop();

    List<String> all = IntStream.range(0, sent.get()).mapToObj(number -> "a" + number).toList();
    Set<String> produced = Set.copyOf(producer.names("produced"));
    Set<String> done =
        workers.stream()
            .flatMap(worker -> worker.names("done").stream())
            .collect(Collectors.toSet());
    assertThat(all.stream().filter(name -> !produced.contains(name)))
        .as("not produced by %s", producer)
        .isEmpty();
    assertThat(all.stream().filter(name -> !done.contains(name))).as("lost by %s", sdk).isEmpty();
    return "%s: %d produced, %d done, %d begun again after %d kills of the worker"
        .formatted(sdk, produced.size(), done.size(), begunAgain(), killed.size());
  }

  private int begunAgain() {
    Set<String> byLaterWorkers = new HashSet<>();
    int count = 0;
    for (Driver worker : workers.reversed()) {
      List<String> begun = fed(worker, "start");
      assertThat(begun).as("begun by %s", worker).doesNotHaveDuplicates();
      List<String> held = begun.stream().filter(byLaterWorkers::contains).toList();
      assertThat(held)
          .as("left by %s", worker)
          .hasSizeLessThanOrEqualTo(killed.contains(worker) ? CONCURRENCY : 0);
      byLaterWorkers.addAll(begun);
      count += held.size();
    }
    return count;
  }

  @Override
  public void close() {
    feeder.shutdownNow();
    producer.close();
    workers.forEach(Driver::close);
  }
}
