package io.querator.chaos.check;

import io.querator.chaos.history.Attempt;
import io.querator.chaos.history.WorkflowRest;
import io.querator.chaos.history.WorkflowRest.Kept;
import io.querator.chaos.history.WorkflowRest.Subscription;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// [Rule#A_SUBSCRIPTION_COPIES_ONCE]. The topic keeps its items for longer than a run lasts, so it
/// lists all events at the end, and no subscription may miss one.
final class SubscriptionRule {
  private final WorkflowEvidence evidence;
  private final Findings findings = new Findings(Rule.A_SUBSCRIPTION_COPIES_ONCE);

  private SubscriptionRule(WorkflowEvidence evidence) {
    this.evidence = evidence;
  }

  static List<Violation> check(WorkflowEvidence evidence) {
    SubscriptionRule rule = new SubscriptionRule(evidence);
    evidence.rests.stream()
        .filter(rest -> !rest.subscriptions().isEmpty())
        .forEach(rule::checkTopic);
    return rule.findings.violations();
  }

  private void checkTopic(WorkflowRest topic) {
    Map<String, List<Kept>> byPayload = Evidence.by(topic.listed(), Kept::payload);
    evidence.starts.stream()
        .filter(start -> start.queue().equals(topic.queue()))
        .forEach(start -> {
          int times = byPayload.getOrDefault(start.payload(), List.of()).size();
          if (times > 1 || (times == 0 && !start.origin().isEmpty())) {
            findings.add(
                "the topic has event %s %s times".formatted(start.payload(), times), start);
          }
        });
    Evidence.by(topic.subscriptions(), Subscription::to)
        .forEach((queue, subscriptions) -> checkCopies(topic.listed(), queue, subscriptions));
    for (Subscription subscription : topic.subscriptions()) {
      long matching = topic.listed().stream().filter(event -> selects(subscription, event)).count();
      if (subscription.copied() != matching || subscription.missed() != 0) {
        findings.add(
            "subscription %s counts %s copied and %s missed of %s events"
                .formatted(
                    subscription.name(), subscription.copied(), subscription.missed(), matching));
      }
    }
  }

  /// @param subscriptions all that copy into `queue`
  private void checkCopies(List<Kept> events, String queue, List<Subscription> subscriptions) {
    Map<String, List<Attempt>> byParent =
        Evidence.by(
            evidence.attempts.stream().filter(one -> one.item().queue().equals(queue)).toList(),
            attempt -> attempt.item().parent());
    for (Kept event : events) {
      List<Attempt> attempts = byParent.getOrDefault(event.origin(), List.of());
      long expected = subscriptions.stream().filter(one -> selects(one, event)).count();
      long copies = WorkflowEvidence.origins(attempts);
      if (copies != expected) {
        findings.add(
            "%s got %s copies of event %s instead of %s"
                .formatted(queue, copies, event.payload(), expected),
            attempts);
      } else if (!attempts.stream().allMatch(attempt -> isCopy(attempt.item(), event))) {
        findings.add(queue + " got a changed copy of event " + event.payload(), attempts);
      }
    }
    Set<String> origins = events.stream().map(Kept::origin).collect(Collectors.toSet());
    byParent.forEach((parent, attempts) -> {
      if (!origins.contains(parent)) {
        findings.add(queue + " got a copy of '" + parent + "', which is no event", attempts);
      }
    });
  }

  private static boolean isCopy(Attempt.Delivery copy, Kept event) {
    return copy.payload().equals(event.payload()) && copy.kind().equals(event.kind());
  }

  private static boolean selects(Subscription subscription, Kept event) {
    return subscription.since() <= event.endedAt()
        && event.endedAt() < subscription.until()
        && (subscription.kinds().isEmpty()
            || subscription.kinds().stream().anyMatch(pattern -> matches(pattern, event.kind())));
  }

  private static boolean matches(String pattern, String kind) {
    return pattern.endsWith("*")
        ? kind.startsWith(pattern.substring(0, pattern.length() - 1))
        : kind.equals(pattern);
  }
}
