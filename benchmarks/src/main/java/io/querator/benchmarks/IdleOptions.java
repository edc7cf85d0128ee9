package io.querator.benchmarks;

import io.querator.cli.Arguments;
import io.querator.cli.text.NumberArgument;
import io.querator.cli.text.UsageException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// What a node is to keep while it is measured at rest.
///
/// @param queues how many there are
/// @param partitions of each queue
/// @param depth items that wait in the first queue
/// @param settled how long it is left alone before
/// @param measured how long the node is watched
/// @param directory where a temporary directory is made
/// @param jar the packaged node
record IdleOptions(
    int queues,
    int partitions,
    int depth,
    Duration settled,
    Duration measured,
    Path directory,
    Path jar) {
  /// @throws UsageException if the arguments do not match [Flags]
  static IdleOptions parse(List<String> arguments) {
    Flags flags = Arguments.parse(new Flags(), arguments);
    return new IdleOptions(
        NumberArgument.parse("--queues", flags.queues, 1, 100_000),
        NumberArgument.parse("--partitions", flags.partitions, 1, 100),
        NumberArgument.parse("--depth", flags.depth, 1, 100_000_000),
        Duration.ofSeconds(NumberArgument.parse("--settle", flags.settle, 0, 3_600)),
        Duration.ofSeconds(NumberArgument.parse("--seconds", flags.seconds, 1, 3_600)),
        flags.node.directory(),
        flags.node.jar(Options.builtJar()));
  }

  /// The options of `querator bench idle`.
  @Command(
      customSynopsis = "querator bench idle [-o table|json|ndjson] [options]",
      description = {
        "Creates many queues and starts a node that serves them all. It reports the start-up "
            + "time, the time until an item of the first queue is leased, and the cost of the idle node"
            + " and database."
      })
  static final class Flags {
    @Option(
        names = "--queues",
        paramLabel = "N",
        description = "the number of queues, 1 to 100000; default 1000")
    private String queues = "1000";

    @Option(
        names = "--partitions",
        paramLabel = "N",
        description = "partitions per queue, 1 to 100; default 10")
    private String partitions = "10";

    @Option(
        names = "--depth",
        paramLabel = "N",
        description = "items of 100 bytes in the first queue, 1 to 100000000; default 1")
    private String depth = "1";

    @Option(
        names = "--settle",
        paramLabel = "SECONDS",
        description = "how long to wait before measuring, 0 to 3600; default 30")
    private String settle = "30";

    @Option(
        names = "--seconds",
        paramLabel = "SECONDS",
        description = "how long to measure, 1 to 3600; default 60")
    private String seconds = "60";

    @Mixin private final NodeFlags node = new NodeFlags();
  }
}
