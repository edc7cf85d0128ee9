package io.querator.api.diagnose;

import io.querator.api.queue.AutomaticDeadQueues;
import io.querator.client.message.QueueOverview;
import io.querator.client.message.QueueReason;
import io.querator.service.health.Remedies;
import io.querator.service.stats.QueueStats;
import io.querator.storage.catalog.QueueRecord;
import java.util.List;
import java.util.Optional;

/// Explains where a queue's dead items are.
record DeadItemReasons(AutomaticDeadQueues deadQueues) {
  /// Points to the dead-letter queue if that has items, which a queue that looks empty may have
  /// lost to it.
  static Optional<QueueReason> ofDeadLetters(QueueOverview figures) {
    if (figures.getDead() == 0) {
      return Optional.empty();
    }
    return Optional.of(
        Reasons.reason(
            "dead_letters",
            figures.getDead(),
            "The dead-letter queue %s has %s."
                .formatted(
                    Words.quoted(figures.getDeadQueue()), Words.count(figures.getDead(), "item")),
            "To see why they died, run "
                + Remedies.command("redrive", " --dry-run", List.of(figures.getDeadQueue()))
                + "."));
  }

  /// Explains why dead items wait in their partitions for a dead-letter queue.
  Optional<QueueReason> of(QueueRecord queue, QueueStats stats) {
    String name = AutomaticDeadQueues.nameFor(queue);
    if (!queue.definition().deadQueue().isEmpty() || !stats.pending().name().equals(name)) {
      return Optional.empty();
    }
    return deadQueues
        .obstacle(queue)
        .map(obstacle ->
            Reasons.reason(
                "transfer_stalled",
                0,
                "Dead items wait for a dead-letter queue, because %s %s."
                    .formatted(Words.quoted(name), obstacle),
                "Give the queue a dead_queue, or set dead_queue to an empty string to delete them."));
  }
}
