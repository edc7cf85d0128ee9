package io.querator.queue.memory;

import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Subqueue;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The [PriorityBacklog]s of a partition, which hold the waiting items that have no tenant or
/// group. Owned by the partition loop.
///
/// A partition without subqueues has only the backlog of the ready rows. A partition with subqueues
/// has one backlog per priority.
public final class PriorityBacklogs {
  public final PriorityBacklog ready;

  /// Sorted by priority, highest first.
  private PriorityBacklog[] all;

  PriorityBacklogs(PriorityBacklog ready) {
    this.ready = ready;
    all = new PriorityBacklog[] {ready};
  }

  /// @param subqueues a backlog for each of [Subqueue#ALL]
  void add(List<PriorityBacklog> subqueues) {
    all =
        Stream.concat(Stream.of(ready), subqueues.stream())
            .sorted(Comparator.comparingInt(PriorityBacklog::priority))
            .toArray(PriorityBacklog[]::new);
  }

  public boolean hasSubqueues() {
    return all.length > 1;
  }

  /// Returns the backlogs, highest priority first. The caller must not modify the array.
  public PriorityBacklog[] all() {
    return all;
  }

  /// Returns the backlog for the priority of the subqueue `dueAt`.
  public PriorityBacklog of(long dueAt) {
    return dueAt == ItemHead.READY
        ? ready
        : all[Subqueue.priority(dueAt) - Subqueue.PRIORITY_FIRST];
  }

  /// Returns the number of items in all windows.
  public int size() {
    int size = 0;
    for (PriorityBacklog backlog : all) {
      size += backlog.window.size();
    }
    return size;
  }

  /// Returns how many cached items can be leased without overtaking an uncached item of higher
  /// priority.
  public int assignable() {
    int size = 0;
    for (PriorityBacklog backlog : all) {
      size += backlog.window.size();
      if (backlog.isBehind()) {
        break;
      }
    }
    return size;
  }

  /// Whether any backlog may have rows beyond its window.
  public boolean hasBeyond() {
    for (PriorityBacklog backlog : all) {
      if (backlog.hasBeyond()) {
        return true;
      }
    }
    return false;
  }

  /// Returns the backlog with the fewest cached items among those that need a refill, or null.
  public @Nullable PriorityBacklog toRefill() {
    PriorityBacklog emptiest = null;
    for (PriorityBacklog backlog : all) {
      if (backlog.wantsReadAhead() && (emptiest == null || backlog.isNeedierThan(emptiest))) {
        emptiest = backlog;
      }
    }
    return emptiest;
  }

  /// Returns a lower bound for the expiry times of all cached items.
  public long expiresNotBefore() {
    long first = Long.MAX_VALUE;
    for (PriorityBacklog backlog : all) {
      first = Math.min(first, backlog.window.expiresNotBefore());
    }
    return first;
  }

  /// Returns when the oldest cached item got its position, or [Long#MAX_VALUE].
  public long oldestPlacedAt() {
    long oldest = Long.MAX_VALUE;
    for (PriorityBacklog backlog : all) {
      oldest = Math.min(oldest, backlog.headPlacedAt());
    }
    return oldest;
  }

  /// See [PriorityBacklog#isBehind].
  public boolean isBehind(int priority) {
    return has(priority) && of(Subqueue.of(priority)).isBehind();
  }

  /// Whether there is a backlog for `priority`.
  public boolean has(int priority) {
    return hasSubqueues() || priority == Subqueue.PRIORITY_NORMAL;
  }
}
