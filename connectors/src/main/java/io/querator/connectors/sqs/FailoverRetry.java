package io.querator.connectors.sqs;

import io.querator.api.ReplyException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Repeats a native call while its partition is not served. AWS SDKs stop retrying before a
/// failover has ended, so the node has to wait for them.
///
/// @param clock as [System#nanoTime]
/// @param pause blocks for a number of nanoseconds
record FailoverRetry(LongSupplier clock, LongConsumer pause) {
  static final FailoverRetry REAL_TIME =
      new FailoverRetry(System::nanoTime, LockSupport::parkNanos);

  private static final Duration PERIOD = Duration.ofSeconds(10);
  private static final Duration DELAY = Duration.ofMillis(100);

  /// Returns the result of the first attempt that succeeds.
  ///
  /// @param idempotent whether to also repeat an attempt that may have taken effect
  /// @param wait for how long the call is meant to wait for items, which extends the period
  /// @throws ReplyException the last error, or an earlier one whose outcome is unknown
  <T> T run(Supplier<T> attempt, boolean idempotent, Duration wait) {
    long deadline = clock.getAsLong() + PERIOD.toNanos() + wait.toNanos();
    ReplyException uncertain = null;
    while (true) {
      try {
        return attempt.get();
      } catch (ReplyException e) {
        if (!NativeErrors.isTransient(e)) {
          throw e;
        }
        uncertain = NativeErrors.mayHaveRun(e) ? e : uncertain;
        if ((uncertain != null && !idempotent)
            || clock.getAsLong() - deadline >= 0
            || Thread.currentThread().isInterrupted()) {
          throw uncertain != null ? uncertain : e;
        }
      }
      pause.accept(DELAY.toNanos());
    }
  }
}
