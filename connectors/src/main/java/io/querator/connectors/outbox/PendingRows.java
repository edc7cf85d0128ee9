package io.querator.connectors.outbox;

import static java.util.Objects.requireNonNull;

import io.querator.api.Refusals;
import io.querator.storage.StorageException;
import io.querator.storage.alarm.Sleep;
import io.querator.storage.outbox.OutboxTable;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lets calls wait for the rows that one outbox has for a queue, whichever node drains it.
/// Thread-safe.
///
/// The drainer's progress proves nothing, because a row with a low id can commit after higher ones
/// were sent. A call therefore reads the ids of the waiting rows, and polls until those are gone.
/// One thread makes these reads on its own connection, so a database that hangs blocks no call
/// beyond its timeout.
final class PendingRows implements AutoCloseable {
  /// With this many rows, a call first waits until there are fewer.
  static final int ROWS_MAX = 5_000;

  private static final int CALLS_MAX = 1_000;

  /// Bounds the memory. It counts the ids for which all calls together are waiting.
  private static final int AWAITED_ROWS_MAX = 100_000;

  /// How long a call waits in addition to the outbox's interval, before it reports the delay.
  private static final Duration PATIENCE = Duration.ofSeconds(5);

  private static final Duration PAUSE_MIN = Duration.ofMillis(10);
  private static final Duration PAUSE_MAX = Duration.ofMillis(250);
  private static final Duration RECONNECT_PAUSE = Duration.ofSeconds(1);

  /// An unused connection is closed after this time.
  private static final Duration IDLE_TIME = Duration.ofSeconds(30);

  private static final Logger log = LoggerFactory.getLogger(PendingRows.class);

  final OutboxSource source;
  private final Semaphore places = new Semaphore(CALLS_MAX);
  private final Semaphore awaitedRows = new Semaphore(AWAITED_ROWS_MAX);

  /// The reads that have not begun, by queue. Calls can share only these, because an earlier read
  /// may lack their rows.
  private final Map<String, CompletableFuture<Set<String>>> requested = new ConcurrentHashMap<>();

  /// The keys of `requested`, oldest first.
  private final BlockingQueue<String> order = new LinkedBlockingQueue<>();

  private final AtomicBoolean started = new AtomicBoolean();
  private final Thread reader;

  PendingRows(OutboxSource source) {
    this.source = source;
    reader = Thread.ofVirtual().name("outbox-pending-" + source.name()).unstarted(this::run);
  }

  /// @throws io.querator.api.ReplyException with status 454 if a row may still be waiting
  void await(String queue, Duration timeout) {
    long deadline =
        System.nanoTime() + Math.min(timeout.toNanos(), PATIENCE.plus(source.interval()).toNanos());
    if (!places.tryAcquire()) {
      throw Refusals.overloaded();
    }
    try {
      Set<String> awaited = poll(queue, deadline, ids -> awaitedRows.tryAcquire(ids.size()));
      try {
        if (!awaited.isEmpty()) {
          var _ = poll(queue, deadline, ids -> Collections.disjoint(ids, awaited));
        }
      } finally {
        awaitedRows.release(awaited.size());
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw Refusals.left();
    } finally {
      places.release();
    }
  }

  /// Returns the first complete set of waiting ids that is `wanted`.
  private Set<String> poll(String queue, long deadline, Predicate<Set<String>> wanted)
      throws InterruptedException {
    String problem = "cannot be read in time";
    for (long pause = PAUSE_MIN.toNanos();
        deadline - System.nanoTime() > 0;
        pause = Math.min(pause * 3 / 2, PAUSE_MAX.toNanos())) {
      try {
        Set<String> ids = request(queue).get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
        if (ids.size() < ROWS_MAX && wanted.test(ids)) {
          return ids;
        }
      } catch (ExecutionException _) {
        problem = "cannot be read"; // The reader has logged the cause, which may name a database.
        break;
      } catch (TimeoutException _) {
        break;
      }
      problem = "has rows for this queue that are held or late";
      Sleep.forNanos(Math.min(pause, deadline - System.nanoTime()));
    }
    throw Refusals.outboxBehind("'" + source.name() + "' " + problem);
  }

  private CompletableFuture<Set<String>> request(String queue) {
    if (started.compareAndSet(false, true)) {
      reader.start();
    }
    CompletableFuture<Set<String>> read = new CompletableFuture<>();
    CompletableFuture<Set<String>> shared = requested.putIfAbsent(queue, read);
    if (shared != null) {
      return shared;
    }
    order.add(queue);
    return read;
  }

  private void run() {
    try {
      while (true) {
        readUntilIdle(order.take());
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt(); // The node is stopping.
    }
  }

  private void readUntilIdle(String first) throws InterruptedException {
    String queue = first;
    CompletableFuture<Set<String>> read = requireNonNull(requested.remove(queue));
    try (OutboxTable table = source.connector().get()) {
      while (true) {
        read.complete(table.waitingIds(queue, ROWS_MAX));
        queue = order.poll(IDLE_TIME.toNanos(), TimeUnit.NANOSECONDS);
        if (queue == null) {
          return;
        }
        read = requireNonNull(requested.remove(queue));
      }
    } catch (RuntimeException e) {
      read.completeExceptionally(e);
      (e instanceof StorageException ? log.atWarn() : log.atError().setCause(e))
          .addKeyValue("outbox", source.name())
          .addKeyValue("error", e.getMessage())
          .log("cannot read an outbox for a call by alias");
      Sleep.forDuration(RECONNECT_PAUSE);
    }
  }

  @Override
  public void close() {
    started.set(true);
    reader.interrupt();
  }
}
