package io.querator.client.internal.worker;

import java.time.Duration;

/// Notices that the process was frozen, from a gap between the wake-ups of the [WorkLoop], which
/// owns it. A response that has waited in its socket has less lease time left than it says.
final class Pauses {
  /// The loop must wake up this often, even if it is idle.
  static final long TICK_NANOS = Duration.ofMillis(500).toNanos();

  private static final long PAUSE_NANOS = 2 * TICK_NANOS;

  private long awakeAt;
  private long pausedAt;
  private long resumedAt = -PAUSE_NANOS;

  void awake(long now) {
    if (now - awakeAt > PAUSE_NANOS) {
      pausedAt = awakeAt;
      resumedAt = now;
    }
    awakeAt = now;
  }

  /// How long a response that is read at the latest wake-up may have been waiting.
  long unreadNanos() {
    return awakeAt - resumedAt < PAUSE_NANOS ? awakeAt - pausedAt : 0;
  }
}
