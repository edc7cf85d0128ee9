package io.querator.benchmarks.queues;

import static io.querator.benchmarks.harness.Numbers.format;
import static java.util.Objects.requireNonNull;

import io.querator.benchmarks.Storage;
import io.querator.benchmarks.harness.Site;
import io.querator.cli.Tools;
import io.querator.cli.shell.Shell;
import io.querator.client.ClientSettings;
import io.querator.client.QueratorClient;
import io.querator.client.message.QueueLeaseRequest;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueProduceRequest;
import io.querator.client.message.QueuesOverviewRequest;
import io.querator.client.message.QueuesPutRequest;
import io.querator.storage.CountingProxy;
import io.querator.storage.Parallel;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// Takes a cluster with many used queues through the events of its life, and reports the time and
/// the database traffic of each. Round trips include heartbeats and the calls of clients.
public final class QueuesBench {
  private static final int BUSY_QUEUES = 10;

  /// A lease whose response is lost with a killed node must expire before its job counts as failed.
  private static final String BUSY_LEASE = "30s";

  /// Concurrent creations share their checks of the catalogue, and their writes to the Raft log.
  private static final int CREATORS = 100;

  /// One queue in this many keeps its items, and has tenants and groups.
  private static final int WITH_FEATURES = 10;

  private final QueuesFlags flags;
  private final Consumer<String> progress;
  private final CountingProxy proxy;
  private final ThreeNodes nodes;
  private final List<String> lines = new ArrayList<>();

  private interface Event {
    void run() throws IOException, InterruptedException;
  }

  private QueuesBench(
      QueuesFlags flags, Consumer<String> progress, CountingProxy proxy, ThreeNodes nodes) {
    this.flags = flags;
    this.progress = progress;
    this.proxy = proxy;
    this.nodes = nodes;
  }

  /// @return lines of `name: value`
  public static List<String> run(QueuesFlags flags, Path builtJar, Consumer<String> progress)
      throws IOException, InterruptedException {
    try (Site site = Site.open(Storage.POSTGRES, flags.node.directory(), progress);
        CountingProxy proxy =
            new CountingProxy(requireNonNull(site.database().storage().get("url")), null);
        ThreeNodes nodes =
            new ThreeNodes(
                site,
                new ThreeNodes.Setup(
                    flags.node.jar(builtJar), proxy.url(), flags.heap, flags.queues))) {
      QueuesBench bench = new QueuesBench(flags, progress, proxy, nodes);
      bench.prepare();
      bench.measureAtRest();
      bench.measureUnderLoad();
      return bench.lines;
    }
  }

  private void prepare() throws IOException, InterruptedException {
    progress.accept(format("creating %,d queues", flags.queues));
    nodes.start(ThreeNodes.ALL);
    try (QueratorClient client = new QueratorClient(ClientSettings.builder(nodes.uris()).build())) {
      var _ =
          Parallel.map(
              IntStream.range(0, CREATORS).boxed().toList(),
              first -> {
                for (int number = first; number < flags.queues; number += CREATORS) {
                  createAndUse(client, number);
                }
                return true;
              });
    }
    nodes.awaitBalanced();
    nodes.close();
    proxy.delay(Duration.ofMillis(flags.delay));
    report(
        "queues",
        format("%,d on three nodes, with the database %d ms away", flags.queues, flags.delay));
  }

  private static String queue(int number) {
    return "queue-" + number;
  }

  /// Leaves a leased, a waiting and a delayed item in the queue.
  private static void createAndUse(QueratorClient client, int number) {
    String name = queue(number);
    var definition =
        QueuesPutRequest.newBuilder()
            .setQueueName(name)
            .setDeadQueue("")
            .setLeaseTimeout(number < BUSY_QUEUES ? BUSY_LEASE : "1h");
    var item = QueueProduceItem.newBuilder().setUtf8("x".repeat(100));
    if (number % WITH_FEATURES == 0) {
      definition.setKeep("1h");
      item.setTenant("tenant").setGroup("group");
    }
    client.putQueue(definition.build());
    client.produce(
        QueueProduceRequest.newBuilder()
            .setQueueName(name)
            .addItems(item.build())
            .addItems(item.build())
            .addItems(item.setDelay("1h"))
            .build());
    client.lease(
        QueueLeaseRequest.newBuilder()
            .setQueueName(name)
            .setClientId("setup")
            .setBatchSize(1)
            .setRequestTimeout("1m")
            .build());
  }

  private void measureAtRest() throws IOException, InterruptedException {
    measure(
        "cold start",
        () -> {
          nodes.start(ThreeNodes.ALL);
          report("served when the nodes were ready", format("%,d partitions", nodes.served()));
          nodes.awaitServed();
        });
    measure("rebalancing after the cold start", nodes::awaitBalanced);
    TimeUnit.SECONDS.sleep(flags.settle); // Nothing shows when all partitions have cleaned up.
    measure(
        "idle",
        () -> TimeUnit.SECONDS.sleep(flags.idle)); // Time without calls is what is measured.
    reportHeap("heap of a node");
    try (QueratorClient client = QueratorClient.to(nodes.uris().getFirst())) {
      Event overview =
          () ->
              client.overview(
                  QueuesOverviewRequest.newBuilder().setSort("notice").setFailures(true).build());
      overview.run();
      measure("overview", overview);
    }
    doctor();
    measure("doctor", this::doctor);
  }

  private void doctor() throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    Map<String, String> environment =
        Map.of("QUERATOR_ENDPOINT", nodes.uris().getFirst().toString());
    Shell shell =
        new Shell(
            environment,
            InputStream.nullInputStream(),
            out,
            out,
            false,
            CompletableFuture::new,
            _ -> {});
    if (new Tools(shell, () -> "unknown").run(List.of("doctor")) != 0) {
      report("doctor has failed", out.toString(StandardCharsets.UTF_8));
    }
  }

  private void measureUnderLoad() throws IOException, InterruptedException {
    measureWithClients(
        "kill -9",
        () -> {
          nodes.kill(2);
          nodes.awaitServed();
        });
    reportHeap("heap of one of two nodes");
    nodes.start(List.of(2));
    nodes.awaitBalanced();
    measureWithClients(
        "rolling restart",
        () -> {
          for (int node : ThreeNodes.ALL) {
            nodes.stop(node);
            nodes.start(List.of(node));
          }
          nodes.awaitBalanced();
        });
  }

  private void measureWithClients(String name, Event event)
      throws IOException, InterruptedException {
    List<String> busy = IntStream.range(0, BUSY_QUEUES).mapToObj(QueuesBench::queue).toList();
    try (BusyQueues clients = new BusyQueues(nodes.uris(), busy)) {
      clients.awaitRunning();
      measure(name, event);
      report(name + ", clients", clients.finish());
    }
  }

  private void measure(String name, Event event) throws IOException, InterruptedException {
    CountingProxy.Counts before = proxy.counts();
    long began = System.nanoTime();
    event.run();
    double seconds = (System.nanoTime() - began) / 1e9;
    CountingProxy.Counts counts = proxy.counts().since(before);
    report(
        name,
        format(
            "%,.2f s, %,d round trips, %,d kB from the database",
            seconds, counts.roundTrips(), counts.responseBytes() / 1_000));
  }

  private void reportHeap(String name) throws IOException, InterruptedException {
    report(name, format("%,d MiB after a collection", nodes.liveHeap() >> 20));
  }

  private void report(String name, String value) {
    lines.add(name + ": " + value);
    progress.accept(lines.getLast());
  }
}
