package io.querator.benchmarks.sdk;

import io.querator.client.QueratorClient;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueuesDeleteRequest;
import java.net.URI;
import java.time.Duration;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/// A queue of its own, and 16 threads that load it.
final class Trial implements AutoCloseable {
  static final String PAYLOAD = "x".repeat(100);
  private static final int THREADS = 16;

  final String queue = "bench-" + UUID.randomUUID();
  final QueratorClient client =
      QueratorClient.to(
          URI.create(System.getenv().getOrDefault("QUERATOR_URL", "http://localhost:2319")));
  private final ExecutorService threads = Executors.newFixedThreadPool(THREADS);

  Trial() {
    client.createQueue(
        QueueInfo.newBuilder()
            .setQueueName(queue)
            .setLeaseTimeout("1m")
            .setExpireTimeout("1h")
            .setRequestedPartitions(1)
            .build());
  }

  /// Has each thread take `step` again and again, and returns how many were taken.
  long repeat(Runnable step, Duration time) {
    long endNanos = System.nanoTime() + time.toNanos();
    LongAdder steps = new LongAdder();
    Runnable loop =
        () -> {
          while (System.nanoTime() - endNanos < 0) {
            step.run();
            steps.increment();
          }
        };
    Stream.generate(() -> CompletableFuture.runAsync(loop, threads))
        .limit(THREADS)
        .toList()
        .forEach(CompletableFuture::join);
    return steps.sum();
  }

  /// Median and range.
  static String spread(DoubleStream values, String format) {
    double[] sorted = values.sorted().toArray();
    return String.format(
        Locale.ROOT,
        "# (# to #)".replace("#", format),
        sorted[sorted.length / 2],
        sorted[0],
        sorted[sorted.length - 1]);
  }

  @Override
  public void close() {
    threads.close();
    try (client) {
      client.deleteQueue(
          QueuesDeleteRequest.newBuilder().setQueueName(queue).setForce(true).build());
    }
  }
}
