package io.querator.service.job;

import io.querator.storage.Micros;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// Limits how long a lookup may take, and how many pages of one partition are scanned at a time.
/// Scans take turns page by page, so a long scan does not block a short one.
///
/// @param deadline microseconds since 1970
record ScanLimit(Semaphore permits, InstantSource clock, long deadline) {
  boolean isOver() {
    return leftMicros() <= 0;
  }

  /// Reads one page, or returns empty at the deadline.
  <T> Optional<T> read(Supplier<T> page) {
    try {
      if (isOver() || !permits.tryAcquire(leftMicros(), TimeUnit.MICROSECONDS)) {
        return Optional.empty();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
    try {
      return Optional.of(page.get());
    } finally {
      permits.release();
    }
  }

  private long leftMicros() {
    return deadline - Micros.of(clock.instant());
  }
}
