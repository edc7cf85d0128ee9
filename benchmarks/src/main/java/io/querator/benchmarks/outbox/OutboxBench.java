package io.querator.benchmarks.outbox;

import static io.querator.benchmarks.sides.Samples.median;
import static io.querator.benchmarks.sides.Samples.spread;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.querator.benchmarks.sides.LoadException;
import io.querator.benchmarks.sides.PostgresServer;
import io.querator.benchmarks.sides.QueratorSide;
import io.querator.benchmarks.sides.Server;
import io.querator.benchmarks.sides.SqlServer;
import io.querator.benchmarks.sides.UnavailableException;
import io.querator.cli.process.ChildNode;
import io.querator.cli.process.CleanUp;
import io.querator.client.QueratorClient;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;

/// Measures the outbox of one node. Each figure is compared with a baseline from the same run.
public final class OutboxBench {
  private static final Duration STOP = Duration.ofSeconds(40);
  private static final Duration REST = Duration.ofSeconds(5);
  private static final Duration POLL_PAUSE = Duration.ofMillis(100);

  /// A node needs two checks, five seconds apart, before its reads skip the rows that are in the
  /// way.
  private static final Duration SETTLE = Duration.ofSeconds(11);

  private static final int TRANSACTIONS_PER_SAMPLE = 20;

  private final OutboxFlags.Options options;
  private final Consumer<String> progress;
  private final Probe probe;
  private final List<String> facts = new ArrayList<>();

  private OutboxBench(OutboxFlags.Options options, Probe probe, Consumer<String> progress) {
    this.options = options;
    this.probe = probe;
    this.progress = progress;
  }

  /// @param builtJar the node of this checkout
  /// @return lines of `name: value`
  public static List<String> run(OutboxFlags flags, Path builtJar, Consumer<String> progress)
      throws IOException, SQLException, InterruptedException {
    OutboxFlags.Options options = flags.options(builtJar);
    Path directory =
        Files.createTempDirectory(Files.createDirectories(options.directory()), "querator-outbox-");
    progress.accept("starting a database and a node in " + directory);
    try (CleanUp cleanUp = new CleanUp(directory);
        Server server = options.storage().start(directory.resolve("postgres"), progress);
        OutboxWriter writer =
            server instanceof SqlServer sql
                ? new SqlOutboxWriter(sql)
                : new MongoOutboxWriter(server.url())) {
      Map<String, String> settings = new HashMap<>();
      writer.settings().forEach((name, value) -> settings.put("outboxes.0." + name, value));
      ChildNode node = QueratorSide.startNode(server, options.jar(), directory, cleanUp, settings);
      try (QueratorClient client = QueratorClient.to(node.uri())) {
        return new OutboxBench(options, new Probe(writer, client), progress)
            .measure(server, writer, node.uri());
      } finally {
        node.stop(STOP);
        cleanUp.forget(node.pid());
      }
    } catch (UnavailableException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private List<String> measure(Server server, OutboxWriter writer, URI node)
      throws IOException, SQLException, InterruptedException {
    facts.add("database: " + server.settings());
    warmUp();
    latency();
    if (server instanceof PostgresServer postgres && writer instanceof SqlOutboxWriter sql) {
      rest(postgres);
      pgBoss(sql.url(), node);
    }
    if (writer instanceof SqlOutboxWriter sql) {
      transaction(sql);
    }
    double rate = throughput();
    if (writer instanceof SqlOutboxWriter sql && options.obstacles() > 0) {
      obstacles(sql, rate);
    }
    return facts;
  }

  private void warmUp() throws SQLException, InterruptedException {
    progress.accept("warming up");
    String queue = probe.newQueue();
    long end = System.nanoTime() + options.warmUp().toNanos();
    do {
      probe.outboxRate(queue, options.rows() / 4);
      probe.produceRate(queue, options.rows() / 4);
    } while (System.nanoTime() < end);
  }

  private void latency() throws SQLException, InterruptedException {
    progress.accept("measuring latency");
    String queue = probe.newQueue();
    double[] outbox = new double[options.samples()];
    double[] produce = new double[options.samples()];
    for (int i = 0; i < options.samples(); i++) {
      outbox[i] = probe.outboxMillis(queue);
      produce[i] = probe.produceMillis(queue);
    }
    facts.add("commit to lease: " + spread(outbox, "%,.1f") + " ms");
    facts.add("produce to lease: " + spread(produce, "%,.1f") + " ms");
  }

  private void rest(PostgresServer server) throws SQLException, InterruptedException {
    progress.accept("watching the idle outbox");
    nextTransactionCount(server); // This count may still include the last test.
    long before = nextTransactionCount(server);
    long start = System.nanoTime();
    Thread.sleep(REST);
    double rate = (nextTransactionCount(server) - before) * 1e9 / (System.nanoTime() - start);
    facts.add(format("idle outbox: %,.1f transactions/s", rate));
  }

  /// Waits until PostgreSQL updates the count, so that it is exact when this returns.
  private static long nextTransactionCount(PostgresServer server)
      throws SQLException, InterruptedException {
    long deadline = System.nanoTime() + STOP.toNanos();
    long old = SqlOutboxWriter.transactions(server);
    while (System.nanoTime() < deadline) {
      Thread.sleep(POLL_PAUSE);
      long count = SqlOutboxWriter.transactions(server);
      if (count != old) {
        return count;
      }
    }
    throw new LoadException("the node does not read the outbox");
  }

  private void pgBoss(String database, URI node) throws IOException, InterruptedException {
    Path script = options.pgBossScript();
    if (script == null) {
      return;
    }
    progress.accept("comparing with pg-boss");
    ProcessBuilder builder =
        new ProcessBuilder(
            script.toString(),
            "outbox",
            "--rounds=" + options.rounds(),
            "--samples=" + options.samples(),
            "--jobs=" + options.rows() / 4);
    builder.environment().putAll(Map.of("DATABASE_URL", database, "QUERATOR_URL", node.toString()));
    Process process = builder.redirectError(ProcessBuilder.Redirect.INHERIT).start();
    new String(process.getInputStream().readAllBytes(), UTF_8).lines().forEach(facts::add);
    if (process.waitFor() != 0) {
      throw new IOException("the comparison with pg-boss failed; --without-pg-boss skips it");
    }
  }

  /// The two kinds of transaction alternate, so the node's work slows both down alike.
  private void transaction(SqlOutboxWriter writer) throws SQLException {
    progress.accept("measuring the application's transaction");
    String queue = probe.newQueue();
    double[] outbox = new double[options.samples() * TRANSACTIONS_PER_SAMPLE];
    double[] own = new double[outbox.length];
    for (int i = 0; i < outbox.length; i++) {
      outbox[i] = writer.orderNanos("querator_outbox", queue) / 1e6;
      own[i] = writer.orderNanos("own_jobs", queue) / 1e6;
    }
    facts.add(
        format(
            "transaction with an outbox row: %,.3f ms, %.2f times as fast as with a row in a plain table",
            median(outbox), median(own) / median(outbox)));
  }

  private double throughput() throws SQLException, InterruptedException {
    progress.accept("measuring throughput");
    String queue = probe.newQueue();
    double[] outbox = new double[options.rounds()];
    double[] produce = new double[options.rounds()];
    for (int i = 0; i < options.rounds(); i++) {
      outbox[i] = probe.outboxRate(queue, options.rows());
      produce[i] = probe.produceRate(queue, options.rows());
    }
    facts.add("produce calls of 1,000 items: " + spread(produce, "%,.0f") + " items/s");
    addRate("outbox", outbox, median(produce), "produce calls");
    return median(outbox);
  }

  private void obstacles(SqlOutboxWriter writer, double rate)
      throws SQLException, InterruptedException {
    progress.accept("measuring throughput behind deleted rows");
    try (Connection _ = writer.keepDeleted(options.obstacles())) {
      behind("deleted", rate);
    }
    writer.vacuum();
    progress.accept("measuring throughput behind held rows");
    writer.insert("missing", options.obstacles());
    writer.commit();
    behind("held", rate);
  }

  private void behind(String obstacles, double rate) throws SQLException, InterruptedException {
    String queue = probe.newQueue();
    long end = System.nanoTime() + SETTLE.toNanos();
    do {
      probe.outboxRate(queue, 100);
    } while (System.nanoTime() < end);
    double[] rates = new double[options.rounds()];
    for (int i = 0; i < rates.length; i++) {
      rates[i] = probe.outboxRate(queue, options.rows());
    }
    String name = format("outbox behind %,d %s rows", options.obstacles(), obstacles);
    addRate(name, rates, rate, "the rate without them");
  }

  private void addRate(String name, double[] rates, double baseline, String baselineName) {
    facts.add(
        format(
            "%s: %s rows/s, %.2f of %s",
            name, spread(rates, "%,.0f"), median(rates) / baseline, baselineName));
  }

  private static String format(String pattern, Object... values) {
    return String.format(Locale.ROOT, pattern, values);
  }
}
