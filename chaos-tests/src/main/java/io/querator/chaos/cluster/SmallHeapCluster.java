package io.querator.chaos.cluster;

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
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Collectors;

/// Node processes on PostgreSQL, each with the smallest heap that the manual recommends.
///
/// Unlike [Cluster], it has no proxies, which would spend the processors on copying large items. A
/// node keeps its address when it restarts. Used by one thread.
public final class SmallHeapCluster implements AutoCloseable {
  private static final Duration START_PATIENCE = Duration.ofSeconds(90);

  /// The collector and the reaction to a full heap are those of `bin/run-java`.
  private static final List<String> JVM =
      List.of("-Xmx384m", "-XX:+UseG1GC", "-XX:+ExitOnOutOfMemoryError");

  private static final String WITHDRAWAL = "giving up all partitions and the leadership";

  private record Member(String name, String apiAddress, String peerAddress, NodeLog log) {}

  private final Path jar;
  private final Set<NodeFeature> features;
  private final Path directory = Files.createTempDirectory("querator-overload-");
  private final CleanUp cleanUp = new CleanUp(directory);
  private final Database database = new PostgresDatabase(directory.resolve("postgres"));
  private final String secret = UUID.randomUUID().toString();
  private final List<Member> members = new ArrayList<>();
  private final Map<Member, ChildNode> nodes = new LinkedHashMap<>();

  /// Written by the threads that read the nodes' output.
  private final Set<String> withdrawn = new ConcurrentSkipListSet<>();

  /// Starts only the database.
  public SmallHeapCluster(Path jar, Set<NodeFeature> features) throws IOException {
    this.jar = jar.toAbsolutePath();
    this.features = Set.copyOf(features);
  }

  /// Starts the nodes `n1`, `n2` and so on, and waits until they are ready.
  public void start(int size, Path logDirectory) throws IOException, InterruptedException {
    Set<String> free = new HashSet<>();
    while (free.size() < 2 * size) {
      free.add("127.0.0.1:" + ChildNode.freePort());
    }
    Iterator<String> addresses = free.iterator();
    for (int i = 1; i <= size; i++) {
      Path log = Files.createDirectories(logDirectory).resolve("n" + i + ".log");
      Files.deleteIfExists(log);
      ServerLogs.file("node n" + i, log);
      members.add(
          new Member(
              "n" + i, addresses.next(), addresses.next(), new NodeLog(log, NodeLog.LENGTH_MAX)));
    }
    restart();
  }

  public List<URI> uris() {
    return members.stream().map(member -> URI.create("http://" + member.apiAddress())).toList();
  }

  public Database database() {
    return database;
  }

  /// Returns the nodes that have given up their partitions because of their self-check.
  public List<String> withdrawn() {
    return List.copyOf(withdrawn);
  }

  /// Kills all nodes, starts them on what they have stored, and waits until they are ready.
  public void restart() throws IOException, InterruptedException {
    for (Member member : members) {
      replace(member);
    }
    for (ChildNode node : nodes.values()) {
      node.awaitReady(START_PATIENCE);
    }
  }

  /// Starts the nodes again that have exited, without waiting until they are ready.
  ///
  /// @return the name and the last log line of each such node
  public List<String> restartExited() throws IOException, InterruptedException {
    List<String> exits = new ArrayList<>();
    for (Member member : members) {
      ChildNode node = Objects.requireNonNull(nodes.get(member));
      if (!node.isAlive()) {
        String output = node.output();
        exits.add(member.name() + " exited: " + output.substring(output.lastIndexOf('\n') + 1));
        replace(member);
      }
    }
    return exits;
  }

  private void replace(Member member) throws IOException, InterruptedException {
    ChildNode old = nodes.get(member);
    if (old != null) {
      old.kill();
      cleanUp.forget(old.pid());
    }
    Path home = Files.createDirectories(directory.resolve(member.name()));
    ChildNode node =
        ChildNode.start(
            home,
            List.of(),
            List.of("-jar", jar.toString()),
            JVM,
            environment(member),
            line -> {
              member.log().add(line);
              if (line.contains(WITHDRAWAL)) {
                withdrawn.add(member.name());
              }
            });
    cleanUp.watch(node.pid());
    nodes.put(member, node);
  }

  private Map<String, String> environment(Member member) {
    Map<String, String> settings = new HashMap<>();
    Map<String, String> storage =
        database.settings("127.0.0.1:" + database.addresses().getFirst().getPort());
    storage.forEach((key, value) -> settings.put("storages.0." + key, value));
    if (features.contains(NodeFeature.OUTBOX)) {
      storage.forEach((key, value) -> settings.put("outboxes.0." + key, value));
    }
    settings.put("push.allow", features.contains(NodeFeature.PUSH) ? "127.0.0.1" : "none");
    settings.put("name", member.name());
    settings.put("listen", member.apiAddress());
    if (members.size() > 1) {
      settings.put("cluster.secret", secret);
      settings.put("cluster.listen", member.peerAddress());
      settings.put(
          "cluster.seeds",
          members.stream()
              .map(seed -> seed.name() + "=" + seed.peerAddress())
              .collect(Collectors.joining(",")));
    }
    return settings.entrySet().stream()
        .collect(
            Collectors.toMap(entry -> ChildNode.variable(entry.getKey()), Map.Entry::getValue));
  }

  @Override
  public void close() throws IOException {
    try (cleanUp;
        database) {
      for (ChildNode node : nodes.values()) {
        node.kill();
      }
      for (Member member : members) {
        member.log().close();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
