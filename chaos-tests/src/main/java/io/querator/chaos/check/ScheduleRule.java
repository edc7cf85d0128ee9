package io.querator.chaos.check;

import io.querator.chaos.history.Entry;
import io.querator.chaos.history.Span;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/// [Rule#A_DUE_TIME_RUNS_AT_MOST_ONCE].
final class ScheduleRule {
  /// The partition that stores the schedules.
  private static final int HOME = 0;

  /// How long after its due time an item may still be on its way, because of an earlier fault.
  private static final Duration SENDING_MAX = Duration.ofSeconds(30);

  private ScheduleRule() {}

  static List<Violation> check(List<Entry> history, Evidence evidence) {
    return Evidence.by(evidence.scheduled(), item -> item.schedule() + " at " + item.dueTime())
        .entrySet()
        .stream()
        .filter(run -> run.getValue().size() > 1)
        .filter(run -> run.getValue().size() > 1 + repeatsAllowed(run.getValue(), history))
        .map(run ->
            new Violation(
                Rule.A_DUE_TIME_RUNS_AT_MOST_ONCE,
                run.getKey() + ": " + run.getValue().size() + " items",
                List.<Entry>copyOf(run.getValue())))
        .toList();
  }

  /// An item that was on its way to another partition at a promotion still arrives, although the
  /// database has forgotten that it was sent. It is then sent again.
  private static long repeatsAllowed(List<Entry.Scheduled> run, List<Entry> history) {
    if (run.stream().anyMatch(item -> item.partition() == HOME)) {
      return 0;
    }
    Instant due = Instant.parse(run.getFirst().dueTime());
    return Evidence.all(history, Entry.Setup.class).stream()
        .map(setup -> Duration.between(Instant.ofEpochMilli(setup.startedAt()), due))
        .map(since -> new Span(since.toNanos(), since.plus(SENDING_MAX).toNanos()))
        .flatMap(sending ->
            Evidence.all(history, Entry.Lag.class).stream()
                .filter(lag -> lag.span().overlaps(sending)))
        .count();
  }
}
