package io.querator.queue;

/// How many items have failed and wait for their back-off to end.
///
/// @param scheduled those that are counted among the scheduled items
/// @param inGroups those that stay first in their group, and are counted among the waiting items
/// @param blockedGroups with `strict_order`, the groups whose first item keeps failing or being
///   released. Such a group is also counted while that item is being tried again
public record RetryCounts(long scheduled, long inGroups, long blockedGroups) {
  public static final RetryCounts NONE = new RetryCounts(0, 0, 0);

  public static RetryCounts of(long scheduled, long inGroups, long blockedGroups) {
    return scheduled == 0 && inGroups == 0 && blockedGroups == 0
        ? NONE
        : new RetryCounts(scheduled, inGroups, blockedGroups);
  }

  public long total() {
    return scheduled + inGroups;
  }

  public RetryCounts plus(RetryCounts other) {
    return of(
        scheduled + other.scheduled,
        inGroups + other.inGroups,
        blockedGroups + other.blockedGroups);
  }
}
