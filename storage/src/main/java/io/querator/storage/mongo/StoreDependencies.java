package io.querator.storage.mongo;

import com.mongodb.client.MongoCollection;
import io.querator.storage.alarm.Sleep;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.bson.BsonDocument;

/// The store's injected dependencies, through which tests control timing.
///
/// @param background runs the cleanup after a commit
/// @param cleaning limits concurrent cleanups, so that connections remain for commits
/// @param nanoTime a monotonic clock
/// @param pause sleeps for the given time
/// @param link wraps each collection, so that tests can intercept requests
/// @param trimEvery how many obsolete log records accumulate before they are deleted
/// @param partBytes the maximum payload bytes per document
record StoreDependencies(
    Executor background,
    Semaphore cleaning,
    LongSupplier nanoTime,
    Consumer<Duration> pause,
    UnaryOperator<MongoCollection<BsonDocument>> link,
    int trimEvery,
    int partBytes) {
  private static final int CLEANING_AT_ONCE = 8;
  private static final int TRIM_EVERY = 100;

  /// A document has at most 16 MiB.
  private static final int PART_BYTES = 8 << 20;

  /// The production setup: virtual threads, the system clock and unwrapped collections.
  static StoreDependencies real() {
    return new StoreDependencies(
        Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("mongo-clean-up-", 0).factory()),
        new Semaphore(CLEANING_AT_ONCE, true),
        System::nanoTime,
        Sleep::forDuration,
        UnaryOperator.identity(),
        TRIM_EVERY,
        PART_BYTES);
  }

  Patience patience(Duration timeout) {
    return new Patience(this, nanoTime.getAsLong() + timeout.toNanos());
  }

  /// A deadline for retries.
  record Patience(StoreDependencies dependencies, long deadlineNanos) {
    private static final Duration PAUSE = Duration.ofMillis(20);

    boolean lasts() {
      return dependencies.nanoTime.getAsLong() - deadlineNanos < 0
          && !Thread.currentThread().isInterrupted();
    }

    /// Waits a moment before the next attempt.
    void pause() {
      dependencies.pause.accept(PAUSE);
    }
  }
}
