package io.querator.client.internal.worker;

import static io.querator.client.work.Internals.attemptOf;

import io.querator.client.message.QueueLeaseItem;
import java.time.Duration;
import java.util.List;

/// Decides when a batch worker must not lease while its batches run. Owned by the [WorkLoop].
///
/// Any lease call can return an isolated item, and a batch that crashes the worker at that moment
/// costs the item an attempt. So after a crash, the worker runs one response at a time. It
/// recognizes a crash by *suspects*, which are items whose previous lease has expired.
///
/// A node charges an expired lease only to the first item of a group. The item that has caused the
/// crash may therefore follow the suspects as a first attempt, so the caution outlasts them.
final class BatchRecovery {
  private static final Duration CAUTION = Duration.ofSeconds(5);

  private final Mailbox mailbox;
  private boolean pauses;
  private boolean hasSuspects;
  private long cautiousUntil;

  BatchRecovery(Mailbox mailbox) {
    this.mailbox = mailbox;
  }

  /// Whether leasing has stopped until the worker holds no items.
  boolean pauses() {
    return pauses;
  }

  /// Takes note of the items of a response, and returns whether one of them is a suspect.
  boolean arrived(List<Held> items) {
    boolean found = items.stream().anyMatch(held -> isSuspect(attemptOf(held.item).leased));
    hasSuspects |= found;
    pauses |= found || mailbox.now() < cautiousUntil;
    return found;
  }

  /// After the second attempt, every attempt that follows an expired lease is isolated.
  private static boolean isSuspect(QueueLeaseItem item) {
    return item.getIsolated() || (item.getAttempts() == 2 && item.getError().isEmpty());
  }

  /// Ends the pause, because the worker holds no items and has no lease call in flight.
  void resume() {
    if (hasSuspects) {
      cautiousUntil = mailbox.after(CAUTION);
    }
    pauses = false;
    hasSuspects = false;
  }
}
