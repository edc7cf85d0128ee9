package io.querator.chaos.report;

import static io.querator.chaos.report.JobCounts.jobs;
import static io.querator.chaos.report.WorkflowCounts.all;

import io.querator.chaos.history.Entry;
import io.querator.chaos.history.JobEntry;
import io.querator.chaos.history.SagaEntry;
import io.querator.chaos.history.WorkerKill;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// How much the sagas of a run have done.
///
/// @param repeated the additional runs of steps, which are allowed if no checkpoint was stored
/// @param signalled the sagas whose signal was stored before their timeout
public record SagaCounts(
    long started,
    long charged,
    long released,
    long steps,
    long repeated,
    long signalled,
    long redriven,
    long workerKills) {
  static SagaCounts of(List<Entry> history) {
    Set<String> orders =
        all(history, SagaEntry.Order.class).map(JobEntry::job).collect(Collectors.toSet());
    List<SagaEntry.Run> runs =
        all(history, SagaEntry.Run.class).filter(run -> orders.contains(run.job())).toList();
    long steps = runs.stream().map(run -> List.of(run.job(), run.step())).distinct().count();
    return new SagaCounts(
        orders.size(),
        jobs(runs.stream().filter(run -> run.step().equals(SagaEntry.CHARGE) && !run.rejected())),
        jobs(runs.stream().filter(run -> run.step().equals(SagaEntry.RELEASE))),
        steps,
        runs.size() - steps,
        jobs(all(history, SagaEntry.Signal.class).filter(one -> one.sent().equals(one.stored()))),
        jobs(all(history, JobEntry.Redrive.class).filter(one -> orders.contains(one.job()))),
        all(history, WorkerKill.class).filter(WorkerKill::ranSagas).count());
  }

  /// Returns a line for the report, or nothing if the run had no sagas.
  String line() {
    return started == 0
        ? ""
        : "\n  sagas: %s started, %s charged, %s released; %s steps, %s repeated, %s signals, %s redriven, %s workers killed"
            .formatted(
                started, charged, released, steps, repeated, signalled, redriven, workerKills);
  }
}
