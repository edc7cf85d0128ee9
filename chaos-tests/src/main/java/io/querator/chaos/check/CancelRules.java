package io.querator.chaos.check;

import io.querator.chaos.history.JobEntry;
import io.querator.chaos.history.JobEntry.Action;
import io.querator.chaos.history.JobEntry.Answer;
import io.querator.chaos.history.JobEntry.Cancel;
import io.querator.chaos.history.JobEntry.DeadLetter;
import io.querator.chaos.history.JobEntry.Delivery;
import io.querator.chaos.history.JobEntry.Role;
import io.querator.chaos.history.JobEntry.Settlement;
import io.querator.chaos.history.JobEntry.Source;
import io.querator.chaos.history.Result;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The rules for a job whose cancel was accepted. A call that overlaps the cancel may have come
/// first. Only a complete is wrong at any time, because the cancel would have reported it.
final class CancelRules {
  private final Findings delivered = new Findings(Rule.A_CANCELLED_JOB_IS_NOT_DELIVERED);
  private final Findings added = new Findings(Rule.A_CANCELLED_JOB_ADDS_NOTHING);
  private final Findings copied = new Findings(Rule.A_CANCELLED_JOB_IS_NOT_COPIED);
  private final Findings deadLettered = new Findings(Rule.A_CANCELLED_JOB_IS_NOT_DEAD_LETTERED);
  private final Findings ended = new Findings(Rule.A_CANCEL_IS_FINAL);

  private CancelRules() {}

  static List<Findings> check(List<JobEvidence> jobs) {
    CancelRules rules = new CancelRules();
    for (JobEvidence job : jobs) {
      job.cancel()
          .ifPresent(cancel -> {
            rules.checkDeliveries(job, cancel);
            rules.checkAdditions(job, cancel);
            rules.checkCopies(job, cancel);
            rules.checkDeadLetters(job, cancel);
            rules.checkEnd(job, cancel);
          });
    }
    return List.of(rules.delivered, rules.added, rules.copied, rules.deadLettered, rules.ended);
  }

  private void checkDeliveries(JobEvidence job, Cancel cancel) {
    delivered.countCase();
    if (job.after(cancel.span(), Delivery.class).findAny().isPresent()) {
      job.report(delivered, "was delivered after its cancel");
    }
  }

  private void checkAdditions(JobEvidence job, Cancel cancel) {
    List<Settlement> splits = later(job, cancel, Action.SPLIT);
    if (!splits.isEmpty() || !later(job, cancel, Action.COMPLETE).isEmpty()) {
      added.countCase();
    }
    if (hasChild(job, source -> source.role() == Role.FOLLOW_UP)) {
      job.report(added, "was cancelled, but has a follow-up");
    }
    if (splits.stream()
        .anyMatch(split ->
            split.result() == Result.OK
                || hasChild(job, source -> source.token().equals(split.token())))) {
      job.report(added, "has split after its cancel");
    }
  }

  private void checkCopies(JobEvidence job, Cancel cancel) {
    // Each queue with `keep` has a subscription.
    if (cancel.keeps()) {
      copied.countCase();
    }
    if (hasChild(job, source -> source.role() == Role.COPY)) {
      job.report(copied, "was cancelled, but was copied to a subscriber");
    }
  }

  private void checkDeadLetters(JobEvidence job, Cancel cancel) {
    if (!later(job, cancel, Action.REJECT).isEmpty()) {
      deadLettered.countCase();
    }
    if (job.after(cancel.span(), DeadLetter.class).findAny().isPresent()) {
      job.report(deadLettered, "was in the dead-letter queue after its cancel");
    }
  }

  private void checkEnd(JobEvidence job, Cancel cancel) {
    ended.countCase();
    if (job.all(Settlement.class)
        .anyMatch(call -> call.action() == Action.COMPLETE && call.result() == Result.OK)) {
      job.report(ended, "was both cancelled and completed");
    }
    Stream.concat(
            job.after(cancel.span(), Answer.class).filter(Answer::ended).map(Answer::status),
            job.after(cancel.span(), Cancel.class).map(Cancel::state))
        .filter(state ->
            state.equals(JobEntry.COMPLETED)
                || state.equals(JobEntry.DEAD)
                || (state.equals(JobEntry.GONE) && cancel.keeps()))
        .findFirst()
        .ifPresent(state -> job.report(ended, "was reported as " + state + " after its cancel"));
  }

  private static List<Settlement> later(JobEvidence job, Cancel cancel, Action action) {
    return job.after(cancel.span(), Settlement.class)
        .filter(call -> call.action() == action)
        .toList();
  }

  private static boolean hasChild(JobEvidence job, Predicate<Source> source) {
    return job.children.stream().map(JobEvidence::source).anyMatch(source);
  }
}
