package io.querator.benchmarks.steady;

import io.querator.benchmarks.harness.NodeFlags;
import io.querator.benchmarks.harness.Range;
import io.querator.benchmarks.harness.RangeChecks;
import io.querator.cli.text.UsageException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The options of `querator bench steady`.
@Command(
    modelTransformer = RangeChecks.class,
    customSynopsis = "querator bench steady [-o table|json|ndjson] [options]",
    description = {
      "Loads a queue with keep on a temporary node with PostgreSQL, while items expire and vacuum"
          + " runs. For part of the time, a long transaction holds a snapshot in the same database."
          + " Prints the throughput, latency, CPU time and table size of each interval. The default"
          + " run takes 30 minutes, and needs 4 GB of disk space."
    })
public final class SteadyFlags {
  private static final int DAY = 86_400;

  @Option(names = "--seconds", paramLabel = "SECONDS", description = "the length of the run")
  @Range(min = 1, max = DAY)
  int seconds = 1_800;

  @Option(names = "--interval", paramLabel = "SECONDS", description = "the time that a row covers")
  @Range(min = 1, max = DAY)
  int interval = 60;

  @Option(names = "--keep", paramLabel = "SECONDS", description = "how long results are kept")
  @Range(min = 1, max = DAY)
  int keep = 120;

  @Option(
      names = "--snapshot-at",
      paramLabel = "SECONDS",
      description = "when the long transaction begins")
  @Range(min = 0, max = DAY)
  int snapshotAt = 480;

  @Option(
      names = "--snapshot-for",
      paramLabel = "SECONDS",
      description = "how long it stays open (0 for no transaction)")
  @Range(min = 0, max = DAY)
  int snapshotFor = 600;

  @Option(
      names = "--vacuum-every",
      paramLabel = "SECONDS",
      description = "PostgreSQL's autovacuum_naptime")
  @Range(min = 1, max = DAY)
  int vacuumEvery = 60;

  @Option(names = "--rate", description = "items offered per second (0 for no limit)")
  @Range(min = 0, max = 1_000_000)
  int rate = 3_000;

  @Option(names = "--batch", description = "items in a produce request")
  @Range(min = 1, max = 1_000)
  int batch = 10;

  @Mixin final NodeFlags node = new NodeFlags();

  /// @throws UsageException if the options contradict each other
  void check() {
    if (snapshotFor > 0 && snapshotAt + snapshotFor > seconds) {
      throw new UsageException(
          "--snapshot-at plus --snapshot-for must be at most --seconds (%d), not %d"
              .formatted(seconds, snapshotAt + snapshotFor));
    }
  }

  boolean holdsSnapshotAt(int second) {
    return snapshotAt <= second && second < snapshotAt + snapshotFor;
  }
}
