package io.querator.chaos.check;

import io.querator.chaos.history.Entry;
import io.querator.chaos.history.Span;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// [Rule#ORDER_IS_KEPT] for one partition. Used by one thread.
///
/// An item is *overtaken* if a call that ended before its own lease began got a later item. That is
/// allowed only if one of the [HiddenLeases] can have held this very item meanwhile. Released items
/// are left out, because they come back to where they were.
final class OrderRule {
  private static final String DIGITS =
      "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
  private static final BigInteger BASE = BigInteger.valueOf(DIGITS.length());

  private final Evidence evidence;
  private final HiddenLeases hidden;

  /// The calls that got items, sorted by their ends.
  private final List<Entry.Lease> leases;

  /// For each position that was the highest so far, the index of the call that got it.
  private final NavigableMap<Long, Integer> records = new TreeMap<>();

  /// @param since when the item got its place, at the earliest
  /// @param first the first call that has overtaken the item
  /// @param last the last such call
  private record Overtaken(
      Entry.Lease lease, Entry.Leased item, long since, Entry.Lease first, Entry.Lease last) {}

  private OrderRule(Evidence evidence, List<Entry.Lease> served) {
    this.evidence = evidence;
    hidden = new HiddenLeases(evidence, served);
    leases = served.stream().sorted(Comparator.comparingLong(one -> one.span().end())).toList();
    for (int i = 0; i < leases.size(); i++) {
      long highest = highest(leases.get(i));
      if (records.ceilingKey(highest) == null) {
        records.put(highest, i);
      }
    }
  }

  static List<Violation> check(Evidence evidence, LeaseCounts counts) {
    List<Entry.Lease> served =
        evidence.leases().stream().filter(lease -> !lease.items().isEmpty()).toList();
    return Evidence.by(served, lease -> lease.queue() + " " + lease.partition()).values().stream()
        .flatMap(leases -> new OrderRule(evidence, leases).check(counts).stream())
        .toList();
  }

  private List<Violation> check(LeaseCounts counts) {
    List<Overtaken> overtaken = new ArrayList<>();
    for (Entry.Lease lease : leases) {
      for (Entry.Leased item : lease.items()) {
        boolean isReleased = evidence.isReleased(item);
        long since = since(lease, item);
        counts.add(Rule.ORDER_IS_KEPT, !isReleased && !hidden.mayHold(since, lease.span()));
        if (!isReleased) {
          overtaken(lease, item, since).ifPresent(overtaken::add);
        }
      }
    }
    overtaken.sort(Comparator.comparingLong(one -> one.first().span().end()));
    List<Overtaken> unexplained = new ArrayList<>();
    for (Overtaken one : overtaken) {
      if (!hidden.mayHold(one.since(), one.last().span())
          || !hidden.claim(one.since(), one.first().span())) {
        unexplained.add(one);
      }
    }
    return Evidence.by(unexplained, Overtaken::first).values().stream()
        .map(OrderRule::violation)
        .toList();
  }

  private Optional<Overtaken> overtaken(Entry.Lease lease, Entry.Leased item, long since) {
    long position = position(item.id());
    Map.Entry<Long, Integer> higher = records.higherEntry(position);
    if (higher == null || !leases.get(higher.getValue()).span().before(lease.span())) {
      return Optional.empty();
    }
    Entry.Lease last =
        leases.subList(higher.getValue(), leases.size()).stream()
            .takeWhile(other -> other.span().before(lease.span()))
            .filter(other -> highest(other) > position)
            .reduce((_, later) -> later)
            .orElseThrow();
    return Optional.of(new Overtaken(lease, item, since, leases.get(higher.getValue()), last));
  }

  private long highest(Entry.Lease lease) {
    return lease.items().stream()
        .filter(item -> !evidence.isReleased(item))
        .mapToLong(item -> position(item.id()))
        .max()
        .orElse(Long.MIN_VALUE);
  }

  /// An item gets its place after its produce has begun, and after its leases from other places.
  private long since(Entry.Lease lease, Entry.Leased leased) {
    Item item = evidence.itemOf(leased.payload());
    long produced = item.produces().isEmpty() ? 0 : item.produces().getFirst().span().start();
    return item.deliveries().stream()
        .filter(one -> position(one.item().id()) != position(leased.id()))
        .map(one -> one.call().span())
        .filter(span -> span.before(lease.span()))
        .mapToLong(Span::start)
        .reduce(produced, Math::max);
  }

  private static Violation violation(List<Overtaken> items) {
    Overtaken one = items.getFirst();
    return new Violation(
        Rule.ORDER_IS_KEPT,
        "leases of %s %s: no unanswered call can have held the overtaken items %s"
            .formatted(
                one.lease().queue(),
                one.lease().partition(),
                items.stream().map(each -> each.item().payload()).toList()),
        Stream.<Entry>of(one.first(), one.last(), one.lease()).distinct().toList());
  }

  /// An id is a KSUID whose last eight bytes are the place in the partition.
  static long position(String id) {
    BigInteger number = BigInteger.ZERO;
    for (char digit : id.toCharArray()) {
      number = number.multiply(BASE).add(BigInteger.valueOf(DIGITS.indexOf(digit)));
    }
    return number.longValue();
  }
}
