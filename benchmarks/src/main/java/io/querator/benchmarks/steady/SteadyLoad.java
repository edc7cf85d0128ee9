package io.querator.benchmarks.steady;

import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import com.google.protobuf.ByteString;
import io.querator.benchmarks.harness.Calls;
import io.querator.benchmarks.harness.Report;
import io.querator.client.QueratorException;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueProduceRequest;
import io.querator.client.message.QueueRetryItem;
import io.querator.client.message.QueueRetryRequest;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/// The producers, workers and readers of results of one queue. One thread starts and samples them.
///
/// Latency counts from the time at which a request was due, so a stall shows in every item that it
/// delays. A failed call is counted and does not end the run.
final class SteadyLoad implements AutoCloseable {
  private static final String QUEUE = "steady";
  private static final int BYTES = 100;
  private static final String RESULT = "1".repeat(BYTES);
  private static final int PRODUCERS = 32;
  private static final int WORKERS = 8;
  private static final int READERS = 8;
  private static final int LEASE_ITEMS = 100;
  private static final int RETRY_EVERY = 100;
  private static final int LOOKUP_EVERY = 100;

  /// One in so many items is awaited while it waits for its retry.
  private static final int AWAIT_EVERY = 10 * RETRY_EVERY;

  /// Without a rate, producers wait while so many items are unfinished.
  private static final int UNFINISHED_MAX = 10_000;

  private static final int FAILURES_SHOWN = 10;
  private static final int DIGITS = 3;

  /// The histograms have the nanoseconds that were recorded since the last sample.
  ///
  /// @param backlog the items that are due and not completed, whether or not they have been sent
  /// @param completions from when an item was due until its completion was acknowledged. Retried
  ///   items are left out, because their delay is intended
  record Sample(
      long atNanos, long completed, long backlog, Histogram completions, Histogram lookups) {}

  private record Payload(long number, long dueNanos) {
    static Payload of(QueueLeaseItem item) {
      ByteBuffer bytes = item.getBytes().asReadOnlyByteBuffer();
      return new Payload(bytes.getLong(), bytes.getLong());
    }

    QueueProduceItem item() {
      byte[] bytes = ByteBuffer.allocate(BYTES).putLong(number).putLong(dueNanos).array();
      return QueueProduceItem.newBuilder().setBytes(ByteString.copyFrom(bytes)).build();
    }

    boolean failsOnce() {
      return number % RETRY_EVERY == 0;
    }
  }

  private interface Step {
    void run() throws InterruptedException;
  }

  private final SteadyFlags flags;
  private final Calls calls;
  private final Consumer<String> progress;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final ScheduledExecutorService readers = Executors.newScheduledThreadPool(READERS);
  private final Semaphore room = new Semaphore(UNFINISHED_MAX);
  private final AtomicLong numbers = new AtomicLong();
  private final AtomicLong completed = new AtomicLong();
  private final AtomicLong failures = new AtomicLong();
  private final Recorder completions = new Recorder(DIGITS);
  private final Recorder lookups = new Recorder(DIGITS);
  private long startNanos;

  SteadyLoad(SteadyFlags flags, Calls calls, Consumer<String> progress) {
    this.flags = flags;
    this.calls = calls;
    this.progress = progress;
  }

  String description() {
    return Report.format(
        "%s items/s in batches of %d, keep %d s, 1 in %d retried, 1 in %d looked up",
        isPaced() ? Report.format("%,d", flags.rate) : "unlimited",
        flags.batch,
        flags.keep,
        RETRY_EVERY,
        LOOKUP_EVERY);
  }

  void start() {
    calls.putQueue(QUEUE, flags.keep + "s");
    startNanos = System.nanoTime();
    repeat(WORKERS, this::work);
    repeat(PRODUCERS, this::produce);
  }

  Sample sample() {
    long done = completed.get();
    long now = System.nanoTime();
    long dueBatches = (long) ((now - startNanos) / 1e9 * flags.rate / flags.batch) + 1;
    long due = isPaced() ? dueBatches * flags.batch : numbers.get();
    return new Sample(
        now, done, due - done, completions.getIntervalHistogram(), lookups.getIntervalHistogram());
  }

  /// Returns the number of kept rows, or nothing if the call fails.
  Optional<Integer> kept() {
    try {
      return Optional.of(calls.stats(QUEUE).getKept());
    } catch (RuntimeException e) {
      countFailure(e);
      return Optional.empty();
    }
  }

  long failures() {
    return failures.get();
  }

  private boolean isPaced() {
    return flags.rate > 0;
  }

  private void produce() throws InterruptedException {
    if (!isPaced()) {
      room.acquire(flags.batch);
    }
    long first = numbers.getAndAdd(flags.batch);
    long due = isPaced() ? startNanos + (long) (first * 1e9 / flags.rate) : System.nanoTime();
    NANOSECONDS.sleep(due - System.nanoTime());
    QueueProduceRequest.Builder request = QueueProduceRequest.newBuilder().setQueueName(QUEUE);
    for (int i = 0; i < flags.batch; i++) {
      request.addItems(new Payload(first + i, due).item());
    }
    calls.client().produceWithIds(request.build());
  }

  private void work() {
    List<QueueLeaseItem> done = new ArrayList<>();
    List<QueueLeaseItem> failed = new ArrayList<>();
    for (QueueLeaseItem item : calls.lease(QUEUE, Math.max(LEASE_ITEMS, flags.batch))) {
      (Payload.of(item).failsOnce() && item.getError().isEmpty() ? failed : done).add(item);
    }
    if (!done.isEmpty()) {
      complete(done);
    }
    if (!failed.isEmpty()) {
      retry(failed);
    }
  }

  private void complete(List<QueueLeaseItem> items) {
    long sent = System.nanoTime();
    calls.complete(QUEUE, items, Calls.result(RESULT));
    long now = System.nanoTime();
    completed.addAndGet(items.size());
    if (!isPaced()) {
      room.release(items.size());
    }
    for (QueueLeaseItem item : items) {
      Payload payload = Payload.of(item);
      if (!payload.failsOnce()) {
        completions.recordValue(Math.max(0, now - payload.dueNanos));
      }
      if (payload.number % LOOKUP_EVERY == 1) {
        lookUpLater(item.getId(), sent);
      }
    }
  }

  private void retry(List<QueueLeaseItem> items) {
    long sent = System.nanoTime();
    QueueRetryRequest.Builder request = QueueRetryRequest.newBuilder().setQueueName(QUEUE);
    for (QueueLeaseItem item : items) {
      request.addItems(
          QueueRetryItem.newBuilder().setId(item.getId()).setDelay("1s").setError("timeout"));
    }
    calls.client().retry(request.build());
    for (QueueLeaseItem item : items) {
      if (Payload.of(item).number % AWAIT_EVERY == 0) {
        threads.execute(() -> attempt(() -> checkResult(item.getId(), sent)));
      }
    }
  }

  /// Reads the result at a random time in the first half of the period for which it is kept.
  private void lookUpLater(String id, long unfinishedAtNanos) {
    long delay = ThreadLocalRandom.current().nextLong(SECONDS.toNanos(flags.keep) / 2);
    long due = System.nanoTime() + delay;
    Step lookup =
        () -> {
          checkResult(id, unfinishedAtNanos);
          lookups.recordValue(System.nanoTime() - due);
        };
    var _ = readers.schedule(() -> attempt(lookup), delay, NANOSECONDS);
  }

  /// A result may be missing only if the lookup was so late that the item can have expired.
  private void checkResult(String id, long unfinishedAtNanos) {
    try {
      calls.awaitResult(QUEUE, id, RESULT);
    } catch (QueratorException e) {
      if (System.nanoTime() - unfinishedAtNanos < SECONDS.toNanos(flags.keep)) {
        throw e;
      }
    }
  }

  private void repeat(int count, Step step) {
    for (int i = 0; i < count; i++) {
      threads.execute(() -> {
        while (!threads.isShutdown()) {
          attempt(step);
        }
      });
    }
  }

  private void attempt(Step step) {
    try {
      step.run();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException e) {
      countFailure(e);
    }
  }

  private void countFailure(RuntimeException failure) {
    if (!threads.isShutdown() && failures.incrementAndGet() <= FAILURES_SHOWN) {
      progress.accept("a call failed: " + failure.getMessage());
    }
  }

  @Override
  public void close() {
    threads.shutdownNow();
    readers.shutdownNow();
    threads.close();
    readers.close();
  }
}
