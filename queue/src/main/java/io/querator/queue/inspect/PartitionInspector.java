package io.querator.queue.inspect;

import io.querator.queue.ItemId;
import io.querator.queue.QueueSettings;
import io.querator.queue.memory.Lease;
import io.querator.queue.memory.PartitionMemory;
import io.querator.queue.memory.PriorityBacklog;
import io.querator.queue.turn.TurnContext;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Position;
import io.querator.storage.item.PositionRange;
import io.querator.storage.item.StoredItem;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Answers diagnostic questions, such as where an item is or which clients hold leases. Owned by
/// the partition loop; lives for one turn, and changes nothing.
public final class PartitionInspector {
  /// The most clients that [#holders] returns.
  private static final int HOLDERS_MAX = 100;

  private final TurnContext turn;
  private final PartitionMemory memory;
  private final QueueSettings settings;
  private final long now;

  public PartitionInspector(TurnContext turn) {
    this.turn = turn;
    memory = turn.memory();
    settings = turn.settings();
    now = turn.now();
  }

  /// Returns the clients that have leases, the one with the oldest lease first.
  public List<LeaseHolder> holders() {
    Map<String, LeaseHolder> holders = new HashMap<>();
    for (Lease lease : memory.leases.leases()) {
      holders.merge(
          lease.client,
          new LeaseHolder(lease.client, lease.held, since(lease), lease.deadline),
          LeaseHolder::and);
    }
    return holders.values().stream()
        .sorted(Comparator.comparingLong(LeaseHolder::since))
        .limit(HOLDERS_MAX)
        .toList();
  }

  /// Returns when a lease began. A stored lease has only a deadline, so its start is estimated from
  /// the lease timeout. The estimate is too late if the lease was extended.
  long since(Lease lease) {
    return lease.since != Lease.BEFORE_MEMORY
        ? lease.since
        : Math.min(now, lease.deadline - settings.leaseMicros());
  }

  public long[] leased(PositionRange range, int max) {
    return memory.leases.positions(range, max);
  }

  public long[] marked(PositionRange range, int max) {
    return memory.hasFlow() ? memory.flow().groups.marked(range, max) : new long[0];
  }

  public Lineup lineup() {
    return memory.hasFlow() ? new FlowInspector(turn).lineup() : Lineup.NONE;
  }

  public ItemLocation locate(ItemId id) {
    long position = id.position();
    Lease lease = memory.leases.find(position);
    if (lease != null && id.names(lease.head(position))) {
      int attempts = lease.head(position).attempts();
      return new ItemLocation.Leased(lease.client, since(lease), lease.deadline, attempts);
    }
    Map<Integer, Integer> known = new HashMap<>();
    long higher = 0;
    boolean exact = true;
    for (PriorityBacklog backlog : memory.backlogs.all()) {
      // How many items with a tenant or group go first depends on the fair shares, so the result is
      // not exact if there are any.
      int keyed = memory.hasFlow() ? memory.flow().subqueues.ranking(backlog.priority()).rows() : 0;
      exact &= keyed == 0;
      StoredItem waiting = backlog.window.get(position);
      if (waiting != null && id.names(waiting.head())) {
        return new ItemLocation.Waiting(
            higher + backlog.window.countBefore(position), higher, exact);
      }
      known.put(backlog.priority(), backlog.window.size());
      higher += backlog.window.size() + (long) keyed;
      exact &= !backlog.hasBeyond();
    }
    ItemHead scheduled = memory.delayed.get(position);
    if (scheduled != null && id.names(scheduled)) {
      return new ItemLocation.Scheduled(scheduled.delayedUntil(), scheduled.attempts());
    }
    ItemHead redriven = memory.lanes.redriven.get(position);
    if (redriven != null && id.names(redriven)) {
      return new ItemLocation.Redriven();
    }
    ItemHead dead = memory.lanes.dead.get(position);
    if (dead != null && id.names(dead)) {
      return new ItemLocation.Dying();
    }
    ItemLocation unknown = new ItemLocation.NotInMemory(known);
    return memory.hasFlow() && !Position.isReady(position)
        ? new FlowInspector(turn).locate(id).orElse(unknown)
        : unknown;
  }
}
