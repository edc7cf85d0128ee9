package io.querator.storage.alarm;

import java.time.Duration;

/// Pauses a thread between two attempts. Only an interrupt ends a pause early, and the interrupt
/// flag then stays set for the caller to check.
///
/// `LockSupport.parkNanos` is no substitute. It returns at once if the thread has an unused permit,
/// which a [LimitedWait] can leave behind in every attempt. A retry loop then never blocks, and
/// keeps other virtual threads off its carrier thread.
public final class Sleep {
  private Sleep() {}

  /// Returns at once if `time` is not positive.
  public static void forDuration(Duration time) {
    try {
      Thread.sleep(time); // Callers have no event that tells them when to try again.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  public static void forNanos(long nanos) {
    forDuration(Duration.ofNanos(nanos));
  }
}
