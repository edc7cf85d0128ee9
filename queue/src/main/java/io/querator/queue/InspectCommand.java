package io.querator.queue;

import static java.util.Objects.requireNonNull;

import io.querator.queue.inspect.ItemLocation;
import io.querator.queue.inspect.LeaseHolder;
import io.querator.queue.inspect.Lineup;
import io.querator.queue.memory.LowWaterMarks;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.PositionRange;
import io.querator.storage.job.JobPhase;
import io.querator.storage.job.JobPhase.Hold;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The commands that report what only the partition loop knows. They change nothing.
public sealed interface InspectCommand<R> extends Command<R> {
  /// Returns the state that the rows at `positions` do not show, such as their leases.
  record Describe(long[] positions) implements InspectCommand<Description> {}

  /// The result of a [Describe].
  ///
  /// @param marks the low-water marks, below which unleased rows count as deleted
  /// @param leases the leases of the positions that are leased
  /// @param releases the release counts by position, omitting those that are 0
  /// @param groupDelays the end of the delay by position, for delayed rows of groups
  /// @param lastNumber an upper bound for the [io.querator.storage.item.Position#number] of all
  ///   rows
  record Description(
      LowWaterMarks marks,
      List<LeaseState> leases,
      Map<Long, Integer> releases,
      Map<Long, Long> groupDelays,
      long lastNumber) {
    public Description {
      requireNonNull(marks, "marks");
      leases = List.copyOf(leases);
      releases = Map.copyOf(releases);
      groupDelays = Map.copyOf(groupDelays);
    }

    /// Returns the phase of a job whose position was described.
    ///
    /// @param lease the row's entry in `leases`, or null
    public JobPhase phase(ItemHead row, ItemChain chain, @Nullable LeaseState lease) {
      Hold hold;
      if (lease != null) {
        hold = lease.cancelling() ? Hold.CANCELLED_LEASE : Hold.LEASE;
      } else {
        hold = groupDelays.containsKey(row.position()) ? Hold.GROUP_DELAY : Hold.NONE;
      }
      return JobPhase.of(row, chain, hold);
    }

    /// Returns when the delay of a row ends, with or without a group, or null if it has none.
    public @Nullable Long delayedUntil(ItemHead row) {
      return row.isScheduled() ? Long.valueOf(row.delayedUntil()) : groupDelays.get(row.position());
    }

    public Map<Long, LeaseState> leasesByPosition() {
      return leases.stream()
          .collect(Collectors.toMap(LeaseState::position, lease -> lease, (first, _) -> first));
    }
  }

  /// The active lease of one item.
  ///
  /// @param id the id under which the item is leased
  /// @param attempts the item's attempts, including this lease
  /// @param client the client that holds the lease, or empty for an imported lease
  /// @param progress what the worker has last reported, or empty
  /// @param cancelling whether the item ends as cancelled when the lease ends
  record LeaseState(
      long position,
      ItemId id,
      long leaseDeadline,
      int attempts,
      String client,
      String progress,
      boolean cancelling) {}

  /// Returns the first `max` positions in `range` whose rows are leased, in ascending order.
  record LeasedRows(PositionRange range, int max) implements InspectCommand<long[]> {}

  /// Returns the first `max` positions in `range` whose rows have a
  /// [io.querator.queue.flow.GroupHeadMarker], in ascending order. No other queued row can be
  /// retrying or suspended.
  record MarkedRows(PositionRange range, int max) implements InspectCommand<long[]> {}

  /// Returns where the kept rows are.
  ///
  /// @param forTenant whether the caller looks for a tenant. The loop then completes its
  ///   [io.querator.queue.chain.TenantIndex] in later turns
  record KeptRows(boolean forTenant) implements InspectCommand<KeptRange> {}

  /// The position numbers between which all kept rows are stored, both inclusive.
  ///
  /// @param indexedFrom the number from which each kept row with a tenant has a key, at least
  ///   `first`
  record KeptRange(long first, long last, long indexedFrom) {}

  /// Returns up to 100 clients that hold leases, the one with the oldest lease first.
  record Holders() implements InspectCommand<List<LeaseHolder>> {}

  /// Reports which tenants are served next, and why other tenants and groups are blocked.
  record WhoIsNext() implements InspectCommand<Lineup> {}

  /// Reports the state of an item and its place in the queue.
  record Locate(ItemId id) implements InspectCommand<ItemLocation> {
    public Locate {
      requireNonNull(id, "id");
    }
  }
}
