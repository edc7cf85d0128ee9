package io.querator.benchmarks.features;

import io.querator.benchmarks.Storage;
import io.querator.benchmarks.harness.NodeFlags;
import io.querator.benchmarks.harness.Range;
import io.querator.benchmarks.harness.RangeChecks;
import io.querator.cli.text.NumberArgument;
import io.querator.cli.text.UsageException;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The options of `querator bench features`.
@Command(
    modelTransformer = RangeChecks.class,
    customSynopsis = "querator bench features [-o table|json|ndjson] [options]",
    description = {
      "Times every feature through HTTP, on one temporary node for each database. It prints the "
          + "rate, the CPU time and the changed rows per item, and fails unless every item arrives "
          + "exactly once. It needs Linux."
    })
public final class FeaturesFlags {
  @Option(
      names = "--features",
      paramLabel = "NAME,…",
      description =
          "any of plain, keep, groups, tenants, delays, retries, dead-letters, redrives, copies,"
              + " topics, joins, steps, outbox, push and sqs; topics are compared with copies, and"
              + " the others with plain; default: all")
  private @Nullable String features;

  @Option(
      names = "--payload",
      paramLabel = "BYTES,…",
      description = "the sizes of the payloads, 10 to 40000; default 100,10000")
  private String payloads = "100,10000";

  @Option(
      names = "--storage",
      paramLabel = "WHICH,…",
      description = "any of postgres, mysql, mariadb and mongodb; default postgres")
  private String storages = "postgres";

  @Option(
      names = "--against",
      paramLabel = "BUILD",
      description =
          "the last release's version, or a packaged node such as other/node/target/querator.jar;"
              + " it gets a database of its own, and the same load at the same time")
  @Nullable String against;

  @Option(names = "--seconds", description = "how long the producers of a feature run in a round")
  @Range(min = 1, max = 600)
  int seconds = 2;

  @Option(names = "--rounds", description = "how often the features take turns")
  @Range(min = 1, max = 100)
  int rounds = 1;

  @Option(
      names = "--warm-up",
      paramLabel = "SECONDS",
      description = "how long the features take turns on a new node before the first round")
  @Range(min = 0, max = 3_600)
  int warmUp = 45;

  @Mixin final NodeFlags node = new NodeFlags();

  /// The selected features, and those that they are compared with.
  Set<Feature> features() {
    if (features == null) {
      return EnumSet.allOf(Feature.class);
    }
    Set<Feature> selected = EnumSet.noneOf(Feature.class);
    for (String name : features.split(",", -1)) {
      Feature feature = feature(name);
      selected.addAll(List.of(feature, feature.baseline()));
    }
    return selected;
  }

  private static Feature feature(String name) {
    List<Feature> all = List.of(Feature.values());
    return all.stream()
        .filter(feature -> feature.toString().equals(name))
        .findFirst()
        .orElseThrow(
            () -> new UsageException("--features must be among %s, not '%s'".formatted(all, name)));
  }

  List<Integer> payloads() {
    return NumberArgument.list(
            "--payload", payloads, Ledger.NUMBER_DIGITS + 1, Ledger.PAYLOAD_BYTES_MAX)
        .stream()
        .distinct()
        .toList();
  }

  List<Storage> storages() {
    return Stream.of(storages.split(",", -1)).map(Storage::of).distinct().toList();
  }
}
