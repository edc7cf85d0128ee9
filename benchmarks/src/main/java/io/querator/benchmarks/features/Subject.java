package io.querator.benchmarks.features;

import io.querator.benchmarks.Storage;
import io.querator.benchmarks.harness.Scrape;
import io.querator.benchmarks.harness.Site;
import io.querator.benchmarks.sides.QueratorSide;
import io.querator.cli.process.ChildNode;
import io.querator.client.QueratorClient;
import io.querator.client.http.HttpSender;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// One build's node on a database of its own, with the clients that load it.
record Subject(
    Site site,
    NodeProcess process,
    OutboxTable outbox,
    Receiver receiver,
    QueratorClient client,
    HttpSender http,
    AtomicInteger queues)
    implements AutoCloseable {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration QUIET_INTERVAL = Duration.ofMillis(100);

  /// One tick of the kernel's accounting.
  private static final Duration QUIET_CPU = Duration.ofMillis(10);

  private static final int QUIET_INTERVALS_MAX = 50;

  /// @param jvm further options of the node's JVM
  record Build(String name, Path jar, List<String> jvm) {}

  static Subject start(Build build, Storage storage, Path parent, Consumer<String> progress)
      throws IOException, SQLException, InterruptedException {
    Site site = Site.open(storage, parent, progress);
    try {
      OutboxTable outbox = OutboxTable.create(site.database());
      ChildNode node =
          QueratorSide.startNode(
              site.database(),
              build.jar(),
              site.directory(),
              site.cleanUp(),
              Map.of("outboxes.0.url", outbox.url(), "push.allow", Receiver.HOST),
              Stream.concat(build.jvm().stream(), Stream.of(NodeProcess.FIXED_COMPILERS)).toList());
      QueratorClient client = QueratorClient.to(node.uri());
      client.onWarning(_ -> {}); // Deleting a topic warns that its subscriptions are deleted too.
      return new Subject(
          site,
          NodeProcess.of(node),
          outbox,
          new Receiver(),
          client,
          new HttpSender(CONNECT_TIMEOUT, null, null),
          new AtomicInteger());
    } catch (IOException | SQLException | InterruptedException | RuntimeException e) {
      try (site) {
        throw e;
      }
    }
  }

  URI uri() {
    return process.node().uri();
  }

  String newQueueName() {
    return "bench-" + queues.incrementAndGet();
  }

  /// Returns the totals since the start, without items and time.
  Usage usage() throws IOException {
    long rows = Scrape.sum(uri(), "queue_commit_rows_sum");
    return new Usage(0, 0, process.cpu().toNanos(), site.database().cpu().toNanos(), rows);
  }

  /// Waits, for up to five seconds, until the database has finished its background work.
  void awaitQuietDatabase() throws InterruptedException {
    Duration before = site.database().cpu();
    for (int i = 0; i < QUIET_INTERVALS_MAX; i++) {
      Thread.sleep(QUIET_INTERVAL); // Only its processor time shows that a database is busy.
      Duration now = site.database().cpu();
      if (now.minus(before).compareTo(QUIET_CPU) <= 0) {
        return;
      }
      before = now;
    }
  }

  /// Kills the node, whose data is not needed any more.
  @Override
  public void close() throws IOException, SQLException {
    try (site;
        outbox;
        receiver;
        client;
        http) {
      process.node().stop(Duration.ZERO);
      site.cleanUp().forget(process.node().pid());
    }
  }
}
