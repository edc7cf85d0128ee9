package io.querator.simulation.scenario;

import static io.querator.simulation.kernel.Scheduler.RANDOM;

import io.querator.chaos.cluster.Cluster;
import io.querator.client.QueratorClient;
import io.querator.client.message.QueuePartitionStats;
import io.querator.client.message.QueueRedriveRequest;
import io.querator.client.message.QueueStatsRequest;
import io.querator.client.message.Redrive;
import io.querator.client.message.RedrivesListRequest;
import io.querator.client.message.StorageItem;
import io.querator.client.message.StorageItemsImportRequest;
import io.querator.simulation.world.Journal;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// A redrive puts each item back once, although an owner is killed at a random point of it.
final class RedriveScenario {
  private static final String RULE = "A_REDRIVE_MOVES_EACH_ITEM_ONCE";
  private static final String QUEUE = "jobs";
  private static final String DEAD = "dead";
  private static final int PARTITIONS = 3;
  private static final int EACH = 200;

  private RedriveScenario() {}

  static void run(Journal journal) throws IOException, InterruptedException {
    try (Cluster cluster = Clusters.threeNodes(journal);
        QueratorClient client = Clusters.client(cluster, cluster.names())) {
      client.createQueue(Clusters.queue(DEAD, PARTITIONS));
      client.createQueue(Clusters.queue(QUEUE, PARTITIONS));
      Clusters.awaitSettled();
      List<String> sent = fill(client);

      client.redrive(
          QueueRedriveRequest.newBuilder()
              .setDeadQueue(DEAD)
              .setTo(QUEUE)
              .setRate(EACH / 2)
              .build());
      int moved = RANDOM.nextInt(sent.size() / 2);
      Clusters.await("the redrive's progress", () -> redrive(client).getMoved() > moved);
      cluster.kill(Clusters.owner(cluster, DEAD, 0));
      Clusters.await("the redrive's end", () -> redrive(client).hasEndedAt());

      journal.expect(RULE, false, redrive(client).getStopped());
      journal.expect(
          RULE,
          sent.stream().sorted().toList(),
          Clusters.items(client, QUEUE, PARTITIONS).stream()
              .map(StorageItem::getSourceId)
              .sorted()
              .toList());
      journal.expect(RULE, List.of(), Clusters.items(client, DEAD, PARTITIONS));
      QueueStatsRequest stats = QueueStatsRequest.newBuilder().setQueueName(DEAD).build();
      for (QueuePartitionStats one : client.stats(stats).getLogicalQueues(0).getPartitionsList()) {
        journal.expect("COUNTERS_ARE_EXACT", 0, one.getTotal());
      }
    }
  }

  /// Returns the ids of the dead letters.
  private static List<String> fill(QueratorClient client) {
    List<String> ids = new ArrayList<>();
    for (int partition = 0; partition < PARTITIONS; partition++) {
      StorageItemsImportRequest request =
          StorageItemsImportRequest.newBuilder()
              .setQueueName(DEAD)
              .setPartition(partition)
              .addAllItems(Collections.nCopies(EACH, StorageItem.newBuilder().setKind("k").build()))
              .build();
      client.importItems(request).getItemsList().forEach(item -> ids.add(item.getId()));
    }
    return ids;
  }

  private static Redrive redrive(QueratorClient client) {
    return client.redrives(RedrivesListRequest.newBuilder().setDeadQueue(DEAD).build()).getItems(0);
  }
}
