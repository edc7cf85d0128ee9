package io.querator.service.routing;

import io.querator.queue.PendingWork;
import io.querator.queue.RetryCounts;
import io.querator.queue.model.ChainStats;
import org.jspecify.annotations.Nullable;

/// A snapshot of a partition's statistics, from its owner. Times are microseconds since 1970, by
/// the clock of the node that holds this record.
///
/// @param index the partition's index in its queue
/// @param epoch the owner's epoch. If two nodes report the same partition, the higher epoch wins
/// @param served false if the partition cannot be used, in which case the counts are unknown
/// @param stalled whether its storage is currently unavailable. Nothing is delivered then, and the
///   counts are the last known ones
/// @param exact false while its items are still being counted
/// @param waiting the number of items that wait to be leased
/// @param leased the number of items with an active lease
/// @param scheduled the number of items that are not ready yet, or are being moved to a dead-letter
///   queue
/// @param dueSoon the number of scheduled items that become ready within [#SOON_MICROS]
/// @param nextDue when the next scheduled item becomes ready, or [#NEVER] if there is none
/// @param headSince when the first ready item began to wait, or [#NEVER] if there is none
/// @param flow null unless the partition has priorities, tenants, groups, limits or a hold
/// @param returning whether a lease has expired or a delay has ended, and the counts do not show
///   that yet
/// @param sendsDead whether items are about to arrive in the dead-letter queue
/// @param pending the background work that has been without progress for the longest time
public record PartitionReport(
    int index,
    long epoch,
    boolean served,
    boolean stalled,
    boolean exact,
    long waiting,
    long leased,
    long scheduled,
    RetryCounts retrying,
    int dueSoon,
    long nextDue,
    long headSince,
    @Nullable Flow flow,
    boolean returning,
    boolean sendsDead,
    ChainStats chains,
    PendingWork pending) {
  /// One minute. This is long enough for an autoscaler that polls every 30 s to start workers
  /// before the items are due.
  public static final long SOON_MICROS = 60_000_000;

  public static final long NEVER = Long.MAX_VALUE;

  /// @param freeSince like `headSince`, but only for the items that no limit or group holds back
  /// @param heldBack whether no item may be delivered at the moment
  /// @param heldUntil when the hold that a worker has asked for ends, or 0 if there is none
  public record Flow(long freeSince, boolean heldBack, long heldUntil) {}

  public static PartitionReport notServed(int index) {
    return new PartitionReport(
        index,
        0,
        false,
        true,
        false,
        0,
        0,
        0,
        RetryCounts.NONE,
        0,
        NEVER,
        NEVER,
        null,
        false,
        false,
        ChainStats.NONE,
        PendingWork.NONE);
  }

  /// Returns whether the counts include all of the partition's items.
  public boolean isComplete() {
    return served && exact;
  }

  /// See [Flow#heldUntil].
  public long heldUntil() {
    return flow == null ? 0 : flow.heldUntil();
  }

  /// See [Flow#freeSince].
  public long freeSince() {
    return flow == null ? headSince : flow.freeSince();
  }

  /// Whether the partition has an item that can be leased now or after its next turn.
  public boolean canDeliver() {
    return returning || (!isHeldBack() && (waiting > 0 || headSince != NEVER));
  }

  public boolean isHeldBack() {
    return flow != null && flow.heldBack();
  }
}
