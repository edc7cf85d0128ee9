package io.querator.benchmarks.chains;

import io.querator.benchmarks.harness.Range;
import io.querator.benchmarks.harness.RangeChecks;
import io.querator.cli.text.UsageException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The options of `querator bench chains`.
@Command(
    modelTransformer = RangeChecks.class,
    customSynopsis = "querator bench chains [-o table|json|ndjson] [options]",
    description = {
      "Measures results, follow-ups, joins and topics on a temporary node with PostgreSQL, each"
          + " compared with plain calls. It also measures the node's heap with ten million kept"
          + " items, which need 5 GB of disk space, and during a join of a million parts. The"
          + " comparison with a BullMQ flow and a Celery chord needs Node.js, npm, Python and"
          + " redis-server."
    })
public final class ChainsFlags {
  @Option(
      names = "--only",
      paramLabel = "SECTION",
      description =
          "run only one section: kept (many kept items), workflows (results, joins, follow-ups"
              + " and topics), large (results of 10 kB items) or nested (a join of many splits)")
  private @Nullable String only;

  @Option(names = "--rounds", description = "rounds of each throughput test")
  @Range(min = 1, max = 100)
  int rounds = 3;

  @Option(names = "--items", description = "plain items in a round")
  @Range(min = 1_000, max = 1_000_000)
  int items = 30_000;

  @Option(names = "--samples", description = "samples of each latency")
  @Range(min = 1, max = 10_000)
  int samples = 100;

  @Option(names = "--kept", description = "kept items in the large queue")
  @Range(min = 1, max = 1_000_000_000)
  int kept = 10_000_000;

  @Option(names = "--parts", description = "parts of one split")
  @Range(min = 1, max = 10_000)
  int parts = 10_000;

  @Option(names = "--splits", description = "splits in the nested join")
  @Range(min = 1, max = 10_000)
  int splits = 100;

  @Option(
      names = "--warm-up",
      paramLabel = "SECONDS",
      description = "how long to load the node before measuring")
  @Range(min = 0, max = 3_600)
  int warmUp = 30;

  @Option(names = "--peer-rounds", description = "rounds of the comparison with BullMQ and Celery")
  @Range(min = 0, max = 100)
  int peerRounds = 1;

  @Option(
      names = "--directory",
      paramLabel = "DIR",
      description = "where to create a temporary directory; default: the system's")
  Path directory = Path.of(System.getProperty("java.io.tmpdir"));

  enum Section {
    KEPT,
    WORKFLOWS,
    LARGE,
    NESTED
  }

  Set<Section> sections() {
    return switch (only) {
      case null -> EnumSet.allOf(Section.class);
      case "kept" -> Set.of(Section.KEPT);
      case "workflows" -> Set.of(Section.WORKFLOWS);
      case "large" -> Set.of(Section.LARGE);
      case "nested" -> Set.of(Section.NESTED);
      default -> throw new UsageException("--only must be kept, workflows, large or nested");
    };
  }
}
