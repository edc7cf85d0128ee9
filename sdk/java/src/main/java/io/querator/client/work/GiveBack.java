package io.querator.client.work;

import io.querator.client.Limits;
import java.time.Duration;

/// Thrown by a handler to release its item, so that any worker can lease it. The attempt does not
/// count.
public final class GiveBack extends Verdict {
  private static final long serialVersionUID = 1;

  private final boolean holds;

  /// Releases the item immediately, at its previous position in the queue.
  public GiveBack() {
    this(Duration.ZERO);
  }

  /// @param delay the time until the item is available again, at most 365 days
  public GiveBack(Duration delay) {
    this(delay, false);
  }

  private GiveBack(Duration delay, boolean holds) {
    super(new Ending(Ending.Kind.RELEASED, "", delay.isZero() ? null : delay));
    this.holds = holds;
  }

  /// Like [#GiveBack(Duration)], but the item's partition also delivers nothing to any worker for
  /// that time, from a second to an hour. Use it with [RetryAfter] when a service answers 429. The
  /// worker also releases the items of that partition that it has not started.
  ///
  /// The hold ends early if the partition moves to another node, or if its owner restarts.
  public static GiveBack holding(Duration delay) {
    boolean tooShort = !delay.isNegative() && delay.compareTo(Limits.HOLD_MIN) < 0;
    return new GiveBack(tooShort ? Limits.HOLD_MIN : delay, true);
  }

  /// Whether this was created by [#holding].
  public boolean holds() {
    return holds;
  }
}
