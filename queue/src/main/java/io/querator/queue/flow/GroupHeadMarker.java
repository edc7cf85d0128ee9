package io.querator.queue.flow;

import io.querator.queue.Command;
import io.querator.storage.item.ItemHead;
import io.querator.storage.state.LeaseRecord;
import io.querator.storage.state.StoredLease;

/// Makes a row sort at an earlier place in its group than its position. A retried or released item
/// moves to a new position, but must stay ahead of the rest of its group. An item that replaces a
/// duplicate also inherits its place this way. The marker lasts until the row is moved or deleted.
///
/// It is stored as a [LeaseRecord.GroupHead]. See ADR 0036.
///
/// @param place the position that the item had when it first entered its subqueue
/// @param until the group is blocked until this time, by the loop's clock
/// @param strikes with `strict_order`, how often the item was released since its last split or
///   finished step, or the maximum if it would otherwise have died or has failed many times. It
///   only decides whether the group is reported as blocked
public record GroupHeadMarker(long id, long place, ItemHead head, long until, int strikes) {
  public static boolean is(StoredLease lease) {
    return LeaseRecord.decode(lease) instanceof LeaseRecord.GroupHead;
  }

  /// @param clockOffset see [PartitionMemory#clockOffset]
  public static GroupHeadMarker of(LeaseRecord.GroupHead stored, ItemHead head, long clockOffset) {
    long until = stored.until() == Command.AT_ONCE ? Command.AT_ONCE : stored.until() - clockOffset;
    return new GroupHeadMarker(stored.id(), stored.place(), head, until, stored.strikes());
  }

  /// Whether the item keeps failing or being released, so that its group is reported as blocked.
  boolean keepsFailing() {
    return strikes == LeaseRecord.GroupHead.STRIKES_MAX;
  }

  /// Whether the item has failed. It then stays first in its group, but the group goes behind the
  /// other groups, so that it cannot starve them.
  boolean hasFailed() {
    return head.attempts() > 0;
  }

  StoredLease stored(long clockOffset) {
    long deadline = until == Command.AT_ONCE ? until : until + clockOffset;
    return new LeaseRecord.GroupHead(id, place, head.position(), deadline, strikes).encode();
  }
}
