package io.querator.node.metric;

import io.querator.queue.PartitionStats;
import java.util.function.ToLongFunction;

/// The counters of a partition, which start at zero when it is opened.
enum Count {
  PRODUCED("queue_items_produced", "Items produced.", PartitionStats::produced),
  LEASED(
      "queue_items_leased",
      "Deliveries. An item is counted each time it is leased.",
      PartitionStats::leases),
  COMPLETED("queue_items_completed", "Items completed.", PartitionStats::completed),
  RETRIED("queue_items_retried", "Items that consumers retried.", PartitionStats::retried),
  LEASES_EXPIRED(
      "queue_leases_expired",
      "Leases that expired because a worker died or was too slow.",
      PartitionStats::leasesExpired),
  EXPIRED("queue_items_expired", "Items that died of `expire_timeout`.", PartitionStats::expired),
  DEAD(
      "queue_items_dead_lettered",
      "Items that were moved to the dead-letter queue, or deleted as the queue's settings ask.",
      PartitionStats::dead),
  DROPPED(
      "queue_items_dropped",
      "Items that were deleted instead of being dead-lettered.",
      PartitionStats::dropped),
  CANCELLED(
      "queue_items_cancelled",
      "Cancelled items, including parts. They do not count as retried, expired or dead.",
      stats -> stats.chains().cancelled()),
  COPIED(
      "queue_items_copied",
      "Items that subscriptions have copied.",
      stats -> stats.chains().copied()),
  SKIPPED_RUNS(
      "queue_schedule_runs_skipped",
      "Runs of schedules that added no item, because an earlier one was not done.",
      PartitionStats::skippedRuns);

  private final String metric;
  private final String help;
  private final ToLongFunction<PartitionStats> value;

  Count(String metric, String help, ToLongFunction<PartitionStats> value) {
    this.metric = metric;
    this.help = help;
    this.value = value;
  }

  String metric() {
    return metric;
  }

  String help() {
    return help;
  }

  /// Whether it counts work that was given up, of which a single case may be worth an alert.
  boolean isFailure() {
    return this == EXPIRED || this == DEAD || this == DROPPED || this == SKIPPED_RUNS;
  }

  long of(PartitionStats stats) {
    return value.applyAsLong(stats);
  }
}
