package io.querator.api.diagnose;

import io.querator.api.Refusals;
import io.querator.client.message.QueueExplainRequest;
import io.querator.client.message.QueueExplainResponse;
import io.querator.client.message.QueueHistory;
import io.querator.client.message.QueuePartition;
import io.querator.service.clusterstats.QueueActivity;
import io.querator.service.stats.WorkHistory.Point;
import io.querator.service.stats.WorkHistory.Reach;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Adds a queue's recent history to a `queue.explain` response, if the request asks for `history`.
final class Histories {
  private static final Map<String, Reach> REACHES =
      Map.of("5m", Reach.FIVE_MINUTES, "6h", Reach.SIX_HOURS);

  private Histories() {}

  /// Returns the requested period, or null if the request asks for no history.
  static @Nullable Reach reach(QueueExplainRequest request) {
    Reach reach = REACHES.get(request.getHistory());
    if (!request.getHistory().isEmpty() && (reach == null || !request.getId().isEmpty())) {
      throw Refusals.invalid(
          "history is invalid; must be '5m' or '6h', and cannot be given with an id");
    }
    return reach;
  }

  /// @param answer a response whose partitions have already been added
  static void write(QueueActivity activity, Reach reach, QueueExplainResponse.Builder answer) {
    QueueHistory.Builder history =
        QueueHistory.newBuilder().setStepSeconds((int) reach.step().toSeconds());
    for (Point point : activity.history().points()) {
      history
          .addProduced(point.produced())
          .addCompleted(point.completed())
          .addFailed(point.failed())
          .addWaiting(point.waiting())
          .addOldestSeconds(point.oldestSeconds());
    }
    answer.setHistory(history).addAllWaitingClients(activity.waitingClients());
    for (QueuePartition.Builder partition : answer.getPartitionsBuilderList()) {
      partition.setCommitSeconds(
          activity.commitNanos().getOrDefault(partition.getPartition(), 0L) / 1e9);
    }
  }
}
