package io.querator.chaos.check;

import io.querator.chaos.history.Attempt;
import io.querator.chaos.history.Entry;
import io.querator.chaos.history.Result;
import io.querator.chaos.history.Span;
import io.querator.chaos.history.WaitAnswer;
import io.querator.chaos.history.WorkflowStart;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// [Rule#WAITS_AGREE] and [Rule#A_WORKFLOW_HAS_ITS_RESULT]. The queues keep their items for longer
/// than a run lasts, so no item may be `gone`.
final class WaitRules {
  private static final int OUTCOME_SHOWN_MAX = 80;

  private WaitRules() {}

  static List<Violation> check(WorkflowEvidence evidence) {
    Findings waits = new Findings(Rule.WAITS_AGREE);
    evidence.waits.forEach((origin, answers) -> {
      List<Attempt> attempts = evidence.attemptsOf(origin);
      List<Entry> shown = new ArrayList<>(attempts);
      shown.addAll(answers);
      problem(answers, attempts).ifPresent(text -> waits.add("item " + origin + " " + text, shown));
    });
    Findings results = new Findings(Rule.A_WORKFLOW_HAS_ITS_RESULT);
    evidence.starts.stream()
        .filter(start -> !start.origin().isEmpty())
        .forEach(start ->
            checkResult(start, evidence.waits.getOrDefault(start.origin(), List.of()), results));
    return Stream.concat(waits.violations().stream(), results.violations().stream()).toList();
  }

  private static Optional<String> problem(List<WaitAnswer> answers, List<Attempt> attempts) {
    if (answers.stream().anyMatch(answer -> answer.state().equals(WaitAnswer.GONE))) {
      return Optional.of("was reported as gone");
    }
    List<WaitAnswer> ends = answers.stream().filter(WaitAnswer::ended).toList();
    if (ends.stream().map(end -> List.of(end.state(), end.text())).distinct().count() > 1) {
      return Optional.of("was reported with different ends");
    }
    List<Attempt> acknowledged =
        attempts.stream()
            .filter(attempt -> attempt.result() == Result.OK)
            .filter(attempt -> attempt.decision().action() != Attempt.Action.SPLIT)
            .toList();
    List<Attempt> possible = acknowledged.isEmpty() ? attempts : acknowledged;
    if (!ends.stream().allMatch(end -> isEndOf(end, possible))) {
      return Optional.of("was reported with an end that is not that of the call that took effect");
    }
    long endedBy =
        Stream.concat(ends.stream().map(WaitAnswer::span), acknowledged.stream().map(Attempt::span))
            .mapToLong(Span::end)
            .min()
            .orElse(Long.MAX_VALUE);
    return answers.stream()
        .filter(answer -> !answer.ended() && answer.span().start() > endedBy)
        .findFirst()
        .map(stale -> "was reported as " + stale.state() + " after it had ended");
  }

  private static boolean isEndOf(WaitAnswer end, List<Attempt> attempts) {
    boolean completed = end.state().equals(WaitAnswer.COMPLETED);
    if (attempts.isEmpty()) {
      // A topic completes its items without a worker, and without a result.
      return completed && end.text().isEmpty();
    }
    return attempts.stream()
        .anyMatch(attempt -> WorkflowEvidence.endsWith(attempt, completed, end.text()));
  }

  private static void checkResult(WorkflowStart start, List<WaitAnswer> answers, Findings results) {
    String name = "workflow " + start.payload() + " in " + start.queue();
    Optional<WaitAnswer> end = answers.stream().filter(WaitAnswer::ended).findFirst();
    if (end.isEmpty()) {
      results.add(name + " has no result", start);
    } else if (!start.expected().contains(end.get().outcome())) {
      String outcome = end.get().outcome();
      String shown = outcome.substring(0, Math.min(outcome.length(), OUTCOME_SHOWN_MAX));
      results.add(name + " has the wrong result '" + shown + "'", start, end.get());
    }
  }
}
