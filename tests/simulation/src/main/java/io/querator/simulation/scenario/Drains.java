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
import java.util.function.Supplier;

/// Checks that a cluster whose faults and clients have ended finishes its moves to another storage,
/// and drops the draining partitions that are empty.
final class Drains {
  /// This covers the longest time for which a node that has failed gets no partitions.
  private static final Duration PATIENCE = Duration.ofMinutes(6);

  private static final Duration POLL = Duration.ofSeconds(5);

  /// A partition is kept while it may have idempotency keys, which are stored by the minute.
  private static final Duration KEYS_EXPIRE = Limits.IDEMPOTENCY_KEY_RETENTION.plusMinutes(1);

  private Drains() {}

  static void await(Cluster cluster, Journal journal) throws IOException, InterruptedException {
    try (QueratorClient client = Clusters.withoutBalancer(cluster)) {
      awaitNone(() -> moving(client)).forEach(text -> journal.violation("A_DRAIN_FINISHES", text));
      List<String> left = undropped(client);
      // A partition that is balanced to another node after the first wait must wait once more,
      // because its new owner does not know when the last key was stored.
      for (int round = 0; round < 2 && !left.isEmpty(); round++) {
        letKeysExpire(cluster);
        left = awaitNone(() -> undropped(client));
      }
      left.forEach(text -> journal.violation("A_DRAIN_FINISHES", text));
    }
  }

  /// Returns the problems that are left when the time is up.
  private static List<String> awaitNone(Supplier<List<String>> problems)
      throws InterruptedException {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    List<String> left = problems.get();
    while (!left.isEmpty() && System.nanoTime() < deadline) {
      Thread.sleep(POLL); // The nodes send no notification when a drain ends.
      left = problems.get();
    }
    return left;
  }

  /// The nodes are paused meanwhile, because simulating their heartbeats would take long.
  private static void letKeysExpire(Cluster cluster) throws IOException, InterruptedException {
    for (String node : cluster.living()) {
      cluster.node(node).signal("STOP");
    }
    Thread.sleep(KEYS_EXPIRE); // This is simulated time.
    for (String node : cluster.living()) {
      cluster.node(node).signal("CONT");
    }
  }

  private static List<String> moving(QueratorClient client) {
    List<String> found = new ArrayList<>();
    for (QueueInfo queue : queues(client)) {
      String name = queue.getQueueName();
      PartitionsListRequest list = PartitionsListRequest.newBuilder().setQueueName(name).build();
      for (PartitionPlace place : client.partitions(list).getPartitionsList()) {
        if (!place.getMovesTo().isEmpty()) {
          found.add("partition %d of %s is still moving".formatted(place.getPartition(), name));
        }
      }
    }
    return found;
  }

  static List<String> undropped(QueratorClient client) {
    List<String> found = new ArrayList<>();
    for (QueueInfo queue : queues(client)) {
      String name = queue.getQueueName();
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

  private static List<QueueInfo> queues(QueratorClient client) {
    return client.listQueues(QueuesListRequest.getDefaultInstance()).getItemsList();
  }

  /// Outgoing rows are no reason to keep a partition, because they must leave by themselves.
  private static boolean hasNoItems(QueuePartitionStats stats) {
    return stats.getTotal() + stats.getScheduled() + stats.getKept() == 0;
  }
}
