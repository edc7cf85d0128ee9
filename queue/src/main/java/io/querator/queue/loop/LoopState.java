package io.querator.queue.loop;

import io.querator.queue.Outcome.Reason;
import io.querator.queue.PartitionContext;
import io.querator.queue.PartitionStats.Status;
import io.querator.queue.PendingWork;
import io.querator.queue.QueueSettings;
import io.querator.queue.change.ItemTotals;
import io.querator.queue.memory.ItemCounts;
import io.querator.queue.memory.PartitionMemory;
import io.querator.storage.OpenResult;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionKey;
import io.querator.storage.StorageException;
import io.querator.storage.state.LowWater;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The state machine of a partition's [Status]. Owned by the partition loop.
///
/// A partition serves once it is loaded. While its storage is unavailable it is failing, and is
/// reopened with back-off. It closes when it has been moved or deleted, or when the node stops.
final class LoopState {
  private static final Logger log = LoggerFactory.getLogger(LoopState.class);

  final CurrentMemory current;
  final HistoryCheck history;
  final RecentErrors errors;
  final ReopenBackoff backoff;

  QueueSettings settings;

  /// The loop restores an earlier copy when a turn is not committed.
  ItemTotals totals = new ItemTotals();

  private final PartitionKey key;
  private final DeadlineStore store;
  private final PartitionContext context;
  private final Mailbox mailbox;
  private final PartitionMaintenance maintenance;
  private final StatsPublisher publisher;
  private Status status = Status.OPENING;
  private long reopenAt;

  LoopState(
      PartitionKey key,
      DeadlineStore store,
      QueueSettings settings,
      CurrentMemory current,
      Mailbox mailbox,
      PartitionMaintenance maintenance,
      StatsPublisher publisher,
      PartitionContext context) {
    this.key = key;
    this.store = store;
    this.settings = settings;
    this.current = current;
    this.mailbox = mailbox;
    this.maintenance = maintenance;
    this.publisher = publisher;
    this.context = context;
    history = new HistoryCheck(store);
    errors = new RecentErrors(context.clock());
    backoff = new ReopenBackoff(current.opened().epoch());
  }

  Status status() {
    return status;
  }

  /// Whether the memory is loaded, so that turns can run.
  boolean isServing() {
    return status == Status.SERVING;
  }

  /// Returns the reason for rejecting commands after the partition has stopped serving.
  Reason refusal() {
    return status == Status.CLOSED ? Reason.MOVED : Reason.FAILING;
  }

  /// Returns when a failing partition should next try to [#reopen()], in microseconds since 1970.
  long reopenAt() {
    return reopenAt;
  }

  /// Publishes the partition's status and statistics to other threads.
  void publish() {
    PartitionMemory memory = current.orNull();
    publisher.publishPending(memory == null ? PendingWork.NONE : observeProgress(memory));
    publisher.publish(
        status,
        memory,
        totals,
        settings.paused() || (memory != null && memory.holdsDeliveries()),
        memory == null ? Long.MAX_VALUE : maintenance.nextExpiryCheck(memory));
  }

  private PendingWork observeProgress(PartitionMemory memory) {
    long now = now();
    return memory
        .lanes
        .observe(context.transfers(), now)
        .orOlder(memory.chains.observeSubscriptions(settings, context.transfers(), now));
  }

  /// Loads the memory with [CurrentMemory#loadFromScratch].
  ///
  /// @return whether the partition serves; otherwise it is now failing or closed
  boolean loadFromScratch() {
    return load(() -> current.loadFromScratch(settings), history::loaded);
  }

  /// Like [#loadFromScratch()], but keeps the known clock offset.
  ///
  /// @param counts see [CurrentMemory#load]
  boolean load(@Nullable ItemCounts counts) {
    return load(() -> current.load(settings, counts), history::loaded);
  }

  /// @param check gets the new memory, and may read from the store
  private boolean load(BooleanSupplier loading, Consumer<PartitionMemory> check) {
    boolean sealed;
    try {
      sealed = !loading.getAsBoolean();
      if (!sealed) {
        check.accept(current.get());
      }
    } catch (StorageException e) {
      fail(e);
      return false;
    }
    if (sealed) {
      close(Reason.MOVED);
      return false;
    }
    status = Status.SERVING;
    maintenance.restart(current.get(), now());
    publish();
    return true;
  }

  /// Raises the epoch, reads everything again, and reports commits that the database has lost.
  ///
  /// Reads are not fenced, so unexpected rows may also be the work of a new owner. They therefore
  /// count as a loss only when a second reopening shows that the partition has no other owner.
  void reopen() {
    Opened before = current.opened();
    OpenResult result;
    try {
      result = current.reopen();
    } catch (StorageException e) {
      fail(e);
      return;
    }
    switch (result) {
      case Opened opened -> {
        String evidence = evidenceOfLoss(before, opened);
        if (evidence != null) {
          reportLoss(evidence);
        }
        loadReopened();
      }
      case OpenResult.Failed failed -> fail(failed.cause());
      case OpenResult.Stale _ -> close(Reason.MOVED);
      case OpenResult.Missing _ -> {
        if (current.hasServerChanged()) {
          reportLoss("the partition does not exist");
        }
        close(Reason.DELETED);
      }
    }
  }

  private void loadReopened() {
    if (!load(() -> current.loadFromScratch(settings), history::reopened)) {
      return;
    }
    if (suspectsLoss()) {
      reopen(); // This happens only once, because a report restarts the check.
    } else {
      log.atInfo()
          .addKeyValue("partition", key)
          .addKeyValue("epoch", current.opened().epoch())
          .log("partition serves again");
    }
  }

  /// Whether the partition must [#reopen] to confirm that commits were lost.
  boolean suspectsLoss() {
    return history.difference() != null;
  }

  private @Nullable String evidenceOfLoss(Opened before, Opened after) {
    if (after.historyLost()) {
      return "commits of epoch %s are missing".formatted(before.epoch());
    }
    if (isBelow(after.lowWater(), before.lowWater())) {
      return "expected %s, but found %s".formatted(before.lowWater(), after.lowWater());
    }
    return history.difference();
  }

  private static boolean isBelow(LowWater mark, LowWater other) {
    return mark.ready() < other.ready() || mark.notReady() < other.notReady();
  }

  private void reportLoss(String evidence) {
    log.atWarn()
        .addKeyValue("partition", key)
        .addKeyValue("evidence", evidence)
        .log("the stored partition differs from what this node committed");
    context.observer().historyLost();
    history.restart();
  }

  /// Marks the storage as unavailable. All commands are rejected until [#reopen()] succeeds. If the
  /// time for a handover has run out, closes the partition instead.
  void fail(@Nullable StorageException cause) {
    if (store.hasExpired()) {
      log.atWarn()
          .addKeyValue("partition", key)
          .setCause(cause)
          .log("partition abandoned its work to finish a handover");
      close(Reason.MOVED);
      return;
    }
    log.atWarn()
        .addKeyValue("partition", key)
        .setCause(cause)
        .log("partition cannot reach its storage");
    if (cause != null) {
      errors.storageFailed(cause);
    }
    current.discard();
    status = Status.FAILING;
    reopenAt = now() + backoff.nextDelayMicros(current.opened().epoch());
    publish();
    refuseWaiting(Reason.FAILING);
  }

  /// Closes the partition on this node. The commands in the mailbox fail with `reason`.
  void close(Reason reason) {
    if (suspectsLoss() && status != Status.CLOSED) {
      log.atWarn()
          .addKeyValue("partition", key)
          .addKeyValue("evidence", history.difference())
          .log("partition had unexpected rows; a new owner changed them, or commits were lost");
    }
    status = Status.CLOSED;
    current.discard();
    // Publish before emptying the mailbox, so that a caller that adds a command afterwards sees
    // that the partition is closed.
    publish();
    refuseWaiting(reason);
  }

  private void refuseWaiting(Reason reason) {
    List<Submission<?>> waiting = mailbox.takeAll();
    waiting.stream().filter(Submission::take).forEach(command -> command.refuse(reason));
  }

  private long now() {
    return current.clock.now();
  }
}
