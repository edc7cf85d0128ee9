package io.querator.benchmarks;

import static java.util.Objects.requireNonNullElse;

import io.querator.benchmarks.harness.NodeFlags;
import io.querator.benchmarks.sides.FlowWork;
import io.querator.cli.text.NumberArgument;
import io.querator.cli.text.UsageException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The options of `querator bench compare`.
@Command(
    customSynopsis = "querator bench compare [-o table|json|ndjson] [options]",
    description = {
      "Measures Querator and other queues on this machine, and prints the medians of several "
          + "rounds. Each round runs all sides one after the other, in alternating order. All sides "
          + "are durable and use the same number of connections. A side that is not installed is "
          + "skipped with a message."
    },
    footer = {
      "",
      "If the host of a virtual machine gives much of its CPU time to other machines during a "
          + "round, that round is repeated, up to three times."
    })
final class CompareFlags {
  /// The server that the sides share has 100 connections, of which each side takes two of these.
  private static final int CONNECTIONS_MAX = 40;

  private static final int FLOW_BACKLOG = 1_000_000;

  @Option(
      names = "--storage",
      paramLabel = "WHICH",
      description =
          "postgres (the default), mysql or mariadb (Linux on amd64), or mongodb (needs mongod)")
  private String storage = "postgres";

  @Option(
      names = "--sides",
      paramLabel = "a,b",
      description =
          "any of raw, skip-locked, skip-locked-lease, db-scheduler, jobrunr, rabbitmq and "
              + "beanstalkd; default: all. Databases other than PostgreSQL allow only raw, rabbitmq "
              + "and beanstalkd. Querator is always measured: with JSON, Protobuf and queue.next, and"
              + " through the Java client with single and batched calls. On MongoDB, only the Java "
              + "client is measured")
  private @Nullable String sides;

  @Option(
      names = "--flow",
      paramLabel = "WHICH",
      description =
          "order (per-key ordering) or shares (fairness): compare Querator with a SQL "
              + "implementation, with 1,000 tenants of which one has a million waiting items")
  private @Nullable String flow;

  @Option(
      names = "--jobs",
      description =
          "compare the Java client with db-scheduler, jobrunr and rabbitmq: 16 threads add one "
              + "job at a time, and a worker in its own process runs 50 at a time")
  private boolean jobs;

  @Option(
      names = "--batch",
      paramLabel = "N,N,…",
      description = "items in each call, 1 to 1000; default 1,10,100")
  private @Nullable String batches;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description = "the number of rounds, 1 to 100; default 5")
  private String rounds = "5";

  @Option(
      names = "--payload",
      paramLabel = "BYTES",
      description = "the size of each item, 1 to 100000; default 100")
  private String payload = "100";

  @Option(
      names = "--connections",
      paramLabel = "N",
      description =
          "the number of producer connections, and of consumer connections, 1 to 40; default 8")
  private @Nullable String connections;

  @Option(
      names = "--warm-up",
      paramLabel = "SECONDS",
      description = "the warm-up before each measurement, 0 to 600; default 3")
  private String warmUp = "3";

  @Option(
      names = "--first-warm-up",
      paramLabel = "SECONDS",
      description =
          "the warm-up of each side before the first round, 0 to 1800; default three times "
              + "--warm-up")
  private @Nullable String firstWarmUp;

  @Option(
      names = "--seconds",
      paramLabel = "SECONDS",
      description = "the length of each measurement, 1 to 600; default 6")
  private String seconds = "6";

  @Option(
      names = "--install",
      description = "first install pgbench, RabbitMQ and beanstalkd with apt-get (Debian, as root)")
  private boolean install;

  @Option(
      names = "--json",
      paramLabel = "FILE",
      description = "also write the results of all rounds to this file")
  private @Nullable Path json;

  @Mixin private final NodeFlags node = new NodeFlags();

  /// @throws UsageException if a value is out of range, or options do not fit together
  Options options() {
    Storage database = Storage.of(storage);
    if (flow != null && database != Storage.POSTGRES) {
      throw new UsageException("--flow needs --storage postgres");
    }
    if (jobs) {
      checkJobs();
    }
    Duration eachWarmUp = Duration.ofSeconds(NumberArgument.parse("--warm-up", warmUp, 0, 600));
    return new Options(
        NumberArgument.list(
            "--batch", requireNonNullElse(batches, jobs ? "1" : "1,10,100"), 1, 1_000),
        NumberArgument.parse("--rounds", rounds, 1, 100),
        NumberArgument.parse("--payload", payload, 1, 100_000),
        NumberArgument.parse(
            "--connections", requireNonNullElse(connections, "8"), 1, CONNECTIONS_MAX),
        firstWarmUp == null
            ? eachWarmUp.multipliedBy(3)
            : Duration.ofSeconds(NumberArgument.parse("--first-warm-up", firstWarmUp, 0, 1_800)),
        eachWarmUp,
        Duration.ofSeconds(NumberArgument.parse("--seconds", seconds, 1, 600)),
        database,
        kinds(),
        json,
        node.directory(),
        node.jar(Options.builtJar()),
        install,
        flow == null ? null : flowWork(flow),
        jobs);
  }

  private void checkJobs() {
    if (flow != null || batches != null || connections != null) {
      throw new UsageException(
          "--jobs has a fixed load, and cannot be combined with --flow, --batch or --connections");
    }
    if (!Kind.WITH_WORKER.containsAll(kinds())) {
      throw new UsageException("with --jobs, --sides takes db-scheduler, jobrunr and rabbitmq");
    }
  }

  private List<Kind> kinds() {
    if (sides == null) {
      return jobs ? Kind.WITH_WORKER : List.of(Kind.values());
    }
    return Stream.of(sides.split(",", -1)).map(CompareFlags::kind).toList();
  }

  private static Kind kind(String text) {
    return Kind.of(text)
        .orElseThrow(() -> new UsageException("--sides does not know '" + text + "'"));
  }

  private static FlowWork flowWork(String text) {
    if (!text.equals("order") && !text.equals("shares")) {
      throw new UsageException("--flow must be order or shares, not '" + text + "'");
    }
    return new FlowWork(text.equals("order"), FLOW_BACKLOG);
  }
}
