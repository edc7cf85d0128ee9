package io.querator.benchmarks.outbox;

import io.querator.benchmarks.NodeFlags;
import io.querator.benchmarks.Storage;
import io.querator.cli.text.NumberArgument;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The options of `querator bench outbox`.
@Command(
    customSynopsis = "querator bench outbox [-o table|json|ndjson] [options]",
    description = {
      "Measures the outbox of a temporary node: its throughput and latency compared with produce "
          + "calls, its cost to the application's transaction, and its throughput behind deleted and "
          + "held rows. On PostgreSQL, it also counts the statements of an idle outbox, and compares "
          + "it with pg-boss, which needs Node.js and npm."
    })
public final class OutboxFlags {
  @Option(
      names = "--storage",
      paramLabel = "WHICH",
      description = "postgres (the default), mysql, mariadb or mongodb")
  private String storage = "postgres";

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description = "rounds of each throughput test, 1 to 100; default 3")
  private String rounds = "3";

  @Option(
      names = "--rows",
      paramLabel = "N",
      description = "rows in a round, 1000 to 1000000; default 40000")
  private String rows = "40000";

  @Option(
      names = "--samples",
      paramLabel = "N",
      description = "samples of each latency, 1 to 10000; default 60")
  private String samples = "60";

  @Option(
      names = "--obstacles",
      paramLabel = "N",
      description = "deleted and held rows in the way, 0 to 10000000; default 1000000")
  private String obstacles = "1000000";

  @Option(
      names = "--warm-up",
      paramLabel = "SECONDS",
      description = "how long to load the node before measuring, 0 to 3600; default 12")
  private String warmUp = "12";

  @Option(names = "--without-pg-boss", description = "skip the comparison with pg-boss")
  private boolean withoutPgBoss;

  @Mixin private final NodeFlags node = new NodeFlags();

  /// The checked values.
  ///
  /// @param pgBossScript null to skip that comparison
  record Options(
      Storage storage,
      int rounds,
      int rows,
      int samples,
      int obstacles,
      Duration warmUp,
      @Nullable Path pgBossScript,
      Path directory,
      Path jar) {}

  /// @param builtJar the node of this checkout
  Options options(Path builtJar) {
    return new Options(
        Storage.of(storage),
        NumberArgument.parse("--rounds", rounds, 1, 100),
        NumberArgument.parse("--rows", rows, 1_000, 1_000_000),
        NumberArgument.parse("--samples", samples, 1, 10_000),
        NumberArgument.parse("--obstacles", obstacles, 0, 10_000_000),
        Duration.ofSeconds(NumberArgument.parse("--warm-up", warmUp, 0, 3_600)),
        withoutPgBoss ? null : builtJar.resolve("../../../sdk/typescript/bench/run").normalize(),
        node.directory(),
        node.jar(builtJar));
  }
}
