package io.querator.chaos.check;

import io.querator.chaos.check.Item.Delivery;
import io.querator.chaos.check.UnseenAttempts.Loss;
import io.querator.chaos.history.Entry;
import io.querator.chaos.history.Result;
import io.querator.chaos.history.Span;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The rules that are about one item. Used by one thread.
final class ItemRules {
  private static final long NANOS_PER_MILLI = 1_000_000;

  /// The database's clock and the wall clock are read at different moments, and in milliseconds.
  private static final long DUE_SLACK_NANOS = 50 * NANOS_PER_MILLI;

  /// A time that is less than this far away when its call arrives means "now".
  private static final long IMMEDIATE_NANOS = 100 * NANOS_PER_MILLI;

  private final Evidence evidence;
  private final Holdings holdings;
  private final UnseenAttempts unseen;
  private final LeaseCounts counts;
  private final List<Violation> violations = new ArrayList<>();

  /// The rules that the current item has broken.
  private final Set<Rule> broken = EnumSet.noneOf(Rule.class);

  private ItemRules(Evidence evidence, LeaseCounts counts) {
    this.counts = counts;
    this.evidence = evidence;
    this.holdings = new Holdings(evidence);
    this.unseen = new UnseenAttempts(evidence);
  }

  static List<Violation> check(Evidence evidence, Set<String> diedDuringALag, LeaseCounts counts) {
    ItemRules rules = new ItemRules(evidence, counts);
    evidence.items().forEach(item -> rules.check(item, diedDuringALag.contains(item.payload())));
    rules.violations.addAll(rules.unseen.unexcused());
    return rules.violations;
  }

  private void check(Item item, boolean diedDuringALag) {
    broken.clear();
    if (diedDuringALag && isDead(item)) {
      // The dead letter may have outlived its produce, or may exist beside the restored original.
      checkLost(item);
      return;
    }
    checkOrigin(item);
    checkLost(item);
    checkCompleted(item);
    checkOnce(item);
    checkDue(item);
    item.deliveries().forEach(delivery -> checkUnexpired(item, delivery.item().leftNanos()));
    List<Delivery> deliveries = evidence.byLife(item);
    for (int i = 1; i < deliveries.size(); i++) {
      checkNext(item, deliveries.get(i - 1), deliveries.get(i));
    }
    checkAttempts(item, deliveries);
    checkDead(item);
  }

  /// An item breaks a rule once, since each violation shows its whole history.
  private void broken(Rule rule, Item item, String text) {
    if (broken.add(rule)) {
      violations.add(violation(rule, item, text));
    }
  }

  private static Violation violation(Rule rule, Item item, String text) {
    return new Violation(rule, item.payload() + ": " + text, item.evidence());
  }

  private void checkOrigin(Item item) {
    if (!item.seen()) {
      return;
    }
    if (item.produces().isEmpty()) {
      broken(Rule.NOTHING_COMES_FROM_NOWHERE, item, "nobody has produced it");
    } else if (!item.produced(Result.OK) && !item.produced(Result.UNKNOWN)) {
      broken(Rule.NOTHING_COMES_FROM_NOWHERE, item, "its produce was refused");
    }
  }

  private void checkLost(Item item) {
    boolean must = item.produced(Result.OK) || item.seen();
    boolean gone = item.completed(Result.OK) || item.completed(Result.UNKNOWN);
    if (must && !gone && item.rests().isEmpty()) {
      broken(Rule.NOTHING_IS_LOST, item, "it is not there, and nobody has completed it");
    }
  }

  private void checkCompleted(Item item) {
    if (item.completes().stream().filter(one -> one.result() == Result.OK).count() > 1) {
      broken(Rule.COMPLETED_STAYS_COMPLETED, item, "it is completed twice");
    }
    for (Entry.Complete complete : item.completes()) {
      if (complete.result() == Result.OK) {
        if (!item.rests().isEmpty()) {
          broken(Rule.COMPLETED_STAYS_COMPLETED, item, "it is there in the end");
        }
        if (any(item.deliveries(), later -> complete.span().before(later.call().span()))) {
          broken(Rule.COMPLETED_STAYS_COMPLETED, item, "it is leased afterwards");
        }
      }
    }
  }

  private void checkOnce(Item item) {
    int places = item.rests().size();
    if (places > 1) {
      broken(Rule.AN_ITEM_IS_THERE_ONCE, item, "it is there " + places + " times in the end");
    }
  }

  private void checkDue(Item item) {
    item.deliveries().forEach(_ -> counts.add(Rule.NOTHING_IS_EARLY, !evidence.clocksMoved()));
    if (evidence.clocksMoved()) {
      return;
    }
    for (Entry.Produce produce : item.produces()) {
      if (any(item.deliveries(), early -> isBefore(early, produce.dueAt(), produce.span()))) {
        broken(Rule.NOTHING_IS_EARLY, item, "it is leased before it is due");
      }
    }
    for (Entry.Retry retry : item.retries()) {
      if (retry.result() == Result.OK
          && any(
              item.deliveries(),
              early ->
                  retry.span().before(early.call().span())
                      && isBefore(early, retry.dueAt(), retry.span()))) {
        broken(Rule.NOTHING_IS_EARLY, item, "it is leased before its retry is due");
      }
    }
    for (Entry.Release release : item.releases()) {
      if (Holdings.isDone(release, item)
          && any(
              item.deliveries(),
              early ->
                  release.span().before(early.call().span())
                      && isBefore(early, release.dueAt(), release.span()))) {
        broken(Rule.NOTHING_IS_EARLY, item, "it was released, and is leased before it is due");
      }
    }
  }

  /// @param call the call that has set `dueAt`
  private static boolean isBefore(Delivery delivery, long dueAt, Span call) {
    long earliest = call.end() >= dueAt - IMMEDIATE_NANOS ? dueAt - IMMEDIATE_NANOS : dueAt;
    return dueAt != 0 && delivery.call().span().end() < earliest - DUE_SLACK_NANOS;
  }

  private void checkUnexpired(Item item, @Nullable Long leftNanos) {
    counts.add(Rule.NO_EXPIRED_LEASE_IS_DELIVERED, leftNanos != null);
    if (leftNanos != null && leftNanos <= 0) {
      broken(Rule.NO_EXPIRED_LEASE_IS_DELIVERED, item, "it is delivered with no lease left");
    }
  }

  /// @param next which can only come when the lease of the other is over
  private void checkNext(Item item, Delivery delivery, Delivery next) {
    boolean released = Holdings.mayBeReleased(item, delivery, next);
    if (!released
        && delivery.queue().equals(next.queue())
        && delivery.item().attempts() == next.item().attempts()) {
      broken(
          Rule.AN_ITEM_IS_THERE_ONCE,
          item,
          "it is leased twice at attempt " + next.item().attempts());
      return;
    }
    boolean retried =
        any(
            item.retries(),
            retry ->
                retry.result() != Result.FAILED
                    && retry.span().start() <= next.call().span().end()
                    && any(retry.items(), held -> held.id().equals(delivery.item().id())));
    if (!retried
        && !released
        && next.call().span().end()
            < holdings.livesUntil(item, delivery, next.call().span().end())) {
      broken(
          Rule.ONE_LEASE_AT_A_TIME,
          item,
          "attempt " + next.item().attempts() + " begins while the lease before it lives");
    }
  }

  private void checkAttempts(Item item, List<Delivery> deliveries) {
    String queue = "";
    int attempts = 0;
    long since = item.produces().isEmpty() ? 0 : item.produces().getFirst().span().start();
    for (Delivery delivery : deliveries) {
      if (!delivery.queue().equals(queue)) {
        queue = delivery.queue();
        attempts = 0;
      }
      int missing = delivery.item().attempts() - 1 - attempts;
      long until = delivery.call().span().end();
      counts.add(Rule.ATTEMPTS_ARE_COUNTED, !unseen.mayHide(queue, since, until));
      if (missing > 0) {
        String text =
            missing + " attempts before attempt " + delivery.item().attempts() + " nobody has seen";
        Violation violation = violation(Rule.ATTEMPTS_ARE_COUNTED, item, text);
        unseen.addBeforeDelivery(new Loss(queue, since, until, missing, violation));
      }
      attempts = delivery.item().attempts() - (Holdings.isReleased(item, delivery) ? 1 : 0);
      since = delivery.call().span().start();
    }
  }

  private boolean isDead(Item item) {
    if (item.produces().isEmpty()) {
      return false;
    }
    String dead = evidence.queue(item.produces().getFirst().queue()).deadQueue();
    return !item.deliveries(dead).isEmpty() || any(item.rests(), rest -> rest.queue().equals(dead));
  }

  private void checkDead(Item item) {
    if (!isDead(item)) {
      return;
    }
    Entry.Queue queue = evidence.queue(item.produces().getFirst().queue());
    List<Delivery> dead = item.deliveries(queue.deadQueue());
    List<Delivery> alive = item.deliveries(queue.name());
    if (any(alive, d -> any(dead, gone -> gone.call().span().before(d.call().span())))) {
      broken(Rule.DEAD_MEANS_GIVEN_UP, item, "it is leased again after it was in the dead queue");
    }
    boolean asked = any(item.retries(), retry -> retry.dead() && retry.result() != Result.FAILED);
    if (asked) {
      return;
    }
    int known = alive.isEmpty() ? 0 : alive.getLast().item().attempts();
    int missing = queue.maxAttempts() - known;
    String text = "it is in the dead queue after " + known + " attempts";
    if (queue.maxAttempts() == 0) {
      broken(Rule.DEAD_MEANS_GIVEN_UP, item, text);
    } else if (missing > 0) {
      long produced = item.produces().getFirst().span().start();
      long deadBy = dead.isEmpty() ? Long.MAX_VALUE : dead.getFirst().call().span().end();
      Violation violation = violation(Rule.DEAD_MEANS_GIVEN_UP, item, text);
      unseen.addBeforeDeath(new Loss(queue.name(), produced, deadBy, missing, violation));
    }
  }

  private static <T> boolean any(List<T> list, Predicate<T> test) {
    return list.stream().anyMatch(test);
  }
}
