package io.querator.benchmarks.sides;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.querator.cli.bench.Bench;
import io.querator.cli.bench.BenchFlags;
import io.querator.cli.process.ChildNode;
import io.querator.cli.process.CleanUp;
import io.querator.cli.shell.Arguments;
import io.querator.cli.shell.ExitStatus;
import io.querator.cli.shell.Format;
import io.querator.cli.shell.Output;
import io.querator.cli.shell.Shell;
import io.querator.logs.ServerLogs;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/// Querator: a node on the shared server, loaded over HTTP by `querator bench`. That runs in this
/// process, so it is as warm as the clients of the other sides.
public final class QueratorSide implements Side {
  private static final String HEAP = "-XX:MaxRAMPercentage=25";
  private static final Duration START = Duration.ofMinutes(1);
  private static final Duration STOP = Duration.ofSeconds(40);
  private static final ObjectMapper JSON = new ObjectMapper();

  /// How the node is called.
  private enum Clients {
    JSON("json", "--encoding=json"),
    PROTOBUF("protobuf", "--encoding=protobuf"),
    NEXT("protobuf, consumers by queue.next", "--encoding=protobuf", "--next");

    private final String settings;
    private final List<String> options;

    Clients(String settings, String... options) {
      this.settings = settings;
      this.options = List.of(options);
    }

    private String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private final Server server;
  private final Path directory;
  private final ChildNode node;
  private final Clients clients;
  private final CleanUp cleanUp;
  private final boolean ownsNode;

  private QueratorSide(
      Server server,
      Path directory,
      ChildNode node,
      Clients clients,
      CleanUp cleanUp,
      boolean ownsNode) {
    this.server = server;
    this.directory = directory;
    this.node = node;
    this.clients = clients;
    this.cleanUp = cleanUp;
    this.ownsNode = ownsNode;
  }

  /// Starts a node, whose clients use JSON.
  ///
  /// @param jar the packaged node
  /// @param directory where files of this side go
  /// @throws UnavailableException if it does not start
  public static QueratorSide start(Server server, Path jar, Path directory, CleanUp cleanUp)
      throws UnavailableException, InterruptedException {
    try {
      ChildNode node = startNode(server, jar, directory, cleanUp);
      return new QueratorSide(server, directory, node, Clients.JSON, cleanUp, true);
    } catch (IOException e) {
      throw new UnavailableException("the node does not start: " + e.getMessage(), e);
    }
  }

  /// Starts a node on `server` and waits until it is ready.
  ///
  /// @param jar the packaged node
  /// @param directory where it works
  /// @param cleanUp ends it if this process cannot
  /// @throws IOException if it does not start
  public static ChildNode startNode(Server server, Path jar, Path directory, CleanUp cleanUp)
      throws IOException, InterruptedException {
    return startNode(server, jar, directory, cleanUp, Map.of(), List.of());
  }

  /// The same with more settings, by their names, and more options of the JVM.
  public static ChildNode startNode(
      Server server,
      Path jar,
      Path directory,
      CleanUp cleanUp,
      Map<String, String> more,
      List<String> jvm)
      throws IOException, InterruptedException {
    Map<String, String> settings = new HashMap<>();
    more.forEach((name, value) -> settings.put(ChildNode.variable(name), value));
    settings.put(ChildNode.variable("listen"), "127.0.0.1:0");
    server
        .storage()
        .forEach((name, value) -> settings.put(ChildNode.variable("storages.0." + name), value));
    ChildNode node =
        ChildNode.start(
            directory,
            List.of(),
            List.of("-jar", jar.toString()),
            Stream.concat(Stream.of(HEAP), jvm.stream()).toList(),
            settings,
            ServerLogs.lines("node in " + directory));
    cleanUp.watch(node.pid());
    node.awaitReady(START);
    return node;
  }

  /// The same node, whose clients use Protobuf; closing it leaves the node.
  public QueratorSide withProtobuf() {
    return with(Clients.PROTOBUF);
  }

  /// The same with consumers that complete items and lease the next ones by one call.
  public QueratorSide withNext() {
    return with(Clients.NEXT);
  }

  /// The same node, called by the Java client with one call for each step.
  public Side withJavaCalls() {
    return new JavaClientSide(server, node, false);
  }

  /// The same node, called by the Java client's producer and worker, which gather.
  public Side withJavaGathering() {
    return new JavaClientSide(server, node, true);
  }

  /// The same node with a worker in another process.
  public Side withJobs(WorkerProcess workers, boolean prefetching) {
    return new JavaJobsSide(server, node, workers, prefetching);
  }

  /// Like [#withJobs], through the Spring Boot starter.
  public Side withSpring(WorkerProcess workers) {
    return new SpringJobsSide(server, node, workers);
  }

  /// The same node under a load for flow control, in the place of this side.
  public Side under(FlowWork flow) {
    return new FlowSide(flow, server, node, this);
  }

  private QueratorSide with(Clients others) {
    return new QueratorSide(server, directory, node, others, cleanUp, false);
  }

  @Override
  public String name() {
    return "Querator " + clients.text();
  }

  @Override
  public String settings() {
    return "this build, one node, one partition, HTTP with " + clients.settings;
  }

  @Override
  public Measured run(Work work) throws IOException, InterruptedException {
    Path file = directory.resolve("bench-" + clients.text() + ".json");
    List<String> options = new ArrayList<>();
    options.add("--url=" + node.uri());
    options.add("--database=" + server.url());
    options.add("--batch=" + work.batch());
    options.add("--payload=" + work.payloadBytes());
    options.add("--producers=" + work.producers());
    options.add("--consumers=" + work.consumers());
    options.add("--warm-up=" + work.warmUp().toSeconds());
    options.add("--seconds=" + work.measured().toSeconds());
    options.addAll(clients.options);
    options.add("--json=" + file);
    bench(options);
    JsonNode found = JSON.readTree(file.toFile()).path("measurements").path(0);
    if (found.isMissingNode()) {
      throw new LoadException("querator bench has measured nothing");
    }
    return measured(found);
  }

  private static void bench(List<String> options) throws InterruptedException {
    ByteArrayOutputStream told = new ByteArrayOutputStream();
    Shell shell =
        new Shell(
            Map.of(),
            InputStream.nullInputStream(),
            told,
            told,
            false,
            CompletableFuture::new,
            _ -> {});
    if (Bench.run(
            Arguments.parse(new BenchFlags(), options).options(), new Output(shell, Format.TABLE))
        != ExitStatus.OK) {
      throw new LoadException("querator bench has failed:\n" + told.toString(UTF_8));
    }
  }

  private static Measured measured(JsonNode found) {
    long items = found.path("items").asLong();
    double database = found.path("database_cpu_seconds_per_million_items").asDouble();
    double node = found.path("node_cpu_seconds_per_million_items").asDouble();
    double client = found.path("bench_cpu_seconds_per_million_items").asDouble();
    return new Measured(
        found.path("seconds").asDouble(),
        items,
        time(database, items),
        time(node, items),
        time(client, items));
  }

  private static Duration time(double secondsPerMillion, long items) {
    return Duration.ofNanos((long) (secondsPerMillion * 1_000 * items));
  }

  @Override
  public void close() {
    if (!ownsNode) {
      return;
    }
    node.stop(STOP);
    try {
      cleanUp.forget(node.pid());
    } catch (IOException e) {
      throw new LoadException("nobody cleans up any more", e);
    }
  }
}
