package io.querator.client.work;

import io.querator.client.QueratorException;
import java.time.Duration;

/// The event loop that owns a worker's state. Each iteration processes messages from other threads
/// and starts the work that is due. Handlers and calls run elsewhere, so they cannot block it.
final class WorkLoop {
  /// How long a stop waits for nodes after the handlers' time is up. With the default grace period
  /// and cancel timeout, the total is the 30 s after which Kubernetes kills a pod.
  private static final Duration LAST_CALLS = Duration.ofSeconds(3);

  private final WorkerSettings settings;
  private final Mailbox mailbox;
  private final HeldItems heldItems;
  private final Polls polls;
  private final Extensions extensions;
  private final CancelChecks cancelChecks;
  private final Settlements settlements;
  private long cancelAt = Mailbox.NEVER;
  private long abandonAt = Mailbox.NEVER;
  private volatile WorkerHealth health = WorkerHealth.STARTING;

  WorkLoop(Queues queues, WorkerSettings settings, Mailbox mailbox) {
    this.mailbox = mailbox;
    this.settings = settings;
    this.heldItems = new HeldItems(mailbox, queues, settings);
    this.polls = new Polls(mailbox, queues.all(), heldItems, settings.polling());
    this.extensions = new Extensions(mailbox, queues, heldItems);
    this.cancelChecks = new CancelChecks(mailbox, queues, heldItems);
    this.settlements = new Settlements(mailbox, queues, heldItems, polls);
  }

  /// @throws QueratorException after a clean stop, if a rejected call caused the stop
  void run() throws InterruptedException {
    try {
      mailbox.post(() -> {});
      do {
        mailbox.receive();
        turn();
      } while (!(polls.isDone() && heldItems.isDone()) && !mailbox.due(abandonAt));
      abandon();
    } finally {
      heldItems.cancelAll();
      mailbox.close();
    }
    if (polls.refusal().isPresent()) {
      throw polls.refusal().get();
    }
  }

  private void turn() {
    if (polls.refusal().isPresent()) {
      stopAfter(settings.patience().grace());
    }
    if (mailbox.due(cancelAt)) {
      heldItems.cancelAll();
    }
    extensions.turn();
    cancelChecks.turn();
    heldItems.turn();
    if (polls.isQuiet()) {
      heldItems.startIsolated();
    }
    settlements.turn();
    polls.turn();
    health = assess();
  }

  private WorkerHealth assess() {
    if (heldItems.isStuck()) {
      return WorkerHealth.STUCK;
    }
    if (cancelAt != Mailbox.NEVER) {
      return WorkerHealth.STOPPING;
    }
    return polls.isFailing() ? WorkerHealth.UNREACHABLE : WorkerHealth.OK;
  }

  /// Called by any thread.
  WorkerHealth health() {
    return health;
  }

  /// Marks all unsettled items as lost, and waits briefly for the listener to be notified.
  private void abandon() throws InterruptedException {
    heldItems.unsettled().forEach(heldItems::lose);
    long until = mailbox.after(Polls.SHORT);
    while (!heldItems.isDone() && !mailbox.due(until)) {
      mailbox.receive();
    }
  }

  /// Called by any thread.
  void stop(Duration grace) {
    mailbox.post(() -> {
      if (cancelAt == Mailbox.NEVER) {
        heldItems.tell(settings.onStopping());
      }
      stopAfter(grace);
    });
  }

  private void stopAfter(Duration grace) {
    polls.close();
    heldItems.releaseWaiting();
    cancelAt = Math.min(cancelAt, mailbox.after(grace));
    abandonAt = cancelAt + settings.patience().cancelTimeout().plus(LAST_CALLS).toNanos();
  }

  /// Called by any thread.
  Summary summary() {
    return heldItems.summary();
  }
}
