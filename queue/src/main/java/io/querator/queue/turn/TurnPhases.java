package io.querator.queue.turn;

import io.querator.queue.memory.PartitionMemory;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemHead;
import io.querator.storage.job.JobPhase;
import io.querator.storage.job.JobPhase.Hold;

/// Returns the phases of jobs as the current turn sees them. Owned by the partition loop; lives for
/// one turn.
///
/// The rows must be items or kept records that are still at their positions.
public record TurnPhases(ItemMoves moves) {
  /// For a row whose `extra` the caller has read.
  public JobPhase of(ItemHead row, ItemChain chain) {
    return JobPhase.of(row, chain, hold(row));
  }

  private Hold hold(ItemHead row) {
    PartitionMemory memory = moves.memory();
    long position = row.position();
    if (memory.leases.holds(position)) {
      return memory.cancels.leases.isCancelled(position) ? Hold.CANCELLED_LEASE : Hold.LEASE;
    }
    boolean delaysGroup = row.hasGroup() && memory.flow().groups.delayOf(position) != null;
    return delaysGroup ? Hold.GROUP_DELAY : Hold.NONE;
  }
}
