package io.querator.service.clusterstats;

import io.querator.queue.Partition;
import io.querator.service.ServedQueue;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.stats.WorkHistory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Details about a queue, from one node or from all nodes. They are separate from `QueueStats`
/// because they are too large to collect for all queues at once.
///
/// @param commitNanos the duration of each partition's last commit, by partition index
/// @param waitingClients the sorted names of up to [#CLIENTS_MAX] clients with waiting lease
///   requests
public record QueueActivity(
    WorkHistory history, Map<Integer, Long> commitNanos, List<String> waitingClients) {
  static final int CLIENTS_MAX = 100;

  public static final QueueActivity NONE = new QueueActivity(WorkHistory.NONE, Map.of(), List.of());

  public QueueActivity {
    commitNanos = Map.copyOf(commitNanos);
    waitingClients = waitingClients.stream().distinct().sorted().limit(CLIENTS_MAX).toList();
  }

  /// Returns the queue's activity on this node.
  public static QueueActivity here(ServedQueue queue, WorkHistory.Reach reach) {
    Map<Integer, Long> commits = new HashMap<>();
    for (PartitionSlot slot : queue.partitions()) {
      Partition partition = slot.partitionNow();
      if (partition != null) {
        commits.put(slot.index(), partition.commits().lastNanos());
      }
    }
    return new QueueActivity(
        queue.histories().of(reach), commits, queue.room().clients(CLIENTS_MAX));
  }

  QueueActivity and(QueueActivity other) {
    Map<Integer, Long> commits = new HashMap<>(commitNanos);
    commits.putAll(other.commitNanos);
    return new QueueActivity(
        history.and(other.history),
        commits,
        Stream.concat(waitingClients.stream(), other.waitingClients.stream()).toList());
  }
}
