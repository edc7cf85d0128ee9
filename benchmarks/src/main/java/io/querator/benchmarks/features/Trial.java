package io.querator.benchmarks.features;

import io.querator.benchmarks.sides.LoadException;
import io.querator.client.QueratorClient;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueueLeaseRequest;
import io.querator.client.message.QueuesDeleteRequest;
import io.querator.client.message.QueuesPutRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// One run of one feature, on new queues that are deleted afterwards. One thread prepares, measures
/// and closes it. Its producers and consumers are virtual threads.
final class Trial implements AutoCloseable {
  /// The items in a request.
  static final int BATCH = 100;

  /// The number of producers, and of the consumers of each queue.
  static final int CONNECTIONS = 8;

  private static final Duration STALL = Duration.ofMinutes(1);
  private static final Duration POLL = Duration.ofMillis(2);

  private final Subject subject;
  private final Ledger ledger;
  private final int unfinishedMax;
  private final List<String> queues = new ArrayList<>();
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final AtomicReference<@Nullable RuntimeException> failure = new AtomicReference<>();
  private @Nullable Source source;

  Trial(Subject subject, Feature feature, int payloadBytes) {
    this.subject = subject;
    ledger = new Ledger(payloadBytes);
    unfinishedMax = feature.unfinishedMax(payloadBytes);
  }

  Subject subject() {
    return subject;
  }

  QueratorClient client() {
    return subject.client();
  }

  Ledger ledger() {
    return ledger;
  }

  /// Creates a queue that has default settings, apart from those that `settings` changes. A queue
  /// is deleted before those that were created earlier, such as its dead-letter queue.
  String queue(UnaryOperator<QueuesPutRequest.Builder> settings) {
    String name = subject.newQueueName();
    client()
        .putQueue(
            settings
                .apply(QueuesPutRequest.newBuilder().setQueueName(name).setDeadQueue(""))
                .build());
    queues.add(name);
    return name;
  }

  /// Starts consumers that pass each batch of the queue to `handler`, which must end the leases.
  void consume(String queue, Consumer<List<QueueLeaseItem>> handler) {
    repeat(() -> {
      List<QueueLeaseItem> items =
          client()
              .lease(
                  QueueLeaseRequest.newBuilder()
                      .setQueueName(queue)
                      .setClientId("bench-" + Thread.currentThread().threadId())
                      .setBatchSize(BATCH)
                      .setRequestTimeout("20s")
                      .build())
              .getItemsList();
      if (!items.isEmpty()) {
        handler.accept(items);
      }
    });
  }

  /// Starts consumers that each repeat `step` until the trial is closed.
  void repeat(Runnable step) {
    for (int i = 0; i < CONNECTIONS; i++) {
      start(() -> {
        while (!threads.isShutdown()) {
          step.run();
        }
      });
    }
  }

  /// Runs `work` on a thread of its own. If it fails, so does the trial.
  void start(Runnable work) {
    threads.execute(() -> {
      try {
        work.run();
      } catch (RuntimeException e) {
        failure.compareAndSet(null, e);
      }
    });
  }

  /// Does everything that is not measured.
  void prepare(Source prepared) throws InterruptedException {
    source = prepared;
    if (prepared instanceof Source.Backlog backlog) {
      while (ledger.issued() < unfinishedMax) {
        backlog.sender().send(ledger.issue(BATCH, 1));
      }
      await(() -> backlog.stored().getAsInt() == ledger.issued());
    }
    subject.awaitQuietDatabase();
  }

  /// Produces for `length`, and waits until every item has arrived. The processor times also cover
  /// the work that follows in the database, such as MongoDB's deletes and InnoDB's purge.
  Usage measure(Duration length) throws IOException, InterruptedException {
    Usage before = subject.usage();
    long start = System.nanoTime();
    switch (source) {
      case Source.Producers producers -> produce(producers, start + length.toNanos());
      case Source.Backlog backlog -> backlog.release().run();
      case null -> throw new IllegalStateException("the trial is not prepared");
    }
    await(() -> ledger.missing() == 0);
    long nanos = System.nanoTime() - start;
    subject.awaitQuietDatabase();
    checkFailure();
    return subject.usage().since(before, ledger.issued(), nanos);
  }

  private void produce(Source.Producers producers, long endNanos) throws InterruptedException {
    CountDownLatch running = new CountDownLatch(CONNECTIONS);
    for (int i = 0; i < CONNECTIONS; i++) {
      start(() -> {
        do {
          if (ledger.missing() < unfinishedMax * producers.copies()) {
            producers.sender().send(ledger.issue(producers.batch(), producers.copies()));
          } else {
            LockSupport.parkNanos(POLL.toNanos()); // Lets the consumers catch up.
          }
        } while (System.nanoTime() < endNanos);
        running.countDown();
      });
    }
    while (!running.await(1, TimeUnit.SECONDS)) {
      checkFailure();
    }
  }

  private void await(BooleanSupplier condition) throws InterruptedException {
    long deadline = System.nanoTime() + STALL.toNanos();
    while (!condition.getAsBoolean()) {
      checkFailure();
      if (System.nanoTime() > deadline) {
        throw new LoadException(
            "%d items have not arrived after %d s".formatted(ledger.missing(), STALL.toSeconds()));
      }
      Thread.sleep(POLL); // Polling keeps the consumers free of signals.
    }
  }

  private void checkFailure() {
    RuntimeException cause = failure.get();
    if (cause != null) {
      throw new LoadException(String.valueOf(cause.getMessage()), cause);
    }
  }

  @Override
  public void close() {
    threads.shutdownNow();
    threads.close();
    for (String queue : queues.reversed()) {
      client()
          .deleteQueue(QueuesDeleteRequest.newBuilder().setQueueName(queue).setForce(true).build());
    }
  }
}
