package io.querator.api.diagnose;

import io.querator.client.message.QueueReason;
import io.querator.queue.model.ChainStats;
import io.querator.service.Queues;
import io.querator.service.ServedQueue;
import java.util.ArrayList;
import java.util.List;

/// Explains why items wait for another queue.

final class ChainReasons {
  /// A follow-up belongs to the queue that existed when it was sent, and not to that queue's name.
  static final String IF_RECREATED =
      "If it was deleted and created again, give this queue a dead_queue, which then gets those items.";

  private ChainReasons() {}

  static List<QueueReason> ofQueue(ChainStats stats, Queues queues) {
    List<QueueReason> reasons = new ArrayList<>();

    if (!stats.waitsFor().isEmpty()) {
      ServedQueue target = queues.find(stats.waitsFor());
      boolean paused = target != null && target.record().definition().pause().produce();
      String state = paused ? "paused" : "unavailable";
      String advice =
          paused
              ? "Resume that queue."
              : "Open that queue in the dashboard, or run `querator explain` for it. "
                  + IF_RECREATED;
      if (target == null && !queues.isDamaged(stats.waitsFor())) {
        state = "deleted";
        advice = "Give this queue a dead_queue, which then gets those items.";
      }
      reasons.add(
          Reasons.reason(
              "outgoing",
              stats.outgoing(),
              "Up to %s for other queues cannot be delivered, because queue %s is %s."
                  .formatted(
                      Words.count(stats.outgoing(), "item"), Words.quoted(stats.waitsFor()), state),
              advice));
    }
    return reasons;
  }
}
