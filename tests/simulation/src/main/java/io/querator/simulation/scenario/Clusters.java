package io.querator.simulation.scenario;

import io.querator.chaos.cluster.Cluster;
import io.querator.chaos.cluster.Jars;
import io.querator.chaos.cluster.Storage;
import io.querator.chaos.network.Host;
import io.querator.client.ClientSettings;
import io.querator.client.QueratorClient;
import io.querator.client.message.QueueInfo;
import io.querator.simulation.world.DatabaseServer;
import io.querator.simulation.world.Journal;
import io.querator.simulation.world.SimulatedProcesses;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/// What the scenarios share.
final class Clusters {
  static final Storage STORAGE = new Storage.Simulated(DatabaseServer::new);

  /// Simulated nodes run the classes of this JVM.
  static final Jars NO_JARS = new Jars(Path.of(""), Path.of(""));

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

  static QueueInfo queue(String name, int partitions) {
    return QueueInfo.newBuilder()
        .setQueueName(name)
        .setLeaseTimeout("1m")
        .setExpireTimeout("1h")
        .setRequestedPartitions(partitions)
        .build();
  }
}
