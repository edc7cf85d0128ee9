package io.querator.queue.flow;

import io.querator.queue.change.ItemTotals;
import io.querator.queue.flow.limit.LimitPart;
import io.querator.queue.memory.PartitionMemory;
import io.querator.storage.item.Subqueue;

/// The statistics by which lease requests and a queue's limits are divided among its partitions.
///
/// @param priority the highest priority with leasable items, ignoring the queue's limits
/// @param weight the total weight of the tenants that compete in that priority, or 0 if only items
///   without a tenant do
/// @param pull see [TenantRanking#pull]; 0 if `weight` is 0 or a tenant's lease duration is unknown
/// @param part this partition's part of the queue's limits
/// @param wanted the number of waiting items, or 0 if none would be leasable even without the
///   queue's limits
/// @param delivered a counter of the delivered items
public record FlowStats(
    int priority,
    double weight,
    double pull,
    LimitPart part,
    int leased,
    long wanted,
    long delivered) {
  /// The statistics of a partition that has neither subqueues nor limits.
  public static final FlowStats NONE =
      new FlowStats(Subqueue.PRIORITY_NORMAL, 0, 0, LimitPart.NONE, 0, 0, 0);

  /// @param memory must have flow control
  public static FlowStats of(PartitionMemory memory, int priority, ItemTotals totals) {
    TenantRanking ranking = memory.flow().subqueues.ranking(priority);
    boolean named = ranking.hasNamedTenant();
    int leased = memory.leases.items();
    boolean wants =
        !memory.holdsDeliveries() && (ranking.size() > 0 || memory.backlogs.hasBeyond());
    return new FlowStats(
        priority,
        named ? ranking.weight() : 0,
        named && ranking.isMeasured() ? ranking.pull() : 0,
        memory.limit.part(),
        leased,
        wants ? Math.max(1, memory.counts.total() - leased) : 0,
        totals.leased);
  }

  /// Returns the weight, or 1 if only items without a tenant are waiting.
  public double weightOrOne() {
    return weight > 0 ? weight : 1;
  }
}
