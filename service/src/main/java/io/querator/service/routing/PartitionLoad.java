package io.querator.service.routing;

import io.querator.queue.PartitionStats;
import io.querator.queue.flow.FlowStats;
import io.querator.storage.item.Subqueue;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The measurements that [PartitionSelector] compares to choose a partition: how many items wait in
/// it, and how many of this node's calls are using it. For a partition that is open on this node,
/// the numbers come from its own statistics. Otherwise they come from the owner's last report.
/// Thread-safe.
public final class PartitionLoad {
  /// How old a report can be in a small cluster. A report's `headPlacedAt` already allows for this.
  private static final Duration USUAL_REPORT_AGE = Duration.ofSeconds(2);

  private final PartitionSlot slot;
  private final AtomicLong pendingItems = new AtomicLong();
  private final AtomicInteger producing = new AtomicInteger();
  private final AtomicInteger leasing = new AtomicInteger();
  private volatile Ready remoteReady = Ready.NOTHING;
  private volatile long reportedAtNanos;
  private volatile @Nullable FlowStats remoteFlow;
  private volatile long lastProduce;
  private volatile long lastLease;

  /// The last report from the node that owns the partition.
  ///
  /// @param waiting the number of waiting items
  /// @param headPlacedAt when the first waiting item got its position, in microseconds since 1970,
  ///   or [Long#MAX_VALUE] if there is none
  /// @param priority the priority of that item
  /// @param leftToOwner whether the owner's own workers are taking the items
  public record Ready(long waiting, long headPlacedAt, int priority, boolean leftToOwner) {
    public static final Ready NOTHING = new Ready(0, Long.MAX_VALUE, Subqueue.PRIORITY_NORMAL);

    public Ready(long waiting, long headPlacedAt, int priority) {
      this(waiting, headPlacedAt, priority, false);
    }

    /// Estimates [#headPlacedAt] from a report of this age. If the owner has workers, its first
    /// item is assumed not to get older once the report is older than [#USUAL_REPORT_AGE].
    long headPlacedAtAfter(long ageNanos) {
      long overNanos = leftToOwner ? ageNanos - USUAL_REPORT_AGE.toNanos() : 0;
      return headPlacedAt + TimeUnit.NANOSECONDS.toMicros(Math.max(0, overNanos));
    }
  }

  PartitionLoad(PartitionSlot slot) {
    this.slot = slot;
  }

  /// Returns the number of waiting items, including the items of produce calls in progress.
  public long waiting() {
    PartitionStats stats = slot.stats();
    return (stats == null ? remoteReady.waiting() : stats.waiting()) + pendingItems.get();
  }

  /// Records what the remote owner has reported about its ready items.
  public void remoteReady(Ready ready) {
    reportedAtNanos = System.nanoTime();
    remoteReady = ready;
  }

  /// Records the remote owner's flow statistics. Null means that it has none, or does not answer.
  public void remoteFlow(@Nullable FlowStats flow) {
    remoteFlow = flow;
  }

  /// Returns [PartitionStats#flow], whether the partition is local or remote.
  public @Nullable FlowStats flow() {
    PartitionStats stats = slot.stats();
    return stats == null ? remoteFlow : stats.flow();
  }

  /// Returns whether a named tenant competes for deliveries at the partition's highest waiting
  /// priority.
  public boolean hasTenants() {
    FlowStats flow = flow();
    return flow != null && flow.weight() > 0;
  }

  /// Returns whether another node owns the partition and has reported ready items.
  boolean isRemoteReady() {
    return slot.owner() != null && remoteReady.headPlacedAt() != Long.MAX_VALUE;
  }

  /// Returns how many items can be leased immediately, or 0 if the partition is not open on this
  /// node.
  public int readyItems() {
    PartitionStats stats = slot.stats();
    return stats == null ? 0 : Math.max(stats.ready(), stats.more() ? 1 : 0);
  }

  /// Returns when the next item to be leased got its position, in microseconds since 1970.
  long headPlacedAt() {
    PartitionStats stats = slot.stats();
    return stats == null
        ? remoteReady.headPlacedAtAfter(System.nanoTime() - reportedAtNanos)
        : stats.nextPlacedAt();
  }

  /// Returns the highest priority (the lowest number) that has waiting items.
  int priority() {
    PartitionStats stats = slot.stats();
    return stats == null ? remoteReady.priority() : stats.priority();
  }

  long lastProduce() {
    return lastProduce;
  }

  void producedAt(long turn) {
    lastProduce = turn;
  }

  public long lastLease() {
    return lastLease;
  }

  void leasedAt(long turn) {
    lastLease = turn;
  }

  /// Returns the number of produce calls in progress.
  public int producing() {
    return producing.get();
  }

  /// Returns the number of lease calls that have chosen this partition and have no answer yet.
  int leasing() {
    return leasing.get();
  }

  void beginProduce(int items) {
    pendingItems.addAndGet(items);
    producing.incrementAndGet();
  }

  void endProduce(int items) {
    producing.decrementAndGet();
    pendingItems.addAndGet(-items);
  }

  void beginLease() {
    leasing.incrementAndGet();
  }

  void endLease() {
    leasing.decrementAndGet();
  }
}
