package io.querator.chaos.check;

import io.querator.chaos.history.Attempt;
import io.querator.chaos.history.Entry;
import io.querator.chaos.history.Result;
import io.querator.chaos.history.WaitAnswer;
import io.querator.chaos.history.WorkflowRest;
import io.querator.chaos.history.WorkflowStart;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The entries about workflows, indexed for their rules.
final class WorkflowEvidence {
  final List<WorkflowStart> starts;
  final List<WorkflowRest> rests;

  /// In the order in which they began.
  final List<Attempt> attempts;

  /// By origin.
  final Map<String, List<WaitAnswer>> waits;

  private final Map<String, List<Attempt>> byOrigin;
  private final Map<Name, List<Attempt>> byName;

  /// The results, errors and memos that the cluster has returned. Each names its attempt.
  private final Set<String> returned = new HashSet<>();

  /// Identifies a follow-up, a part, or the first item of a workflow.
  record Name(String queue, String payload) {
    static Name of(Attempt attempt) {
      return new Name(attempt.item().queue(), attempt.item().payload());
    }

    static Name of(Attempt.Sent sent) {
      return new Name(sent.queue(), sent.payload());
    }

    @Override
    public String toString() {
      return payload + " in " + queue;
    }
  }

  WorkflowEvidence(List<Entry> history) {
    starts = Evidence.all(history, WorkflowStart.class);
    rests = Evidence.all(history, WorkflowRest.class);
    attempts =
        Evidence.all(history, Attempt.class).stream()
            .sorted(Comparator.comparingLong(attempt -> attempt.span().start()))
            .toList();
    waits = Evidence.by(Evidence.all(history, WaitAnswer.class), WaitAnswer::origin);
    byOrigin = Evidence.by(attempts, attempt -> attempt.item().origin());
    byName = Evidence.by(attempts, Name::of);
    for (Attempt attempt : attempts) {
      returned.add(attempt.item().join().memo());
      attempt.item().join().parts().forEach(part -> returned.add(part.text()));
    }
    waits.values().stream()
        .flatMap(List::stream)
        .filter(WaitAnswer::ended)
        .forEach(answer -> returned.add(answer.text()));
  }

  List<Attempt> attemptsOf(String origin) {
    return byOrigin.getOrDefault(origin, List.of());
  }

  /// The attempts to handle a follow-up or part. There are none if it has not arrived.
  List<Attempt> attemptsOf(Attempt.Sent sent) {
    return byName.getOrDefault(Name.of(sent), List.of());
  }

  /// For each step of each item, its attempts.
  List<List<Attempt>> steps() {
    return byOrigin.values().stream()
        .flatMap(all -> Evidence.by(all, attempt -> attempt.item().join().step()).values().stream())
        .toList();
  }

  /// Whether an attempt's call is known to have taken effect: it was acknowledged, or something
  /// that it stored was seen.
  boolean tookEffect(Attempt attempt) {
    return attempt.result() == Result.OK
        || returned.contains(attempt.decision().text())
        || attempt.decision().sent().stream().anyMatch(sent -> !attemptsOf(sent).isEmpty());
  }

  /// Whether an attempt may have ended its item in this way.
  static boolean endsWith(Attempt attempt, boolean completed, String text) {
    return attempt.result() != Result.FAILED
        && attempt.decision().action()
            == (completed ? Attempt.Action.COMPLETE : Attempt.Action.REJECT)
        && attempt.decision().text().equals(text);
  }

  /// The queues that get copies from subscriptions.
  Set<String> subscribers() {
    Set<String> queues = new HashSet<>();
    rests.forEach(rest -> rest.subscriptions().forEach(one -> queues.add(one.to())));
    return queues;
  }

  static long origins(List<Attempt> attempts) {
    return attempts.stream().map(attempt -> attempt.item().origin()).distinct().count();
  }
}
