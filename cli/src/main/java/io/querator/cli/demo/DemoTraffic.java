package io.querator.cli.demo;

import io.querator.client.QueratorClient;
import io.querator.client.message.NamespaceInfo;
import io.querator.client.message.PartitionsMoveRequest;
import io.querator.client.message.QueuePauseRequest;
import java.io.IOException;
import java.net.URI;
import java.util.Collection;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/// Creates the demo's queues, and runs simulated producers and workers until it is closed.
public final class DemoTraffic implements AutoCloseable {
  private final QueratorClient client;
  private final DemoPace pace = new DemoPace();
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

  /// Each thread gets its own generator, split from this one.
  private final SplittableRandom random = new SplittableRandom(2319);

  private final DemoWebhooks webhooks = new DemoWebhooks();

  private DemoTraffic(QueratorClient client) throws IOException {
    this.client = client;
  }

  /// Returns once all queues exist and have their initial items.
  ///
  /// @param nodes the nodes of an empty cluster with authentication off
  public static DemoTraffic start(Collection<URI> nodes) throws IOException {
    DemoTraffic traffic = new DemoTraffic(QueratorClient.to(nodes.toArray(URI[]::new)));
    boolean started = false;
    try {
      traffic.begin();
      started = true;
      return traffic;
    } finally {
      if (!started) {
        traffic.close();
      }
    }
  }

  private void begin() {
    DemoAccess.make(client);
    DemoQueues.ALL.stream()
        .map(DemoQueue::namespace)
        .distinct()
        .forEach(name -> client.createNamespace(NamespaceInfo.newBuilder().setName(name).build()));
    for (DemoQueue queue : DemoQueues.ALL) {
      if (queue.hasDead()) {
        client.createQueue(queue.deadDefinition());
      }
      client.createQueue(queue.definition(queue.perSecond() > 1 ? 3 : 1));
      if (!queue.note().isEmpty()) {
        client.pause(
            QueuePauseRequest.newBuilder()
                .setQueueName(queue.name())
                .setLease(true)
                .setNote(queue.note())
                .build());
      }
      use(queue);
    }
    run(webhooks.begin(client, pace, random.split()));
    new DemoVideos(client, pace).begin().forEach(this::run);
    DemoSellers.schedules().forEach(client::putSchedule);
    client.movePartition(
        PartitionsMoveRequest.newBuilder()
            .setQueueName(DemoQueues.ARCHIVED)
            .setStorage(DemoFaults.STORAGE)
            .build());
  }

  private void use(DemoQueue queue) {
    DemoProducer producer = new DemoProducer(client, queue, random.split());
    producer.begin();
    run(() -> producer.step(pace));
    for (int i = 1; i <= queue.workers().count(); i++) {
      DemoWorker worker = new DemoWorker(client, queue, i, random.split());
      run(() -> worker.step(pace));
    }
  }

  private void run(DemoPace.Step step) {
    var _ = threads.submit(() -> pace.repeat(step));
  }

  /// Stops all threads without releasing their leases.
  @Override
  public void close() throws IOException {
    pace.end();
    client.close();
    threads.close();
    webhooks.close();
  }
}
