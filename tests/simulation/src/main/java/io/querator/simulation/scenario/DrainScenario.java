package io.querator.simulation.scenario;

import io.querator.chaos.cluster.Cluster;
import io.querator.client.Limits;
import io.querator.client.QueratorClient;
import io.querator.client.message.QueueCompleteRequest;
import io.querator.client.message.QueueDone;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueueLeaseRequest;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueProduceRequest;
import io.querator.client.message.QueueSplitRequest;
import io.querator.simulation.kernel.Scheduler;
import io.querator.simulation.world.Journal;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/// A draining partition must be dropped soon after its last job, even if the results of that job's
/// parts are still being deleted.
final class DrainScenario {
  private static final List<String> QUEUES =
      IntStream.range(0, 12).mapToObj(number -> "q" + number).toList();
  private static final int PAUSE_MAX_MILLIS = 5_000;
  private static final int JOBS = 4;

  /// A job, its part, and the job's continuation.
  private static final int DELIVERIES_PER_JOB = 3;

  private static final Duration SOON = Duration.ofSeconds(15);
  private static final QueueProduceItem JOB = QueueProduceItem.newBuilder().setUtf8("x").build();

  private DrainScenario() {}

  static void run(Journal journal) throws IOException, InterruptedException {
    try (Cluster cluster = Clusters.threeNodes(journal);
        QueratorClient client = Clusters.client(cluster, cluster.names())) {
      // A needless reopening delays the drop only if the partition has had another owner.
      cluster.drain("n3");
      QUEUES.forEach(name -> client.createQueue(Clusters.queue(name, 2)));
      cluster.undrain("n3");
      cluster.drain("n1");
      cluster.drain("n2");
      cluster.balancer().close();
      // The idempotency keys of the earlier owners must expire. This is simulated time.
      Thread.sleep(Limits.IDEMPOTENCY_KEY_RETENTION.plusMinutes(1));
      for (String name : QUEUES) {
        for (int i = 0; i < JOBS; i++) {
          client.produce(QueueProduceRequest.newBuilder().setQueueName(name).addItems(JOB).build());
        }
        client.updateQueue(Clusters.queue(name, 1));
        for (int i = 0; i < DELIVERIES_PER_JOB * JOBS; i++) {
          work(client, name);
        }
        // The drains are checked periodically, so each queue ends at another point of that period.
        Thread.sleep(Scheduler.RANDOM.nextInt(PAUSE_MAX_MILLIS));
      }
      Thread.sleep(SOON); // This is the limit that the scenario checks, in simulated time.
      Drains.undropped(client).forEach(text -> journal.violation("A_DRAIN_FINISHES", text));
    }
  }

  /// Splits a new job, or completes a part or a job that continues.
  private static void work(QueratorClient client, String queue) {
    QueueLeaseResponse lease =
        client.lease(
            QueueLeaseRequest.newBuilder()
                .setQueueName(queue)
                .setClientId("worker")
                .setBatchSize(1)
                .build());
    QueueLeaseItem item = lease.getItems(0);
    if (item.getStep() == 0 && !item.hasPart()) {
      client.split(
          QueueSplitRequest.newBuilder()
              .setQueueName(queue)
              .setPartition(lease.getPartition())
              .setId(item.getId())
              .addParts(JOB)
              .build());
    } else {
      client.complete(
          QueueCompleteRequest.newBuilder()
              .setQueueName(queue)
              .setPartition(lease.getPartition())
              .addDone(QueueDone.newBuilder().setId(item.getId()).setResult("1"))
              .build());
    }
  }
}
