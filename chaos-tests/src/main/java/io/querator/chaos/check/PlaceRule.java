package io.querator.chaos.check;

import io.querator.chaos.check.Item.Delivery;
import io.querator.chaos.history.Entry;
import io.querator.chaos.history.Result;
import io.querator.chaos.history.Span;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// [Rule#A_PLACE_IS_KEPT]. Used by one thread.
///
/// An item takes a place at the tail when it is produced, when a lease of it that counts ends, and
/// when it is due. Ids tell places, attempts tell how many leases have counted: so the history
/// tells between which moments an item took the place from which it was leased. Of two items whose
/// moments do not overlap, the earlier one must stand before the later one.
final class PlaceRule {
  private static final long NANOS_PER_MILLI = 1_000_000;

  private final Evidence evidence;
  private final Set<Item> broken = new HashSet<>();
  private final List<Violation> violations = new ArrayList<>();

  /// The position from which an item was leased.
  ///
  /// @param taken the period in which the item got that position
  /// @param first whether the item got that position when it was produced
  private record Place(Span taken, boolean first, long position, Item item, Delivery delivery) {
    String partition() {
      return delivery.queue() + " " + delivery.call().partition();
    }
  }

  private PlaceRule(Evidence evidence) {
    this.evidence = evidence;
  }

  static List<Violation> check(Evidence evidence, LeaseCounts counts) {
    PlaceRule rule = new PlaceRule(evidence);
    List<Place> places = new ArrayList<>();
    evidence.items().stream()
        .filter(item -> !item.produces().isEmpty())
        .forEach(item -> rule.addPlaces(item, places));
    places.forEach(_ -> counts.add(Rule.A_PLACE_IS_KEPT, true));
    Evidence.by(places, Place::partition).values().forEach(rule::checkPartition);
    List<Place> first = places.stream().filter(Place::first).toList();
    Evidence.by(first, place -> place.item().produces().getFirst())
        .forEach((produce, batch) -> rule.checkBatch(produce.payloads(), batch));
    return rule.violations;
  }

  private void addPlaces(Item item, List<Place> places) {
    Evidence.by(item.deliveries(), Delivery::queue)
        .keySet()
        .forEach(queue -> {
          List<Delivery> deliveries = item.deliveries(queue);
          places.add(firstPlace(item, deliveries.getFirst()));
          for (int i = 1; i < deliveries.size(); i++) {
            Delivery before = deliveries.get(i - 1);
            checkReleased(item, before, deliveries.get(i));
            // A lease that used no attempt has not moved the item.
            if (deliveries.get(i).item().attempts() > before.item().attempts()) {
              places.add(nextPlace(item, before, deliveries.get(i)));
            }
          }
        });
  }

  /// An item that was released is leased from where it was.
  private void checkReleased(Item item, Delivery before, Delivery next) {
    if (next.item().attempts() == before.item().attempts()
        && OrderRule.position(next.item().id()) != OrderRule.position(before.item().id())
        && Holdings.isReleasedAtOnce(item, before)
        && !isDelayedUnseen(item, next)
        && broken.add(item)) {
      violations.add(
          new Violation(
              Rule.A_PLACE_IS_KEPT,
              item.payload() + ": it was released, and is leased from another place",
              item.evidence()));
    }
  }

  private static Place firstPlace(Item item, Delivery delivery) {
    Entry.Produce produce = item.produces().getFirst();
    boolean first =
        delivery.item().attempts() == 1
            && delivery.queue().equals(produce.queue())
            && produce.dueAt() == 0
            && !isDelayedUnseen(item, delivery);
    // Resends share an idempotency key, so the produce ran before the first acknowledgement.
    long acknowledged =
        item.produces().stream()
            .filter(one -> first && one.result() == Result.OK)
            .mapToLong(one -> one.span().end())
            .min()
            .orElse(Long.MAX_VALUE);
    return place(produce.span().start(), acknowledged, first, item, delivery);
  }

  /// @param before the last that was seen before `delivery`
  private Place nextPlace(Item item, Delivery before, Delivery delivery) {
    long runsOut =
        before.call().span().start()
            + evidence.queue(before.queue()).leaseMillis() * NANOS_PER_MILLI;
    Optional<Entry.Retry> retry =
        item.retries().stream()
            .filter(one -> one.result() != Result.FAILED)
            .filter(one -> one.items().contains(held(item, before)))
            .findFirst();
    long from = retry.map(one -> Math.min(runsOut, one.span().start())).orElse(runsOut);
    boolean next =
        delivery.item().attempts() == before.item().attempts() + 1
            && !isDelayedUnseen(item, delivery);
    long until =
        retry
            .filter(one -> next && one.result() == Result.OK && one.dueAt() == 0)
            .map(one -> one.span().end())
            .orElse(Long.MAX_VALUE);
    return place(from, until, false, item, delivery);
  }

  /// Whether the item may have been released with a delay before `delivery`, from a lease that
  /// [Rollback] has taken out of the history. That moves the item without counting an attempt.
  private static boolean isDelayedUnseen(Item item, Delivery delivery) {
    return item.releases().stream()
        .filter(release -> release.client() == Rollback.STALE_HOLDER && release.dueAt() != 0)
        .filter(release -> release.result() != Result.FAILED)
        .anyMatch(release -> !delivery.call().span().before(release.span()));
  }

  private static Entry.Held held(Item item, Delivery delivery) {
    return new Entry.Held(item.payload(), delivery.item().id());
  }

  /// An item has its place, at the latest, when it is leased from there.
  private static Place place(long from, long until, boolean first, Item item, Delivery delivery) {
    long end = Math.min(until, delivery.call().span().end());
    Span taken = new Span(Math.min(from, end), end);
    return new Place(taken, first, OrderRule.position(delivery.item().id()), item, delivery);
  }

  private void checkPartition(List<Place> places) {
    List<Place> byStart = new ArrayList<>(places);
    byStart.sort(Comparator.comparingLong((Place place) -> place.taken().start()).reversed());
    TreeMap<Long, Place> lowestFrom = new TreeMap<>();
    Place lowest = byStart.getFirst();
    for (Place place : byStart) {
      lowest = place.position() < lowest.position() ? place : lowest;
      lowestFrom.put(place.taken().start(), lowest);
    }
    for (Place place : places) {
      Map.Entry<Long, Place> later = lowestFrom.higherEntry(place.taken().end());
      if (later != null) {
        checkOrder(place, later.getValue());
      }
    }
  }

  /// @param payloads of one produce, in their order
  private void checkBatch(List<String> payloads, List<Place> batch) {
    List<Place> fromLast = new ArrayList<>(batch);
    fromLast.sort(
        Comparator.comparingInt((Place place) -> payloads.indexOf(place.item().payload()))
            .reversed());
    Place lowest = fromLast.getFirst();
    for (Place place : fromLast) {
      checkOrder(place, lowest);
      lowest = place.position() < lowest.position() ? place : lowest;
    }
  }

  /// An item breaks the rule once.
  private void checkOrder(Place place, Place later) {
    if (later.position() < place.position() && broken.add(place.item())) {
      List<Entry> shown = new ArrayList<>(place.item().evidence());
      shown.add(later.item().produces().getFirst());
      shown.add(later.delivery().call());
      violations.add(
          new Violation(
              Rule.A_PLACE_IS_KEPT,
              "%s: at attempt %d it stands behind %s, which came after it"
                  .formatted(
                      place.item().payload(),
                      place.delivery().item().attempts(),
                      later.item().payload()),
              shown));
    }
  }
}
