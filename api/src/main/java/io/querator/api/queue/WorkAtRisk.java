package io.querator.api.queue;

import io.querator.api.Refusals;
import io.querator.client.GoDuration;
import io.querator.queue.Outcome;
import io.querator.queue.PendingWork;
import io.querator.queue.model.ChainStats;
import io.querator.service.Queues;
import io.querator.service.ServedQueue;
import io.querator.service.clusterstats.ClusterStats;
import io.querator.service.routing.PartitionReport;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.stats.QueueStats;
import io.querator.storage.catalog.DeadLetterRule;
import io.querator.storage.catalog.FlowLimit;
import io.querator.storage.catalog.QueueDefinition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// Refuses a change of a queue that would reorder the work that it has now, and warns about one
/// that loses or stops some. The statistics are collected only for such a change, which blocks.
record WorkAtRisk(Queues queues, ClusterStats clusterStats, SubscriptionChanges subscriptions) {
  /// Must be called before the change is stored, which may delete the items in question.
  List<String> ofChange(String name, QueueDefinition before, QueueDefinition after) {
    ServedQueue queue = queues.find(name);
    List<String> warnings = new ArrayList<>();
    if (queue == null) {
      return warnings;
    }
    Duration keep = after.keeping().keep();
    if (keep.compareTo(before.keeping().keep()) < 0) {
      ChainStats stats = clusterStats.ofOwners(queue).chains();
      ServedQueue dead = queues.find(after.deadQueue());
      if (stats.kept() > 0 && dead != null && clusterStats.ofOwners(dead).waiting() > 0) {
        warnings.add(lostProgress(name, after.deadQueue(), keep));
      }
    }
    if (!before.dropsDead()
        && after.dropsDead()
        && clusterStats.ofOwners(queue).partitions().stream()
            .anyMatch(WorkAtRisk::mayHaveDeadItems)) {
      warnings.add(
          "Dead items of '%s' may still be waiting for their transfer to '%s'. With an empty dead_queue, they are deleted."
              .formatted(
                  name,
                  before.deadQueue().isEmpty()
                      ? name + DeadLetterRule.SUFFIX
                      : before.deadQueue()));
    }
    if (queue.partitions().size() > 1
        && isStricter(after.flow().limit(), before.flow().limit())
        && clusterStats.ofOwners(queue).partitions().stream()
            .anyMatch(one -> one.stalled() || !one.served())) {
      warnings.add(
          "A partition of '%s' is unavailable, so the new limit stops all deliveries until it is back. Remove the limit to resume them."
              .formatted(name));
    }
    if (before.options().strictOrder() && !after.options().strictOrder()) {
      warnings.add(
          "Without strict_order, the items of '%s' that have a group can die again, and later items then overtake them. Those that have waited longer than expire_timeout expire now."
              .formatted(name));
    }
    if (after.partitions() != before.partitions()) {
      checkAllItemsAreCopied(queue);
    }
    return warnings;
  }

  /// Kept items stay in their partitions, while their groups may move to others.
  private void checkAllItemsAreCopied(ServedQueue queue) {
    if (subscriptions.current(queue.record()).isEmpty()) {
      return;
    }
    QueueStats stats = clusterStats.ofOwners(queue);
    Set<Integer> available =
        stats.partitions().stream()
            .filter(one -> one.served() && !one.stalled())
            .map(PartitionReport::index)
            .collect(Collectors.toSet());
    for (PartitionSlot partition : queue.partitions()) {
      if (!available.contains(partition.index())) {
        throw Refusals.notExecuted(partition.index(), Outcome.Reason.FAILING);
      }
    }
    if (stats.chains().behindMicros() > 0
        || (queue.settings().keeping().topic() && stats.waiting() > 0)) {
      throw Refusals.invalid(
          "partitions is invalid; a subscription of '%s' is behind, and could get a group's items out of order: pause the producers, and repeat the change when it has caught up"
              .formatted(queue.name()));
    }
  }

  /// Dead items count as scheduled until they have left, and no statistic tells them apart.
  private static boolean mayHaveDeadItems(PartitionReport partition) {
    boolean waits = partition.scheduled() > 0 && !partition.pending().equals(PendingWork.NONE);
    return waits || partition.sendsDead() || !partition.served();
  }

  /// Several queues can share a dead-letter queue, and its statistics do not show where the items
  /// are from. The warning is therefore conditional.
  private static String lostProgress(String name, String deadQueue, Duration keep) {
    String jobs =
        keep.isZero()
            ? "jobs of '%s'".formatted(name)
            : "jobs of '%s' that died more than %s ago".formatted(name, GoDuration.format(keep));
    return "The dead-letter queue '%s' is not empty. If it has %s, they lose their progress, and can only be restarted, which repeats their finished steps."
        .formatted(deadQueue, jobs);
  }

  private static boolean isStricter(FlowLimit after, FlowLimit before) {
    return (after.maxLeased() > 0
            && (before.maxLeased() == 0 || after.maxLeased() < before.maxLeased()))
        || (after.rate() > 0 && before.rate() == 0);
  }

  /// Must be called before the queue is deleted.
  List<String> ofDeletion(ServedQueue queue) {
    long outgoing = clusterStats.ofOwners(queue).chains().outgoing();
    return outgoing == 0
        ? List.of()
        : List.of(
            "Outgoing items that had not reached other queues were deleted with '%s': %d. These are follow-ups, parts, copies, reports or cancellations."
                .formatted(queue.name(), outgoing));
  }
}
