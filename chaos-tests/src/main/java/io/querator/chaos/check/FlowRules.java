package io.querator.chaos.check;

import io.querator.chaos.history.Entry;
import io.querator.chaos.history.FlowItem;
import io.querator.chaos.history.Result;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The rules for the queue with tenants, groups and limits, and for the one with strict order.
final class FlowRules {
  private static final long NANOS_PER_MILLI = 1_000_000;
  private static final double NANOS_PER_SECOND = 1e9;

  /// An item that a client has held for certain from the end of its call until `until`.
  private record Delivery(FlowItem item, Entry.Lease lease, long until) {
    long from() {
      return lease.span().end();
    }
  }

  private final List<Entry> history;
  private final Entry.Queue queue;
  private final boolean lagged;
  private final List<Violation> violations = new ArrayList<>();

  /// The complete calls that may have been executed, by payload.
  private final Map<String, List<Entry.Complete>> completes = new HashMap<>();

  /// In the order of their answers.
  private final List<Delivery> deliveries = new ArrayList<>();

  /// The payloads that were listed in the end.
  private final Set<String> listed = new HashSet<>();

  /// The payloads that were certainly stored: acknowledged, leased or listed.
  private final Set<String> stored = new HashSet<>();

  private FlowRules(List<Entry> history, Entry.Queue queue) {
    this.history = history;
    this.queue = queue;
    lagged = history.stream().anyMatch(Entry.Lag.class::isInstance);
    Map<Entry.Held, Long> givenUpAt = new HashMap<>();
    calls(Entry.Retry.class)
        .forEach(call ->
            call.items().forEach(held -> givenUpAt.merge(held, call.span().start(), Math::min)));
    for (Entry.Complete call : calls(Entry.Complete.class)) {
      for (Entry.Held held : call.items()) {
        givenUpAt.merge(held, call.span().start(), Math::min);
        if (call.result() != Result.FAILED) {
          completes.computeIfAbsent(held.payload(), _ -> new ArrayList<>()).add(call);
        }
      }
    }
    for (Entry.Lease lease : calls(Entry.Lease.class)) {
      long deadline = lease.span().start() + queue.leaseMillis() * NANOS_PER_MILLI;
      for (Entry.Leased leased : lease.items()) {
        long until =
            givenUpAt.getOrDefault(new Entry.Held(leased.payload(), leased.id()), deadline);
        FlowItem item = FlowItem.of(leased.payload());
        if (item.group().isEmpty()) { // A late complete may end the lease of such an item.
          for (Entry.Complete call : completesOf(item)) {
            until = Math.min(until, call.span().start());
          }
        }
        deliveries.add(new Delivery(item, lease, Math.min(until, deadline)));
      }
    }
    deliveries.sort(Comparator.comparingLong(Delivery::from));
    for (Entry.Rest rest : Evidence.all(history, Entry.Rest.class)) {
      if (rest.queue().equals(queue.name())) {
        listed.addAll(rest.waiting());
        listed.addAll(rest.due());
      }
    }
    stored.addAll(listed);
    deliveries.forEach(delivery -> stored.add(delivery.item().payload()));
    calls(Entry.Produce.class).stream()
        .filter(call -> call.result() == Result.OK)
        .forEach(call -> stored.addAll(call.payloads()));
  }

  /// Whether `entry` is a call that is judged here alone.
  static boolean judges(Entry entry) {
    return FlowItem.isIn(queueOf(entry));
  }

  private static String queueOf(Entry entry) {
    return switch (entry) {
      case Entry.Produce call -> call.queue();
      case Entry.Lease call -> call.queue();
      case Entry.Complete call -> call.queue();
      case Entry.Retry call -> call.queue();
      default -> "";
    };
  }

  static List<Violation> check(List<Entry> history) {
    FlowRules rules = new FlowRules(history, FlowItem.QUEUE);
    rules.checkGroups(Rule.A_GROUP_KEEPS_ITS_ORDER);
    rules.checkAtOnce(Rule.LIMITS_HOLD, rules.deliveries, FlowItem.QUEUE_MAX_LEASED);
    rules.checkAtOnce(Rule.LIMITS_HOLD, rules.of(FlowItem.NARROW), FlowItem.MAX_LEASED);
    rules.checkRate(rules.of(FlowItem.SLOW));
    rules.deliveries.forEach(rules::checkCompletes);
    rules.checkNothingIsLost(Rule.NOTHING_IS_LOST);
    return rules.violations;
  }

  static List<Violation> checkStrictOrder(List<Entry> history) {
    FlowRules rules = new FlowRules(history, FlowItem.STRICT);
    rules.checkGroups(Rule.STRICT_ORDER_HOLDS);
    rules.deliveries.forEach(rules::checkCompletes);
    rules.checkNothingIsLost(Rule.STRICT_ORDER_HOLDS);
    return rules.violations;
  }

  /// Counts the items that would have died without strict order, because they were rejected or
  /// leased again after their last attempt.
  static long sparedItems(List<Entry> history) {
    FlowRules rules = new FlowRules(history, FlowItem.STRICT);
    Stream<String> rejected =
        rules.calls(Entry.Retry.class).stream()
            .filter(call -> call.dead() && call.result() == Result.OK)
            .flatMap(call -> call.items().stream().map(Entry.Held::payload));
    Stream<String> exhausted =
        rules.calls(Entry.Lease.class).stream()
            .flatMap(call -> call.items().stream())
            .filter(item -> item.attempts() > FlowItem.STRICT.maxAttempts())
            .map(Entry.Leased::payload);
    return Stream.concat(rejected, exhausted).distinct().count();
  }

  private <T> List<T> calls(Class<T> kind) {
    return history.stream()
        .filter(kind::isInstance)
        .filter(entry -> queueOf(entry).equals(queue.name()))
        .map(kind::cast)
        .toList();
  }

  private List<Delivery> of(String tenant) {
    return deliveries.stream().filter(one -> one.item().tenant().equals(tenant)).toList();
  }

  private List<Entry.Complete> completesOf(FlowItem item) {
    return completes.getOrDefault(item.payload(), List.of());
  }

  private void checkGroups(Rule order) {
    deliveries.stream()
        .filter(one -> !one.item().group().isEmpty())
        .collect(Collectors.groupingBy(one -> one.item().numbered(0)))
        .values()
        .forEach(group -> {
          checkAtOnce(Rule.ONE_OF_A_GROUP_AT_A_TIME, group, 1);
          group.stream()
              .filter(one -> one.item().number() > 0)
              .forEach(one -> checkOrder(order, one));
        });
  }

  /// A group has gaps where the promotion of a lagging standby has undone produces.
  private void checkOrder(Rule rule, Delivery delivery) {
    for (int number = delivery.item().number() - 1; number >= 0; number--) {
      FlowItem before = delivery.item().numbered(number);
      if (!lagged || stored.contains(before.payload())) {
        checkOrder(rule, delivery, before);
        return;
      }
    }
  }

  private void checkOrder(Rule rule, Delivery delivery, FlowItem before) {
    if (completesOf(before).stream().noneMatch(call -> call.span().start() <= delivery.from())) {
      add(rule, delivery, "leased before " + before.payload() + " was completed");
    }
  }

  private void checkAtOnce(Rule rule, List<Delivery> some, int max) {
    List<Delivery> held = new ArrayList<>();
    for (Delivery delivery : some) {
      held.add(delivery);
      held.removeIf(one -> one.until() <= delivery.from());
      if (held.size() > max) {
        String text =
            "%s: %d are leased at once, %d may be"
                .formatted(delivery.item().payload(), held.size(), max);
        violations.add(
            new Violation(
                rule, text, held.stream().<Entry>map(Delivery::lease).distinct().toList()));
      }
    }
  }

  /// Counts the deliveries whose calls lie wholly within a time.
  private void checkRate(List<Delivery> some) {
    for (Delivery first : some) {
      long from = first.lease().span().start();
      int count = 0;
      for (Delivery last : some) {
        double seconds = (last.from() - from) / NANOS_PER_SECOND;
        if (last.lease().span().start() >= from
            && ++count > FlowItem.BURST + FlowItem.RATE * seconds) {
          add(
              Rule.LIMITS_HOLD,
              last,
              String.format(Locale.ROOT, "%d deliveries in %.2f s", count, seconds));
          break;
        }
      }
    }
  }

  private void checkCompletes(Delivery delivery) {
    Entry.Lease lease = delivery.lease();
    for (Entry.Complete call : completesOf(delivery.item())) {
      boolean whileHeld =
          delivery.from() < call.span().start() && call.span().end() < delivery.until();
      if (call.result() == Result.OK && call.span().before(lease.span())) {
        add(Rule.COMPLETED_STAYS_COMPLETED, delivery, "leased after it was completed");
      } else if (call.result() == Result.OK && whileHeld) {
        add(
            Rule.ONLY_THE_HOLDER_COMPLETES,
            delivery,
            "completed by client " + call.client() + " while another held it");
      }
    }
  }

  private void checkNothingIsLost(Rule rule) {
    Set<String> known = new HashSet<>(completes.keySet());
    known.addAll(listed);
    for (Entry.Produce call : calls(Entry.Produce.class)) {
      call.payloads().stream()
          .filter(payload -> call.result() == Result.OK && !known.contains(payload))
          .forEach(payload ->
              violations.add(
                  new Violation(rule, payload + ": neither completed nor there", List.of(call))));
    }
  }

  private void add(Rule rule, Delivery delivery, String text) {
    violations.add(
        new Violation(rule, delivery.item().payload() + ": " + text, List.of(delivery.lease())));
  }
}
