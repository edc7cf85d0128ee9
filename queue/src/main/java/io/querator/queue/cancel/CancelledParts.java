package io.querator.queue.cancel;

import io.querator.queue.JobCommand;
import io.querator.queue.memory.PartitionMemory;
import io.querator.queue.transfer.TransferEvent;
import io.querator.queue.transfer.TransferLane;
import io.querator.queue.turn.TurnContext;
import io.querator.storage.PartitionStore;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.JobRuns;
import io.querator.storage.state.TransferSource;
import io.querator.storage.state.cancel.CancelScope;
import io.querator.storage.state.cancel.Cancellation;
import io.querator.storage.state.cancel.Tombstone;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/// Finds the parts of cancelled jobs in a partition, whether they are leased, waiting, unsent or
/// just arriving. Owned by the partition loop; lives for one turn. All methods may block.
public record CancelledParts(PartitionStore store, TurnContext turn, CancelTargets targets) {
  /// A [CancelledJobRecord] has no room for the caller's reason.
  private static final String LATE_REASON = "its workflow was cancelled";

  /// Returns the cancellations for parts that arrive after the tombstones of their jobs are gone.
  static List<Cancellation> ofLateParts(List<String> jobs) {
    return CancelTurn.pages(jobs).stream()
        .map(page -> new Cancellation(page, LATE_REASON, CancelScope.NONE))
        .toList();
  }

  private CancelMemory cancels() {
    return turn.memory().cancels;
  }

  /// Executes a [JobCommand.CancelParts].
  public Optional<List<String>> accept(JobCommand.CancelParts command) {
    PartitionMemory memory = turn.memory();
    if (!command.nestedQueues().isEmpty()) {
      turn.cancels().addNestedQueues(command.nestedQueues());
    }
    boolean hasParts = memory.chains.isInUse();
    boolean added = false;
    boolean full = false;
    for (Cancellation cancellation : command.cancellations()) {
      turn.proveOwnership();
      List<String> jobs = hasParts || !command.onlyWithParts() ? unknown(cancellation) : List.of();
      full |= !jobs.isEmpty() && cancels().tombstones.isFull();
      if (!jobs.isEmpty() && !full) {
        turn.useJobFormat();
        cancels().jobs.add(jobs, turn, targets);
        if (hasParts) {
          turn.cancels().addTombstone(cancellation.of(jobs), false);
          added = true;
        }
      }
    }
    if (added) {
      markLeased();
    }
    return full || (command.untilEnded() && hasOpenParts(command.cancellations()))
        ? Optional.empty()
        : Optional.of(memory.chains.nestedQueues());
  }

  private boolean hasOpenParts(List<Cancellation> cancellations) {
    Set<String> jobs = new HashSet<>();
    cancellations.forEach(one -> jobs.addAll(one.ids()));
    if (jobs.stream().anyMatch(cancels().tombstones::isSweeping)) {
      return true;
    }
    Set<String> running = new HashSet<>();
    forEachLeased(
        true,
        (_, extra) ->
            JobRuns.cancelling(extra).stream().filter(jobs::contains).forEach(running::add));
    return !running.isEmpty();
  }

  private List<String> unknown(Cancellation cancellation) {
    Set<String> known = Set.copyOf(cancels().jobs.among(cancellation.ids(), turn));
    return cancellation.ids().stream().filter(job -> !known.contains(job)).toList();
  }

  private void markLeased() {
    Map<String, List<Long>> byReason = new TreeMap<>();
    forEachLeased(
        false,
        (head, extra) -> {
          Tombstone tombstone = cancels().tombstones.ofItem(extra);
          if (tombstone != null) {
            turn.cancels().cascade().add(extra, tombstone.cancellation());
            byReason
                .computeIfAbsent(tombstone.cancellation().reason(), _ -> new ArrayList<>())
                .add(head.position());
          }
        });
    byReason.forEach((reason, positions) ->
        CancelTurn.pages(positions).forEach(some -> turn.cancels().mark(some, reason)));
  }

  /// Visits either the leased items that are marked as cancelled, or the others.
  private void forEachLeased(boolean marked, BiConsumer<ItemHead, ItemExtra> check) {
    List<ItemHead> page = new ArrayList<>();
    turn.memory()
        .leases
        .forEach(head -> {
          if (cancels().leases.isCancelled(head.position()) == marked) {
            page.add(head);
          }
          if (page.size() == PartSweep.PAGE_ROWS) {
            turn.chain().withExtras(page, check);
            page.clear();
          }
        });
    turn.chain().withExtras(page, check);
  }

  /// Must be called for the items that arrive from other jobs or queues. Those that are parts of
  /// cancelled jobs are added like the others, but get a tombstone in the same commit.
  public void arriving(Stream<ItemContent> items) {
    if (!cancels().jobs.mayExist()) {
      return;
    }
    Set<String> jobs = new LinkedHashSet<>();
    for (ItemContent content : items.toList()) {
      byte[] stored = content.extra();
      ItemExtra item = ItemChain.mayHavePart(stored) ? ItemExtra.decode(stored) : ItemExtra.NONE;
      cancels().tombstones.sweepAgainFor(item);
      if (cancels().tombstones.ofItem(item) == null) {
        jobs.addAll(JobRuns.cancelling(item));
      }
    }
    ofLateParts(cancels().jobs.among(jobs, turn))
        .forEach(late -> turn.cancels().addTombstone(late, false));
  }

  /// Deletes the cancelled parts among the rows of `lane` that are about to be put into batches.
  public void leaving(TransferLane lane, List<TransferEvent> events) {
    if (cancels().tombstones.isEmpty() || lane.source() != TransferSource.OUTGOING) {
      return;
    }
    for (TransferEvent event : events) {
      if (event instanceof TransferEvent.Routed routed) {
        for (int i = 0; i < routed.rows().size(); i++) {
          ItemHead row = routed.rows().get(i);
          if (lane.get(row.position()) != null) {
            turn.cancels()
                .endIfCancelled(
                    row, ItemExtra.decode(routed.transfers().get(i).item().content().extra()));
          }
        }
      }
    }
  }

  /// Runs the next pages of the sweeps that are due. Must be called after the turn's timeouts, and
  /// before its commands.
  public void sweep() {
    Tombstones tombstones = cancels().tombstones;
    if (!tombstones.isEmpty()) {
      tombstones.swept(
          tombstones.unsent.step(
              store, turn, rows -> turn.chain().withExtras(rows, this::sweepUnsent)));
      tombstones.swept(
          tombstones.items.step(
              store,
              turn,
              rows ->
                  turn.chain()
                      .withExtras(
                          rows.stream().filter(turn.rows()::waits).toList(), this::sweepItem)));
    }
  }

  private void sweepUnsent(ItemHead row, ItemExtra extra) {
    if (!turn.changes().isFull()) {
      turn.cancels().endIfCancelled(row, extra);
    }
  }

  private void sweepItem(ItemHead head, ItemExtra extra) {
    Tombstone tombstone = cancels().tombstones.ofItem(extra);
    if (tombstone != null && !turn.changes().isFull()) {
      turn.cancels().endWaiting(head, extra, tombstone);
    }
  }
}
