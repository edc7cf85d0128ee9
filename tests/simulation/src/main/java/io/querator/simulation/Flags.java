package io.querator.simulation;

import io.querator.chaos.UsageException;
import io.querator.simulation.scenario.SeedFlags;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The options of `querator simulate`.
@Command(
    customSynopsis = "./querator simulate [options]",
    description =
        "Runs a cluster with faults on one thread, in simulated time. The same seed gives the same "
            + "run, as long as the build and the JDK stay the same.",
    footer = {
      "",
      "The exit status is 1 if a seed fails, and 3 if the simulation cannot be prepared."
    })
final class Flags {
  @Option(
      names = "--seed",
      paramLabel = "N",
      description = "the seed, or the first seed of a search; default: random")
  @Nullable Long seed;

  @Option(
      names = "--minutes",
      paramLabel = "M",
      description = "search: start one seed after the other for this many real minutes")
  @Nullable Integer minutes;

  @Option(names = "--seeds", paramLabel = "N", description = "search: run this many seeds")
  @Nullable Integer seeds;

  @Option(
      names = "--parallel",
      paramLabel = "N",
      description = "how many seeds a search runs at a time; default: one for each processor")
  int parallel = Runtime.getRuntime().availableProcessors();

  @Option(names = "--keep-going", description = "continue a search after a seed has failed")
  boolean keepsGoing;

  @Option(
      names = "--patch",
      paramLabel = "FILE",
      description = "simulate the product with this patch, without changing the sources")
  @Nullable Path patch;

  @Mixin SeedFlags run = new SeedFlags();

  boolean isSearch() {
    return minutes != null || seeds != null;
  }

  /// @throws UsageException if an option is out of range
  void check() {
    if (parallel < 1 || (minutes != null && minutes < 1) || (seeds != null && seeds < 1)) {
      throw new UsageException("--minutes, --seeds and --parallel must be at least 1");
    }
    run.check();
  }

  String replayCommand(long failed) {
    List<String> words = new ArrayList<>(List.of("./querator simulate --seed " + failed));
    words.addAll(run.arguments());
    if (patch != null) {
      words.add("--patch '" + patch.toString().replace("'", "'\\''") + "'");
    }
    return String.join(" ", words);
  }
}
