package io.querator.simulation.scenario;

import static io.querator.simulation.kernel.Scheduler.RANDOM;

import io.querator.chaos.cluster.Cluster;
import io.querator.chaos.workload.Tasks;
import io.querator.client.ClientSettings;
import io.querator.client.QueratorClient;
import io.querator.client.message.FailureHandler;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueuePartitionStats;
import io.querator.client.message.QueueStatsRequest;
import io.querator.fault.Condition;
import io.querator.fault.Link;
import io.querator.simulation.world.Journal;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Each failure of a job gets exactly one job for its handler, which finds the failed job's steps.
/// Meanwhile nodes are killed, the outcomes of commits are lost, and the partition count changes.
final class HandlersScenario {
  private static final String DEAD = "dead";
  private static final int PARTITIONS = 3;
  private static final int WORKERS = 3;
  private static final int FAULTS = 5;
  private static final Duration PRODUCE_PAUSE = Duration.ofMillis(250);

  private HandlersScenario() {}

  static void run(Journal journal) throws IOException, InterruptedException {
    try (Cluster cluster = Clusters.threeNodes(journal);
        QueratorClient client =
            new QueratorClient(ClientSettings.builder(List.of(cluster.balancer().uri())).build());
        Tasks producer = new Tasks();
        Tasks workers = new Tasks()) {
      client.createQueue(Clusters.queue(DEAD, 1));
      client.createQueue(definition(PARTITIONS));
      FailingOrders orders = new FailingOrders(client, journal);
      for (int i = 0; i < WORKERS; i++) {
        workers.start(orders::work);
      }
      CountDownLatch end = new CountDownLatch(1);
      producer.start(() -> {
        while (!end.await(PRODUCE_PAUSE.toMillis(), TimeUnit.MILLISECONDS)) {
          orders.produce();
        }
      });

      for (int i = 0; i < FAULTS; i++) {
        Thread.sleep(RANDOM.nextInt(2_000, 4_000)); // Each seed places its faults differently.
        inject(cluster, client);
      }
      end.countDown();
      producer.finish();
      Clusters.await("the last job", () -> isEmpty(client));

      orders.check(Clusters.items(client, DEAD, 1));
    }
  }

  /// `keep` is so short that most handlers depend on the retention of their failed jobs.
  private static QueueInfo definition(int partitions) {
    return Clusters.queue(FailingOrders.QUEUE, partitions).toBuilder()
        .setLeaseTimeout("3s")
        .setDeadQueue(DEAD)
        .setMaxAttempts(2)
        .setCountRetries(true)
        .setKeep("1ms")
        .addFailureHandlers(FailureHandler.newBuilder().setKind(FailingOrders.KIND).setFinal(true))
        .build();
  }

  private static void inject(Cluster cluster, QueratorClient client)
      throws IOException, InterruptedException {
    switch (RANDOM.nextInt(5)) {
      case 0, 1 -> {
        String node = cluster.names().get(RANDOM.nextInt(cluster.names().size()));
        cluster.kill(node);
        cluster.start(node);
      }
      case 2, 3 -> {
        cluster.databaseLinks().forEach(link -> link.set(Condition.OPEN, Condition.LOST));
        Thread.sleep(RANDOM.nextInt(500, 2_000)); // This is the duration of the fault.
        cluster.databaseLinks().forEach(Link::heal);
      }
      default ->
          FailingOrders.repeat(
              () -> client.updateQueue(definition(RANDOM.nextInt(1, PARTITIONS + 1))));
    }
  }

  private static boolean isEmpty(QueratorClient client) throws InterruptedException {
    QueueStatsRequest request =
        QueueStatsRequest.newBuilder().setQueueName(FailingOrders.QUEUE).build();
    List<QueuePartitionStats> partitions = new ArrayList<>();
    FailingOrders.repeat(
        () -> partitions.addAll(client.stats(request).getLogicalQueues(0).getPartitionsList()));
    return partitions.stream().allMatch(one -> one.getTotal() == 0 && one.getScheduled() == 0);
  }
}
