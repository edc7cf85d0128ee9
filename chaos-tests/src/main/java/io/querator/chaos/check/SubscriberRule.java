package io.querator.chaos.check;

import io.querator.chaos.history.Entry;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;

/// [Rule#EACH_SUBSCRIBER_GETS_AN_ORDER_ONCE] and [OrderGroups], for each queue that is pushed.
///
/// An item is identified by its `webhook-id`. An order that the outbox or a subscription has
/// duplicated arrives with two ids, whereas a repeated request has the same id.
final class SubscriberRule {
  private final Evidence evidence;
  private final List<Entry.Transaction> transactions;
  private final Set<Long> committed = new HashSet<>();
  private final Findings findings = new Findings(Rule.EACH_SUBSCRIBER_GETS_AN_ORDER_ONCE);

  private SubscriberRule(List<Entry> history, Evidence evidence) {
    this.evidence = evidence;
    transactions = Evidence.all(history, Entry.Transaction.class);
    Evidence.all(history, Entry.Orders.class).forEach(end -> committed.addAll(end.committed()));
  }

  static List<Violation> check(List<Entry> history, Evidence evidence) {
    SubscriberRule rule = new SubscriberRule(history, evidence);
    OrderGroups groups = new OrderGroups(rule.transactions);
    List<Violation> violations = new ArrayList<>();
    for (Entry.Subscriber subscriber : Evidence.all(history, Entry.Subscriber.class)) {
      rule.checkArrived(subscriber);
      rule.checkMissing(subscriber);
      if (subscriber.ordered()) {
        violations.addAll(groups.check(subscriber.queue(), arrivals(subscriber)));
      }
    }
    violations.addAll(rule.findings.violations());
    return violations;
  }

  /// The orders, sorted by when the receiver first accepted them.
  private static LongStream arrivals(Entry.Subscriber subscriber) {
    return subscriber.requests().entrySet().stream()
        .flatMap(order ->
            order.getValue().stream()
                .filter(Entry.WebhookRequest::accepted)
                .limit(1)
                .map(request -> Map.entry(order.getKey(), request.at())))
        .sorted(Map.Entry.comparingByValue())
        .mapToLong(Map.Entry::getKey);
  }

  private void checkArrived(Entry.Subscriber subscriber) {
    subscriber
        .requests()
        .forEach((order, requests) ->
            problem(order, requests)
                .ifPresent(text ->
                    findings.add(
                        "order %s in %s %s".formatted(order, subscriber.queue(), text),
                        new Entry.Webhook(order.intValue(), committed.contains(order), requests))));
  }

  private Optional<String> problem(long order, List<Entry.WebhookRequest> requests) {
    if (!committed.contains(order)) {
      return Optional.of("was never committed");
    }
    long items = requests.stream().map(Entry.WebhookRequest::id).distinct().count();
    if (items > 1) {
      return Optional.of("became " + items + " items");
    }
    if (requests.stream().noneMatch(Entry.WebhookRequest::accepted)) {
      return Optional.of("was not sent again after its request had failed");
    }
    return PushRule.needlessRepeat(requests, evidence);
  }

  private void checkMissing(Entry.Subscriber subscriber) {
    Long since = subscriber.since();
    for (Entry.Transaction transaction : transactions) {
      if (since != null && since <= transaction.span().start()) {
        transaction.orders().stream()
            .filter(order -> committed.contains(order) && !subscriber.requests().containsKey(order))
            .forEach(order ->
                findings.add(
                    "order %s was never pushed from %s".formatted(order, subscriber.queue()),
                    transaction));
      }
    }
  }
}
