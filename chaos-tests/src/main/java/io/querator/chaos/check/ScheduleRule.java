package io.querator.chaos.check;

import io.querator.chaos.history.Entry;
import java.time.Instant;
import java.util.List;

/// [Rule#A_DUE_TIME_RUNS_AT_MOST_ONCE].
final class ScheduleRule {
  /// The partition that stores the schedules.
  private static final int HOME = 0;

  private ScheduleRule() {}

  static List<Violation> check(List<Entry> history, Evidence evidence) {
    List<Instant> promotions = promotions(history);
    return Evidence.by(evidence.scheduled(), item -> item.schedule() + " at " + item.dueTime())
        .entrySet()
        .stream()
        .filter(run -> run.getValue().size() > 1 + repeatsAllowed(run.getValue(), promotions))
        .map(run ->
            new Violation(
                Rule.A_DUE_TIME_RUNS_AT_MOST_ONCE,
                run.getKey() + ": " + run.getValue().size() + " items",
                List.<Entry>copyOf(run.getValue())))
        .toList();
  }

  /// Returns the times at which lagging standbys were promoted.
  private static List<Instant> promotions(List<Entry> history) {
    return Evidence.all(history, Entry.Setup.class).stream()
        .flatMap(setup ->
            Evidence.all(history, Entry.Lag.class).stream()
                .map(lag -> Instant.ofEpochMilli(setup.startedAt()).plusNanos(lag.span().end())))
        .toList();
  }

  /// An item that was on its way to another partition at a promotion still arrives, although the
  /// database has forgotten that it was sent. It is then sent again.
  private static long repeatsAllowed(List<Entry.Scheduled> run, List<Instant> promotions) {
    if (run.stream().anyMatch(item -> item.partition() == HOME)) {
      return 0;
    }
    return promotions.stream().filter(Instant.parse(run.getFirst().dueTime())::isBefore).count();
  }
}
