package io.querator.benchmarks.guard;

import io.querator.cli.bench.Encoding;
import io.querator.cli.bench.LoadFlags;
import io.querator.cli.bench.Options;
import io.querator.cli.bench.Options.Timing;
import io.querator.cli.text.NumberArgument;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The arguments of `querator bench guard`.
@Command(
    customSynopsis = "querator bench guard [COMMIT] [-o table|json|ndjson] [options]",
    description = {
      "Builds another commit of this checkout in a temporary directory and loads one node of "
          + "each build alternately. It reports which costs per item grew: CPU time of the node and "
          + "of the database, thread switches in the node, statements (for PostgreSQL, writing "
          + "transactions) and bytes of database log. The numbers in brackets are the 99 %% "
          + "confidence interval of the median. The exit status is 1 if a cost grew by more than that"
          + " interval."
    },
    footer = {
      "",
      "--node-jvm and --node-settings apply only to this build's node. To measure just their "
          + "effect, give this checkout's node/target/querator.jar as COMMIT."
    })
public final class GuardFlags {
  @Parameters(
      paramLabel = "COMMIT",
      arity = "0..1",
      description =
          "a commit, the last release's version, or a packaged node such as"
              + " other/node/target/querator.jar; default: the last release")
  private @Nullable String other;

  @Option(
      names = "--runs",
      paramLabel = "N",
      description = "pairs of runs; a verdict needs at least 8; default 10")
  private String runs = "10";

  @Option(
      names = "--warm-up",
      paramLabel = "SECONDS",
      description = "warm-up load on each node, for each batch size; default 20")
  private String warmUp = "20";

  @Option(
      names = "--seconds",
      paramLabel = "SECONDS",
      description = "the length of each run; default 4")
  private String seconds = "4";

  @Option(
      names = "--batch",
      paramLabel = "N,N,…",
      description = "items in each call; default 1,100")
  private String batches = "1,100";

  @Option(
      names = "--together",
      description =
          "load both nodes at the same time, so that noise affects both equally; use this for "
              + "differences of a few percent on a busy machine")
  private boolean together;

  @Mixin private final LoadFlags load = new LoadFlags(Encoding.PROTOBUF);

  @Nullable String other() {
    return other;
  }

  boolean together() {
    return together;
  }

  Options options() {
    return new Options(
        load.target(List.of(), List.of(), null),
        load.shape(),
        NumberArgument.list("--batch", batches, 1, 1000),
        Timing.parse(warmUp, seconds, runs, false),
        null,
        null);
  }
}
