package io.querator.chaos.check;

import io.querator.chaos.check.WorkflowEvidence.Name;
import io.querator.chaos.history.Attempt;
import io.querator.chaos.history.Result;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// [Rule#A_JOIN_FIRES_ONCE].
final class JoinRule {
  /// A single part can beat a timeout that has passed, if its parent's partition is unavailable. If
  /// so many do and no split times out, timeouts do not work.
  private static final int OVERDUE_MIN = 3;

  private final WorkflowEvidence evidence;
  private final boolean clocksMoved;
  private final Findings findings = new Findings(Rule.A_JOIN_FIRES_ONCE);

  private JoinRule(WorkflowEvidence evidence, boolean clocksMoved) {
    this.evidence = evidence;
    this.clocksMoved = clocksMoved;
  }

  /// @param clocksMoved whether nodes had wrong clocks, which can end a timeout early
  static List<Violation> check(WorkflowEvidence evidence, boolean clocksMoved) {
    JoinRule rule = new JoinRule(evidence, clocksMoved);
    evidence.attempts.stream()
        .filter(attempt -> attempt.decision().action() == Attempt.Action.SPLIT)
        .filter(evidence::tookEffect)
        .forEach(rule::checkContinues);
    evidence.steps().stream()
        .filter(attempts -> attempts.getFirst().item().join().step() > 0)
        .forEach(rule::checkStep);
    rule.checkTimeoutsFire();
    return rule.findings.violations();
  }

  private void checkContinues(Attempt split) {
    if (evidence.attemptsOf(split.item().origin()).stream()
        .noneMatch(next -> continues(next, split))) {
      findings.add(Name.of(split) + " has not continued after its split", split);
    }
  }

  private void checkTimeoutsFire() {
    List<Attempt> overdue = evidence.attempts.stream().filter(this::hasOverduePart).toList();
    if (overdue.size() >= OVERDUE_MIN && overdue.stream().noneMatch(this::hasTimedOut)) {
      findings.add(
          "none of " + overdue.size() + " splits with overdue parts has timed out", overdue);
    }
  }

  /// Whether every attempt at one of the parts took longer than the timeout of the split.
  private boolean hasOverduePart(Attempt split) {
    long timeout = TimeUnit.MILLISECONDS.toNanos(split.decision().timeoutMillis());
    return split.decision().action() == Attempt.Action.SPLIT
        && split.decision().sent().stream()
            .map(evidence::attemptsOf)
            .filter(attempts -> !attempts.isEmpty())
            .anyMatch(attempts ->
                attempts.stream().allMatch(one -> one.span().end() - one.span().start() > timeout));
  }

  private boolean hasTimedOut(Attempt split) {
    return evidence.attemptsOf(split.item().origin()).stream()
        .filter(next -> continues(next, split))
        .map(next -> next.item().join())
        .anyMatch(join -> join.completed() + join.failed() < join.total());
  }

  private static boolean continues(Attempt next, Attempt split) {
    return split.decision().action() == Attempt.Action.SPLIT
        && next.item().join().memo().equals(split.decision().text())
        && next.item().join().step() == split.item().join().step() + 1;
  }

  /// @param attempts all attempts at one step after a split
  private void checkStep(List<Attempt> attempts) {
    Attempt first = attempts.getFirst();
    Name name = Name.of(first);
    Optional<Attempt> split =
        evidence.attemptsOf(first.item().origin()).stream()
            .filter(one -> continues(first, one) && one.result() != Result.FAILED)
            .findAny();
    if (split.isEmpty()) {
      findings.add(name + " has continued without a split that may have taken effect", first);
      return;
    }
    checkCounts(split.get(), first);
    if (attempts.stream().map(JoinRule::counts).distinct().count() > 1) {
      findings.add("the counts of " + name + " have changed after it continued", attempts);
    }
    List<Attempt> effective = attempts.stream().filter(evidence::tookEffect).toList();
    if (effective.size() > 1) {
      findings.add(name + " has continued more than once", effective);
    }
    // Any other worker may have listed the parts after its lease, when they were already deleted.
    effective.forEach(attempt -> checkParts(split.get(), attempt));
  }

  private static List<Integer> counts(Attempt attempt) {
    Attempt.Join join = attempt.item().join();
    return List.of(join.total(), join.completed(), join.failed());
  }

  private void checkCounts(Attempt split, Attempt next) {
    Attempt.Join join = next.item().join();
    int ended = join.completed() + join.failed();
    int parts = split.decision().sent().size();
    long timeoutAt =
        split.span().start() + TimeUnit.MILLISECONDS.toNanos(split.decision().timeoutMillis());
    if (join.total() != parts || ended > parts) {
      findings.add(
          "%s has split into %s parts, but counts %s of %s"
              .formatted(Name.of(next), parts, ended, join.total()),
          split,
          next);
    } else if (ended < parts && next.span().start() < timeoutAt && !clocksMoved) {
      findings.add(
          "%s has continued before its timeout, with %s of %s parts"
              .formatted(Name.of(next), ended, parts),
          split,
          next);
    }
  }

  private void checkParts(Attempt split, Attempt next) {
    Attempt.Join join = next.item().join();
    long completed = join.parts().stream().filter(Attempt.Part::completed).count();
    if (completed != join.completed() || join.parts().size() - completed != join.failed()) {
      findings.add("the counts of " + Name.of(next) + " differ from its listed parts", next);
    }
    int previous = -1;
    for (Attempt.Part part : join.parts()) {
      if (part.number() <= previous || !hasEnded(part, split, next)) {
        findings.add(
            "%s lists part %s twice, out of order, or with an end that it did not have"
                .formatted(Name.of(next), part.number()),
            split,
            next);
        return;
      }
      previous = part.number();
    }
  }

  /// Whether a worker may have ended the part as listed, before its parent continued.
  private boolean hasEnded(Attempt.Part part, Attempt split, Attempt next) {
    List<Attempt.Sent> sent = split.decision().sent();
    return part.number() < sent.size()
        && evidence.attemptsOf(sent.get(part.number())).stream()
            .filter(attempt -> attempt.item().origin().equals(part.origin()))
            .filter(attempt -> attempt.span().start() < next.span().start())
            .anyMatch(attempt -> WorkflowEvidence.endsWith(attempt, part.completed(), part.text()));
  }
}
