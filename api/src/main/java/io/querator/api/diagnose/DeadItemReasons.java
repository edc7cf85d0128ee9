package io.querator.api.diagnose;

import io.querator.api.queue.AutomaticDeadQueues;
import io.querator.client.message.QueueReason;
import io.querator.service.stats.QueueStats;
import io.querator.storage.catalog.QueueRecord;
import java.util.Optional;

/// Explains why dead items wait in their partitions for a dead-letter queue.
record DeadItemReasons(AutomaticDeadQueues deadQueues) {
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
