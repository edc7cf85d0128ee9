package io.querator.benchmarks.scale;

import io.querator.benchmarks.harness.MetricsPage;
import io.querator.benchmarks.scale.ScaleOptions.Setup;
import io.querator.benchmarks.sides.Server;
import io.querator.cli.bench.Requests;
import io.querator.cli.process.ChildNode;
import io.querator.cli.process.CleanUp;
import io.querator.client.QueratorClient;
import io.querator.client.message.QueueInfo;
import io.querator.logs.ServerLogs;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Nodes that serve one queue together, behind a load balancer. A separate node is a cluster of one
/// without seeds.
record Cluster(List<ChildNode> nodes, Haproxy balancer, CleanUp cleanUp) implements AutoCloseable {
  static final Requests QUEUE = new Requests("scale");

  /// How many producers each node adds to the load, and how many consumers.
  static final int CONNECTIONS_PER_NODE = 8;

  private static final int PARTITIONS_PER_NODE = 4;
  private static final int SEEDS_MAX = 3;
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final Duration POLL = Duration.ofMillis(200);

  /// What all clusters of one benchmark share.
  ///
  /// @param haproxy the program
  /// @param directory in which each cluster gets a directory of its own
  record Host(Setup setup, Path haproxy, Server database, Path directory, CleanUp cleanUp) {}

  /// Starts one node that knows no others.
  ///
  /// @param name of its schema and directory
  static Cluster separate(Host host, String name) throws IOException, InterruptedException {
    return start(host, name, List.of(Map.of()));
  }

  /// Starts `size` nodes that form a cluster.
  ///
  /// @param name of its schema and directory
  static Cluster of(Host host, String name, int size) throws IOException, InterruptedException {
    List<Integer> ports = new ArrayList<>();
    while (ports.size() < size) {
      int port = ChildNode.freePort();
      if (!ports.contains(port)) {
        ports.add(port);
      }
    }
    String seeds =
        IntStream.range(0, size < SEEDS_MAX ? 1 : SEEDS_MAX)
            .mapToObj(i -> "n" + i + "=127.0.0.1:" + ports.get(i))
            .collect(Collectors.joining(","));
    String secret = UUID.randomUUID().toString();
    return start(
        host,
        name,
        ports.stream()
            .map(port ->
                Map.of(
                    "cluster.seeds", seeds,
                    "cluster.secret", secret,
                    "cluster.listen", "127.0.0.1:" + port))
            .toList());
  }

  /// If this fails, the host's [CleanUp] ends the processes that were started.
  private static Cluster start(Host host, String name, List<Map<String, String>> settings)
      throws IOException, InterruptedException {
    Path directory = host.directory().resolve(name);
    List<ChildNode> nodes = new ArrayList<>();
    for (Map<String, String> own : settings) {
      Map<String, String> all = new HashMap<>(own);
      host.database().storage().forEach((key, value) -> all.put("storages.0." + key, value));
      all.put("storages.0.schema", name);
      nodes.add(startNode(host, directory.resolve("n" + nodes.size()), all));
    }
    for (ChildNode node : nodes) {
      node.awaitReady(PATIENCE);
    }
    List<URI> uris = nodes.stream().map(ChildNode::uri).toList();
    createQueue(uris);
    Haproxy balancer =
        Haproxy.start(host.haproxy(), host.setup().balance(), uris, directory, host.cleanUp());
    return new Cluster(List.copyOf(nodes), balancer, host.cleanUp());
  }

  private static ChildNode startNode(Host host, Path directory, Map<String, String> settings)
      throws IOException {
    Map<String, String> variables = new HashMap<>();
    settings.forEach((key, value) -> variables.put(ChildNode.variable(key), value));
    variables.put(ChildNode.variable("name"), directory.getFileName().toString());
    variables.put(ChildNode.variable("listen"), "127.0.0.1:0");
    variables.put(ChildNode.variable("start-timeout"), "5m");
    // A JVM does not start with two collectors, and JAVA_TOOL_OPTIONS may select one.
    List<String> jvm = new ArrayList<>(List.of("-Xmx768m", "-XX:-UseSerialGC", "-XX:+UseG1GC"));
    jvm.addAll(host.setup().nodeJvm());
    ChildNode node =
        ChildNode.start(
            Files.createDirectories(directory),
            List.of(),
            List.of("-jar", host.setup().jar().toString()),
            jvm,
            variables,
            ServerLogs.lines("node in " + directory));
    host.cleanUp().watch(node.pid());
    return node;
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
      while (!servesItsShare(MetricsPage.of(node))) {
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

  List<URI> uris() {
    return nodes.stream().map(ChildNode::uri).toList();
  }

  /// Kills the nodes, whose data is no longer needed.
  @Override
  public void close() throws IOException {
    balancer.close();
    for (ChildNode node : nodes) {
      node.stop(Duration.ZERO);
      cleanUp.forget(node.pid());
    }
  }
}
