package io.querator.queue;

import io.querator.queue.model.BlockedJoins;
import io.querator.storage.state.JoinRecord;
import io.querator.storage.state.PartReport;
import io.querator.storage.state.cancel.CancelScope;
import io.querator.storage.state.cancel.Cancellation;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// The commands that steer a job or its workflow, most of them without a lease.
public sealed interface JobCommand<R> extends Command<R> {
  /// Reads or writes the checkpoints of a job.
  record Checkpoints<R>(CheckpointRequest<R> request) implements JobCommand<R> {
    @Override
    public int items() {
      return CheckpointRequest.ITEMS_PER_NAME;
    }

    @Override
    public long bytes() {
      return request.bytes();
    }
  }

  /// Starts to watch the row at `position`; see [ItemWatches#watch].
  record Watch(long position) implements JobCommand<CompletableFuture<Boolean>> {}

  /// Returns the join of a leased job whose parts have all ended, if this owner remembers it.
  record LeasedJoin(ItemId id) implements JobCommand<Optional<JoinRecord>> {}

  /// Returns the positions of the items with a group that wait for their parts.
  record JoinsInGroups() implements JobCommand<List<Long>> {}

  /// Replaces the blocked joins in the partition's statistics.
  record ReportBlocked(BlockedJoins blocked) implements JobCommand<Boolean> {}

  /// Fails parts that cannot report for themselves. Parts that have already ended are ignored.
  record FailParts(List<PartReport> reports) implements JobCommand<Boolean> {
    public FailParts {
      reports = List.copyOf(reports);
    }

    @Override
    public int items() {
      return reports.size();
    }
  }

  /// Cancels items and their parts.
  ///
  /// @param ids the current ids of the items, at most [Cancellation#IDS_MAX]
  /// @param scope the queues in which parts may be cancelled
  /// @param partsOfDead whether to cancel the parts of dead items too
  record Cancel(List<ItemId> ids, String reason, CancelScope scope, boolean partsOfDead)
      implements JobCommand<CancelResult> {
    /// A cancel counts as at least so many items, which limits the state records of a turn.
    private static final int ITEMS_MIN = 50;

    public Cancel {
      ids = List.copyOf(ids);
    }

    public Cancel(List<ItemId> ids, String reason, CancelScope scope) {
      this(ids, reason, scope, false);
    }

    @Override
    public CancelResult combine(CancelResult first, CancelResult next) {
      return first.plus(next);
    }

    @Override
    public int items() {
      return Math.max(ITEMS_MIN, ids.size());
    }
  }

  /// Cancels the parts of cancelled jobs, including those that arrive later. Returns the queues to
  /// which parts in this partition have sent parts, or empty if the sender must try again later.
  ///
  /// @param onlyWithParts whether a partition that has never had parts ignores the command
  /// @param nestedQueues queues that the partition returns from now on, in place of a partition
  ///   that is being removed
  /// @param untilEnded whether the sender must also try again while a part may not have ended
  record CancelParts(
      List<Cancellation> cancellations,
      boolean onlyWithParts,
      List<String> nestedQueues,
      boolean untilEnded)
      implements JobCommand<Optional<List<String>>> {
    public CancelParts {
      cancellations = List.copyOf(cancellations);
      nestedQueues = List.copyOf(nestedQueues);
    }

    public CancelParts(List<Cancellation> cancellations, boolean onlyWithParts) {
      this(cancellations, onlyWithParts, List.of(), false);
    }

    @Override
    public int items() {
      int jobs =
          cancellations.stream()
              .mapToInt(one -> Math.max(Cancel.ITEMS_MIN, one.ids().size()))
              .sum();
      return Math.clamp(jobs, 1, Cancellation.IDS_MAX);
    }
  }

  /// Ends the delay, back-off or wait of items, so that they can be leased.
  ///
  /// @param protectsJoins whether to skip the items that wait for their parts
  record RunNow(List<ItemId> ids, boolean protectsJoins) implements JobCommand<Skipped> {
    public RunNow {
      ids = List.copyOf(ids);
    }

    public RunNow(List<ItemId> ids) {
      this(ids, false);
    }

    @Override
    public int items() {
      return Math.max(1, ids.size());
    }
  }

  /// The result of a [RunNow].
  ///
  /// @param ids the items that were not delayed, do not exist, or were protected
  /// @param waitingForParts those of `ids` that wait for their parts
  record Skipped(List<ItemId> ids, List<ItemId> waitingForParts) {
    public Skipped {
      ids = List.copyOf(ids);
      waitingForParts = List.copyOf(waitingForParts);
    }
  }

  /// Moves waiting or delayed items to the time `at`. Answers with those of `ids` that are leased
  /// or suspended, or do not exist.
  record Reschedule(List<ItemId> ids, long at) implements JobCommand<List<ItemId>> {
    public Reschedule {
      ids = List.copyOf(ids);
    }

    @Override
    public int items() {
      return Math.max(1, ids.size());
    }
  }
}
