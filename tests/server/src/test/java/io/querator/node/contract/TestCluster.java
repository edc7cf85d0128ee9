package io.querator.node.contract;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.querator.client.Call;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueueLogicalStats;
import io.querator.client.message.QueueStatsRequest;
import io.querator.client.message.QueuesDeleteRequest;
import io.querator.client.message.QueuesListRequest;
import io.querator.node.NodeProcess;
import io.querator.storage.TestDirectories;
import io.querator.storage.TestPorts;
import io.querator.storage.TestPostgres;
import io.querator.storage.TestPostgresServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Nodes that run as processes and share a fresh database. Like a load balancer, it sends calls
/// round-robin to all nodes except those that the test has taken out.
public final class TestCluster implements AutoCloseable {
  public static final String SECRET = "a secret of this test";

  /// A flag for tests in which no seed dies. With the usual lease a busy machine causes failovers
  /// that no test has asked for.
  public static final String LONG_LEASE = "--cluster-lease=4s";

  public static final List<String> SEEDS = List.of("a", "b", "c");

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  /// A node that was away is kept from owning partitions for up to five minutes.
  private static final Duration SPREAD = Duration.ofMinutes(6);

  private final TestPostgresServer database = TestPostgres.ownServer();
  private final Map<String, String> seeds = new TreeMap<>();
  private final Map<String, Path> directories = new TreeMap<>();
  private final Map<String, NodeProcess> nodes = new ConcurrentSkipListMap<>();

  /// Also those that have ended.
  private final List<NodeProcess> started = new CopyOnWriteArrayList<>();

  private final List<String> balanced = new CopyOnWriteArrayList<>();
  private final AtomicInteger turn = new AtomicInteger();
  private final ApiClient api = new ApiClient(this::next);
  private final Map<String, ApiClient> apis = new ConcurrentHashMap<>();
  private final BinaryOperator<String> way;
  private final Function<String, List<String>> further;
  private final Map<String, String> variables;
  private Path jar;

  /// Where calls go while no node is in the balance. Nothing listens there.
  private final URI nowhere = URI.create("http://127.0.0.1:" + TestPorts.reserve());

  /// Starts nodes `a`, `b` and `c`, and waits until they serve.
  public TestCluster() throws IOException {
    this((_, url) -> url);
  }

  /// @param way from a node's name and the database's URL to the one that this node uses
  TestCluster(BinaryOperator<String> way) throws IOException {
    this(way, _ -> List.of());
  }

  /// @param further flags of a node, by its name, each time that it starts
  public TestCluster(Function<String, List<String>> further) throws IOException {
    this((_, url) -> url, further);
  }

  public TestCluster(BinaryOperator<String> way, Function<String, List<String>> further)
      throws IOException {
    this(NodeProcess.JAR, way, further);
  }

  /// @param jar of the version that nodes run until another is [installed][#install]
  public TestCluster(Path jar, BinaryOperator<String> way, Function<String, List<String>> further)
      throws IOException {
    this(jar, way, further, Map.of(), SEEDS);
  }

  /// @param variables are added to the environment of every node
  public TestCluster(Map<String, String> variables) throws IOException {
    this(NodeProcess.JAR, variables);
  }

  public TestCluster(Path jar, Map<String, String> variables, String... flags) throws IOException {
    this(jar, (_, url) -> url, _ -> List.of(flags), variables, SEEDS);
  }

  /// Starts node `a` without a seed list, until [#useSeeds] is called.
  public static TestCluster standalone() throws IOException {
    return new TestCluster(NodeProcess.JAR, (_, url) -> url, _ -> List.of(), Map.of(), List.of())
        .start("a");
  }

  /// Prepares the seed nodes `a`, `b` and `c` on a database of the test, and starts none.
  ///
  /// @param storage the flags that name the database
  public static TestCluster stopped(Path jar, Map<String, String> variables, List<String> storage)
      throws IOException {
    TestCluster cluster = new TestCluster(jar, (_, url) -> url, _ -> storage, variables, List.of());
    cluster.useSeeds(SEEDS);
    SEEDS.forEach(name -> cluster.directories.put(name, directory(name)));
    return cluster;
  }

  private TestCluster(
      Path jar,
      BinaryOperator<String> way,
      Function<String, List<String>> further,
      Map<String, String> variables,
      List<String> seedNames)
      throws IOException {
    this.variables = variables;
    this.jar = jar;
    this.way = way;
    this.further = further;
    useSeeds(seedNames);
    seedNames.forEach(name -> directories.put(name, directory(name)));
    startAll();
  }

  /// Nodes that start from now on have this seed list. A name keeps its address.
  public void useSeeds(List<String> names) {
    seeds.keySet().retainAll(names);
    names.forEach(name -> seeds.computeIfAbsent(name, _ -> "127.0.0.1:" + TestPorts.reserve()));
  }

  /// Whether nodes that start now have no seed list.
  public boolean isStandalone() {
    return seeds.isEmpty();
  }

  /// Nodes that start from now on run `version`.
  public void install(Path version) {
    jar = version;
  }

  /// Starts a node, of the seeds or not, and does not wait.
  public void startOne(String name, String... flags) {
    startOne(name, variables, flags);
  }

  public void startOne(String name, Map<String, String> environment, String... flags) {
    try {
      Path directory = directories.computeIfAbsent(name, TestCluster::directory);
      TestPostgres.Database on = database.database();
      String list =
          seeds.entrySet().stream()
              .map(seed -> seed.getKey() + "=" + seed.getValue())
              .collect(Collectors.joining(","));
      List<String> given = new ArrayList<>(further.apply(name));
      if (given.stream().noneMatch(flag -> flag.startsWith("--storages-0-url="))) {
        given.addAll(
            0,
            List.of(
                "--storages-0-url=" + way.apply(name, on.jdbcUrl()),
                "--storages-0-user=" + on.user(),
                "--storages-0-password=" + on.password()));
      }
      given.addAll(List.of(flags));
      given.add("--name=" + name);
      if (!seeds.isEmpty()) {
        addUnlessGiven(given, "--cluster-seeds=", list);
        addUnlessGiven(given, "--cluster-secret=", SECRET);
      }
      NodeProcess node =
          NodeProcess.start(jar, directory, List.of(), environment, given.toArray(String[]::new));
      started.add(node);
      nodes.put(name, node);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void addUnlessGiven(List<String> flags, String flag, String value) {
    if (flags.stream().noneMatch(given -> given.startsWith(flag))) {
      flags.add(flag + value);
    }
  }

  private static Path directory(String name) {
    try {
      return TestDirectories.create("cluster-" + name);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Waits until a node that was started serves, and sends calls to it from then on.
  public void awaitReady(String name) {
    node(name).awaitReady();
    balanced.add(name);
  }

  public TestCluster start(String name, String... flags) {
    startOne(name, flags);
    awaitReady(name);
    return this;
  }

  /// Starts a node whose program can do less, or more, than the others'.
  public TestCluster startOfLevel(String name, int featureLevel) {
    startOneOfLevel(name, featureLevel);
    awaitReady(name);
    return this;
  }

  /// As [#startOfLevel], but does not wait.
  public void startOneOfLevel(String name, int featureLevel) {
    startOne(name, Map.of("JAVA_TOOL_OPTIONS", "-Dquerator.feature-level=" + featureLevel));
  }

  /// What all nodes have printed, also those that have ended.
  public String output() {
    return started.stream().map(NodeProcess::output).collect(Collectors.joining("\n"));
  }

  public TestPostgres.Database database() {
    return database.database();
  }

  public TestPostgresServer databaseServer() {
    return database;
  }

  public NodeProcess node(String name) {
    return Objects.requireNonNull(nodes.get(name), name);
  }

  /// The data folder of a node.
  public Path folder(String name) {
    return Objects.requireNonNull(directories.get(name)).resolve("data");
  }

  public List<String> names() {
    return List.copyOf(nodes.keySet());
  }

  public ApiClient api() {
    return api;
  }

  /// Calls go to one node only.
  public ApiClient api(String name) {
    return apis.computeIfAbsent(name, _ -> new ApiClient(() -> node(name).uri()));
  }

  /// Where other nodes reach a seed.
  public URI peer(String name) {
    return URI.create("http://" + seeds.get(name));
  }

  /// What a node tells of the cluster.
  public JsonNode page(String name) {
    try {
      return JSON.readTree(api(name).get("/cluster").body());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// The addresses of the nodes that calls go to.
  public List<URI> balanced() {
    return balanced.stream().map(name -> node(name).uri()).toList();
  }

  private URI next() {
    List<String> now = List.copyOf(balanced);
    NodeProcess node =
        now.isEmpty()
            ? null
            : nodes.get(now.get(Math.floorMod(turn.getAndIncrement(), now.size())));
    return node == null ? nowhere : node.uri();
  }

  /// Calls go there no more.
  public TestCluster takeOut(String name) {
    balanced.remove(name);
    return this;
  }

  /// Calls go there again.
  public void putBack(String name) {
    balanced.add(name);
  }

  /// Ends a node, which is taken out of the balance first.
  ///
  /// @param signal such as `KILL`
  /// @return its exit status
  public int stop(String name, String signal) throws IOException, InterruptedException {
    takeOut(name);
    NodeProcess node = node(name);
    int status = node.signal(signal).awaitEnd();
    node.close();
    nodes.remove(name);
    return status;
  }

  /// Kills all nodes at the same moment.
  public void killAll() throws IOException, InterruptedException {
    for (String name : names()) {
      node(name).signal("KILL");
    }
    for (String name : names()) {
      stop(name, "KILL");
    }
  }

  /// Starts all seeds, and waits until they serve.
  public void startAll() {
    seeds.keySet().forEach(name -> startOne(name));
    seeds.keySet().forEach(this::awaitReady);
  }

  /// Has a node, which must not run, lose what it knows of who owns what.
  public void wipe(String name) throws IOException {
    try (Stream<Path> files =
        Files.walk(Objects.requireNonNull(directories.get(name)).resolve("data/raft"))) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  /// Has a node, which must not run, find its log of who owns what without its head.
  public void damage(String name) throws IOException {
    Path log = Objects.requireNonNull(directories.get(name)).resolve("data/raft/ownership-1.log");
    try (FileChannel channel = FileChannel.open(log, StandardOpenOption.WRITE)) {
      channel.write(ByteBuffer.wrap(new byte[64]), 0);
    }
  }

  /// A new queue, whose leases end after three seconds, and of which each node owns as many
  /// partitions.
  public TestQueue queue(int partitions) {
    TestQueue queue =
        TestQueue.create(
            api,
            TestServer.freshName(),
            info -> info.setRequestedPartitions(partitions).setLeaseTimeout("3s"));
    awaitSpread(queue, partitions);
    return queue;
  }

  public void deleteQueues() {
    for (QueueInfo queue :
        api.ok(Call.QUEUES_LIST, QueuesListRequest.newBuilder()).getItemsList()) {
      api.ok(
          Call.QUEUES_DELETE,
          QueuesDeleteRequest.newBuilder().setQueueName(queue.getQueueName()).setForce(true));
    }
  }

  /// Who owns a queue's partitions that are served, by their numbers, as the first node says.
  public Map<Integer, String> owners(TestQueue queue) {
    Map<Integer, String> owners = new TreeMap<>();
    for (JsonNode partition : page(names().getFirst()).path("partitions")) {
      if (partition.path("queue_name").asText().equals(queue.name())
          && partition.path("state").asText().equals("serving")) {
        owners.put(partition.path("partition").asInt(), partition.path("owner").asText());
      }
    }
    return owners;
  }

  /// Waits until each node owns as many of a queue's partitions, and serves them. One that was
  /// evicted lately owns nothing for a while.
  public void awaitSpread(TestQueue queue, int partitions) {
    int each = partitions / nodes.size();
    await()
        .atMost(SPREAD)
        .pollInterval(Duration.ofMillis(200))
        .until(() -> {
          Collection<String> owners = owners(queue).values();
          return names().stream().allMatch(name -> Collections.frequency(owners, name) == each);
        });
  }

  /// Waits until each of a queue's partitions is served, as every node says.
  public void awaitServing(TestQueue queue, int partitions) {
    for (String name : names()) {
      QueueStatsRequest.Builder request = QueueStatsRequest.newBuilder().setQueueName(queue.name());
      await()
          .atMost(PATIENCE)
          .pollInterval(Duration.ofMillis(50))
          .until(() -> {
            QueueLogicalStats stats = api(name).ok(Call.QUEUE_STATS, request).getLogicalQueues(0);
            return stats.getPartitionsCount() == partitions
                && stats.getPartitionsList().stream().allMatch(one -> one.getFailures() == 0);
          });
    }
  }

  /// The node that leads, by what the nodes have told of themselves.
  public String leader() {
    await().atMost(PATIENCE).until(() -> !leaders().isEmpty());
    return leaders().getFirst();
  }

  private List<String> leaders() {
    List<String> leaders = new ArrayList<>();
    nodes.forEach((name, node) -> {
      String output = node.output();
      if (output.lastIndexOf("leads the cluster node")
          > output.lastIndexOf("leads the cluster no longer")) {
        leaders.add(name);
      }
    });
    return leaders;
  }

  @Override
  public void close() {
    api.close();
    apis.values().forEach(ApiClient::close);
    try {
      for (NodeProcess node : nodes.values()) {
        node.signal("CONT").signal("KILL").awaitEnd();
        node.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      database.close();
    }
  }
}
