package io.querator.queue;

import io.querator.storage.Micros;
import java.time.Duration;

/// Background work that has something to deliver, and since when it has delivered nothing. Work
/// that waits only for a pause is not pending.
///
/// @param name the subscription, or the queue that a transfer has failed to reach, or empty
/// @param since microseconds since 1970, by this node's calendar time
public record PendingWork(Kind kind, String name, long since) {
  /// Work counts as stalled after this time without progress. It is longer than a failover, and
  /// short enough for an alert to fire within a minute.
  public static final Duration STALLED_AFTER = Duration.ofSeconds(20);

  public static final PendingWork NONE = new PendingWork(Kind.TRANSFER, "", Long.MAX_VALUE);

  /// Nodes exchange the ordinals, so new constants must come last.
  public enum Kind {
    TRANSFER,
    SUBSCRIPTION,
    PUSH
  }

  /// Returns the work that has been without progress for longer.
  public PendingWork orOlder(PendingWork other) {
    return other.since < since ? other : this;
  }

  public Duration age(long now) {
    return since >= now ? Duration.ZERO : Micros.duration(now - since);
  }

  public boolean isStalled(long now) {
    return age(now).compareTo(STALLED_AFTER) >= 0;
  }
}
