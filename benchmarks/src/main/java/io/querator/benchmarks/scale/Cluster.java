package io.querator.benchmarks.scale;

import io.querator.benchmarks.harness.NodeGroup;
import io.querator.benchmarks.harness.Scrape;
import io.querator.cli.bench.Requests;
import io.querator.cli.process.ChildNode;
import io.querator.cli.process.CleanUp;
import io.querator.cli.process.MetricsPage;
import io.querator.client.QueratorClient;
import io.querator.client.message.QueueInfo;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// Nodes that serve one queue together, behind a load balancer. A separate node is a cluster of one
/// without seeds.
record Cluster(NodeGroup group, Haproxy balancer) implements AutoCloseable {
  static final Requests QUEUE = new Requests("scale");

  /// How many producers each node adds to the load, and how many consumers.
  static final int CONNECTIONS_PER_NODE = 8;

  private static final int PARTITIONS_PER_NODE = 4;
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final Duration POLL = Duration.ofMillis(200);

  /// What all clusters of one benchmark share.
  ///
  /// @param haproxy the program
  /// @param balance HAProxy's balancing algorithm
  record Host(NodeGroup.Host nodes, Path haproxy, String balance) {}

  /// Starts one node that knows no others.
  ///
  /// @param name of its schema and directory
  static Cluster separate(Host host, String name) throws IOException, InterruptedException {
    return start(host, name, NodeGroup.separate(host.nodes(), name));
  }

  /// Starts `size` nodes that form a cluster.
  ///
  /// @param name of its schema and directory
  static Cluster of(Host host, String name, int size) throws IOException, InterruptedException {
    return start(host, name, NodeGroup.cluster(host.nodes(), name, size, Map.of()));
  }

  /// If this fails, the host's [CleanUp] ends the processes that were started.
  private static Cluster start(Host host, String name, NodeGroup group)
      throws IOException, InterruptedException {
    createQueue(group.uris());
    Path directory = host.nodes().directory().resolve(name);
    CleanUp cleanUp = host.nodes().cleanUp();
    return new Cluster(
        group, Haproxy.start(host.haproxy(), host.balance(), group.uris(), directory, cleanUp));
  }

  /// Creates the queue, and waits until every node serves its share of the partitions.
  private static void createQueue(List<URI> nodes) throws IOException, InterruptedException {
    try (QueratorClient client = QueratorClient.to(nodes.getFirst())) {
      client.createQueue(
          QueueInfo.newBuilder()
              .setQueueName(QUEUE.queue())
              .setLeaseTimeout("1m")
              .setExpireTimeout("24h")
              .setRequestedPartitions(PARTITIONS_PER_NODE * nodes.size())
              .build());
    }
    long deadlineNanos = System.nanoTime() + PATIENCE.toNanos();
    for (URI node : nodes) {
      while (!servesItsShare(Scrape.of(node))) {
        if (System.nanoTime() - deadlineNanos > 0) {
          throw new IOException(node + " does not serve " + PARTITIONS_PER_NODE + " partitions");
        }
        Thread.sleep(POLL); // The nodes offer no notification for this.
      }
    }
  }

  private static boolean servesItsShare(MetricsPage metrics) {
    return metrics.sum("cluster_partitions_owned") == PARTITIONS_PER_NODE
        && metrics.sum("cluster_partitions_not_serving") == 0;
  }

  List<ChildNode> nodes() {
    return group.nodes();
  }

  List<URI> uris() {
    return group.uris();
  }

  /// Kills the nodes, whose data is no longer needed.
  @Override
  public void close() throws IOException {
    balancer.close();
    group.close();
  }
}
