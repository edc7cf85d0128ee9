package io.querator.chaos.check;

import io.querator.chaos.check.Item.Delivery;
import io.querator.chaos.history.Entry;
import io.querator.chaos.history.Result;
import io.querator.chaos.history.Span;
import java.util.List;
import java.util.stream.Stream;

/// How long a client held an item, and whether it gave the item back to its place.
final class Holdings {
  private static final long NANOS_PER_MILLI = 1_000_000;

  /// How late a lease may expire. Its partition must first run a turn, perhaps on a new owner.
  private static final long SLACK_NANOS = 500 * NANOS_PER_MILLI;

  private final Evidence evidence;

  Holdings(Evidence evidence) {
    this.evidence = evidence;
  }

  /// Returns the time until which a lease certainly lasts, unless its holder ends it.
  ///
  /// @param known extensions that began later do not count
  long livesUntil(Item item, Delivery delivery, long known) {
    long end = delivery.call().span().start() + leaseNanos(delivery);
    return extensions(item, delivery, known)
        .filter(extend -> isDone(extend, delivery))
        .mapToLong(extend -> extend.span().start() + extend.leaseMillis() * NANOS_PER_MILLI)
        .reduce(end, Math::max);
  }

  /// Returns the time after which a lease has certainly expired, unless `last` extends it.
  long isOverAt(Item item, Delivery delivery, Entry.Extend last) {
    long end = delivery.call().span().end() + leaseNanos(delivery);
    return extensions(item, delivery, last.span().start())
            .filter(extend -> extend != last && extend.result() != Result.FAILED)
            .mapToLong(extend -> extend.span().end() + extend.leaseMillis() * NANOS_PER_MILLI)
            .reduce(end, Math::max)
        + SLACK_NANOS;
  }

  private long leaseNanos(Delivery delivery) {
    return evidence.queue(delivery.queue()).leaseMillis() * NANOS_PER_MILLI;
  }

  /// Returns the delivery's extensions that began no later than `until`.
  private static Stream<Entry.Extend> extensions(Item item, Delivery delivery, long until) {
    return item.extensions().stream()
        .filter(extend -> extend.span().start() <= until)
        .filter(extend -> isOf(item, delivery, extend.client(), extend.items(), extend.span()));
  }

  private static Stream<Entry.Release> releases(Item item, Delivery delivery) {
    return item.releases().stream()
        .filter(one -> isOf(item, delivery, one.client(), one.items(), one.span()));
  }

  private static boolean isOf(
      Item item, Delivery delivery, int client, List<Entry.Held> items, Span call) {
    if (client == Rollback.STALE_HOLDER) {
      return items.contains(new Entry.Held(item.payload(), delivery.item().id()))
          && !call.before(delivery.call().span());
    }
    return item.held(client, items, call.start()).filter(delivery::equals).isPresent();
  }

  /// Whether the holder, or a late complete, may have ended a lease until a moment.
  ///
  /// @param but a call that does not count
  static boolean isEnded(Item item, Delivery delivery, Entry but, long until) {
    Entry.Held held = new Entry.Held(item.payload(), delivery.item().id());
    return item.completes().stream()
            .filter(one -> one.items().contains(held) || one.result() != Result.FAILED)
            .anyMatch(one -> one.span().start() <= until)
        || item.retries().stream()
            .anyMatch(one -> one.items().contains(held) && one.span().start() <= until)
        || releases(item, delivery)
            .anyMatch(one -> !one.equals(but) && one.span().start() <= until);
  }

  /// Whether a lease was extended.
  static boolean isDone(Entry.Extend extend, Delivery delivery) {
    return extend.result() == Result.OK && !extend.lost().contains(delivery.item().id());
  }

  /// Whether an item was released.
  static boolean isDone(Entry.Release release, Item item) {
    return release.result() == Result.OK
        && release.items().stream()
            .filter(held -> held.payload().equals(item.payload()))
            .noneMatch(held -> release.lost().contains(held.id()));
  }

  /// Whether what `delivery` had leased was released.
  static boolean isReleased(Item item, Delivery delivery) {
    return releases(item, delivery).anyMatch(release -> isDone(release, item));
  }

  /// Whether the delivery was released without a delay.
  static boolean isReleasedAtOnce(Item item, Delivery delivery) {
    return releases(item, delivery)
        .anyMatch(release -> isDone(release, item) && release.dueAt() == 0);
  }

  /// Whether it may have been released before `next` leased it.
  static boolean mayBeReleased(Item item, Delivery delivery, Delivery next) {
    return releases(item, delivery)
        .filter(release -> release.span().start() <= next.call().span().end())
        .anyMatch(release -> release.result() == Result.UNKNOWN || isDone(release, item));
  }
}
