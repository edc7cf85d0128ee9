package io.querator.benchmarks.push;

import static io.querator.benchmarks.sides.Samples.median;
import static io.querator.benchmarks.sides.Samples.spread;

import io.querator.benchmarks.sides.LoadException;
import io.querator.benchmarks.sides.PostgresServer;
import io.querator.benchmarks.sides.QueratorSide;
import io.querator.cli.process.ChildNode;
import io.querator.cli.process.CleanUp;
import io.querator.client.QueratorClient;
import io.querator.client.message.Push;
import io.querator.client.message.QueueExplainRequest;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueueLeaseRequest;
import io.querator.client.message.QueuePauseRequest;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueProduceRequest;
import io.querator.client.message.QueueResumeRequest;
import io.querator.client.push.WebhookSecret;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Measures the push delivery of one node. Each figure is compared with a baseline from the same
/// run, and the two alternate.
public final class PushBench {
  private static final String PUSHED = "pushed";
  private static final String FORWARDED = "forwarded";
  private static final String LEASED = "leased";
  private static final String ALONE = "alone";
  private static final String BESIDE = "beside";
  private static final int FAILING_TENANTS = 100;
  private static final int CALL_ITEMS = 1_000;
  private static final QueueProduceItem ITEM =
      QueueProduceItem.newBuilder().setUtf8("{\"text\": \"" + "x".repeat(116) + "\"}").build();

  /// Long enough for the last item to be completed, and for the next lease call to arrive.
  private static final Duration PAUSE = Duration.ofMillis(20);

  /// A node deletes the rows of ended leases within ten seconds.
  private static final Duration SETTLE = Duration.ofSeconds(11);

  private static final Duration IDLE = Duration.ofSeconds(5);
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private final PushFlags.Options options;
  private final QueratorClient client;
  private final Receiver receiver;
  private final List<String> facts = new ArrayList<>();

  private PushBench(PushFlags.Options options, QueratorClient client, Receiver receiver) {
    this.options = options;
    this.client = client;
    this.receiver = receiver;
  }

  /// @param jar the packaged node
  /// @return lines of `name: value`
  public static List<String> run(PushFlags flags, Path jar, Consumer<String> progress)
      throws IOException, InterruptedException {
    PushFlags.Options options = flags.options();
    Path directory = Files.createTempDirectory("querator-push-");
    progress.accept("starting a database and a node in " + directory);
    try (CleanUp cleanUp = new CleanUp(directory);
        Receiver receiver = new Receiver();
        PostgresServer server = PostgresServer.start(directory.resolve("postgres"), progress)) {
      ChildNode node =
          QueratorSide.startNode(
              server, jar, directory, cleanUp, Map.of("push.allow", "127.0.0.1"));
      try (QueratorClient client = QueratorClient.to(node.uri())) {
        PushBench bench = new PushBench(options, client, receiver);
        bench.createQueues();
        Process forward = bench.startForward(jar, node.uri(), directory);
        cleanUp.watch(forward.pid());
        try {
          progress.accept("measuring throughput");
          bench.throughput();
        } finally {
          forward.destroyForcibly().waitFor();
          cleanUp.forget(forward.pid());
        }
        progress.accept("measuring latency");
        bench.latency();
        bench.idle(node.uri());
        progress.accept("measuring beside failing tenants");
        bench.tenants();
        return bench.facts;
      } finally {
        node.stop(PATIENCE);
        cleanUp.forget(node.pid());
      }
    }
  }

  private void createQueues() {
    Stream.of(PUSHED, FORWARDED, LEASED, ALONE, BESIDE)
        .forEach(name ->
            client.createQueue(
                QueueInfo.newBuilder()
                    .setQueueName(name)
                    .setLeaseTimeout("1h")
                    .setExpireTimeout("24h")
                    .setRequestedPartitions(1)
                    .build()));
    client.putPush(Push.newBuilder().setQueueName(PUSHED).setUrl(receiver.healthyUrl()).build());
    Stream.of(ALONE, BESIDE)
        .forEach(name ->
            client.putPush(
                Push.newBuilder().setQueueName(name).addPrefixes(receiver.prefix()).build()));
  }

  /// Starts `querator forward` with a secret, so that it sends the same requests as the node.
  private Process startForward(Path jar, URI node, Path directory) throws IOException {
    Path secret = Files.writeString(directory.resolve("secret"), WebhookSecret.generate().text());
    return new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-jar",
            jar.toString(),
            "forward",
            FORWARDED,
            "--jobs=32",
            "--url=" + node,
            "--to=" + receiver.healthyUrl(),
            "--secret-file=" + secret)
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
        .start();
  }

  private void throughput() throws InterruptedException {
    long end = System.nanoTime() + options.warmUp().toNanos();
    do {
      rate(PUSHED, ITEM, options.items());
      rate(FORWARDED, ITEM, options.items());
    } while (System.nanoTime() < end);
    compareRates("push", PUSHED, "forward -j 32", FORWARDED, ITEM, options.items());
  }

  private void tenants() throws InterruptedException {
    for (int tenant = 0; tenant < FAILING_TENANTS; tenant++) {
      produce(BESIDE, itemOf("failing-" + tenant, receiver.prefix() + "/failing"), CALL_ITEMS);
    }
    QueueExplainRequest explain = QueueExplainRequest.newBuilder().setQueueName(BESIDE).build();
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    while (client.explain(explain).getPush().getResting() < FAILING_TENANTS) {
      if (System.nanoTime() > deadline) {
        throw new LoadException("the failing endpoints do not rest");
      }
      Thread.sleep(PAUSE);
    }
    // A tenant has only eight leases at a time, so a smaller round takes as long.
    int items = options.items() / 4;
    QueueProduceItem item = itemOf("healthy", receiver.healthyUrl());
    rate(ALONE, item, items);
    rate(BESIDE, item, items);
    compareRates("a tenant beside 100 that rest", BESIDE, "a tenant alone", ALONE, item, items);
  }

  private static QueueProduceItem itemOf(String tenant, String url) {
    return ITEM.toBuilder().setTenant(tenant).putHeaders("push-url", url).build();
  }

  private void compareRates(
      String name,
      String queue,
      String baselineName,
      String baselineQueue,
      QueueProduceItem item,
      int items)
      throws InterruptedException {
    double[] rates = new double[options.rounds()];
    double[] baseline = new double[rates.length];
    for (int i = 0; i < rates.length; i++) {
      rates[i] = rate(queue, item, items);
      baseline[i] = rate(baselineQueue, item, items);
    }
    compare(name, rates, baselineName, baseline, "%,.0f", "items/s");
  }

  private void compare(
      String name,
      double[] values,
      String baselineName,
      double[] baseline,
      String number,
      String unit) {
    facts.add("%s: %s %s".formatted(baselineName, spread(baseline, number), unit));
    facts.add(
        String.format(
            Locale.ROOT,
            "%s: %s %s, %.2f times that",
            name,
            spread(values, number),
            unit,
            median(values) / median(baseline)));
  }

  /// Items per second, from the end of a pause until the last item of a backlog has arrived.
  private double rate(String queue, QueueProduceItem item, int items) throws InterruptedException {
    client.pause(QueuePauseRequest.newBuilder().setQueueName(queue).setLease(true).build());
    for (int left = items; left > 0; left -= CALL_ITEMS) {
      produce(queue, item, Math.min(left, CALL_ITEMS));
    }
    QueueResumeRequest resume = QueueResumeRequest.newBuilder().setQueueName(queue).build();
    return items * 1e9 / receiver.nanosUntil(items, () -> client.resume(resume));
  }

  private void produce(String queue, QueueProduceItem item, int count) {
    client.produce(
        QueueProduceRequest.newBuilder()
            .setQueueName(queue)
            .addAllItems(Collections.nCopies(count, item))
            .build());
  }

  private void latency() throws InterruptedException {
    QueueLeaseRequest lease =
        QueueLeaseRequest.newBuilder()
            .setQueueName(LEASED)
            .setClientId("bench")
            .setBatchSize(1)
            .setRequestTimeout("1m")
            .build();
    double[] requests = new double[options.samples()];
    double[] leases = new double[requests.length];
    for (int i = 0; i < requests.length; i++) {
      Thread.sleep(PAUSE);
      requests[i] = receiver.nanosUntil(1, () -> produce(PUSHED, ITEM, 1)) / 1e6;
      CompletableFuture<Long> leased =
          CompletableFuture.supplyAsync(() -> client.lease(lease), Thread::startVirtualThread)
              .thenApply(_ -> System.nanoTime());
      Thread.sleep(PAUSE);
      long start = System.nanoTime();
      produce(LEASED, ITEM, 1);
      leases[i] = (leased.join() - start) / 1e6;
    }
    compare("produce to request", requests, "produce to lease", leases, "%,.2f", "ms");
  }

  private void idle(URI node) throws IOException, InterruptedException {
    Thread.sleep(SETTLE); // Commits for earlier deliveries must not count as idle commits.
    long before = commits(node);
    Thread.sleep(IDLE);
    facts.add(
        "commits of three idle queues with push in %d s: %d"
            .formatted(IDLE.toSeconds(), commits(node) - before));
  }

  private static long commits(URI node) throws IOException, InterruptedException {
    try (HttpClient http = HttpClient.newHttpClient()) {
      return http.send(
              HttpRequest.newBuilder(node.resolve("/metrics")).build(),
              HttpResponse.BodyHandlers.ofLines())
          .body()
          .filter(line -> line.startsWith("queue_commit_seconds_count"))
          .mapToLong(line -> Math.round(Double.parseDouble(line.substring(line.lastIndexOf(' ')))))
          .reduce(Long::sum)
          .orElseThrow(() -> new LoadException("the node does not report its commits"));
    }
  }
}
