package io.querator.simulation.scenario;

import io.querator.chaos.cluster.Cluster;
import io.querator.client.Limits;
import io.querator.client.QueratorClient;
import io.querator.client.message.PartitionPlace;
import io.querator.client.message.PartitionsListRequest;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueuePartitionStats;
import io.querator.client.message.QueueStatsRequest;
import io.querator.client.message.QueuesListRequest;
import io.querator.simulation.world.Journal;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Checks that a cluster without faults and clients finishes its moves to another storage, and
/// drops the draining partitions that are empty.
final class Drains {
  private static final Duration PATIENCE = Duration.ofMinutes(5);
  private static final Duration POLL = Duration.ofSeconds(5);

  private Drains() {}

  static void await(Cluster cluster, Journal journal) throws IOException, InterruptedException {
    try (QueratorClient client = Clusters.withoutBalancer(cluster)) {
      if (unfinished(client).isEmpty()) {
        return;
      }
      letKeysExpire(cluster);
      long deadline = System.nanoTime() + PATIENCE.toNanos();
      List<String> left;
      do {
        Thread.sleep(POLL); // The nodes send no notification when a drain ends.
        left = unfinished(client);
      } while (!left.isEmpty() && System.nanoTime() < deadline);
      left.forEach(text -> journal.violation("A_DRAIN_FINISHES", text));
    }
  }

  /// A partition is not dropped while it may be asked for idempotency keys. The nodes are paused
  /// for that time, because their heartbeats would be a third of the work of a run.
  private static void letKeysExpire(Cluster cluster) throws IOException, InterruptedException {
    for (String node : cluster.living()) {
      cluster.node(node).signal("STOP");
    }
    Thread.sleep(Limits.IDEMPOTENCY_KEY_RETENTION); // This is simulated time.
    for (String node : cluster.living()) {
      cluster.node(node).signal("CONT");
    }
  }

  static List<String> unfinished(QueratorClient client) {
    List<String> found = new ArrayList<>();
    for (QueueInfo queue :
        client.listQueues(QueuesListRequest.getDefaultInstance()).getItemsList()) {
      String name = queue.getQueueName();
      PartitionsListRequest list = PartitionsListRequest.newBuilder().setQueueName(name).build();
      for (PartitionPlace place : client.partitions(list).getPartitionsList()) {
        if (!place.getMovesTo().isEmpty()) {
          found.add("partition %d of %s is still moving".formatted(place.getPartition(), name));
        }
      }
      QueueStatsRequest stats = QueueStatsRequest.newBuilder().setQueueName(name).build();
      QueuePartitionStats last =
          client.stats(stats).getLogicalQueues(0).getPartitionsList().getLast();
      if (last.getPartition() >= queue.getRequestedPartitions() && hasNoItems(last)) {
        found.add(
            "partition %d of %s has no items, but is not dropped"
                .formatted(last.getPartition(), name));
      }
    }
    return found;
  }

  /// Outgoing rows are no reason to keep a partition, because they must leave by themselves.
  private static boolean hasNoItems(QueuePartitionStats stats) {
    return stats.getTotal() + stats.getScheduled() + stats.getKept() == 0;
  }
}
