package io.querator.storage.item;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The names under which the parts of a dead job are cancelled.
///
/// Partitions remember a cancellation in order to stop parts that arrive late. A dead job keeps its
/// origin in a redrive, so a cancellation under that origin would also stop its new parts. It
/// therefore names the job's *runs* instead: `ORIGIN#0` stops the parts that were sent before the
/// first redrive, and those sent after it belong to `ORIGIN#1`.
public final class JobRuns {
  /// Bounds the size of a cancellation.
  private static final int RUNS_MAX = 10;

  private JobRuns() {}

  /// Returns the latest runs of a job.
  public static List<String> of(ItemExtra job) {
    int run = job.chain().run();
    return IntStream.rangeClosed(Math.max(0, run + 1 - RUNS_MAX), run)
        .mapToObj(one -> name(job.origin(), one))
        .toList();
  }

  /// Returns the [ItemChain.Part#laterRuns] for the parts that `parent` sends now.
  public static List<String> forPartsOf(ItemExtra parent) {
    return Stream.concat(Stream.of(name(parent.origin(), parent.chain().run())), above(parent))
        .filter(run -> !run.endsWith("#0"))
        .toList();
  }

  /// Returns the origins and the runs whose cancellation stops `item`.
  public static List<String> cancelling(ItemExtra item) {
    return Stream.concat(item.partOf().stream(), above(item)).toList();
  }

  private static Stream<String> above(ItemExtra item) {
    ItemChain.Part part = item.chain().part();
    List<String> later = part == null ? List.of() : part.laterRuns();
    return item.partOf().stream()
        .map(job ->
            later.stream().filter(run -> run.startsWith(job + "#")).findAny().orElse(name(job, 0)));
  }

  private static String name(String origin, int run) {
    return origin + "#" + run;
  }
}
