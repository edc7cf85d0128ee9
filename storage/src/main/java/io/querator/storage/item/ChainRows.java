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

  /// The first lane of follow-ups, parts and copies. These lanes have even numbers.
  public static final long OUTGOING = MIN;

  /// The first lane of reports about ended parts. These lanes have odd numbers.
  public static final long REPORTS = MIN + 1;

  /// The last lane of either kind.
  public static final long LANES_MAX = MIN | NUMBER_MASK;

  private static final long PART_RESULTS = MIN | 1L << KIND_SHIFT;
  private static final long KEPT = MIN | 2L << KIND_SHIFT;

  private ChainRows() {}

  /// Returns the due time of the rows that wait to be sent to one target.
  ///
  /// @param first [#OUTGOING] or [#REPORTS]
  /// @param anchor see [ItemChain.Send#anchor]
  public static long lane(long first, long anchor) {
    return first | (anchor << 1 & NUMBER_MASK);
  }

  public static boolean isLane(long dueAt) {
    return MIN <= dueAt && dueAt <= LANES_MAX;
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

  /// Returns the due time of a row with results; see [io.querator.storage.state.PartResults].
  ///
  /// @param join the number of the join within its partition
  public static long partResult(long join, int part) {
    return PART_RESULTS | join << PART_BITS | part;
  }

  /// Returns the `part` in the due time of a row with results.
  public static int partOf(ItemHead row) {
    return (int) (row.dueAt() & (1 << PART_BITS) - 1);
  }

  /// Returns the number of the join to which the result `row` belongs.
  public static long joinOf(ItemHead row) {
    return (row.dueAt() & NUMBER_MASK) >> PART_BITS;
  }

  /// Returns the range of a join's results, starting at the due time of the part `from`.
  public static DueRange partResults(long join, int from) {
    return new DueRange(
        new Due(partResult(join, 0) + from, Long.MIN_VALUE), partResult(join + 1, 0) - 1);
  }

  /// Whether `row` is the kept row of a job whose origin has this position.
  public static boolean isKeptFor(ItemHead row, long originPosition) {
    return row.dueAt() == kept(originPosition);
  }
}
