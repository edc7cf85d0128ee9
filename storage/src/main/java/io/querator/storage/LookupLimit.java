package io.querator.storage;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// Limits how many lookups of jobs compete with other work for a set of connections. Thread-safe.
///
/// Thousands of clients may wait for results, and after a failover they all read their jobs at
/// once. Without a limit, each read of a partition loop would wait behind all of them.
public final class LookupLimit {
  private static final ScopedValue<Boolean> LOOKUP = ScopedValue.newInstance();
  private static final Duration WAIT_MAX = Duration.ofSeconds(10);

  private final Semaphore permits;

  public LookupLimit(int atOnce) {
    permits = new Semaphore(atOnce, true);
  }

  /// Runs `work`, and treats the reads that this thread makes meanwhile as lookups.
  public static <T> T asLookup(Supplier<T> work) {
    return ScopedValue.where(LOOKUP, true).call(work::get);
  }

  /// Whether this thread is within [#asLookup].
  public static boolean isLookup() {
    return LOOKUP.isBound();
  }

  /// Runs `read`. A lookup first waits until it is within the limit.
  ///
  /// @param what completes the sentence "cannot …"
  /// @throws StorageException.Unavailable if that wait takes too long, or is interrupted
  public <T> T read(String what, Supplier<T> read) {
    if (!isLookup()) {
      return read.get();
    }
    try {
      if (!permits.tryAcquire(WAIT_MAX.toNanos(), TimeUnit.NANOSECONDS)) {
        throw new StorageException.Unavailable(
            "cannot " + what + ": other lookups of jobs take too long", null);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StorageException.Unavailable("cannot " + what + ": interrupted", e);
    }
    try {
      return read.get();
    } finally {
      permits.release();
    }
  }
}
