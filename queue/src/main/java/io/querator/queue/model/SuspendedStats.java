package io.querator.queue.model;

/// The statistics of a partition's suspended items, or their sum for several partitions.
///
/// @param inGroups how many of the items have a group. They are counted among the waiting items,
///   and the others among the scheduled items
public record SuspendedStats(SuspendedCounts counts, long inGroups, BlockedJoins blocked) {
  public static final SuspendedStats NONE =
      new SuspendedStats(SuspendedCounts.NONE, 0, BlockedJoins.NONE);

  public long scheduled() {
    return counts.total() - inGroups;
  }

  public SuspendedStats plus(SuspendedStats other) {
    return new SuspendedStats(
        counts.plus(other.counts), inGroups + other.inGroups, blocked.plus(other.blocked));
  }
}
