package io.querator.benchmarks.chains;

import io.querator.cli.text.NumberArgument;
import io.querator.cli.text.UsageException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The options of `querator bench chains`.
@Command(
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
              + " and topics) or nested (a join of many splits)")
  private @Nullable String only;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description = "rounds of each throughput test, 1 to 100; default 3")
  private String rounds = "3";

  @Option(
      names = "--items",
      paramLabel = "N",
      description = "plain items in a round, 1000 to 1000000; default 30000")
  private String items = "30000";

  @Option(
      names = "--samples",
      paramLabel = "N",
      description = "samples of each latency, 1 to 10000; default 100")
  private String samples = "100";

  @Option(
      names = "--kept",
      paramLabel = "N",
      description = "kept items in the large queue, 1 to 1000000000; default 10000000")
  private String kept = "10000000";

  @Option(
      names = "--parts",
      paramLabel = "N",
      description = "parts of one split, 1 to 10000; default 10000")
  private String parts = "10000";

  @Option(
      names = "--splits",
      paramLabel = "N",
      description = "splits in the nested join, 1 to 10000; default 100")
  private String splits = "100";

  @Option(
      names = "--warm-up",
      paramLabel = "SECONDS",
      description = "how long to load the node before measuring, 0 to 3600; default 30")
  private String warmUp = "30";

  @Option(
      names = "--peer-rounds",
      paramLabel = "N",
      description = "rounds of the comparison with BullMQ and Celery, 0 to 100; default 1")
  private String peerRounds = "1";

  @Option(
      names = "--directory",
      paramLabel = "DIR",
      description = "where to create a temporary directory; default: the system's")
  private Path directory = Path.of(System.getProperty("java.io.tmpdir"));

  enum Section {
    KEPT,
    WORKFLOWS,
    NESTED
  }

  /// The checked values.
  record Options(
      Set<Section> sections,
      int rounds,
      int items,
      int samples,
      int kept,
      int parts,
      int splits,
      Duration warmUp,
      int peerRounds,
      Path directory) {}

  Options options() {
    return new Options(
        only == null ? EnumSet.allOf(Section.class) : Set.of(section(only)),
        NumberArgument.parse("--rounds", rounds, 1, 100),
        NumberArgument.parse("--items", items, 1_000, 1_000_000),
        NumberArgument.parse("--samples", samples, 1, 10_000),
        NumberArgument.parse("--kept", kept, 1, 1_000_000_000),
        NumberArgument.parse("--parts", parts, 1, 10_000),
        NumberArgument.parse("--splits", splits, 1, 10_000),
        Duration.ofSeconds(NumberArgument.parse("--warm-up", warmUp, 0, 3_600)),
        NumberArgument.parse("--peer-rounds", peerRounds, 0, 100),
        directory);
  }

  private static Section section(String name) {
    return switch (name) {
      case "kept" -> Section.KEPT;
      case "workflows" -> Section.WORKFLOWS;
      case "nested" -> Section.NESTED;
      default -> throw new UsageException("--only must be kept, workflows or nested");
    };
  }
}
