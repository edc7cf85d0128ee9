package io.querator.chaos.check;

import io.querator.chaos.history.Entry;
import io.querator.chaos.history.SeedUptime;
import io.querator.chaos.history.Span;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/// [Rule#THE_RAFT_LOG_IS_COMPACTED]. A seed node normally compacts every 10 to 20 s. The rule adds
/// up all seed nodes, so that it can be lenient with each of them and still judge a short run.
final class CompactionRule {
  /// Atomix takes a first snapshot 10 s after its start, and compacts 10 s after that.
  private static final Duration FIRST = Duration.ofSeconds(20);

  private static final Duration INTERVAL = Duration.ofSeconds(30);

  /// The faults during which the log may not grow.
  private static final Set<String> STOP_THE_LOG =
      Set.of("lose-majority", "lose-folders", "fill-raft-disk");

  private CompactionRule() {}

  static List<Violation> check(List<Entry> history) {
    List<SeedUptime> uptimes = Evidence.all(history, SeedUptime.class);
    List<Span> stops =
        Evidence.all(history, Entry.Fault.class).stream()
            .filter(fault -> STOP_THE_LOG.contains(fault.kind()))
            .map(Entry.Fault::span)
            .toList();
    long nanos = uptimes.stream().mapToLong(one -> workingNanos(one.span(), stops)).sum();
    long expected = nanos / INTERVAL.toNanos();
    int found = uptimes.stream().mapToInt(SeedUptime::compactions).sum();
    String text = "expected at least %d compactions, but saw %d".formatted(expected, found);
    return found >= expected
        ? List.of()
        : List.of(new Violation(Rule.THE_RAFT_LOG_IS_COMPACTED, text, List.copyOf(uptimes)));
  }

  private static long workingNanos(Span uptime, List<Span> stops) {
    long stopped = stops.stream().mapToLong(uptime::nanosWithin).sum();
    return Math.max(0, uptime.nanos() - FIRST.toNanos() - stopped);
  }
}
