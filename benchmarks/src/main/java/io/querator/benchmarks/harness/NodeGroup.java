package io.querator.benchmarks.harness;

import io.querator.benchmarks.quota.Cgroup;
import io.querator.benchmarks.quota.Cgroups;
import io.querator.benchmarks.sides.LoadException;
import io.querator.benchmarks.sides.Server;
import io.querator.cli.process.ChildNode;
import io.querator.cli.process.CleanUp;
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
import org.jspecify.annotations.Nullable;

/// Node processes that share a database schema. They are named `n0`, `n1` and so on. If a start
/// fails, the host's [CleanUp] ends the processes.
public final class NodeGroup implements AutoCloseable {
  /// JVM options with which all nodes are equally fast after a short warm-up. With the usual
  /// thresholds, code that runs a few times a second, such as that of heartbeats, is still being
  /// compiled minutes after the start.
  public static final String QUICK_WARM_UP =
      "-XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=0.1";

  private static final int SEEDS_MAX = 3;
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  /// What all groups of one benchmark share.
  ///
  /// @param jvm the JVM options of the nodes, separated by spaces
  /// @param directory in which each group gets a directory of its own
  /// @param cgroups null if the nodes get no CPU quota
  public record Host(
      Path jar,
      String jvm,
      Server database,
      Path directory,
      CleanUp cleanUp,
      @Nullable Cgroups cgroups) {}

  private record Member(ChildNode node, @Nullable Cgroup cgroup) {}

  private final Host host;
  private final String schema;
  private final Map<String, String> shared;
  private final List<Member> members = new ArrayList<>();

  private NodeGroup(Host host, String schema, Map<String, String> shared) {
    this.host = host;
    this.schema = schema;
    this.shared = Map.copyOf(shared);
  }

  /// Starts one node that knows no others.
  ///
  /// @param name of its schema and directory
  public static NodeGroup separate(Host host, String name)
      throws IOException, InterruptedException {
    NodeGroup group = new NodeGroup(host, name, Map.of());
    group.start(Map.of()).awaitReady(PATIENCE);
    return group;
  }

  /// Starts `size` nodes that form a cluster.
  ///
  /// @param name of its schema and directory
  /// @param settings further settings of all nodes
  public static NodeGroup cluster(Host host, String name, int size, Map<String, String> settings)
      throws IOException, InterruptedException {
    List<Integer> ports = new ArrayList<>();
    while (ports.size() < size) {
      int port = ChildNode.freePort();
      if (!ports.contains(port)) {
        ports.add(port);
      }
    }
    Map<String, String> shared = new HashMap<>(settings);
    shared.put("cluster.secret", UUID.randomUUID().toString());
    shared.put(
        "cluster.seeds",
        IntStream.range(0, size < SEEDS_MAX ? 1 : SEEDS_MAX)
            .mapToObj(i -> "n" + i + "=127.0.0.1:" + ports.get(i))
            .collect(Collectors.joining(",")));
    NodeGroup group = new NodeGroup(host, name, shared);
    for (int port : ports) {
      group.start(listeningOn(port));
    }
    for (ChildNode node : group.nodes()) {
      node.awaitReady(PATIENCE);
    }
    return group;
  }

  private static Map<String, String> listeningOn(int port) {
    return Map.of("cluster.listen", "127.0.0.1:" + port);
  }

  private ChildNode start(Map<String, String> own) throws IOException {
    String name = "n" + members.size();
    Map<String, String> settings = new HashMap<>(shared);
    settings.putAll(own);
    host.database().storage().forEach((key, value) -> settings.put("storages.0." + key, value));
    settings.put("storages.0.schema", schema);
    settings.putAll(Map.of("name", name, "listen", "127.0.0.1:0", "start-timeout", "5m"));
    Map<String, String> variables = new HashMap<>();
    settings.forEach((key, value) -> variables.put(ChildNode.variable(key), value));
    // A JVM does not start with two collectors, and JAVA_TOOL_OPTIONS may select one.
    String jvm = "-Xmx768m -XX:-UseSerialGC -XX:+UseG1GC " + host.jvm();
    Path directory = Files.createDirectories(host.directory().resolve(schema).resolve(name));
    Cgroups cgroups = host.cgroups();
    Cgroup cgroup = cgroups == null ? null : cgroups.create();
    ChildNode node =
        ChildNode.start(
            directory,
            cgroup == null ? List.of() : cgroup.launcher(),
            List.of("-jar", host.jar().toAbsolutePath().toString()),
            List.of(jvm.strip().split("\\s+", -1)),
            variables,
            ServerLogs.lines("node in " + directory));
    host.cleanUp().watch(node.pid());
    members.add(new Member(node, cgroup));
    return node;
  }

  /// Limits each node to the host's quota. Nodes start without one, so that they warm up quickly.
  public void limit() throws IOException {
    Cgroups cgroups = host.cgroups();
    for (Member member : members) {
      Cgroup cgroup = member.cgroup();
      if (cgroups == null || cgroup == null) {
        throw new IllegalStateException("the nodes of " + schema + " have no cgroups");
      }
      cgroup.limit(cgroups.quota());
    }
  }

  public List<ChildNode> nodes() {
    return members.stream().map(Member::node).toList();
  }

  public List<URI> uris() {
    return nodes().stream().map(ChildNode::uri).toList();
  }

  /// Returns the CPU time that each node has used so far.
  public List<Long> cpuNanos() {
    return nodes().stream()
        .map(node ->
            ProcessHandle.of(node.pid())
                .flatMap(process -> process.info().totalCpuDuration())
                .orElseThrow(() -> unreadable(node))
                .toNanos())
        .toList();
  }

  /// Returns the error for a node whose statistics are missing in `/proc`.
  public static LoadException unreadable(ChildNode node) {
    return new LoadException(
        node.isAlive()
            ? "cannot read a node's statistics from /proc; this benchmark needs Linux"
            : "a node has ended; the end of its log:\n" + node.output());
  }

  /// Kills the nodes, whose data is no longer needed.
  @Override
  public void close() throws IOException {
    for (ChildNode node : nodes()) {
      node.stop(Duration.ZERO);
      host.cleanUp().forget(node.pid());
    }
  }
}
