package io.querator.benchmarks;

import io.querator.benchmarks.sides.FlowWork;
import io.querator.cli.shell.Arguments;
import io.querator.cli.text.UsageException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a comparison is asked for.
///
/// @param batches items in each call, one after the other
/// @param rounds how often each side is measured with each batch, 1 to 100
/// @param firstWarmUp how long each side is loaded before the first round
/// @param warmUp how long a side is loaded before each measurement
/// @param storage which database
/// @param kinds what is compared with Querator
/// @param json where all rounds go, too
/// @param directory where a temporary directory is made
/// @param jar the packaged node
/// @param install whether programs that are missing are to be installed
/// @param flow what is compared instead of plain queues, or null
/// @param jobs whether the load is that of an application, with a worker in its own process
record Options(
    List<Integer> batches,
    int rounds,
    int payloadBytes,
    int connections,
    Duration firstWarmUp,
    Duration warmUp,
    Duration measured,
    Storage storage,
    List<Kind> kinds,
    @Nullable Path json,
    Path directory,
    Path jar,
    boolean install,
    @Nullable FlowWork flow,
    boolean jobs) {
  Options {
    batches = List.copyOf(batches);
    kinds = List.copyOf(kinds);
  }

  /// @throws UsageException if the arguments do not match [CompareFlags]
  static Options parse(List<String> arguments) {
    return Arguments.parse(new CompareFlags(), arguments).options();
  }

  /// Beside the jar of this program.
  static Path builtJar() {
    Path own = Path.of(System.getProperty("java.class.path", ""));
    return own.toAbsolutePath().resolve("../../../node/target/querator.jar").normalize();
  }
}
