package io.querator.storage.item;

/// The layout of [ItemHead#dueAt] for the rows of follow-ups, joins and kept items: `1 << 62 | 5 <<
/// 59 | kind << 57 | number`. These rows sort between the subqueues and the cron schedules, and are
/// never leased or cleared.
public final class ChainRows {
  private static final int KIND_SHIFT = 57;
  private static final int PART_BITS = 14;
  private static final long NUMBER_MASK = (1L << KIND_SHIFT) - 1;

  public static final long MIN = Subqueue.MIN | 5L << 59;
  public static final long MAX = Subqueue.SCHEDULES - 1;

  /// Follow-ups, parts and copies that have not reached their queue yet.
  public static final long OUTGOING = MIN;

  /// Reports about ended parts that have not reached their join yet.
  public static final long REPORTS = MIN + 1;

  private static final long PART_RESULTS = MIN | 1L << KIND_SHIFT;
  private static final long KEPT = MIN | 2L << KIND_SHIFT;

  private ChainRows() {}

  public static boolean is(long dueAt) {
    return MIN <= dueAt && dueAt <= MAX;
  }

  public static boolean isKept(long dueAt) {
    return (dueAt & ~NUMBER_MASK) == KEPT;
  }

  /// Returns the due time of a kept item. Different items can have the same.
  ///
  /// @param originPosition the position in the item's first id
  public static long kept(long originPosition) {
    return KEPT | (originPosition & NUMBER_MASK);
  }

  /// Returns the due time of the result of one part.
  ///
  /// @param join the number of the join within its partition
  public static long partResult(long join, int part) {
    return PART_RESULTS | join << PART_BITS | part;
  }

  /// Returns the range of a join's results, starting at the part `from`.
  public static DueRange partResults(long join, int from) {
    return new DueRange(
        new Due(partResult(join, 0) + from, Long.MIN_VALUE), partResult(join + 1, 0) - 1);
  }
}
