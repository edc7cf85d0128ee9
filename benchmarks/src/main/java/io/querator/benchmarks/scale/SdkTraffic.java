package io.querator.benchmarks.scale;

import static io.querator.benchmarks.scale.Cluster.CONNECTIONS_PER_NODE;
import static io.querator.benchmarks.scale.Cluster.QUEUE;

import io.querator.benchmarks.scale.ScaleOptions.Workload;
import io.querator.benchmarks.sides.LoadException;
import io.querator.cli.bench.LoadShape;
import io.querator.cli.bench.Pause;
import io.querator.client.QueratorClient;
import io.querator.client.QueratorException;
import io.querator.client.RefusalCode;
import io.querator.client.ReplyCode;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.message.QueueNextRequest;
import io.querator.client.message.QueueProduceRequest;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/// The load of `querator bench`, made with the Java client. There is one client for each node, as
/// if an application ran beside it, and every client is given the addresses of all nodes.
final class SdkTraffic implements Traffic {
  private static final Duration POLL = Duration.ofMillis(50);
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private final int batch;
  private final Semaphore room;
  private final Pause pause = new Pause();
  private final List<QueratorClient> clients = new ArrayList<>();
  private final AtomicLong produced = new AtomicLong();
  private final AtomicLong completed = new AtomicLong();
  private final AtomicLong repeated = new AtomicLong();
  private final AtomicInteger producers = new AtomicInteger();
  private final AtomicInteger consumers = new AtomicInteger();
  private final CompletableFuture<Void> failed = new CompletableFuture<>();
  private volatile boolean producing = true;
  private volatile boolean consuming = true;

  private interface Work {
    void run() throws InterruptedException;
  }

  private SdkTraffic(int nodes, int batch) {
    this.batch = batch;
    room = new Semaphore(LoadShape.cycle(CONNECTIONS_PER_NODE * nodes, false).backlog(batch));
  }

  static SdkTraffic start(List<URI> nodes, Workload workload) {
    SdkTraffic traffic = new SdkTraffic(nodes.size(), workload.batch());
    for (int application = 0; application < nodes.size(); application++) {
      QueratorClient client = QueratorClient.to(nodes.toArray(URI[]::new));
      traffic.clients.add(client);
      for (int i = 0; i < CONNECTIONS_PER_NODE; i++) {
        String id = "sdk-" + application + "-" + i;
        traffic.run(traffic.producers, () -> traffic.produce(client));
        traffic.run(
            traffic.consumers,
            workload.style().usesNext()
                ? () -> traffic.consumeWithNext(client, id)
                : () -> traffic.consume(client, id));
      }
    }
    return traffic;
  }

  private void run(AtomicInteger running, Work work) {
    running.incrementAndGet();
    Thread.ofPlatform()
        .daemon()
        .start(() -> {
          try {
            work.run();
          } catch (InterruptedException | RuntimeException e) {
            failed.completeExceptionally(e);
          } finally {
            running.decrementAndGet();
          }
        });
  }

  private void produce(QueratorClient client) throws InterruptedException {
    QueueProduceRequest request = QUEUE.produce(batch, "x".repeat(LoadShape.CYCLE_PAYLOAD_BYTES));
    while (producing) {
      pause.await();
      if (room.tryAcquire(batch, POLL.toMillis(), TimeUnit.MILLISECONDS)) {
        client.produce(request);
        produced.addAndGet(batch);
      }
    }
  }

  private void consume(QueratorClient client, String id) {
    while (consuming) {
      pause.await();
      QueueLeaseResponse held = repeating(() -> client.lease(QUEUE.lease(batch, id)));
      if (held.getItemsCount() > 0) {
        client.complete(QUEUE.complete(held.getPartition(), held.getItemsList()));
        countCompleted(held);
      }
    }
  }

  private void consumeWithNext(QueratorClient client, String id) {
    QueueLeaseResponse held = QueueLeaseResponse.getDefaultInstance();
    while (consuming) {
      pause.await();
      QueueLeaseResponse before = held;
      QueueNextRequest request =
          QUEUE.next(batch, id, held.getPartition(), held.getItemsList(), List.of());
      held = repeating(() -> client.next(request));
      countCompleted(before);
    }
  }

  /// Repeats a call whose short timeout has ended with 454 or without an answer, as happens on
  /// nodes that are starting. While the node still has the abandoned call, it refuses the repeated
  /// call as a duplicate.
  private QueueLeaseResponse repeating(Supplier<QueueLeaseResponse> call) {
    long deadlineNanos = System.nanoTime() + PATIENCE.toNanos();
    for (boolean first = true; ; first = false) {
      try {
        return call.get();
      } catch (QueratorException e) {
        boolean late =
            e.code() == ReplyCode.RETRY_REQUEST.code()
                || e.code() == QueratorException.NO_ANSWER
                || (!first && e.is(RefusalCode.DUPLICATE_CLIENT));
        if (!late || failed.isDone() || System.nanoTime() - deadlineNanos > 0) {
          throw e;
        }
        repeated.incrementAndGet();
      }
    }
  }

  private void countCompleted(QueueLeaseResponse lease) {
    completed.addAndGet(lease.getItemsCount());
    room.release(lease.getItemsCount());
  }

  @Override
  public long items() {
    return completed.get();
  }

  @Override
  public void pass(Duration time) throws InterruptedException {
    try {
      failed.get(time.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      // Nothing has failed.
    } catch (ExecutionException e) {
      throw new LoadException("a call of the Java client failed: " + e.getCause(), e);
    }
  }

  @Override
  public Pause pause() {
    return pause;
  }

  /// The result leaves out the calls that the client has repeated by itself.
  @Override
  public long drain() throws InterruptedException {
    producing = false;
    pause.end();
    long deadlineNanos = System.nanoTime() + PATIENCE.toNanos();
    while (consumers.get() > 0) {
      if (System.nanoTime() - deadlineNanos > 0) {
        throw new LoadException(produced + " items were produced but " + completed + " completed");
      }
      consuming = producers.get() > 0 || completed.get() < produced.get();
      pass(POLL);
    }
    return repeated.get();
  }

  @Override
  public void close() {
    producing = false;
    pause.end();
    consuming = false;
    failed.cancel(false); // Ends the repetition of calls.
    clients.forEach(QueratorClient::close);
  }
}
