package io.querator.client.work;

import java.time.Duration;

/// The items that one answer has brought. If their handlers are quick, their results share a call;
/// else the first to end would take one alone while all others wait. Owned by the [WorkLoop].
final class Delivery {
  private static final Duration QUICK = Duration.ofMillis(2);

  private final Mailbox mailbox;
  private final long quickUntil;
  private int running;

  Delivery(Mailbox mailbox) {
    this.mailbox = mailbox;
    this.quickUntil = mailbox.after(QUICK);
  }

  void handlerComes() {
    running++;
  }

  void handlerEnded() {
    running--;
  }

  /// Whether more results are worth waiting for.
  boolean isGathering() {
    return running > 0 && !mailbox.due(quickUntil);
  }
}
