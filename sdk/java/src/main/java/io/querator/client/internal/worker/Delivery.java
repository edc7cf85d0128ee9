package io.querator.client.internal.worker;

import java.time.Duration;

/// Tracks the handlers of the items from one lease response, so that fast handlers' results share a
/// call. Otherwise the first result would be sent alone and delay the rest. Owned by the
/// [WorkLoop].
public final class Delivery {
  private static final Duration QUICK = Duration.ofMillis(2);

  /// For the items of a fake, whose results are not gathered.
  public static final Delivery NONE = new Delivery(0);

  private final long quickUntil;
  private int running;

  Delivery(Mailbox mailbox) {
    this(mailbox.after(QUICK));
  }

  private Delivery(long quickUntil) {
    this.quickUntil = quickUntil;
  }

  void handlerComes() {
    running++;
  }

  void handlerEnded() {
    running--;
  }

  /// Whether more results are worth waiting for.
  boolean isGathering(Mailbox mailbox) {
    return running > 0 && !mailbox.due(quickUntil);
  }
}
