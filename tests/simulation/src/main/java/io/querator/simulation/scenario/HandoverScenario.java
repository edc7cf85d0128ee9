package io.querator.simulation.scenario;

import static io.querator.simulation.kernel.Scheduler.RANDOM;

import io.querator.chaos.cluster.Cluster;
import io.querator.chaos.workload.Tasks;
import io.querator.client.QueratorClient;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueProduceRequest;
import io.querator.fault.Condition;
import io.querator.simulation.world.DatabaseServer;
import io.querator.simulation.world.Journal;
import java.io.IOException;
import java.time.Duration;

/// A node is drained or stopped while one of its commits is stuck for longer than a handover
/// normally may take. The node must still learn the outcome, and report it to its caller.
final class HandoverScenario {
  private static final String QUEUE = "jobs";
  private static final int STALL_MIN_MILLIS = 7_000;
  private static final int STALL_MAX_MILLIS = 9_500;
  private static final Duration COMMIT_BEGINS = Duration.ofMillis(500);

  /// Heartbeats arrive late over such a link, but do not time out.
  private static final Condition LATE = new Condition.Slow(120, 1_000_000);

  private HandoverScenario() {}

  static void run(Journal journal) throws IOException, InterruptedException {
    try (Cluster cluster = Clusters.threeNodes(journal);
        QueratorClient client = Clusters.client(cluster, cluster.names());
        Tasks producer = new Tasks()) {
      client.createQueue(Clusters.queue(QUEUE, 1));
      QueueProduceRequest request =
          QueueProduceRequest.newBuilder()
              .setQueueName(QUEUE)
              .setRequestTimeout("1m")
              .addItems(QueueProduceItem.newBuilder().setUtf8("x"))
              .build();
      client.produce(request);
      Clusters.awaitSettled();
      String owner = Clusters.owner(cluster, QUEUE, 0);

      ((DatabaseServer) cluster.database())
          .stallWrites(Duration.ofMillis(RANDOM.nextInt(STALL_MIN_MILLIS, STALL_MAX_MILLIS)));
      producer.start(() -> client.produce(request));
      Thread.sleep(COMMIT_BEGINS); // The caller cannot see when its commit has been sent.
      if (RANDOM.nextBoolean()) {
        cluster.stop(owner);
      } else {
        drain(cluster, owner);
        journal.expect(
            "NOBODY_IS_FENCED_BY_A_PLANNED_MOVE", 0L, cluster.fenced(owner).orElseThrow());
      }
      producer.finish();

      journal.expect("AN_ITEM_IS_THERE_ONCE", 2, Clusters.items(client, QUEUE, 1).size());
    }
  }

  /// The node's heartbeats are late meanwhile, as on an overloaded machine.
  private static void drain(Cluster cluster, String node) throws InterruptedException {
    for (String other : cluster.names()) {
      if (!other.equals(node)) {
        cluster.peerLink(node, other).set(LATE, LATE);
      }
    }
    cluster.drain(node);
    Clusters.await("the handover", () -> !Clusters.owner(cluster, QUEUE, 0).equals(node));
  }
}
