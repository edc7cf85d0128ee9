package io.querator.chaos.check;

import io.querator.chaos.check.Item.Delivery;
import io.querator.chaos.history.Entry;
import io.querator.chaos.history.Result;
import io.querator.chaos.history.Span;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// [Rule#ONLY_THE_HOLDER_COMPLETES] and [Rule#A_LEASE_LASTS]. Used by one thread.
final class HolderRules {
  private final Evidence evidence;
  private final Holdings holdings;
  private final List<Violation> violations = new ArrayList<>();

  /// The rules that the current item has broken.
  private final Set<Rule> broken = EnumSet.noneOf(Rule.class);

  private HolderRules(Evidence evidence) {
    this.evidence = evidence;
    this.holdings = new Holdings(evidence);
  }

  static List<Violation> check(Evidence evidence) {
    HolderRules rules = new HolderRules(evidence);
    evidence.items().forEach(rules::check);
    return rules.violations;
  }

  private void check(Item item) {
    broken.clear();
    List<Delivery> deliveries = evidence.byLife(item);
    item.completes().forEach(complete -> check(item, deliveries, complete));
    item.extensions().forEach(extend -> check(item, deliveries, extend));
    item.retries().forEach(retry -> check(item, deliveries, retry));
    item.releases().forEach(release -> check(item, deliveries, release));
  }

  /// An item breaks a rule once, since each violation shows its whole history.
  private void broken(Rule rule, Item item, String text) {
    if (broken.add(rule)) {
      violations.add(new Violation(rule, item.payload() + ": " + text, item.evidence()));
    }
  }

  private void check(Item item, List<Delivery> deliveries, Entry.Complete complete) {
    Optional<Delivery> held =
        item.held(complete.client(), complete.items(), complete.span().start());
    if (complete.result() != Result.OK || held.isEmpty()) {
      return;
    }
    if (Holdings.isReleased(item, held.get()) || isRetried(item, held.get())) {
      broken(Rule.ONLY_THE_HOLDER_COMPLETES, item, "it is completed by a worker that gave it back");
    } else if (deliveries.stream()
        .skip(deliveries.indexOf(held.get()))
        .anyMatch(later -> !later.queue().equals(complete.queue()))) {
      broken(Rule.ONLY_THE_HOLDER_COMPLETES, item, "it is completed although it has died");
    }
  }

  private static boolean isRetried(Item item, Delivery delivery) {
    return item.retries().stream()
        .filter(retry -> retry.result() == Result.OK)
        .anyMatch(retry ->
            item.held(retry.client(), retry.items(), retry.span().start())
                .equals(Optional.of(delivery)));
  }

  private void check(Item item, List<Delivery> deliveries, Entry.Retry retry) {
    Optional<Delivery> held = item.held(retry.client(), retry.items(), retry.span().start());
    if (retry.result() == Result.OK && isLeasedAgain(deliveries, held, retry.span())) {
      broken(Rule.ONLY_THE_HOLDER_COMPLETES, item, "it is retried by a lease that is over");
    }
  }

  private void check(Item item, List<Delivery> deliveries, Entry.Release release) {
    Optional<Delivery> held = item.held(release.client(), release.items(), release.span().start());
    if (held.isEmpty() || release.result() != Result.OK) {
      return;
    }
    if (release.lost().contains(held.get().item().id())) {
      checkLost(item, held.get(), release, release.span());
    } else if (isLeasedAgain(deliveries, held, release.span())) {
      broken(Rule.ONLY_THE_HOLDER_COMPLETES, item, "it is released by a lease that is over");
    }
  }

  private void check(Item item, List<Delivery> deliveries, Entry.Extend extend) {
    Optional<Delivery> held = item.held(extend.client(), extend.items(), extend.span().start());
    if (held.isEmpty() || extend.result() != Result.OK) {
      return;
    }
    if (extend.lost().contains(held.get().item().id())) {
      checkLost(item, held.get(), extend, extend.span());
    } else if (isLeasedAgain(deliveries, held, extend.span())
        || extend.span().start() > holdings.isOverAt(item, held.get(), extend)) {
      broken(Rule.ONLY_THE_HOLDER_COMPLETES, item, "a lease is extended that is over");
    }
  }

  /// Whether a later lease of the item than the one that was held has been answered before a call.
  private static boolean isLeasedAgain(
      List<Delivery> deliveries, Optional<Delivery> held, Span call) {
    int next = held.map(delivery -> deliveries.indexOf(delivery) + 1).orElse(deliveries.size());
    return deliveries.subList(next, deliveries.size()).stream()
        .anyMatch(later -> later.call().span().before(call));
  }

  /// @param call which was told that the item is not leased any more
  private void checkLost(Item item, Delivery held, Entry call, Span span) {
    if (span.end() < holdings.livesUntil(item, held, span.end())
        && !Holdings.isEnded(item, held, call, span.end())) {
      broken(Rule.A_LEASE_LASTS, item, "its holder has lost it though the lease lives");
    }
  }
}
