package io.querator.client.work;

import java.time.Duration;

/// Thrown by a handler to release its item, so that any worker can lease it. The attempt does not
/// count.
public final class GiveBack extends Verdict {
  private static final long serialVersionUID = 1;

  /// Releases the item immediately, at its previous position in the queue.
  public GiveBack() {
    super(Ending.RELEASED);
  }

  /// @param delay the time until the item is available again, at most 365 days
  public GiveBack(Duration delay) {
    super(new Ending(Ending.Kind.RELEASED, "", delay.isZero() ? null : delay));
  }
}
