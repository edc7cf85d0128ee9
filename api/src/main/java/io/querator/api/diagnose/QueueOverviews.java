package io.querator.api.diagnose;

import io.querator.api.CallAccess;
import io.querator.api.item.SearchItemsHandler;
import io.querator.client.message.QueueOverview;
import io.querator.cluster.member.ClusterMember;
import io.querator.service.Queues;
import io.querator.service.ServedQueue;
import io.querator.service.clusterstats.ClusterStats;
import io.querator.service.stats.QueueStats;
import io.querator.storage.Micros;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/// Prepares the overview lines of queues for a request. Thread-safe.
public record QueueOverviews(
    Queues queues, ClusterStats clusterStats, ClusterMember member, InstantSource calendar)
    implements SearchItemsHandler.Overview {
  @Override
  public QueueOverview of(ServedQueue queue, QueueStats known, CallAccess access) {
    Set<String> dead = queues.isDeadQueue(queue.name()) ? Set.of(queue.name()) : Set.of();
    return lines(queue, known, dead, access).line(queue).build();
  }

  /// Prepares the overview line of one queue. This also reads the statistics of its dead-letter
  /// queue, because the line includes the number of dead items.
  OverviewLines lines(
      ServedQueue queue, QueueStats known, Set<String> deadQueues, CallAccess access) {
    Map<String, QueueStats> stats = new HashMap<>(Map.of(queue.name(), known));
    ServedQueue dead = queues.find(queue.record().definition().deadQueue());
    if (dead != null && access.may(dead.record().namespace(), dead.name())) {
      stats.put(dead.name(), clusterStats.of(dead));
    }
    return lines(stats, deadQueues);
  }

  OverviewLines lines(Map<String, QueueStats> stats, Set<String> deadQueues) {
    return new OverviewLines(
        queues,
        stats,
        deadQueues,
        new UnservedPartitions(member),
        Micros.of(calendar.instant()),
        Set.of(),
        Map.of());
  }
}
