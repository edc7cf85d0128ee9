package io.querator.service.stats;

import static java.util.Objects.requireNonNull;

import io.querator.queue.PendingWork;
import io.querator.queue.RetryCounts;
import io.querator.queue.model.ChainStats;
import io.querator.service.routing.PartitionReport;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;

/// A snapshot of a queue's statistics, from one node or merged from all nodes.
///
/// @param known the partitions that have been reported
/// @param leaseCalls the number of lease requests that wait for items
/// @param consumers the hashed names of the clients that wait or hold leases, at most
///   [#CONSUMERS_MAX] per node. With hashes, a client that uses several nodes is counted only once
public record QueueStats(
    String queue, KnownPartitions known, int leaseCalls, Set<Long> consumers, RecentWork recent) {
  public static final int CONSUMERS_MAX = 10_000;

  private static final long FNV_BASIS = 0xcbf29ce484222325L;
  private static final long FNV_PRIME = 0x100000001b3L;

  public QueueStats {
    requireNonNull(queue, "queue");
    requireNonNull(known, "known");
    consumers = Set.copyOf(consumers);
    requireNonNull(recent, "recent");
  }

  /// @param partitions the available reports, sorted by partition index
  public QueueStats(
      String queue,
      List<PartitionReport> partitions,
      int leaseCalls,
      Set<Long> consumers,
      RecentWork recent) {
    this(queue, KnownPartitions.of(partitions), leaseCalls, consumers, recent);
  }

  /// Returns empty statistics for the named queue.
  public static QueueStats none(String queue) {
    return new QueueStats(queue, List.of(), 0, Set.of(), RecentWork.NONE);
  }

  /// Hashes a client's name with FNV-1a over its chars, which gives the same result on every node.
  public static long hash(String client) {
    long hash = FNV_BASIS;
    for (int i = 0; i < client.length(); i++) {
      hash = (hash ^ client.charAt(i)) * FNV_PRIME;
    }
    return hash;
  }

  /// Merges the statistics that several nodes have reported for the named queue.
  public static QueueStats merged(String queue, Collection<QueueStats> parts) {
    if (parts.size() == 1) {
      return parts.iterator().next();
    }
    TreeMap<Integer, PartitionReport> partitions = new TreeMap<>();
    int leaseCalls = 0;
    Set<Long> consumers = new HashSet<>();
    for (QueueStats part : parts) {
      part.partitions().forEach(one -> partitions.merge(one.index(), one, QueueStats::ofTheOwner));
      leaseCalls += part.leaseCalls();
      consumers.addAll(part.consumers());
    }
    RecentWork recent = RecentWork.sum(parts.stream().map(QueueStats::recent).toList());
    return new QueueStats(queue, List.copyOf(partitions.values()), leaseCalls, consumers, recent);
  }

  private static PartitionReport ofTheOwner(PartitionReport one, PartitionReport other) {
    return other.epoch() > one.epoch() ? other : one;
  }

  /// Returns the available reports, sorted by partition index.
  public List<PartitionReport> partitions() {
    return known.each();
  }

  /// Returns whether these statistics would add nothing to those of other nodes.
  public boolean isEmpty() {
    return partitions().isEmpty() && leaseCalls == 0 && consumers.isEmpty() && recent.isNone();
  }

  /// Returns whether the storage of any partition is unavailable.
  public boolean isStalled() {
    return known.stalled();
  }

  /// Returns how many of the queue's partitions have not reported a current and complete count.
  public int uncounted(int partitionCount) {
    long counted = partitions().stream().filter(one -> one.isComplete() && !one.stalled()).count();
    return (int) Math.max(0, partitionCount - counted);
  }

  public long waiting() {
    return known.waiting();
  }

  public long leased() {
    return known.leased();
  }

  public long scheduled() {
    return known.scheduled();
  }

  /// See [PartitionReport#pending].
  public PendingWork pending() {
    return known.pending();
  }

  public ChainStats chains() {
    return known.chains();
  }

  public RetryCounts retrying() {
    return known.retrying();
  }

  public long dueSoon() {
    return known.dueSoon();
  }

  /// Returns when the next scheduled item becomes ready, or [PartitionReport#NEVER].
  public long nextDue() {
    return known.nextDue();
  }

  /// Returns how long the oldest ready item has waited.
  ///
  /// @param now microseconds since 1970
  public double oldestSeconds(long now) {
    return seconds(known.headSince(), now);
  }

  /// Like [#oldestSeconds], but only for the items that no limit or group holds back.
  public double oldestFreeSeconds(long now) {
    return seconds(known.freeSince(), now);
  }

  private static double seconds(long since, long now) {
    return since == PartitionReport.NEVER ? 0 : Math.max(0, now - since) / 1e6;
  }

  /// Returns whether items are waiting, and limits or groups hold back all of them. The result is
  /// not meaningful for a paused queue.
  public boolean isHeldBack() {
    return waiting() > 0 && known.heldBack() == waiting();
  }
}
