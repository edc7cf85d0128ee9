package io.querator.queue.memory;

import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Position;

/// The low-water marks of a partition. A row below its mark counts as deleted unless it is leased,
/// even if it is still stored. See ADR 0008.
///
/// @param ready the mark for ready rows
/// @param subqueues the mark for rows in subqueues
/// @param notQueued the mark for all other rows, such as delayed and dead items
/// @param hasSubqueues false if no row is in a subqueue, and no delayed row will enter one
public record LowWaterMarks(long ready, long subqueues, long notQueued, boolean hasSubqueues) {
  /// Whether the row is below its mark or is a cron schedule or one of the chain rows. Such a row
  /// is not an item, unless it is leased.
  public boolean isCleared(ItemHead head) {
    if (Position.isReady(head.position())) {
      return head.position() < ready;
    }
    return head.isCronSchedule()
        || head.isChained()
        || head.position() < (head.isInSubqueue() ? subqueues : notQueued);
  }
}
