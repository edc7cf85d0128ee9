package io.querator.node.contract;

import static java.util.Objects.requireNonNull;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.querator.cli.Tools;
import io.querator.cli.shell.Shell;
import io.querator.node.Node;
import io.querator.node.config.CommandLine;
import io.querator.node.config.SettingsReader;
import io.querator.service.wiring.NodeService;
import io.querator.storage.Async;
import io.querator.storage.Parallel;
import io.querator.storage.TestDirectories;
import io.querator.storage.TestPorts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/// Nodes in this JVM, each with its own settings. A node can be used before its start has ended.
public final class InProcessCluster implements AutoCloseable {
  public static final Duration PATIENCE = Duration.ofMinutes(2);

  private static final ObjectMapper JSON = new ObjectMapper();

  private record Running(Node node, CompletableFuture<?> started, ApiClient api) {
    boolean stop() {
      api.close();
      node.close();
      return true;
    }
  }

  private final Path data = TestDirectories.create("cluster");
  private final Map<String, String> seeds = new TreeMap<>();
  private final Map<String, Running> nodes = new TreeMap<>();

  public InProcessCluster(String... seedNames) throws IOException {
    List.of(seedNames).forEach(this::newAddress);
  }

  /// Gives a seed node a new address in the lists of the nodes that start from now on.
  public void newAddress(String seed) {
    seeds.put(seed, "127.0.0.1:" + TestPorts.reserve());
  }

  /// Takes a seed node out of the lists of the nodes that start from now on.
  public void removeSeed(String seed) {
    seeds.remove(seed);
  }

  /// Misspells a seed node's name in the lists of the nodes that start from now on.
  public void renameSeed(String seed, String name) {
    seeds.put(name, requireNonNull(seeds.remove(seed)));
  }

  public String address(String seed) {
    return requireNonNull(seeds.get(seed));
  }

  /// Starts a node, and waits only until it listens.
  public void start(String name, List<String> settings) {
    start(name, name, settings);
  }

  /// Like [#start(String, List)], for a node that calls itself `nodeName` instead of `name`.
  public void start(String name, String nodeName, List<String> settings) {
    List<String> flags = new ArrayList<>(settings);
    flags.addAll(
        List.of(
            "--name=" + nodeName,
            "--listen=127.0.0.1:0",
            "--data=" + data.resolve(name),
            "--cluster-seeds="
                + seeds.entrySet().stream().map(Object::toString).collect(Collectors.joining(",")),
            "--cluster-secret=" + TestCluster.SECRET,
            "--cluster-lease=10s",
            "--cluster-drain-delay=0s"));
    Node node = new Node(SettingsReader.read(CommandLine.parse(flags), Map.of()).settings());
    nodes.put(name, new Running(node, Async.run(node::start), new ApiClient(() -> uri(node))));
    await()
        .atMost(PATIENCE)
        .ignoreException(IllegalStateException.class)
        .until(() -> node.port() > 0);
  }

  public NodeService service(String name) {
    return requireNonNull(requireNonNull(nodes.get(name)).node().service());
  }

  public URI uri(String name) {
    return uri(running(name).node());
  }

  private static URI uri(Node node) {
    return URI.create("http://127.0.0.1:" + node.port());
  }

  public void awaitStarted(String... names) {
    for (String name : names) {
      running(name).started().orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
    }
  }

  public void awaitUnready(String name, String reason) {
    await()
        .atMost(PATIENCE)
        .until(
            () -> api(name).get("/health/ready"),
            answer -> answer.status() == 503 && answer.text().contains(reason));
  }

  /// Waits until the first of `names` sees that exactly these nodes serve all partitions.
  public void awaitOwners(String... names) {
    await()
        .atMost(PATIENCE)
        .until(
            () -> page(names[0]).path("partitions"),
            partitions ->
                Set.copyOf(partitions.findValuesAsText("state")).equals(Set.of("serving"))
                    && Set.copyOf(partitions.findValuesAsText("owner")).equals(Set.of(names)));
  }

  /// Waits until `querator doctor` fails at a node, and prints all of `texts`.
  public void awaitDiagnosis(String name, String... texts) {
    await()
        .atMost(PATIENCE)
        .until(
            () -> doctor(name),
            output ->
                !output.startsWith("0:") && List.of(texts).stream().allMatch(output::contains));
  }

  /// Returns the exit status of `querator doctor`, a colon, and its output.
  public String doctor(String name) {
    return doctor(uri(name), data);
  }

  public static String doctor(URI node, Path home) {
    return run(node, home, "doctor", "-o", "json", "--timeout", "1s");
  }

  /// Runs a command against a node, and returns its exit status, a colon, and its output.
  public String run(String name, String... arguments) {
    return run(uri(name), data, arguments);
  }

  private static String run(URI node, Path home, String... arguments) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    Map<String, String> environment =
        Map.of("QUERATOR_ENDPOINT", node.toString(), "HOME", home.toString());
    Shell shell =
        new Shell(
            environment,
            InputStream.nullInputStream(),
            out,
            out,
            false,
            CompletableFuture::new,
            _ -> {});
    int status = new Tools(shell, () -> "1.2.3").run(List.of(arguments));
    return status + ":" + out.toString(StandardCharsets.UTF_8);
  }

  public JsonNode page(String name) throws IOException {
    return JSON.readTree(api(name).get("/cluster").body());
  }

  public ApiClient api(String name) {
    return running(name).api();
  }

  public TestQueue queue(String name, int partitions) {
    return TestQueue.create(
        api(name), TestServer.freshName(), info -> info.setRequestedPartitions(partitions));
  }

  private Running running(String name) {
    return requireNonNull(nodes.get(name), name);
  }

  public void stop(String name) {
    requireNonNull(nodes.remove(name)).stop();
  }

  @Override
  public void close() {
    var _ = Parallel.map(nodes.values(), Running::stop);
  }
}
