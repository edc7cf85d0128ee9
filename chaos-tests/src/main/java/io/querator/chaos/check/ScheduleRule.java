package io.querator.chaos.check;

import io.querator.chaos.history.Entry;
import java.util.List;

/// [Rule#A_DUE_TIME_RUNS_AT_MOST_ONCE].
final class ScheduleRule {
  private ScheduleRule() {}

  static List<Violation> check(Evidence evidence) {
    return Evidence.by(evidence.scheduled(), item -> item.schedule() + " at " + item.dueTime())
        .entrySet()
        .stream()
        .filter(run -> run.getValue().size() > 1)
        .map(run ->
            new Violation(
                Rule.A_DUE_TIME_RUNS_AT_MOST_ONCE,
                run.getKey() + ": " + run.getValue().size() + " items",
                List.<Entry>copyOf(run.getValue())))
        .toList();
  }
}
