package io.querator.api.diagnose;

import io.querator.queue.inspect.LeaseHolder;
import io.querator.service.routing.PartitionReport;
import io.querator.service.stats.QueueStats;
import io.querator.service.stats.RecentWork;
import io.querator.service.stats.RecentWork.Kind;
import io.querator.storage.catalog.QueueDefinition.Pause;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A snapshot of everything that determines whether a queue delivers its items.
///
/// @param holders the clients that hold leases, beginning with the one that has held items longest
/// @param now microseconds since 1970
/// @param unserved the partitions that currently cannot deliver items
record QueueCondition(
    QueueStats stats, Pause pause, List<LeaseHolder> holders, long now, List<Unserved> unserved) {
  /// The longest pause that is expected between a worker's calls: two points, or ten seconds.
  private static final int BETWEEN_CALLS_POINTS = 2;

  /// A partition that cannot deliver items.
  ///
  /// @param storage the name of the storage that holds it
  /// @param storageUnavailable whether its owner reports that this storage is unavailable
  /// @param since how long it has not been served, or zero if that is unknown
  /// @param next the node that will take it over, or null if that is unknown
  record Unserved(
      int index,
      String storage,
      boolean storageUnavailable,
      Duration since,
      @Nullable String next) {}

  /// Returns how many items were leased in the last minute.
  long leasedLately() {
    return stats.recent().sum(Kind.LEASED, RecentWork.MINUTE_POINTS);
  }

  /// Whether items are retrying, or have failed in the last five minutes.
  boolean hasFailures() {
    return stats.retrying().total() > 0 || stats.recent().sum(Kind.FAILED, RecentWork.POINTS) > 0;
  }

  /// Returns whether workers are asking for items. A worker that holds no lease and is not waiting
  /// is either between two calls or gone, so only the last ten seconds count if there are no
  /// leases.
  boolean isAsked() {
    int points = holders.isEmpty() ? BETWEEN_CALLS_POINTS : RecentWork.MINUTE_POINTS;
    return stats.leaseCalls() > 0 || stats.recent().sum(Kind.LEASED, points) > 0;
  }

  /// Returns the indexes of the partitions whose items are still being counted.
  List<Integer> counting() {
    return stats.partitions().stream()
        .filter(one -> one.served() && !one.exact())
        .map(PartitionReport::index)
        .toList();
  }
}
