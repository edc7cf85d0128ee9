package io.querator.queue;

import io.querator.storage.ItemHead;
import io.querator.storage.StoredItem;
import io.querator.storage.Strand;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The [Line]s of a partition, and whose item is next. Owned by the partition loop.
///
/// There is only the line of the ready rows until an item has another priority, then one for each.
/// The first priority that has an item is next. But every eighth item is the one of lower priority
/// that has waited longest, if it is overdue.
final class Lines {
  private static final int OVERDUE_EVERY = 8;

  final Line ready;

  /// By priority.
  private Line[] all;

  /// Items that are dealt by priority before an overdue one is.
  private int beforeOverdue = OVERDUE_EVERY - 1;

  Lines(Line ready) {
    this.ready = ready;
    all = new Line[] {ready};
  }

  /// @param strands a line for each of [Strand#ALL]
  void add(List<Line> strands) {
    all =
        Stream.concat(Stream.of(ready), strands.stream())
            .sorted(Comparator.comparingInt(Line::priority))
            .toArray(Line[]::new);
  }

  boolean hasStrands() {
    return all.length > 1;
  }

  /// By priority; not a copy.
  Line[] all() {
    return all;
  }

  /// The line of the rows that have `dueAt`.
  Line of(long dueAt) {
    return dueAt == ItemHead.READY ? ready : all[Strand.priority(dueAt) - Strand.PRIORITY_FIRST];
  }

  /// How many items are in the windows.
  int size() {
    int size = 0;
    for (Line line : all) {
      size += line.window.size();
    }
    return size;
  }

  /// How many of these can be dealt without passing over one that is yet to be read.
  int dealable() {
    int size = 0;
    for (Line line : all) {
      size += line.window.size();
      if (line.isBehind()) {
        break;
      }
    }
    return size;
  }

  /// Whether rows may follow any window.
  boolean hasBeyond() {
    for (Line line : all) {
      if (line.hasBeyond()) {
        return true;
      }
    }
    return false;
  }

  /// Of the lines that want a refill, the one with the fewest items; or null.
  @Nullable Line toRefill() {
    Line emptiest = null;
    for (Line line : all) {
      if (line.wantsRefill() && (emptiest == null || line.isNeedierThan(emptiest))) {
        emptiest = line;
      }
    }
    return emptiest;
  }

  /// No item in a window expires before.
  long expiresNotBefore() {
    long first = Long.MAX_VALUE;
    for (Line line : all) {
      first = Math.min(first, line.window.expiresNotBefore());
    }
    return first;
  }

  /// When the item that has waited longest took its place, or [Long#MAX_VALUE].
  long oldestPlacedAt() {
    long oldest = Long.MAX_VALUE;
    for (Line line : all) {
      oldest = Math.min(oldest, line.headPlacedAt());
    }
    return oldest;
  }

  /// The first line that has an item in its window; if none has, that of the ready rows.
  Line firstWithItems() {
    for (Line line : all) {
      if (!line.window.isEmpty()) {
        return line;
      }
    }
    return ready;
  }

  /// The first priority that may have an item, read or not; else the normal one.
  int firstPriority() {
    for (Line line : all) {
      if (!line.window.isEmpty() || line.hasBeyond()) {
        return line.priority();
      }
    }
    return Strand.PRIORITY_NORMAL;
  }

  // Who is next

  /// The line whose first item is to be dealt now. If its window is empty, nothing is.
  ///
  /// @param overdueBefore an item that took its place before is overdue
  Line next(long overdueBefore) {
    if (!hasStrands()) {
      return ready;
    }
    Line first = first();
    if (beforeOverdue > 0) {
      return first;
    }
    Line next = first;
    long oldest = overdueBefore;
    for (Line line : all) {
      if (line.priority() > first.priority() && line.headPlacedAt() < oldest) {
        next = line;
        oldest = line.headPlacedAt();
      }
    }
    return next;
  }

  /// Takes `item`, the first of the line that is [#next], out of its window.
  void take(Line line, StoredItem item) {
    if (hasStrands()) {
      beforeOverdue = line == first() ? Math.max(0, beforeOverdue - 1) : OVERDUE_EVERY - 1;
    }
    line.window.poll();
    line.released(item);
  }

  private Line first() {
    for (Line line : all) {
      if (!line.window.isEmpty() || line.isBehind()) {
        return line;
      }
    }
    return ready;
  }
}
