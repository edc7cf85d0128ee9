package io.querator.chaos.check;

import io.querator.chaos.history.Attempt;
import io.querator.chaos.history.WorkflowRest;
import io.querator.chaos.history.WorkflowRest.Kept;
import io.querator.chaos.history.WorkflowRest.Subscription;
import io.querator.chaos.history.WorkflowStart;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// [Rule#A_SUBSCRIPTION_COPIES_ONCE]. The topic keeps its items for longer than a run lasts, so it
/// lists all events at the end, and no subscription may miss one.
final class SubscriptionRule {
  private final WorkflowEvidence evidence;
  private final Findings findings = new Findings(Rule.A_SUBSCRIPTION_COPIES_ONCE);

  /// By origin.
  private final Map<String, WorkflowStart> starts = new HashMap<>();

  /// A number of copies that is known to be in a range.
  private record Count(long min, long max) {
    static final Count NONE = new Count(0, 0);
    static final Count ONE = new Count(1, 1);
    static final Count AT_MOST_ONE = new Count(0, 1);

    Count plus(Count other) {
      return new Count(min + other.min, max + other.max);
    }

    boolean allows(long count) {
      return min <= count && count <= max;
    }

    @Override
    public String toString() {
      return min == max ? Long.toString(min) : min + " to " + max;
    }
  }

  private SubscriptionRule(WorkflowEvidence evidence) {
    this.evidence = evidence;
    evidence.starts.forEach(start -> starts.put(start.origin(), start));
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
      Count matching =
          topic.listed().stream()
              .map(event -> copies(subscription, event))
              .reduce(Count.NONE, Count::plus);
      if (!matching.allows(subscription.copied()) || subscription.missed() != 0) {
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
      Count expected =
          subscriptions.stream().map(one -> copies(one, event)).reduce(Count.NONE, Count::plus);
      long copies = WorkflowEvidence.origins(attempts);
      if (!expected.allows(copies)) {
        findings.add(
            "%s got %s copies of event %s instead of %s"
                .formatted(queue, copies, event.payload(), expected),
            attempts);
      } else if (!attempts.stream().allMatch(attempt -> isCopy(attempt.item(), event))) {
        findings.add(queue + " got a changed copy of event " + event.payload(), attempts);
      }
    }
    if (subscriptions.size() == 1) {
      Evidence.by(events, Kept::group).values().forEach(group -> checkOrder(group, byParent));
    }
    Set<String> origins = events.stream().map(Kept::origin).collect(Collectors.toSet());
    byParent.forEach((parent, attempts) -> {
      if (!origins.contains(parent)) {
        findings.add(queue + " got a copy of '" + parent + "', which is no event", attempts);
      }
    });
  }

  /// The copies of a group are delivered one after the other, in the order of their events.
  ///
  /// @param byParent the attempts to handle the copies of each event
  private void checkOrder(List<Kept> group, Map<String, List<Attempt>> byParent) {
    Map<Attempt, Kept> byFirstAttempt =
        new TreeMap<>(Comparator.comparingLong(attempt -> attempt.span().start()));
    for (Kept event : group) {
      List<Attempt> attempts = byParent.get(event.origin());
      if (attempts != null && !event.group().isEmpty()) {
        byFirstAttempt.put(attempts.getFirst(), event);
      }
    }
    long latest = Long.MIN_VALUE;
    for (Map.Entry<Attempt, Kept> copy : byFirstAttempt.entrySet()) {
      if (copy.getValue().endedAt() < latest) {
        findings.add(
            WorkflowEvidence.Name.of(copy.getKey()) + " was overtaken by a later event",
            copy.getKey());
      }
      latest = Math.max(latest, copy.getValue().endedAt());
    }
  }

  /// How often a subscription copies an event. If it has no `since`, it may or may not copy an
  /// event that was completed while it was put.
  private Count copies(Subscription subscription, Kept event) {
    if (!selects(subscription, event)) {
      return Count.NONE;
    }
    WorkflowStart produce = starts.get(event.origin());
    if (subscription.since() != 0
        || (produce != null && subscription.put().before(produce.span()))) {
      return Count.ONE;
    }
    boolean endedBefore =
        evidence.waits.getOrDefault(event.origin(), List.of()).stream()
            .anyMatch(answer -> answer.ended() && answer.span().before(subscription.put()));
    return endedBefore ? Count.NONE : Count.AT_MOST_ONE;
  }

  private static boolean isCopy(Attempt.Delivery copy, Kept event) {
    return copy.payload().equals(event.payload())
        && copy.kind().equals(event.kind())
        && copy.group().equals(event.group());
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
