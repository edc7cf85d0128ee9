package io.querator.chaos.cluster;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.querator.chaos.network.Balancer;
import io.querator.chaos.network.Host;
import io.querator.chaos.network.HttpGet;
import io.querator.chaos.process.NodeChild;
import io.querator.chaos.process.Processes;
import io.querator.cli.process.ChildNode;
import io.querator.cli.process.MetricsPage;
import io.querator.client.QueratorClient;
import io.querator.client.QueratorException;
import io.querator.client.ReplyCode;
import io.querator.client.message.ClusterNodeRequest;
import io.querator.client.message.StoragesDrainRequest;
import io.querator.fault.DebugPort;
import io.querator.fault.Link;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Nodes in processes of their own on one database, with a [Link] from each to each other, to the
/// database, and from the clients to each. None of it outlives this object or this JVM.
///
/// Nodes are started and stopped by one thread; others may ask.
public final class Cluster implements AutoCloseable {
  private static final Duration START = Duration.ofSeconds(90);

  /// Between two attempts at what only an attempt can tell to be possible.
  private static final long PAUSE_MILLIS = 100;

  private static final Duration STOP = Duration.ofSeconds(60);
  private static final Duration ASK = Duration.ofSeconds(1);
  private static final int SECRET_BYTES = 16;
  private static final int RAFT_FILE_BYTES = 1_024;

  /// If this process has the property, the nodes get it too, and keep swapping partitions.
  private static final String SWAP_MILLIS = "querator.swap-millis";

  private static final String FIRST = "first";
  private static final String SECOND = "second";
  private static final String FENCED = "queue_commits_fenced_total";
  private static final String HISTORY_LOST = "storage_history_lost";
  private static final ObjectMapper JSON = new ObjectMapper();

  private final Jars jars;
  private final Set<NodeFeature> features;
  private final Processes processes;
  private final Path logDirectory;
  private final Database database;
  private final @Nullable Database second;
  private final @Nullable Database pgpool;
  private final @Nullable Maintenance maintenance;
  private final Balancer balancer;
  private final QueratorClient operator;
  private final String secret = secret();

  /// The ports where nodes reach each other.
  private final Map<String, Integer> peerPorts = new TreeMap<>();

  private volatile List<String> seeds;
  private final DataFolders folders;
  private final Map<String, DebugPort> debugPorts = new HashMap<>();
  private final Map<String, AgingSeed> agingSeeds = new ConcurrentSkipListMap<>();
  private final HostSource hostSource;
  private final Map<String, Host> hosts = new ConcurrentHashMap<>();
  private final Map<String, NodeLog> logs = new TreeMap<>();
  private final Map<String, NodeChild> nodes = new ConcurrentSkipListMap<>();
  private final Map<String, Link> clientLinks = new ConcurrentHashMap<>();
  private final Map<String, Link> databaseLinks = new ConcurrentHashMap<>();
  private final Map<String, Link> secondLinks = new ConcurrentHashMap<>();
  private final Map<String, Link> pgpoolLinks = new ConcurrentHashMap<>();

  /// The links between nodes by `from to`; a node that is no seed has one for all who call it.
  private final Map<String, Link> peerLinks = new ConcurrentHashMap<>();

  private final BlockingQueue<LossLine> lossLines = new LinkedBlockingQueue<>();

  private volatile CompletableFuture<Boolean> logsRead = CompletableFuture.completedFuture(true);

  /// A line in which a node logs that the database has lost commits.
  public record LossLine(String node, String line) {}

  /// The process of a seed node with [NodeFeature#SMALL_RAFT_FILES].
  ///
  /// @param raft the folder of its Raft log
  public record AgingSeed(String name, NodeChild process, Path raft) {}

  /// Makes the machine of a node.
  @FunctionalInterface
  public interface HostSource {
    Host make() throws IOException, InterruptedException;
  }

  /// Starts a database and nodes `n1`, `n2` and so on, and waits until they serve.
  ///
  /// @param processes starts the nodes, and is closed with the cluster
  /// @param logDirectory for what each node prints, as `n1.log` and so on, which stays; those of an
  ///   earlier run are removed
  /// @param storage which database
  /// @param other a second one, over which partitions are spread, too; null: none
  /// @param size 3 to 7; all are seeds if that is an odd number up to 5, else the first three or
  ///   five
  /// @param hostSource makes what each runs on
  public Cluster(
      Jars jars,
      Processes processes,
      Path logDirectory,
      Storage storage,
      @Nullable Storage other,
      int size,
      Set<NodeFeature> features,
      HostSource hostSource)
      throws IOException, InterruptedException {
    this.jars = jars;
    this.features = Set.copyOf(features);
    this.hostSource = hostSource;
    this.processes = processes;
    Path directory = processes.directory();
    this.logDirectory = Files.createDirectories(logDirectory);
    removeEarlierLogs();
    seeds =
        IntStream.rangeClosed(1, Math.min(5, size - 1 + size % 2)).mapToObj(i -> "n" + i).toList();
    folders = new DataFolders(processes);
    if (features.contains(NodeFeature.SMALL_DISKS)) {
      for (String seed : seeds) {
        folders.mountDisk(seed);
      }
    }
    if (features.contains(NodeFeature.SLOW_DISKS)) {
      for (String seed : seeds) {
        folders.addSlowDisk(seed);
      }
    }
    pgpool = features.contains(NodeFeature.PGPOOL_OUTBOX) ? new PgpoolDatabase() : null;
    database = storage.start(directory.resolve("postgres"));
    second = other == null ? null : other.start(directory.resolve("second"));
    maintenance =
        features.contains(NodeFeature.MAINTENANCE) ? new Maintenance(database, directory) : null;
    balancer = new Balancer();
    operator = QueratorClient.to(balancer.uri());
    for (String seed : seeds) {
      prepare(seed);
    }
    for (int i = 1; i <= size; i++) {
      begin("n" + i, jars.first());
    }
    for (String name : names()) {
      awaitReady(name);
    }
  }

  private static String secret() {
    byte[] random = new byte[SECRET_BYTES];
    ThreadLocalRandom.current().nextBytes(random);
    return HexFormat.of().formatHex(random);
  }

  // Its parts

  /// The names of all nodes, dead ones too.
  public List<String> names() {
    return List.copyOf(nodes.keySet());
  }

  /// The nodes whose processes are there.
  public List<String> living() {
    return nodes.entrySet().stream()
        .filter(entry -> entry.getValue().isAlive())
        .map(Map.Entry::getKey)
        .toList();
  }

  public boolean isSeed(String name) {
    return seeds.contains(name);
  }

  public List<String> seeds() {
    return seeds;
  }

  /// The seed nodes that use small Raft log files, are running, and have become ready. A start can
  /// take a minute on a busy machine, and the log does not grow meanwhile.
  public List<AgingSeed> agingSeeds() {
    return agingSeeds.values().stream()
        .filter(seed -> seed.process().isAlive() && seed.process().readyUri().isPresent())
        .toList();
  }

  public DataFolders folders() {
    return folders;
  }

  /// Needs [NodeFeature#DEBUG_PORTS].
  public DebugPort debugPort(String name) {
    return Objects.requireNonNull(debugPorts.get(name), name);
  }

  public Database database() {
    return database;
  }

  /// One of the two databases, or the one that there is.
  public Database database(int choice) {
    return second == null || choice % 2 == 0 ? database : second;
  }

  /// The database that has the outbox.
  public Database outboxDatabase() {
    return pgpool == null ? database : pgpool;
  }

  public Maintenance maintenance() {
    return Objects.requireNonNull(maintenance, "the cluster lacks NodeFeature.MAINTENANCE");
  }

  /// Where clients call.
  public Balancer balancer() {
    return balancer;
  }

  /// From a node to each server of the database, if that is [Storage#isBehindLinks], and to
  /// Pgpool-II.
  public List<Link> databaseLinks(String name) {
    Stream<Link> toStorage =
        IntStream.range(0, database.addresses().size())
            .mapToObj(
                server -> Objects.requireNonNull(databaseLinks.get(name + " " + server), name));
    return Stream.concat(toStorage, Stream.ofNullable(pgpoolLinks.get(name + " 0"))).toList();
  }

  /// From clients to a node.
  public Link clientLink(String name) {
    return Objects.requireNonNull(clientLinks.get(name), name);
  }

  /// The URLs of those links, which stay the same when a node restarts.
  public List<URI> clientUris() {
    return names().stream().map(name -> URI.create("http://" + clientLink(name).entry())).toList();
  }

  /// From one node to another; for a node that is no seed, the link of all who call it.
  public Link peerLink(String from, String to) {
    return Objects.requireNonNull(peerLinks.get(linkKey(from, to)), to);
  }

  /// All links between nodes.
  public List<Link> peerLinks() {
    return List.copyOf(peerLinks.values());
  }

  /// All links from nodes to the database, and to Pgpool-II.
  public List<Link> databaseLinks() {
    return Stream.concat(databaseLinks.values().stream(), pgpoolLinks.values().stream()).toList();
  }

  private String linkKey(String from, String to) {
    return isSeed(to) ? from + " " + to : to;
  }

  public NodeChild node(String name) {
    return Objects.requireNonNull(nodes.get(name), name);
  }

  /// What a node runs on.
  public Host host(String name) {
    return Objects.requireNonNull(hosts.get(name), name);
  }

  // Nodes come and go

  /// Sets the list of seed nodes that each node gets at its next start.
  public void changeSeeds(List<String> names) throws IOException, InterruptedException {
    for (String name : names) {
      if (!peerPorts.containsKey(name)) {
        prepare(name);
      }
    }
    seeds = List.copyOf(names);
  }

  /// Starts a node, and waits until it serves.
  public void start(String name) throws IOException, InterruptedException {
    start(name, jars.later());
  }

  /// Starts a node from `jar`, and waits until it serves.
  public void start(String name, Path jar) throws IOException, InterruptedException {
    begin(name, jar);
    awaitReady(name);
  }

  /// Starts a node.
  public void begin(String name) throws IOException, InterruptedException {
    begin(name, jars.later());
  }

  /// Starts a seed node on a new port, which only its own list of seeds has. Its next start uses
  /// the usual port again.
  public void beginAtNewAddress(String name) throws IOException, InterruptedException {
    int usual = Objects.requireNonNull(peerPorts.put(name, processes.freePort()), name);
    begin(name);
    peerPorts.put(name, usual);
  }

  /// Starts a successor of a node that may still be running, with a new port and an empty folder.
  /// New connections of other nodes lead to the successor.
  public void startOnNewMachine(String name) throws IOException, InterruptedException {
    peerPorts.put(name, processes.freePort());
    folders.replace(name);
    start(name);
  }

  /// Stops reading the output of all nodes.
  public void blockLogs() {
    logsRead = new CompletableFuture<>();
  }

  public void unblockLogs() {
    logsRead.complete(true);
  }

  private void begin(String name, Path jar) throws IOException, InterruptedException {
    if (!peerPorts.containsKey(name)) {
      prepare(name);
    }
    String address = host(name).address().getHostAddress() + ":";
    int own = Objects.requireNonNull(peerPorts.get(name));
    Map<String, String> settings = new HashMap<>(folders.environment(name));
    Map<String, String> first = database.settings(entry(database, databaseLinks, name, "database"));
    if (maintenance != null) {
      first = maintenance.withPasswordFile(first);
    }
    first.forEach((key, value) -> settings.put(ChildNode.variable("storages.0." + key), value));
    if (features.contains(NodeFeature.PUSH)) {
      settings.put(ChildNode.variable("push.allow"), "127.0.0.1");
    }
    if (features.contains(NodeFeature.OUTBOX)) {
      first.forEach((key, value) -> settings.put(ChildNode.variable("outboxes.0." + key), value));
    }
    if (pgpool != null) {
      pgpool
          .settings(entry(pgpool, pgpoolLinks, name, "Pgpool-II"))
          .forEach((key, value) -> settings.put(ChildNode.variable("outboxes.0." + key), value));
    }
    if (second != null) {
      second
          .settings(entry(second, secondLinks, name, "second database"))
          .forEach((key, value) -> settings.put(ChildNode.variable("storages.1." + key), value));
      settings.put(ChildNode.variable("storages.0.name"), FIRST);
      settings.put(ChildNode.variable("storages.1.name"), SECOND);
    }
    settings.put(ChildNode.variable("name"), name);
    settings.put(ChildNode.variable("listen"), address + 0);
    if (!host(name).address().isLoopbackAddress()) {
      // Only this machine reaches the network of a namespace.
      settings.put(ChildNode.variable("access.mode"), "open");
    }
    settings.put(ChildNode.variable("data"), folders.of(name).toString());
    settings.put(ChildNode.variable("cluster.secret"), secret);
    settings.put(ChildNode.variable("cluster.seeds"), seedList(name));
    settings.put(ChildNode.variable("cluster.listen"), address + own);
    if (!isSeed(name)) {
      Link toThis =
          link(peerLinks, name, "nodes to " + name, host(name).gateway(), () -> peerAddress(name));
      settings.put(ChildNode.variable("cluster.address"), toThis.entry());
    }
    NodeLog log = log(name);
    Consumer<String> output =
        line -> {
          logsRead.join();
          log.add(line);
          if (line.contains(HISTORY_LOST)) {
            lossLines.add(new LossLine(name, line));
          }
        };
    boolean ages = features.contains(NodeFeature.SMALL_RAFT_FILES);
    NodeChild node =
        processes.startNode(
            new Processes.NodeLaunch(
                name, jar, host(name).prefix(), jvmOptions(name, ages), settings, output));
    nodes.put(name, node);
    if (ages && isSeed(name)) {
      agingSeeds.put(name, new AgingSeed(name, node, folders.raft(name)));
    }
  }

  private List<String> jvmOptions(String name, boolean ages) throws IOException {
    List<String> options = new ArrayList<>();
    if (ages) {
      options.add("-Dquerator.raft-file-bytes=" + RAFT_FILE_BYTES);
    }
    if (System.getProperty(SWAP_MILLIS) instanceof String millis) {
      options.add("-D" + SWAP_MILLIS + "=" + millis);
    }
    if (features.contains(NodeFeature.DEBUG_PORTS)) {
      debugPorts.put(name, new DebugPort(processes.freePort()));
      options.add(debugPort(name).jvmOption());
    }
    return options;
  }

  private void removeEarlierLogs() throws IOException {
    try (DirectoryStream<Path> earlier = Files.newDirectoryStream(logDirectory, "*.log")) {
      for (Path log : earlier) {
        Files.delete(log);
      }
    }
  }

  private NodeLog log(String name) throws IOException {
    NodeLog log = logs.get(name);
    if (log == null) {
      log = new NodeLog(logDirectory.resolve(name + ".log"), NodeLog.LENGTH_MAX);
      logs.put(name, log);
    }
    return log;
  }

  /// Where a node finds the servers of a database; empty if it needs no link.
  private String entry(Database of, Map<String, Link> links, String name, String what)
      throws IOException {
    List<String> entries = new ArrayList<>();
    for (int i = 0; i < of.addresses().size(); i++) {
      int server = i;
      Link link =
          link(
              links,
              name + " " + server,
              name + " to " + what,
              host(name).gateway(),
              () -> target(name, of, server));
      entries.add(link.entry());
    }
    return String.join(",", entries);
  }

  private InetSocketAddress target(String name, Database of, int server) {
    InetSocketAddress real = of.addresses().get(server);
    return maintenance != null && of.equals(database)
        ? maintenance.redirection(name).orElse(real)
        : real;
  }

  private void prepare(String name) throws IOException, InterruptedException {
    hosts.put(name, hostSource.make());
    peerPorts.put(name, processes.freePort());
  }

  private InetSocketAddress peerAddress(String name) {
    return new InetSocketAddress(host(name).address(), Objects.requireNonNull(peerPorts.get(name)));
  }

  /// Has the wall clock of a node be ahead of this machine's.
  ///
  /// @param millis negative: behind
  public void moveClock(String name, int millis) throws IOException {
    processes.moveClock(name, millis);
  }

  /// The seeds as this node reaches them: each by a link of its own.
  private String seedList(String name) throws IOException {
    List<String> list = new ArrayList<>();
    for (String seed : seeds) {
      list.add(seed + "=" + seedAddress(name, seed));
    }
    return String.join(",", list);
  }

  private String seedAddress(String name, String seed) throws IOException {
    InetSocketAddress address = peerAddress(seed);
    return seed.equals(name)
        ? address.getAddress().getHostAddress() + ":" + address.getPort()
        : link(
                peerLinks,
                linkKey(name, seed),
                name + " to " + seed,
                host(name).gateway(),
                () -> peerAddress(seed))
            .entry();
  }

  private static Link link(
      Map<String, Link> links,
      String key,
      String name,
      InetAddress entry,
      Supplier<InetSocketAddress> target)
      throws IOException {
    Link link = links.get(key);
    if (link == null) {
      link = new Link(name, entry, () -> Optional.of(target.get()));
      links.put(key, link);
    }
    return link;
  }

  /// Waits until a node serves, and has clients sent to it.
  public void awaitReady(String name) throws IOException, InterruptedException {
    node(name).awaitReady(START);
    if (!clientLinks.containsKey(name)) {
      Link link = new Link("clients to " + name, () -> apiAddress(name));
      clientLinks.put(name, link);
      balancer.add(link.port(), () -> living().contains(name));
    }
  }

  private Optional<InetSocketAddress> apiAddress(String name) {
    return node(name)
        .readyUri()
        .map(uri -> new InetSocketAddress(host(name).address(), uri.getPort()));
  }

  /// Ends a node as `kill -9` does.
  public void kill(String name) throws IOException, InterruptedException {
    node(name).kill();
  }

  /// Stops a node as SIGTERM does.
  public void stop(String name) throws IOException, InterruptedException {
    node(name).stop(STOP);
  }

  /// Has the other nodes take the partitions of a node.
  public void drain(String name) throws InterruptedException {
    onceHeardOf(() -> {
      try {
        operator.drainNode(request(name));
      } catch (QueratorException e) {
        if (!"force".equals(e.details().get("field"))) {
          throw e;
        }
        // Other faults have left no other active node. The previous release refuses `force`.
        operator.drainNode(request(name).toBuilder().setForce(true).build());
      }
    });
  }

  /// Lets a node own partitions again.
  public void undrain(String name) throws InterruptedException {
    onceHeardOf(() -> operator.undrainNode(request(name)));
  }

  /// Has all partitions move to the first, or to the second database.
  public void movePartitions(boolean toFirst) throws InterruptedException {
    StoragesDrainRequest from =
        StoragesDrainRequest.newBuilder().setStorage(toFirst ? SECOND : FIRST).build();
    onceHeardOf(() -> operator.drainStorage(from));
  }

  /// A node whose messages come late may be none of the cluster for a moment.
  private static void onceHeardOf(Runnable command) throws InterruptedException {
    long deadline = System.nanoTime() + START.toNanos();
    while (true) {
      try {
        command.run();
        return;
      } catch (QueratorException e) {
        if (e.code() != ReplyCode.BAD_REQUEST.code() || System.nanoTime() - deadline > 0) {
          throw e;
        }
        // no node tells when it is heard of again
        Thread.sleep(PAUSE_MILLIS);
      }
    }
  }

  private static ClusterNodeRequest request(String name) {
    return ClusterNodeRequest.newBuilder().setNode(name).build();
  }

  /// Takes a node away that has ended, for good.
  public void remove(String name) throws IOException {
    Link link = clientLinks.remove(name);
    if (link != null) {
      balancer.remove(link.port());
      link.close();
    }
    nodes.remove(name);
    host(name).close();
  }

  // What nodes tell

  /// Returns a node's `GET /cluster`, or empty if the node does not respond.
  public Optional<JsonNode> page(String name) throws InterruptedException {
    Optional<String> body = get(name, "/cluster");
    try {
      return body.isPresent() ? Optional.of(JSON.readTree(body.get())) : Optional.empty();
    } catch (JsonProcessingException e) {
      throw new IllegalStateException(name + " does not answer in JSON", e);
    }
  }

  /// How many commits of a node the database has refused since it started; empty if it does not
  /// answer.
  public OptionalLong fenced(String name) throws InterruptedException {
    return metric(name, FENCED);
  }

  /// The value of a node's metric without labels, or empty if the node does not answer.
  public OptionalLong metric(String name, String metric) throws InterruptedException {
    return get(name, "/metrics").stream()
        .flatMapToDouble(page -> new MetricsPage(page).find(metric).stream())
        .mapToLong(Math::round)
        .findFirst();
  }

  /// The losses that nodes have logged since the last call.
  public List<LossLine> takeLossLines() {
    List<LossLine> lines = new ArrayList<>();
    lossLines.drainTo(lines);
    return lines;
  }

  /// The URL that reaches a node without the load balancer and the links. It is empty unless the
  /// node is running and has become ready.
  public Optional<URI> uri(String name) {
    NodeChild node = nodes.get(name);
    Optional<InetSocketAddress> api =
        node == null || !node.isAlive() ? Optional.empty() : apiAddress(name);
    return api.map(
        at -> URI.create("http://" + at.getAddress().getHostAddress() + ":" + at.getPort()));
  }

  private Optional<String> get(String name, String path) throws InterruptedException {
    Optional<HttpGet> response = uri(name).flatMap(api -> HttpGet.of(api.resolve(path), ASK));
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    return response.filter(HttpGet::isOk).map(HttpGet::body);
  }

  /// Returns the `GET /cluster` of the first node that responds.
  public Optional<JsonNode> page() throws InterruptedException {
    for (String name : names()) {
      Optional<JsonNode> page = page(name);
      if (page.isPresent()) {
        return page;
      }
    }
    return Optional.empty();
  }

  /// The leader according to the first node that answers, or an empty string.
  public String leader() throws InterruptedException {
    return page().map(page -> page.path("leader").asText("")).orElse("");
  }

  @Override
  public void close() throws IOException {
    unblockLogs();
    try (processes;
        folders;
        pgpool;
        second;
        database;
        balancer;
        operator) {
      for (NodeChild node : nodes.values()) {
        node.kill();
      }
      hosts.values().forEach(Host::close);
      for (Map<String, Link> links :
          List.of(clientLinks, databaseLinks, secondLinks, pgpoolLinks, peerLinks)) {
        for (Link link : links.values()) {
          link.close();
        }
      }
      for (NodeLog log : logs.values()) {
        log.close();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
