package io.querator.chaos.check;

import io.querator.chaos.history.JobEntry;
import io.querator.chaos.history.JobEntry.Answer;
import io.querator.chaos.history.JobEntry.Deletion;
import io.querator.chaos.history.JobEntry.Delivery;
import io.querator.chaos.history.JobEntry.Redrive;
import java.util.List;

/// [Rule#A_WAIT_REPORTS_THE_LATEST_OUTCOME]. A redrive runs in the background, so its request
/// proves nothing. A death is superseded when a later call shows that the job is back.
final class LatestOutcomeRule {
  private LatestOutcomeRule() {}

  static Findings check(List<JobEvidence> jobs) {
    Findings findings = new Findings(Rule.A_WAIT_REPORTS_THE_LATEST_OUTCOME);
    for (JobEvidence job : jobs.stream().filter(one -> !one.has(Deletion.class)).toList()) {
      if (job.all(Answer.class).anyMatch(answer -> answer.status().equals(JobEntry.GONE))) {
        job.report(findings, "was reported as gone");
      }
      for (List<Answer> same :
          Evidence.by(job.all(Answer.class).filter(Answer::dead).toList(), Answer::id).values()) {
        Answer death = same.getFirst();
        List<Answer> later =
            job.after(death.span(), JobEntry.class)
                .filter(entry -> supersedes(entry, death))
                .limit(1)
                .flatMap(proof -> job.after(proof.span(), Answer.class))
                .toList();
        later.forEach(_ -> findings.countCase());
        if (later.stream().anyMatch(same::contains)) {
          job.report(findings, "was reported as dead after it was redriven");
        }
      }
    }
    return findings;
  }

  private static boolean supersedes(JobEntry later, Answer death) {
    return switch (later) {
      case Delivery _ -> true;
      case Answer answer -> !answer.id().equals(death.id());
      case Redrive redrive -> redrive.moved();
      default -> false;
    };
  }
}
