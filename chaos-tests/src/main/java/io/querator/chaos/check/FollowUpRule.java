package io.querator.chaos.check;

import io.querator.chaos.check.WorkflowEvidence.Name;
import io.querator.chaos.history.Attempt;
import io.querator.chaos.history.Result;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// [Rule#A_FOLLOW_UP_ARRIVES_ONCE]. No queue of a run is deleted and nothing expires, so no
/// follow-up or part may die on its way.
final class FollowUpRule {
  private final WorkflowEvidence evidence;
  private final Findings findings = new Findings(Rule.A_FOLLOW_UP_ARRIVES_ONCE);

  /// By sequence, the send whose attempt began last among those that have arrived so far.
  private final Map<Sequence, Send> latest = new HashMap<>();

  /// The last send that has arrived from one item in one sequence.
  private final Map<Map.Entry<Sequence, String>, Send> lastOfItem = new HashMap<>();

  /// One of the follow-ups or parts of an attempt.
  private record Send(Attempt by, int index) {
    Attempt.Sent item() {
      return by.decision().sent().get(index);
    }

    int part() {
      return by.decision().action() == Attempt.Action.SPLIT ? index : Attempt.NO_PART;
    }

    /// @param other from the same item
    boolean precedes(Send other) {
      int steps = by.item().join().step() - other.by.item().join().step();
      return steps < 0 || (by.token().equals(other.by.token()) && index < other.index);
    }
  }

  /// The items that one partition sends to one group.
  private record Sequence(String from, int partition, String to, String group) {}

  private FollowUpRule(WorkflowEvidence evidence) {
    this.evidence = evidence;
  }

  static List<Violation> check(WorkflowEvidence evidence) {
    FollowUpRule rule = new FollowUpRule(evidence);
    rule.checkArrivals();
    evidence.steps().forEach(rule::checkStep);
    return rule.findings.violations();
  }

  private void checkArrivals() {
    Map<Name, Send> sends = new HashMap<>();
    for (Attempt attempt : evidence.attempts) {
      for (int i = 0; i < attempt.decision().sent().size(); i++) {
        sends.put(Name.of(attempt.decision().sent().get(i)), new Send(attempt, i));
      }
    }
    Set<Name> produced = new HashSet<>();
    evidence.starts.forEach(start -> produced.add(new Name(start.queue(), start.payload())));
    Set<String> subscribers = evidence.subscribers();
    // The map is in the order of the first deliveries.
    Evidence.by(evidence.attempts, Name::of)
        .forEach((name, attempts) -> {
          if (subscribers.contains(name.queue())) {
            return;
          }
          if (WorkflowEvidence.origins(attempts) > 1) {
            findings.add(name + " has arrived more than once", attempts);
          }
          Send send = sends.get(name);
          if (send != null) {
            checkArrival(send, attempts.getFirst());
          } else if (!produced.contains(name)) {
            findings.add(name + " was sent by nobody", attempts);
          }
        });
  }

  private void checkArrival(Send send, Attempt arrival) {
    Name name = Name.of(arrival);
    if (send.by.result() == Result.FAILED) {
      findings.add(name + " has arrived, although its call was refused", send.by, arrival);
    }
    if (!arrival.item().parent().equals(send.by.item().origin())
        || arrival.item().part() != send.part()
        || !arrival.item().kind().equals(send.item().kind())
        || !arrival.item().group().equals(send.item().group())) {
      findings.add(name + " has the wrong parent, part number, kind or group", send.by, arrival);
    }
    if (!send.item().group().isEmpty()) {
      checkOrder(send);
    }
  }

  /// The items of a group are delivered one after the other, so their first deliveries are in the
  /// order of their arrival.
  private void checkOrder(Send send) {
    Attempt.Delivery sender = send.by.item();
    Sequence sequence =
        new Sequence(sender.queue(), sender.partition(), send.item().queue(), send.item().group());
    Send sibling = lastOfItem.put(Map.entry(sequence, sender.origin()), send);
    Send newest =
        latest.merge(sequence, send, (a, b) -> a.by.span().start() > b.by.span().start() ? a : b);
    if (sibling != null && send.precedes(sibling)) {
      overtaken(send, sibling);
    } else if (send.by.result() == Result.OK && send.by.span().before(newest.by.span())) {
      overtaken(send, newest);
    }
  }

  private void overtaken(Send send, Send later) {
    findings.add(
        Name.of(send.item()) + " was overtaken by " + later.item().payload(), send.by, later.by);
  }

  /// @param attempts all attempts at one step of one item
  private void checkStep(List<Attempt> attempts) {
    Name name = Name.of(attempts.getFirst());
    List<Attempt> effective = attempts.stream().filter(evidence::tookEffect).toList();
    // JoinRule reports this for later steps.
    if (effective.size() > 1 && attempts.getFirst().item().join().step() == 0) {
      findings.add("more than one call has ended " + name, effective);
    }
    if (effective.isEmpty()
        && attempts.stream().noneMatch(one -> one.decision().sent().isEmpty())) {
      findings.add("none of the follow-ups or parts of " + name + " has arrived", attempts);
    }
    for (Attempt attempt : effective) {
      attempt.decision().sent().stream()
          .filter(sent -> evidence.attemptsOf(sent).isEmpty())
          .findFirst()
          .ifPresent(sent ->
              findings.add(
                  Name.of(sent) + " has not arrived, although its call took effect", attempt));
    }
  }
}
