package io.querator.storage.mongo;

import io.querator.storage.Epoch;
import io.querator.storage.item.Position;
import io.querator.storage.item.PositionRange;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/// Decides which documents of a partition are *real*, that is, written by committed turns. The rest
/// is *debris* from turns that failed halfway, which can arrive arbitrarily late. Immutable.
final class Bounds {
  /// The end of an epoch's committed data.
  ///
  /// @param count the highest counter among its committed positions and lease ids, or -1 if none
  /// @param turn the number of its last committed turn
  record End(long epoch, long count, long turn) {}

  private final Base base;
  private final NavigableMap<Long, End> ends = new TreeMap<>();
  private final long epoch;

  /// @param older the ends of the epochs before the current one
  /// @param own the end of the current epoch so far
  Bounds(Base base, List<End> older, End own) {
    this.base = base;
    older.forEach(end -> ends.put(end.epoch(), end));
    this.epoch = own.epoch();
    ends.put(epoch, own);
  }

  /// The ends of all epochs above the base, in ascending order.
  List<End> ends() {
    return List.copyOf(ends.values());
  }

  long epoch() {
    return epoch;
  }

  /// No committed position has a higher [Position#number].
  long lastNumber() {
    return Position.ready(new Epoch(epoch), 0) + ends.lastEntry().getValue().count();
  }

  /// Whether a committed turn wrote an item to `position`, or a lease under that id.
  boolean isReal(long position) {
    if (base.contains(position)) {
      return true;
    }
    End end = ends.get(Position.epoch(position).value());
    return end != null && Position.count(position) <= end.count();
  }

  /// Whether no turn that can still commit may be writing this position.
  boolean isSettled(long position) {
    return base.contains(position)
        ? !base.filling()
        : Position.epoch(position).value() < epoch || isReal(position);
  }

  /// Whether the turn that wrote a key or a state record was committed.
  boolean isRealKey(long writtenIn, long turn) {
    End end = ends.get(writtenIn);
    return end != null && turn <= end.turn();
  }

  /// Returns the parts of `range` that hold committed items.
  List<PositionRange> real(PositionRange range) {
    List<PositionRange> parts = new ArrayList<>();
    if (base.epoch() > 0) {
      long below = Position.ready(new Epoch(base.epoch() + 1), 0);
      add(parts, range, Long.MIN_VALUE, (Long.MIN_VALUE | below) - 1);
      add(parts, range, 0, below - 1);
    }
    for (End end : ends.values()) {
      if (end.count() >= 0) {
        Epoch of = new Epoch(end.epoch());
        add(parts, range, Position.notReady(of, 0), Position.notReady(of, end.count()));
        add(parts, range, Position.ready(of, 0), Position.ready(of, end.count()));
      }
    }
    return parts;
  }

  /// Returns the ranges of ready positions in older epochs that hold no committed item. Not-ready
  /// positions and lease ids have the same gaps.
  List<PositionRange> debris() {
    List<PositionRange> gaps = new ArrayList<>();
    long from = base.epoch() == 0 ? 0 : Position.ready(new Epoch(base.epoch() + 1), 0);
    for (End end : ends.values()) {
      Epoch of = new Epoch(end.epoch());
      long begin = Position.ready(of, 0);
      if (from < begin) {
        gaps.add(new PositionRange(from, begin - 1));
      }
      from = begin + end.count() + 1;
    }
    return gaps;
  }

  private static void add(List<PositionRange> parts, PositionRange range, long from, long to) {
    PositionRange part = new PositionRange(Math.max(from, range.from()), Math.min(to, range.to()));
    if (!part.isEmpty()) {
      parts.add(part);
    }
  }
}
