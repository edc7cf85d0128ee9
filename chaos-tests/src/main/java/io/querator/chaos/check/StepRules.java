package io.querator.chaos.check;

import io.querator.chaos.history.JobEntry.Answer;
import io.querator.chaos.history.JobEntry.Redrive;
import io.querator.chaos.history.Result;
import io.querator.chaos.history.SagaEntry;
import io.querator.chaos.history.SagaEntry.LateWrite;
import io.querator.chaos.history.SagaEntry.Read;
import io.querator.chaos.history.SagaEntry.Run;
import io.querator.chaos.history.SagaEntry.Stored;
import java.util.List;
import java.util.Set;

/// The rules about the checkpoints of steps.
///
/// Runs are ordered by the ids of their leases and not by time, because a worker that has lost its
/// lease may still run a step after its successor has stored it. A stored value names its run, so
/// the rules also cover checkpoints whose acknowledgements were lost.
final class StepRules {
  private final Findings once = new Findings(Rule.A_STORED_STEP_NEVER_RUNS_AGAIN);
  private final Findings redriven = new Findings(Rule.A_REDRIVE_REPEATS_NO_STEP);
  private final Findings values = new Findings(Rule.A_CHECKPOINT_KEEPS_ITS_VALUE);
  private final Findings holder = new Findings(Rule.ONLY_THE_HOLDER_WRITES_CHECKPOINTS);

  private StepRules() {}

  static List<Findings> check(List<JobEvidence> jobs) {
    StepRules rules = new StepRules();
    for (JobEvidence job : jobs) {
      Evidence.by(job.all(Run.class).toList(), Run::step)
          .forEach((step, runs) -> {
            rules.checkRuns(job, step, runs);
            rules.checkValue(job, step, runs);
          });
      rules.checkLateWrites(job);
    }
    return List.of(rules.once, rules.redriven, rules.values, rules.holder);
  }

  private void checkRuns(JobEvidence job, String step, List<Run> runs) {
    Set<String> seen = job.values(step);
    Run stored = runs.stream().filter(run -> seen.contains(run.value())).findFirst().orElse(null);
    if (stored == null) {
      return;
    }
    if (job.all(Run.class).anyMatch(run -> isLater(run, stored))) {
      once.countCase();
    }
    if (job.after(stored.span(), Redrive.class).findAny().isPresent()) {
      redriven.countCase();
    }
    for (Run again : runs.stream().filter(run -> isLater(run, stored)).toList()) {
      boolean diedInBetween =
          job.all(Answer.class)
              .anyMatch(answer ->
                  answer.dead()
                      && stored.span().end() < answer.span().end()
                      && answer.span().before(again.span()));
      job.report(diedInBetween ? redriven : once, "ran the stored step '" + step + "' again");
    }
  }

  private static boolean isLater(Run run, Run other) {
    return run.id().compareTo(other.id()) > 0 && other.span().before(run.span());
  }

  private void checkValue(JobEvidence job, String step, List<Run> runs) {
    if (job.all(Read.class).noneMatch(read -> read.name().equals(step))) {
      return;
    }
    values.countCase();
    Set<String> seen = job.values(step);
    if (seen.size() > 1 || runs.stream().noneMatch(run -> seen.contains(run.value()))) {
      job.report(values, "has lost or changed the value of the step '" + step + "'");
    }
  }

  private void checkLateWrites(JobEvidence job) {
    job.all(LateWrite.class).forEach(_ -> holder.countCase());
    if (job.all(LateWrite.class).anyMatch(write -> write.result() == Result.OK)
        || job.all(Stored.class).anyMatch(stored -> stored.values().containsKey(SagaEntry.LATE))) {
      job.report(holder, "got a checkpoint from a lease that had ended");
    }
  }
}
