package io.querator.simulation.scenario;

import static io.querator.simulation.kernel.Scheduler.RANDOM;

import io.querator.chaos.cluster.Cluster;
import io.querator.chaos.workload.Tasks;
import io.querator.client.QueratorClient;
import io.querator.client.QueratorException;
import io.querator.client.RefusalCode;
import io.querator.client.ReplyCode;
import io.querator.client.message.PartitionsListRequest;
import io.querator.client.message.QueueCancelRequest;
import io.querator.client.message.QueueCompleteRequest;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueueLeaseRequest;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueProduceRequest;
import io.querator.client.message.QueueRedriveRequest;
import io.querator.client.message.QueueStatsRequest;
import io.querator.client.message.QueueWaitRequest;
import io.querator.client.message.StorageItemsDeleteRequest;
import io.querator.client.message.StorageItemsFindRequest;
import io.querator.client.message.StorageItemsListRequest;
import io.querator.client.message.StorageItemsSearchRequest;
import io.querator.simulation.world.Journal;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Clients keep calling while the partitions of a queue are dropped. No call may fail internally,
/// or report that the queue has been deleted.
final class ResizeScenario {
  private static final String TARGET = "redriven";
  private static final int DROPS = 20;
  private static final int ROUNDS_MAX = 30;
  private static final int PARTITIONS = 8;
  private static final int CALLERS_PER_NODE = 3;
  private static final int PAUSE_MAX_MILLIS = 100;
  private static final Duration ROUND = Duration.ofSeconds(3);

  private final Journal journal;
  private final String queue;

  /// The ids of finished jobs, which name the partitions that are dropped.
  private final List<String> ids = new ArrayList<>();

  private ResizeScenario(Journal journal, String queue) {
    this.journal = journal;
    this.queue = queue;
  }

  static void run(Journal journal) throws IOException, InterruptedException {
    try (Cluster cluster = Clusters.threeNodes(journal);
        QueratorClient client = Clusters.withoutBalancer(cluster)) {
      client.createQueue(Clusters.queue(TARGET, 1));
      int dropped = 0;
      for (int round = 0; dropped < DROPS && round < ROUNDS_MAX; round++) {
        dropped += new ResizeScenario(journal, "q" + round).shrink(cluster, client);
      }
      if (dropped < DROPS) {
        journal.violation("THE_RUN_COMPLETES", "only " + dropped + " partitions were dropped");
      }
    }
  }

  /// Returns how many partitions were dropped while the clients were calling.
  private int shrink(Cluster cluster, QueratorClient client) throws InterruptedException {
    client.createQueue(Clusters.queue(queue, PARTITIONS));
    for (int i = 0; i < PARTITIONS; i++) {
      client.produce(
          QueueProduceRequest.newBuilder()
              .setQueueName(queue)
              .addItems(QueueProduceItem.newBuilder().setUtf8("x"))
              .build());
    }
    while (ids.size() < PARTITIONS) {
      finishOne(client);
    }
    CountDownLatch end = new CountDownLatch(1);
    try (Tasks callers = new Tasks()) {
      for (String node : cluster.names()) {
        for (int i = 0; i < CALLERS_PER_NODE; i++) {
          callers.start(() -> keepCalling(Clusters.client(cluster, List.of(node)), end));
        }
      }
      client.updateQueue(Clusters.queue(queue, 1));
      Thread.sleep(ROUND); // The clients call for this much simulated time.
      PartitionsListRequest list = PartitionsListRequest.newBuilder().setQueueName(queue).build();
      int dropped = PARTITIONS - client.partitions(list).getPartitionsCount();
      end.countDown();
      callers.finish();
      return dropped;
    }
  }

  private void finishOne(QueratorClient client) {
    QueueLeaseResponse lease =
        client.lease(
            QueueLeaseRequest.newBuilder()
                .setQueueName(queue)
                .setClientId("worker")
                .setBatchSize(1)
                .build());
    for (QueueLeaseItem item : lease.getItemsList()) {
      client.complete(
          QueueCompleteRequest.newBuilder()
              .setQueueName(queue)
              .setPartition(lease.getPartition())
              .addIds(item.getId())
              .build());
      ids.add(item.getId());
    }
  }

  private void keepCalling(QueratorClient client, CountDownLatch end) throws InterruptedException {
    try (client) {
      while (!end.await(RANDOM.nextInt(PAUSE_MAX_MILLIS), TimeUnit.MILLISECONDS)) {
        try {
          call(client, ids.get(RANDOM.nextInt(ids.size())));
        } catch (QueratorException e) {
          if (e.is(RefusalCode.DELETED) || e.code() == ReplyCode.INTERNAL_SERVICE_ERROR.code()) {
            journal.violation("A_DROP_IS_NO_DELETION", e);
          }
        }
      }
    }
  }

  private void call(QueratorClient client, String id) {
    switch (RANDOM.nextInt(8)) {
      case 0 ->
          client.deleteItems(
              StorageItemsDeleteRequest.newBuilder().setQueueName(queue).addIds(id).build());
      case 1 ->
          client.findItem(
              StorageItemsFindRequest.newBuilder().setQueueName(queue).setId(id).build());
      case 2 ->
          client.cancel(QueueCancelRequest.newBuilder().setQueueName(queue).addIds(id).build());
      case 3 -> client.waitFor(QueueWaitRequest.newBuilder().setQueueName(queue).setId(id).build());
      case 4 ->
          client.searchItems(StorageItemsSearchRequest.newBuilder().setQueueName(queue).build());
      case 5 ->
          client.listItems(
              StorageItemsListRequest.newBuilder()
                  .setQueueName(queue)
                  .setPartition(RANDOM.nextInt(PARTITIONS))
                  .build());
      case 6 ->
          client.redrive(
              QueueRedriveRequest.newBuilder()
                  .setDeadQueue(queue)
                  .setTo(TARGET)
                  .addIds(id)
                  .build());
      default -> client.stats(QueueStatsRequest.newBuilder().setQueueName(queue).build());
    }
  }
}
