package io.querator.queue;

import static java.util.Objects.requireNonNull;

import io.querator.storage.job.JobPhase;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/// The commands that take items out of the queue without processing them.
public sealed interface RemovalCommand<R> extends Command<R> {
  /// Deletes all items in the chosen states. Returns false, and does nothing, if it would have to
  /// spare suspended jobs among the waiting rows. The caller must then use [ClearPage].
  ///
  /// @param ready whether to delete the waiting items of all priorities
  /// @param scheduled whether to delete the items that are delayed or wait for a transfer
  /// @param leased whether to delete the leased items too; applies only together with `ready`
  record Clear(boolean ready, boolean scheduled, boolean leased)
      implements RemovalCommand<Boolean> {
    /// Whether this clear deletes a job.
    ///
    /// @param isInGroup whether the job's row is queued with a group
    public boolean covers(JobPhase phase, boolean isInGroup) {
      return switch (phase) {
        case WAITING -> ready;
        // Statistics and listings show an item that delays its group as waiting.
        case DELAYED, RETRYING -> isInGroup ? ready : scheduled;
        case WAITING_FOR_PARTS, WAITING_FOR_SIGNAL, SLEEPING, DEAD_LETTERING, REDRIVING ->
            scheduled;
        case LEASED, CANCELLING -> ready && leased;
        case COMPLETED, DEAD, CANCELLED -> false;
      };
    }
  }

  /// Deletes those of the items that are in the states which `clear` has chosen.
  record ClearPage(List<ItemId> ids, Clear clear) implements RemovalCommand<ClearedPage> {
    public ClearPage {
      ids = List.copyOf(ids);
    }

    @Override
    public int items() {
      return Math.max(1, ids.size());
    }
  }

  /// The result of a [ClearPage].
  ///
  /// @param changed whether any of the rows was deleted, or was no longer at its position
  /// @param placedBy an upper bound for the [ItemHead#placedAt] of all rows so far
  record ClearedPage(boolean changed, long placedBy) {}

  /// Asks whether an import of these source ids must wait. A cleared item keeps its source id until
  /// its row has been deleted in the background, which this command starts at once.
  ///
  /// The result is empty if the import can run. Otherwise it is a future that completes when the
  /// caller should ask again.
  record AwaitPurge(List<String> sourceIds)
      implements RemovalCommand<Optional<CompletableFuture<Boolean>>> {
    public AwaitPurge {
      sourceIds = List.copyOf(sourceIds);
    }

    @Override
    public int items() {
      return Math.max(1, sourceIds.size());
    }
  }

  /// Deletes items, whether or not they are leased. Unknown ids are ignored.
  record Delete(List<ItemId> ids) implements RemovalCommand<Boolean> {
    public Delete {
      ids = List.copyOf(ids);
    }

    @Override
    public int items() {
      return ids.size();
    }
  }

  /// Deletes those of the items that have not ended, and returns their ids.
  record DeleteUnfinished(List<ItemId> ids) implements RemovalCommand<Set<ItemId>> {
    public DeleteUnfinished {
      ids = List.copyOf(ids);
    }

    @Override
    public Set<ItemId> combine(Set<ItemId> first, Set<ItemId> next) {
      Set<ItemId> both = new HashSet<>(first);
      both.addAll(next);
      return both;
    }

    @Override
    public int items() {
      return ids.size();
    }
  }

  /// Starts the transfer of waiting items to other queues. Items that are not waiting are skipped.
  record Redrive(List<RedriveItem> redriven) implements RemovalCommand<Redriven> {
    public Redrive {
      redriven = List.copyOf(redriven);
    }

    @Override
    public Redriven combine(Redriven first, Redriven next) {
      return new Redriven(
          first.sent() + next.sent(), next.arrived(), next.settled(), next.unavailable());
    }

    @Override
    public int items() {
      return Math.max(1, redriven.size());
    }
  }

  /// An item to send to `to`, which is the text of a [TransferTarget].
  record RedriveItem(ItemId id, String to) {
    public RedriveItem {
      requireNonNull(id, "id");
      requireNonNull(to, "to");
    }
  }

  /// The result of a [Redrive].
  ///
  /// @param sent how many transfers the command has started
  /// @param arrived whether all redriven items have arrived, including those of earlier commands
  /// @param settled whether every item has either arrived or waits for a later attempt
  /// @param unavailable the names of the queues that items are waiting for
  record Redriven(int sent, boolean arrived, boolean settled, Set<String> unavailable) {
    public Redriven {
      unavailable = Set.copyOf(unavailable);
    }
  }
}
