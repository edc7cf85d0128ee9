package io.querator.simulation.scenario;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.chaos.cluster.Cluster;
import io.querator.chaos.cluster.Jars;
import io.querator.chaos.cluster.Storage;
import io.querator.chaos.network.Host;
import io.querator.client.ClientSettings;
import io.querator.client.QueratorClient;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.StorageItem;
import io.querator.client.message.StorageItemsListRequest;
import io.querator.simulation.world.DatabaseServer;
import io.querator.simulation.world.Journal;
import io.querator.simulation.world.SimulatedProcesses;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/// What the scenarios share.
final class Clusters {
  static final Storage STORAGE = new Storage.Simulated(DatabaseServer::new);

  /// Simulated nodes run the classes of this JVM.
  static final Jars NO_JARS = new Jars(Path.of(""), Path.of(""));

  private static final Duration SETTLING = Duration.ofSeconds(15);
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final Duration POLL = Duration.ofMillis(100);

  /// A condition that asks the cluster.
  interface Condition {
    boolean holds() throws InterruptedException;
  }

  private Clusters() {}

  static Cluster threeNodes(Journal journal) throws IOException, InterruptedException {
    return new Cluster(
        NO_JARS,
        new SimulatedProcesses(journal),
        Path.of("nodes"),
        STORAGE,
        null,
        3,
        Set.of(),
        () -> Host.SHARED);
  }

  /// Stops the load balancer, whose health checks would be most of the work of a long wait, and
  /// returns a client that calls the nodes directly.
  static QueratorClient withoutBalancer(Cluster cluster) throws IOException {
    cluster.balancer().close();
    return client(cluster, cluster.living());
  }

  /// The client sends no idempotency keys, because they would delay the end of a drain.
  static QueratorClient client(Cluster cluster, List<String> nodes) {
    List<URI> uris = nodes.stream().map(node -> cluster.uri(node).orElseThrow()).toList();
    return new QueratorClient(ClientSettings.builder(uris).keys(false).build());
  }

  /// Lets the nodes balance the partitions, which they begin only some seconds after their start.
  static void awaitSettled() throws InterruptedException {
    Thread.sleep(SETTLING); // This is simulated time, so the load of the machine does not matter.
  }

  /// @throws IllegalStateException if the condition does not come true within a minute
  static void await(String what, Condition condition) throws InterruptedException {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    while (!condition.holds()) {
      if (System.nanoTime() > deadline) {
        throw new IllegalStateException("timed out waiting for " + what);
      }
      Thread.sleep(POLL); // The nodes send no notifications.
    }
  }

  /// Returns the name of a partition's owner, or an empty string if it has none.
  static String owner(Cluster cluster, String queue, int index) throws InterruptedException {
    for (JsonNode partition : cluster.page().orElseThrow().path("partitions")) {
      if (partition.path("queue_name").asText().equals(queue)
          && partition.path("partition").asInt() == index) {
        return partition.path("owner").asText("");
      }
    }
    throw new IllegalStateException(queue + " has no partition " + index);
  }

  /// Returns the first page of items of each partition.
  static List<StorageItem> items(QueratorClient client, String queue, int partitions) {
    StorageItemsListRequest.Builder request =
        StorageItemsListRequest.newBuilder().setQueueName(queue);
    return IntStream.range(0, partitions)
        .mapToObj(partition -> client.listItems(request.setPartition(partition).build()))
        .flatMap(page -> page.getItemsList().stream())
        .toList();
  }

  static QueueInfo queue(String name, int partitions) {
    return QueueInfo.newBuilder()
        .setQueueName(name)
        .setLeaseTimeout("1m")
        .setExpireTimeout("1h")
        .setRequestedPartitions(partitions)
        .build();
  }
}
