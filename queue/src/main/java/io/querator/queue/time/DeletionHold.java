package io.querator.queue.time;

import java.util.concurrent.TimeUnit;

/// Makes expiry and retention ignore a forward jump of the clock for ten minutes. Workers can then
/// take the waiting items, and an operator can stop a node whose clock was set by mistake.
///
/// @param jumpMicros the amount of time that is ignored
/// @param until when the hold ends, in microseconds since 1970
public record DeletionHold(long jumpMicros, long until) {
  public static final DeletionHold NONE = new DeletionHold(0, 0);

  private static final long LENGTH_MICROS = TimeUnit.MINUTES.toMicros(10);

  /// Starts the ten minutes again. Earlier jumps that are still ignored remain ignored.
  public DeletionHold afterJump(long micros, long now) {
    return new DeletionHold(ignoredAt(now) + micros, now + LENGTH_MICROS);
  }

  /// Returns how many microseconds are ignored at `now`.
  public long ignoredAt(long now) {
    return now < until ? jumpMicros : 0;
  }

  /// Returns when something that expires at `expiry` may be deleted.
  public long postpone(long expiry) {
    return expiry >= until ? expiry : Math.min(expiry + jumpMicros, until);
  }

  /// Like [#postpone(long)], but what was created after the jump expires on time.
  public long postpone(long expiry, long createdAt) {
    return createdAt >= until - LENGTH_MICROS ? expiry : postpone(expiry);
  }

  /// Returns the latest expiry time that allows a deletion at `now`.
  public long expiredBy(long now) {
    return now - ignoredAt(now);
  }
}
