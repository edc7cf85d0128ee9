package io.querator.client.internal.worker;

import io.querator.client.QueratorException;
import io.querator.client.internal.transport.Queues;
import io.querator.client.work.Summary;
import io.querator.client.work.WorkerHealth;
import java.time.Duration;

/// The event loop that owns a worker's state. Each iteration processes messages from other threads
/// and starts the work that is due. Handlers and calls run elsewhere, so they cannot block it.
public final class WorkLoop {
  /// How long a stop waits for nodes after the handlers' time is up. With the default grace period
  /// and cancel timeout, the total is the 30 s after which Kubernetes kills a pod.
  private static final Duration LAST_CALLS = Duration.ofSeconds(3);

  /// A batch worker can hold thousands of items, so it does not look at their leases in every turn.
  private static final Duration BATCH_SCAN_INTERVAL = Duration.ofMillis(50);

  private final WorkerSettings settings;
  private final Mailbox mailbox;
  private final Tally tally;
  private final Holder holder;
  private final Polls polls;
  private final LeaseHeartbeat heartbeat;
  private final CancelChecks cancelChecks;

  /// Sends the outcomes that are ready.
  private final Runnable reportOutcomes;

  private long scanAt;
  private long cancelAt = Mailbox.NEVER;
  private long abandonAt = Mailbox.NEVER;
  private volatile WorkerHealth health = WorkerHealth.STARTING;

  public WorkLoop(Queues queues, WorkerSettings settings, Mailbox mailbox) {
    this.mailbox = mailbox;
    this.settings = settings;
    this.tally = new Tally(mailbox, queues, settings);
    if (settings.batching().isOn()) {
      BatchLoop batches = new BatchLoop(mailbox, queues, settings, tally);
      this.holder = batches;
      this.polls = new Polls(mailbox, queues.all(), batches, settings);
      this.reportOutcomes = new BatchOutcomes(mailbox, queues, batches, polls)::turn;
    } else {
      HeldItems items = new HeldItems(mailbox, queues, settings, tally);
      this.holder = items;
      this.polls = new Polls(mailbox, queues.all(), items, settings);
      this.reportOutcomes = new Settlements(mailbox, queues, items, polls)::turn;
    }
    this.heartbeat = new LeaseHeartbeat(mailbox, queues, holder);
    this.cancelChecks = new CancelChecks(mailbox, queues, holder);
  }

  /// @throws QueratorException after a clean stop, if a rejected call caused the stop
  public void run() throws InterruptedException {
    try {
      mailbox.post(() -> {});
      do {
        mailbox.receive();
        turn();
      } while (!(polls.isDone() && hasNoWork()) && !mailbox.due(abandonAt));
      abandon();
    } finally {
      holder.cancelAll();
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
      holder.cancelAll();
    }
    if (mailbox.due(scanAt)) {
      scanAt = settings.batching().isOn() ? mailbox.after(BATCH_SCAN_INTERVAL) : 0;
      heartbeat.turn();
      cancelChecks.turn();
    }
    holder.turn(polls);
    reportOutcomes.run();
    polls.turn();
    health = assess();
  }

  private boolean hasNoWork() {
    return tally.isDone() && holder.isDone();
  }

  private WorkerHealth assess() {
    if (holder.isStuck()) {
      return WorkerHealth.STUCK;
    }
    if (cancelAt != Mailbox.NEVER) {
      return WorkerHealth.STOPPING;
    }
    return polls.isFailing() ? WorkerHealth.UNREACHABLE : WorkerHealth.OK;
  }

  /// Called by any thread.
  public WorkerHealth health() {
    return health;
  }

  /// Marks all unsettled items as lost, and waits briefly for the listener to be notified.
  private void abandon() throws InterruptedException {
    holder.unsettled().forEach(holder::lose);
    long until = mailbox.after(Polls.SHORT);
    while (!hasNoWork() && !mailbox.due(until)) {
      mailbox.receive();
    }
  }

  /// Called by any thread.
  public void stop(Duration grace) {
    mailbox.post(() -> {
      if (cancelAt == Mailbox.NEVER) {
        tally.tell(settings.onStopping());
      }
      stopAfter(grace);
    });
  }

  private void stopAfter(Duration grace) {
    polls.close();
    holder.stop();
    cancelAt = Math.min(cancelAt, mailbox.after(grace));
    abandonAt = cancelAt + settings.patience().cancelTimeout().plus(LAST_CALLS).toNanos();
  }

  /// Called by any thread.
  public Summary summary() {
    return tally.summary();
  }
}
