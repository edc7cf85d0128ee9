package io.querator.benchmarks.simulation;

import io.querator.cli.text.NumberArgument;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The options of `querator bench simulate`.
@Command(
    customSynopsis = "querator bench simulate [-o table|json|ndjson] [options]",
    description = {
      "Simulates a large cluster in one thread, without sockets or databases. It reports the"
          + " traffic between nodes, the size of the ownership table, and the time to rebalance."
          + " benchmarks/README.md says which parts are real code and which are modelled."
    })
public final class SimulationFlags {
  /// The highest value of the setting `queue.partitions-max`.
  private static final int PARTITIONS_MAX = 100_000;

  @Option(names = "--nodes", paramLabel = "N", description = "nodes, 3 to 100; default 50")
  private String nodes = "50";

  @Option(names = "--queues", paramLabel = "N", description = "queues, 1 to 100000; default 10000")
  private String queues = "10000";

  @Option(
      names = "--partitions",
      paramLabel = "N",
      description = "partitions per queue, at most 1000, and 100000 in all queues; default 10")
  private String partitions = "10";

  @Option(
      names = "--workers",
      paramLabel = "N",
      description = "waiting workers per queue, 1 to 100; default 2")
  private String workers = "2";

  @Option(
      names = "--rate",
      paramLabel = "N",
      description = "items per second under load, 10 to 1000000; default 100000")
  private String rate = "100000";

  @Option(names = "--seed", paramLabel = "N", description = "the random seed; default 1")
  private String seed = "1";

  /// @throws io.querator.cli.text.UsageException if a value is out of range
  Shape shape() {
    int queueCount = NumberArgument.parse("--queues", queues, 1, PARTITIONS_MAX);
    int perQueueMax = Math.min(1_000, PARTITIONS_MAX / queueCount);
    return new Shape(
        NumberArgument.parse("--nodes", nodes, 3, 100),
        queueCount,
        NumberArgument.parse("--partitions", partitions, 1, perQueueMax),
        NumberArgument.parse("--workers", workers, 1, 100),
        NumberArgument.parse("--rate", rate, 10, 1_000_000),
        NumberArgument.parse("--seed", seed, 0, Integer.MAX_VALUE));
  }
}
