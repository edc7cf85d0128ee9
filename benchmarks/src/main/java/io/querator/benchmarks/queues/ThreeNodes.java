package io.querator.benchmarks.queues;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.querator.benchmarks.harness.Scrape;
import io.querator.benchmarks.harness.Site;
import io.querator.benchmarks.sides.Programs;
import io.querator.cli.process.ChildNode;
import io.querator.logs.ServerLogs;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;

/// Three seed nodes that keep their ports and data when they are restarted. Owned by one thread.
final class ThreeNodes implements AutoCloseable {
  static final List<Integer> ALL = List.of(0, 1, 2);

  private static final Duration PATIENCE = Duration.ofMinutes(10);
  private static final Duration POLL = Duration.ofMillis(100);

  /// The page that is polled lists every partition, so frequent polls would slow its node down.
  private static final Duration POLL_EACH = Duration.ofNanos(200_000);

  private static final String HEAP = "jvm_memory_used_bytes{area=\"heap\"";
  private static final ObjectMapper JSON = new ObjectMapper();

  /// @param url the database's URL for the nodes
  /// @param partitions how many partitions the cluster has once its queues exist
  record Setup(Path jar, String url, int heapMebibytes, int partitions) {}

  private final Site site;
  private final Setup setup;
  private final String secret = UUID.randomUUID().toString();

  /// The API port and the cluster port of each node.
  private final List<Integer> ports = new ArrayList<>();

  private final Map<Integer, ChildNode> running = new TreeMap<>();

  ThreeNodes(Site site, Setup setup) throws IOException {
    this.site = site;
    this.setup = setup;
    while (ports.size() < 2 * ALL.size()) {
      int port = ChildNode.freePort();
      if (!ports.contains(port)) {
        ports.add(port);
      }
    }
  }

  List<URI> uris() {
    return ALL.stream().map(node -> URI.create("http://127.0.0.1:" + ports.get(2 * node))).toList();
  }

  private String peerAddress(int node) {
    return "127.0.0.1:" + ports.get(2 * node + 1);
  }

  /// Starts some nodes together, and waits until they are ready.
  void start(List<Integer> nodes) throws IOException, InterruptedException {
    for (int node : nodes) {
      ChildNode child =
          ChildNode.start(
              Files.createDirectories(site.directory().resolve("n" + node)),
              List.of(),
              List.of("-jar", setup.jar().toString()),
              // A JVM does not start with two collectors, and JAVA_TOOL_OPTIONS may select one.
              List.of("-Xmx" + setup.heapMebibytes() + "m", "-XX:-UseSerialGC", "-XX:+UseG1GC"),
              variables(node),
              ServerLogs.lines("node n" + node));
      running.put(node, child);
      site.cleanUp().watch(child.pid());
    }
    for (int node : nodes) {
      requireNonNull(running.get(node)).awaitReady(PATIENCE);
    }
  }

  private Map<String, String> variables(int node) {
    Map<String, String> settings = new HashMap<>();
    site.database().storage().forEach((key, value) -> settings.put("storages.0." + key, value));
    settings.put("storages.0.url", setup.url());
    settings.put("name", "n" + node);
    settings.put("listen", uris().get(node).getAuthority());
    settings.put("cluster.listen", peerAddress(node));
    settings.put("cluster.secret", secret);
    settings.put(
        "cluster.seeds",
        ALL.stream()
            .map(seed -> "n" + seed + "=" + peerAddress(seed))
            .collect(Collectors.joining(",")));
    return settings.entrySet().stream()
        .collect(
            Collectors.toMap(setting -> ChildNode.variable(setting.getKey()), Map.Entry::getValue));
  }

  /// Sends SIGTERM, and waits until the node has exited.
  void stop(int node) throws IOException {
    ChildNode child = requireNonNull(running.remove(node));
    child.stop(PATIENCE);
    site.cleanUp().forget(child.pid());
  }

  void kill(int node) throws IOException, InterruptedException {
    ChildNode child = requireNonNull(running.remove(node));
    child.kill();
    site.cleanUp().forget(child.pid());
  }

  /// Waits until the running nodes serve all partitions.
  void awaitServed() throws IOException, InterruptedException {
    awaitShares(0);
  }

  /// Waits until the running nodes serve all partitions, in equal shares.
  void awaitBalanced() throws IOException, InterruptedException {
    awaitShares(setup.partitions() / running.size());
  }

  private void awaitShares(int least) throws IOException, InterruptedException {
    long deadlineNanos = System.nanoTime() + PATIENCE.toNanos();
    for (List<Long> shares = shares();
        Collections.min(shares) < least
            || shares.stream().mapToLong(Long::longValue).sum() < setup.partitions();
        shares = shares()) {
      if (System.nanoTime() - deadlineNanos > 0) {
        throw new IOException(
            "expected %d served partitions, but the nodes serve %s"
                .formatted(setup.partitions(), shares));
      }
      // This polls, because the nodes offer no notification for the partitions that they serve.
      Thread.sleep(POLL.plus(POLL_EACH.multipliedBy(setup.partitions())));
    }
  }

  /// Returns how many partitions the running nodes serve together.
  long served() throws IOException {
    return shares().stream().mapToLong(Long::longValue).sum();
  }

  /// Returns how many partitions each running node serves.
  private List<Long> shares() throws IOException {
    URI asked = running.values().iterator().next().uri().resolve("/cluster");
    try (InputStream page = asked.toURL().openConnection(Proxy.NO_PROXY).getInputStream()) {
      Map<String, Long> served =
          JSON.readTree(page)
              .path("partitions")
              .valueStream()
              .filter(partition -> partition.path("state").asText().equals("serving"))
              .collect(
                  Collectors.groupingBy(
                      partition -> partition.path("owner").asText(), Collectors.counting()));
      return running.keySet().stream().map(node -> served.getOrDefault("n" + node, 0L)).toList();
    }
  }

  /// Returns the largest heap of a running node after a collection, in bytes.
  long liveHeap() throws IOException, InterruptedException {
    Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
    long largest = 0;
    for (ChildNode node : running.values()) {
      Programs.output(jcmd.toString(), Long.toString(node.pid()), "GC.run");
      largest = Math.max(largest, Scrape.sum(node.uri(), HEAP));
    }
    return largest;
  }

  /// Kills all running nodes.
  @Override
  public void close() throws IOException {
    for (ChildNode node : running.values()) {
      node.stop(Duration.ZERO);
      site.cleanUp().forget(node.pid());
    }
    running.clear();
  }
}
