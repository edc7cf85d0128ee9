package io.querator.service.stats;

import io.querator.queue.CommitTimes;
import io.querator.queue.Partition;
import io.querator.queue.PartitionStats;
import io.querator.queue.PartitionStats.Status;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.stats.RecentWork.Kind;
import io.querator.storage.PartitionKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Samples the counters of one queue's partitions on this node, and keeps their recent history.
/// Only the [io.querator.service.thread.ServiceThread] may use it, except that any thread may call
/// [#recent] and [#histories].
///
/// It uses 1.2 kB for a queue that was active in the last five minutes, plus the queue's
/// [WorkHistories], plus 140 bytes for each partition that has been active since it was opened.
public final class WorkCounts {
  private static final Counted NOTHING = new Counted(null, 0, 0, 0, 0, CommitTimes.NONE);

  private Map<PartitionKey, Counted> counted = Map.of();
  private volatile RecentWork recent = RecentWork.NONE;
  private volatile WorkHistories histories = WorkHistories.NONE;

  /// A partition's counters, which start at 0 each time that it is opened.
  private record Counted(
      @Nullable Partition partition,
      long produced,
      long leased,
      long completed,
      long failed,
      CommitTimes commits) {
    static Counted of(Partition partition, PartitionStats stats) {
      return new Counted(
          partition,
          stats.produced(),
          stats.leases(),
          stats.completed(),
          stats.retried() + stats.leasesExpired(),
          partition.commits());
    }
  }

  public RecentWork recent() {
    return recent;
  }

  public WorkHistories histories() {
    return histories;
  }

  /// Takes one sample. Called once per [RecentWork#STEP].
  ///
  /// @param slow receives the partitions' commit times
  /// @param now microseconds since 1970
  public void count(List<PartitionSlot> slots, SlowStorages slow, long now) {
    long[] sums = new long[Kind.values().length];
    long headSince = now;
    Map<PartitionKey, Counted> next = new HashMap<>();
    for (PartitionSlot slot : slots) {
      Partition partition = slot.partitionNow();
      if (partition != null) {
        Counted last = counted.getOrDefault(slot.key(), NOTHING);
        Counted before = last.partition() == partition ? last : NOTHING;
        Counted after = add(sums, partition, before);
        headSince = Math.min(headSince, partition.stats().headSince());
        if (after != NOTHING) {
          next.put(slot.key(), after);
          slow.add(slot.record().storage(), after.commits().since(before.commits()));
        }
      }
    }
    counted = next.isEmpty() ? Map.of() : next;
    recent = recent.next(sums);
    histories = histories.next(latest(now - headSince), now);
  }

  private WorkHistory.Point latest(long oldestMicros) {
    return new WorkHistory.Point(
        (int) recent.sum(Kind.PRODUCED, 1),
        (int) recent.sum(Kind.COMPLETED, 1),
        (int) recent.sum(Kind.FAILED, 1),
        (int) recent.sum(Kind.WAITING, 1),
        (int) TimeUnit.MICROSECONDS.toSeconds(oldestMicros));
  }

  /// Adds a partition's activity since the previous sample to `sums`.
  ///
  /// @param before the previous sample of the same [Partition] instance
  private static Counted add(long[] sums, Partition partition, Counted before) {
    PartitionStats stats = partition.stats();
    if (stats.status() != Status.SERVING) {
      // The partition has no statistics while its storage is unavailable. Its counters continue
      // afterwards.
      return before;
    }
    sums[Kind.WAITING.ordinal()] += stats.waiting();
    if (stats.produced() + stats.leases() + stats.completed() + stats.leasesExpired() == 0) {
      return NOTHING;
    }
    Counted after = Counted.of(partition, stats);
    sums[Kind.PRODUCED.ordinal()] += after.produced() - before.produced();
    sums[Kind.LEASED.ordinal()] += after.leased() - before.leased();
    sums[Kind.COMPLETED.ordinal()] += after.completed() - before.completed();
    sums[Kind.FAILED.ordinal()] += after.failed() - before.failed();
    return after;
  }
}
