package io.querator.connectors.sqs;

import io.querator.api.ReplyException;
import io.querator.storage.alarm.Sleep;
import java.time.Duration;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Repeats a native call while its partition is not served. AWS SDKs stop retrying before a
/// failover has ended, so the node has to wait for them.
///
/// @param clock as [System#nanoTime]
/// @param pause blocks for a number of nanoseconds
record FailoverRetry(LongSupplier clock, LongConsumer pause) {
  static final FailoverRetry REAL_TIME = new FailoverRetry(System::nanoTime, Sleep::forNanos);

  private static final Duration PERIOD = Duration.ofSeconds(10);
  private static final Duration DELAY = Duration.ofMillis(100);

  /// How long an unknown outcome is held back if the call cannot be repeated. SDKs make as few as
  /// three attempts in quick succession, and this delay spreads those over the whole period.
  private static final Duration HOLD = PERIOD.dividedBy(2);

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
        uncertain = e.mayHaveRun() ? e : uncertain;
        long leftNanos = deadline - clock.getAsLong();
        if (leftNanos <= 0 || Thread.currentThread().isInterrupted()) {
          throw uncertain != null ? uncertain : e;
        }
        if (uncertain != null && !idempotent) {
          pause.accept(Math.min(HOLD.toNanos(), leftNanos));
          throw uncertain;
        }
      }
      pause.accept(DELAY.toNanos());
    }
  }
}
