package io.querator.queue;

import static java.util.Objects.requireNonNull;

import io.querator.queue.flow.FlowStats;
import io.querator.queue.model.ChainStats;
import io.querator.storage.item.Subqueue;
import org.jspecify.annotations.Nullable;

/// The statistics that a partition publishes after each turn. Times are microseconds since 1970
/// unless their names say otherwise.
///
/// @param total the number of waiting and leased items
/// @param leased the number of items under an active lease
/// @param scheduled the number of items that are delayed or wait for a transfer to another queue
/// @param exact whether the counts are exact; false while rows are still being counted
/// @param createdSumMillis the sum of the creation times of the `total` items, each relative to
///   `baseMillis`
/// @param deadlineSumMillis the sum of the lease deadlines of the `leased` items, each relative to
///   `baseMillis`
/// @param baseMillis milliseconds since 1970
/// @param ready the number of cached items that can be leased now; 0 if the queue is paused
/// @param more whether the store may have further leasable items that are not cached
/// @param headPlacedAt when the oldest cached waiting item got its position, or [Long#MAX_VALUE] if
///   none is cached
/// @param priority the highest priority that has waiting items
/// @param nextPlacedAt like `headPlacedAt`, for the item that is next by priority
/// @param flow null if the partition has had neither subqueues nor limits
/// @param clockOffset the database's clock, which these times use, minus this node's calendar time
/// @param skippedRuns the runs of schedules that added nothing because of their overlap rule
/// @param heldUntil when the hold that a worker has asked for ends, or 0 if there is none
/// @param nextExpiryCheck when the partition next looks for expired items or leases, or
///   [Long#MAX_VALUE] if it has nothing that can expire
public record PartitionStats(
    Status status,
    long epoch,
    long total,
    int leased,
    long scheduled,
    RetryCounts retrying,
    boolean exact,
    long createdSumMillis,
    long deadlineSumMillis,
    long baseMillis,
    int ready,
    boolean more,
    long headPlacedAt,
    int priority,
    long nextPlacedAt,
    @Nullable FlowStats flow,
    long clockOffset,
    long produced,
    long leases,
    long completed,
    long retried,
    long leasesExpired,
    long expired,
    long dead,
    long dropped,
    ChainStats chains,
    long skippedRuns,
    long heldUntil,
    long nextExpiryCheck) {
  public PartitionStats {
    requireNonNull(status, "status");
  }

  public enum Status {
    /// The partition is being loaded for the first time. Commands wait in the mailbox.
    OPENING,
    SERVING,
    /// The storage is unavailable. Commands are rejected.
    FAILING,
    CLOSED
  }

  public static PartitionStats of(Status status) {
    return new PartitionStats(
        status,
        0,
        0,
        0,
        0,
        RetryCounts.NONE,
        false,
        0,
        0,
        0,
        0,
        false,
        Long.MAX_VALUE,
        Subqueue.PRIORITY_NORMAL,
        Long.MAX_VALUE,
        null,
        0,
        0,
        0,
        0,
        0,
        0,
        0,
        0,
        0,
        ChainStats.NONE,
        0,
        0,
        Long.MAX_VALUE);
  }

  /// Returns the number of items that wait to be leased. Routing compares partitions by this
  /// number.
  public long waiting() {
    return exact ? total - leased : Math.max(ready, total - leased);
  }

  /// Returns [#headPlacedAt], converted to this node's calendar time.
  public long headSince() {
    return headPlacedAt == Long.MAX_VALUE ? Long.MAX_VALUE : headPlacedAt - clockOffset;
  }

  /// Whether a lease request is likely to get an item.
  public boolean hasReady() {
    return ready > 0 || more;
  }
}
