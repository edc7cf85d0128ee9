package io.querator.queue.turn;

import io.querator.queue.ItemId;
import io.querator.queue.memory.Lease;
import io.querator.queue.memory.PartitionMemory;
import io.querator.queue.memory.Trail;
import io.querator.storage.item.ItemHead;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The [Trail] as the current turn sees it. The turn's own moves are added to the node's trail only
/// after the commit. Owned by the partition loop; lives for one turn.
///
/// A partition records moves once it has had an [exact][Lease#exact] lease. It also records the
/// moves that end a loaded lease, because the store does not show whether that lease was exact.
final class TurnTrail {
  private final Trail trail;
  private final PartitionMemory memory;

  /// The turn's moves, by the position that the item has left.
  private final Map<Long, Step> steps = new LinkedHashMap<>();

  /// The lease that an item has left last, and that item's position. If the item moves, it does so
  /// before the next item leaves its lease.
  private @Nullable Lease lastLease;

  private long lastPosition;

  private record Step(ItemId from, long to) {}

  TurnTrail(Trail trail, PartitionMemory memory) {
    this.trail = trail;
    this.memory = memory;
  }

  void leaseEnded(ItemHead head, Lease lease) {
    lastLease = lease;
    lastPosition = head.position();
    memory.keepsTrail |= lease.exact;
  }

  /// Returns the lease that `head` has just left, or null if it was not leased.
  @Nullable Lease endedLease(ItemHead head) {
    return head.position() == lastPosition ? lastLease : null;
  }

  /// Records that an item stays in its queue under a new id. An item that has never been delivered
  /// needs no entry.
  void moved(ItemHead before, ItemHead after) {
    Lease lease = endedLease(before);
    boolean recorded =
        lease == null
            ? memory.keepsTrail && before.attempts() > 0
            : memory.keepsTrail || lease.since == Lease.BEFORE_MEMORY;
    if (recorded) {
      steps.put(before.position(), new Step(ItemId.of(memory.key(), before), after.position()));
    }
  }

  /// Returns the position to which this turn has moved the item `id`, or else its last known one.
  long follow(ItemId id) {
    long position = trail.follow(id);
    Step step = steps.get(position);
    return step != null && (position != id.position() || id.names(step.from()))
        ? step.to()
        : position;
  }

  void commit() {
    steps.values().forEach(step -> trail.add(step.from(), step.to()));
  }
}
