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
  private final Hand hand;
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
    this.hand = new Hand(mailbox, queues, settings);
    this.polls = new Polls(mailbox, queues.all(), hand, settings.polling());
    this.extensions = new Extensions(mailbox, queues, hand);
    this.cancelChecks = new CancelChecks(mailbox, queues, hand);
    this.settlements = new Settlements(mailbox, queues, hand, polls);
  }

  /// @throws QueratorException after a clean stop, if a rejected call caused the stop
  void run() throws InterruptedException {
    try {
      mailbox.post(() -> {});
      do {
        mailbox.receive();
        turn();
      } while (!(polls.isDone() && hand.isDone()) && !mailbox.due(abandonAt));
      abandon();
    } finally {
      hand.cancelAll();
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
      hand.cancelAll();
    }
    extensions.turn();
    cancelChecks.turn();
    hand.turn();
    if (polls.isQuiet()) {
      hand.startIsolated();
    }
    settlements.turn();
    polls.turn();
    health = assess();
  }

  private WorkerHealth assess() {
    if (hand.isStuck()) {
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
    hand.unsettled().forEach(hand::lose);
    long until = mailbox.after(Polls.SHORT);
    while (!hand.isDone() && !mailbox.due(until)) {
      mailbox.receive();
    }
  }

  /// Called by any thread.
  void stop(Duration grace) {
    mailbox.post(() -> {
      if (cancelAt == Mailbox.NEVER) {
        hand.tell(settings.onStopping());
      }
      stopAfter(grace);
    });
  }

  private void stopAfter(Duration grace) {
    polls.close();
    hand.releaseWaiting();
    cancelAt = Math.min(cancelAt, mailbox.after(grace));
    abandonAt = cancelAt + settings.patience().cancelTimeout().plus(LAST_CALLS).toNanos();
  }

  /// Called by any thread.
  Summary summary() {
    return hand.summary();
  }
}
