package io.querator.chaos.report;

import io.querator.chaos.history.Attempt;
import io.querator.chaos.history.Entry;
import io.querator.chaos.history.Result;
import io.querator.chaos.history.WaitAnswer;
import io.querator.chaos.history.WorkerKill;
import io.querator.chaos.history.WorkflowRest;
import io.querator.chaos.history.WorkflowStart;
import java.util.List;
import java.util.stream.Stream;

/// How much the workflows of a run have done.
///
/// @param started the workflows whose first item was acknowledged
/// @param items the items that workers have handled
/// @param joins how often an item continued after a split
/// @param copies the events that subscriptions have copied
/// @param waits the answers of `queue.wait`
/// @param refused the attempts whose call was refused, mostly because their lease had expired
public record WorkflowCounts(
    long started, long items, long joins, long copies, long waits, long refused, long workerKills) {
  static WorkflowCounts of(List<Entry> history) {
    return new WorkflowCounts(
        all(history, WorkflowStart.class).filter(start -> !start.origin().isEmpty()).count(),
        all(history, Attempt.class).map(attempt -> attempt.item().origin()).distinct().count(),
        all(history, Attempt.class)
            .map(attempt -> attempt.item().join())
            .filter(join -> join.step() > 0)
            .map(Attempt.Join::memo)
            .distinct()
            .count(),
        all(history, WorkflowRest.class)
            .flatMap(rest -> rest.subscriptions().stream())
            .mapToLong(WorkflowRest.Subscription::copied)
            .sum(),
        all(history, WaitAnswer.class).count(),
        all(history, Attempt.class).filter(attempt -> attempt.result() == Result.FAILED).count(),
        all(history, WorkerKill.class).filter(kill -> !kill.ranSagas()).count());
  }

  static <T> Stream<T> all(List<Entry> history, Class<T> kind) {
    return history.stream().filter(kind::isInstance).map(kind::cast);
  }

  /// A further line for the report, or nothing if the run had no workflows.
  String line() {
    return started == 0
        ? ""
        : "\n  workflows: %s started; %s items, %s joins, %s copies, %s waits, %s attempts refused, %s workers killed"
            .formatted(started, items, joins, copies, waits, refused, workerKills);
  }
}
