package io.querator.queue.transfer;

import io.querator.queue.AddCommand;
import io.querator.queue.Command;
import io.querator.queue.CronRun;
import io.querator.queue.FollowUp;
import io.querator.queue.TransferCommand;
import io.querator.queue.chain.RedriveArrivals;
import io.querator.queue.cron.RunItems;
import io.querator.queue.flow.affinity.AffinityGuard;
import io.querator.queue.model.Admission;
import io.querator.queue.model.Transfer;
import io.querator.queue.model.TransferItem;
import io.querator.queue.turn.IncomingItems;
import io.querator.queue.turn.TurnContext;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.state.BatchDecision;
import io.querator.storage.state.BatchId;
import io.querator.storage.state.OutboxReceipt;
import io.querator.storage.state.PartReport;
import io.querator.storage.state.TransferReceipt;
import io.querator.storage.state.TransferSender;
import io.querator.storage.state.redrive.RedriveNotice;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The target's decisions in one turn: it accepts or declines each batch once, and stores that
/// decision in the same commit as the items. Owned by the partition loop; lives for one turn.
public record IncomingTransfers(TurnContext turn, IncomingItems incoming, TransferTargets targets) {
  /// How long a receipt stays after its last batch, if its sender no longer exists.
  private static final long ORPHAN_MICROS = TimeUnit.DAYS.toMicros(1);

  /// Keeps the state changes of a turn small.
  private static final int ORPHANS_MAX = 2;

  /// @return the decision about the sender's latest batch, which may be a later one
  public BatchDecision accept(TransferCommand.Accept command) {
    Map<TransferSender, TransferReceipt> receipts = turn.memory().transfers.receipts;
    TransferReceipt latest = receipts.get(command.sender());
    if (latest != null && isDecided(command.batch(), latest.decision())) {
      return latest.decision();
    }
    long now = turn.now() + turn.memory().clockOffset;
    if (latest == null) {
      removeOrphans(receipts, now - turn.memory().clock.hold().ignoredAt(turn.now()));
    }
    TransferReceipt receipt = new TransferReceipt(command.sender(), decide(command), now);
    receipts.put(command.sender(), receipt);
    turn.changes().putState(receipt.encode());
    return receipt.decision();
  }

  /// @return the decision about the outbox's latest batch, which may be a later one
  public BatchDecision accept(TransferCommand.AcceptOutbox command) {
    Map<String, BatchDecision> receipts = turn.memory().transfers.outboxReceipts;
    BatchDecision latest = receipts.get(command.outbox());
    if (latest != null && isDecided(command.batch(), latest)) {
      return latest;
    }
    BatchDecision decision = decide(command);
    receipts.put(command.outbox(), decision);
    turn.changes().putState(new OutboxReceipt(command.outbox(), decision).encode());
    return decision;
  }

  /// Whether a batch is a repeat, or arrives after it was cancelled or overtaken.
  private static boolean isDecided(BatchId batch, BatchDecision latest) {
    return batch.number() <= latest.batch().number();
  }

  private BatchDecision decide(TransferCommand.Accept command) {
    // The receipt of a deleted sender may be gone, so its batch may have been accepted before.
    if (command.isCancellation() || !targets.exists(command.sender()) || isPausedFor(command)) {
      return BatchDecision.declined(command.batch());
    }
    return ifAdmitted(command.admission(), command, () -> add(command))
        .orElseGet(() -> BatchDecision.declined(command.batch()));
  }

  /// A pause for producers may have begun after the sender's check. The sender keeps the items of a
  /// declined batch, and offers them again later.
  private boolean isPausedFor(TransferCommand.Accept command) {
    return turn.settings().producePaused()
        && command.transfers().stream()
            .anyMatch(transfer ->
                switch (transfer.reason()) {
                  case FOLLOW_UP, COPY, REDRIVE -> true;
                  // A cron run only moves between the partitions of its queue.
                  case DEAD_LETTER, REPORT, CRON_RUN -> false;
                });
  }

  private BatchDecision decide(TransferCommand.AcceptOutbox command) {
    BatchDecision declined = BatchDecision.declined(command.batch());
    if (command.isCancellation() || turn.settings().producePaused()) {
      return declined;
    }
    Supplier<BatchDecision> add =
        () -> {
          incoming.produce(incoming.behindDueItems(command.produce()));
          return new BatchDecision(command.batch(), true, List.of());
        };
    return ifAdmitted(command.admission(), command.produce(), add).orElse(declined);
  }

  /// Runs `add`, unless one of the items' tenants or groups belongs in another partition.
  private Optional<BatchDecision> ifAdmitted(
      @Nullable Admission admission, Command<?> items, Supplier<BatchDecision> add) {
    if (admission == null) {
      return Optional.of(add.get());
    }
    return new AffinityGuard(turn, incoming)
        .take(new AddCommand.AtAffinityKey<>(admission, items), _ -> add.get())
        .map(BatchDecision.class::cast);
  }

  private BatchDecision add(TransferCommand.Accept command) {
    List<Transfer> transfers = command.transfers();
    turn.cancels().parts().arriving(transfers.stream().map(transfer -> transfer.item().content()));
    incoming.prepare(transfers.stream().map(transfer -> transfer.item().content()));
    RedriveArrivals redriven = new RedriveArrivals(turn, incoming, targets);
    redriven.prefetch(
        transfers.stream()
            .filter(transfer -> transfer.reason() == Transfer.Reason.REDRIVE)
            .map(Transfer::item));
    List<Integer> refused = new ArrayList<>();
    List<Transfer> added = new ArrayList<>();
    List<RedriveNotice> notices = new ArrayList<>();
    List<BatchDecision.Run> runs = new ArrayList<>();
    List<AddCommand.NewItem> followUps = new ArrayList<>();
    for (int i = 0; i < transfers.size(); i++) {
      TransferItem item = transfers.get(i).item();
      if (!turn.memory().usesJobFormat() && ItemChain.needsJobFormat(item.content().extra())) {
        turn.useJobFormat();
      }
      switch (transfers.get(i).reason()) {
        case DEAD_LETTER -> {
          if (!turn.memory().chains.isInUse() && ItemChain.isRequiredPart(item.content().extra())) {
            turn.chain().trackDepartures(); // Its join must learn if it is deleted or expires.
          }
          if (incoming.addTransferred(item) != null) {
            added.add(transfers.get(i));
          }
        }
        case REDRIVE -> {
          if (!redriven.accepts(item)) {
            refused.add(i);
          } else if (redriven.add(item) != null) {
            added.add(transfers.get(i));
          }
        }
        case FOLLOW_UP -> followUps.add(FollowUp.arrived(item.content()));
        case COPY -> followUps.add(new AddCommand.NewItem(item.content(), Command.AT_ONCE));
        case REPORT -> {
          if (RedriveNotice.is(item.content())) {
            notices.add(RedriveNotice.decode(item.content()));
          } else {
            turn.chain().arrived(PartReport.decode(item.content()));
          }
        }
        case CRON_RUN -> {
          CronRun.Ended run = new RunItems(turn, incoming).add(item);
          runs.add(new BatchDecision.Run(i, run.id().toString(), run.skipped()));
        }
      }
    }
    if (!followUps.isEmpty()) {
      turn.chain().arrived(followUps, incoming);
    }
    redriven.arrivedElsewhere(notices);
    if (turn.memory().checkpoints.isInUse()) {
      discardCheckpoints(added);
    }
    return new BatchDecision(command.batch(), true, runs, refused);
  }

  /// Unless a job is resumed, it must not see the checkpoints of an earlier run in this partition.
  private void discardCheckpoints(List<Transfer> added) {
    List<String> origins = new ArrayList<>();
    for (Transfer transfer : added) {
      ItemExtra job = ItemExtra.decode(transfer.item().content().extra());
      boolean resumes = transfer.reason() == Transfer.Reason.REDRIVE && job.chain().hasProgress();
      if (!resumes && !job.origin().isEmpty()) {
        origins.add(job.origin());
      }
    }
    turn.checkpoints().discard(origins);
  }

  /// Each new sender removes old receipts of deleted senders, so that they cannot pile up.
  private void removeOrphans(Map<TransferSender, TransferReceipt> receipts, long now) {
    List<TransferReceipt> orphans =
        receipts.values().stream()
            .filter(receipt -> now - receipt.decidedAt() > ORPHAN_MICROS)
            .filter(receipt -> !targets.exists(receipt.sender()))
            .limit(ORPHANS_MAX)
            .toList();
    for (TransferReceipt orphan : orphans) {
      receipts.remove(orphan.sender());
      turn.changes().deleteState(orphan.key());
    }
  }
}
