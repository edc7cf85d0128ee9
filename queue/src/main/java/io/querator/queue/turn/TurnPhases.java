package io.querator.queue.turn;

import static java.util.Objects.requireNonNull;

import io.querator.queue.memory.PartitionMemory;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemHead;
import io.querator.storage.job.JobPhase;
import io.querator.storage.job.JobPhase.Hold;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Returns the phases of jobs as the current turn sees them. Owned by the partition loop; lives for
/// one turn.
///
/// The rows must be items or kept records that are still at their positions.
public record TurnPhases(TurnContext turn) {
  /// For a row whose `extra` the caller has read.
  public JobPhase of(ItemHead row, ItemChain chain) {
    return JobPhase.of(row, chain, hold(row));
  }

  /// Like [#of(List)], for one row.
  public JobPhase of(ItemHead row) {
    return requireNonNull(of(List.of(row)).get(row.position()));
  }

  /// Returns the phases by position. Blocks if one of them depends on a row's `extra`.
  public Map<Long, JobPhase> of(List<ItemHead> rows) {
    boolean maySuspend = turn.memory().chains.isInUse();
    Map<Long, ItemChain> chains =
        turn.chain()
            .chains(
                rows.stream()
                    .filter(row ->
                        (maySuspend || row.isKept()) && JobPhase.dependsOnChain(row, hold(row)))
                    .toList());
    Map<Long, JobPhase> phases = new HashMap<>();
    for (ItemHead row : rows) {
      phases.put(row.position(), of(row, chains.getOrDefault(row.position(), ItemChain.NONE)));
    }
    return phases;
  }

  private Hold hold(ItemHead row) {
    PartitionMemory memory = turn.memory();
    long position = row.position();
    if (memory.leases.holds(position)) {
      return memory.cancels.leases.isCancelled(position) ? Hold.CANCELLED_LEASE : Hold.LEASE;
    }
    boolean delaysGroup = row.hasGroup() && memory.flow().groups.delayOf(position) != null;
    return delaysGroup ? Hold.GROUP_DELAY : Hold.NONE;
  }
}
