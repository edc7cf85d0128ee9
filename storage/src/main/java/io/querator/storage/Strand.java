package io.querator.storage;

import java.util.List;

/// The layout of the number of a strand: a line of items inside a partition, which wait in the
/// order of their positions.
///
/// The number is the [ItemHead#dueAt] of its rows. Items of normal priority are ready rows. Each
/// other priority has a strand of not-ready rows, whose number `1 << 62 | (priority - 1) << 59`
/// lies far behind every real time: so a strand is a range of the index of due times. See ADR 0035.
public final class Strand {
  /// The priority that is leased first.
  public static final int PRIORITY_FIRST = 1;

  /// Of an item that names none.
  public static final int PRIORITY_NORMAL = 3;

  public static final int PRIORITY_LAST = 5;

  private static final int LEVEL_SHIFT = 59;

  /// The lowest number: as a time, in the year 148108.
  public static final long MIN = 1L << 62;

  /// The highest number that is set aside for strands; well below [ItemHead#REDRIVEN].
  public static final long MAX = MIN + (7L << LEVEL_SHIFT) - 1;

  /// The strands of all priorities but the normal one, rising.
  public static final List<Long> ALL = List.of(of(1), of(2), of(4), of(5));

  private Strand() {}

  /// The due time of the rows that wait with `priority`; [ItemHead#READY] for the normal one.
  public static long of(int priority) {
    if (priority < PRIORITY_FIRST || priority > PRIORITY_LAST) {
      throw new IllegalArgumentException("priority out of range: " + priority);
    }
    return priority == PRIORITY_NORMAL
        ? ItemHead.READY
        : MIN | (long) (priority - PRIORITY_FIRST) << LEVEL_SHIFT;
  }

  /// Whether a due time is the number of a strand.
  public static boolean is(long dueAt) {
    return MIN <= dueAt && dueAt <= MAX;
  }

  /// The priority with which a row waits that is ready, or in a strand.
  public static int priority(long dueAt) {
    return dueAt == ItemHead.READY
        ? PRIORITY_NORMAL
        : PRIORITY_FIRST + (int) ((dueAt - MIN) >>> LEVEL_SHIFT);
  }
}
