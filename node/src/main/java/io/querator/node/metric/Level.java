package io.querator.node.metric;

import io.querator.node.metric.QueueReading.PartitionReading;
import io.querator.queue.PartitionStats;
import io.querator.queue.PendingWork;
import io.querator.queue.model.SuspendedStats;
import java.util.List;

/// The gauge values of one partition, or their sum over several. Not thread-safe.
final class Level {
  private long waiting;
  private long leased;
  private long scheduled;
  private long retrying;
  private long blockedGroups;
  private long mailbox;
  private long kept;
  private long outgoing;
  private SuspendedStats suspended = SuspendedStats.NONE;
  private PendingWork pending = PendingWork.NONE;
  private long oldestAt = Long.MAX_VALUE;

  static Level of(QueueReading queue) {
    Level level = new Level();
    queue.partitions().forEach(level::add);
    return level;
  }

  /// Sums several queues. Items are meant to wait in dead-letter queues, so their age is left out.
  static Level of(List<QueueReading> queues) {
    Level level = new Level();
    for (QueueReading queue : queues) {
      long oldestBefore = level.oldestAt;
      queue.partitions().forEach(level::add);
      if (queue.holdsDeadLetters()) {
        level.oldestAt = oldestBefore;
      }
    }
    return level;
  }

  void add(PartitionReading partition) {
    PartitionStats stats = partition.stats();
    if (stats == null) {
      return;
    }
    waiting += stats.waiting();
    leased += stats.leased();
    scheduled += stats.scheduled();
    retrying += stats.retrying().total();
    blockedGroups += stats.retrying().blockedGroups();
    mailbox += partition.mailboxItems();
    kept += stats.chains().kept();
    outgoing += stats.chains().outgoing();
    suspended = suspended.plus(stats.chains().suspended());
    pending = pending.orOlder(partition.pending());
    oldestAt = Math.min(oldestAt, stats.headPlacedAt());
  }

  long waiting() {
    return waiting;
  }

  long leased() {
    return leased;
  }

  long scheduled() {
    return scheduled;
  }

  long retrying() {
    return retrying;
  }

  long blockedGroups() {
    return blockedGroups;
  }

  SuspendedStats suspended() {
    return suspended;
  }

  long kept() {
    return kept;
  }

  long outgoing() {
    return outgoing;
  }

  double stalledSeconds(long now) {
    return pending.age(now).toMillis() / 1e3;
  }

  long mailbox() {
    return mailbox;
  }

  /// How long the first item has waited.
  ///
  /// @param now microseconds since 1970
  double oldestSeconds(long now) {
    return oldestAt == Long.MAX_VALUE ? 0 : Math.max(0, now - oldestAt) / 1e6;
  }
}
