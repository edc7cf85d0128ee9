package io.querator.chaos.check;

import io.querator.chaos.history.Entry;
import io.querator.chaos.history.Span;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.PriorityQueue;
import java.util.TreeSet;

/// [Rule#ORDER_IS_KEPT].
final class OrderRule {
  private static final String DIGITS =
      "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
  private static final BigInteger BASE = BigInteger.valueOf(DIGITS.length());

  private OrderRule() {}

  /// What a lease took of a partition.
  private record Places(Span span, long first, long last, Entry.Lease lease) {}

  static List<Violation> check(Evidence evidence) {
    List<Violation> violations = new ArrayList<>();
    List<Entry.Lease> leased =
        evidence.leases().stream()
            .filter(lease -> !lease.items().stream().allMatch(evidence::isReleased))
            .toList();
    Evidence.by(leased, lease -> lease.queue() + " " + lease.partition())
        .forEach((partition, leases) -> check(leases, partition, evidence, violations));
    return violations;
  }

  /// Without items that were released, which come back to where they were.
  private static Places places(Entry.Lease lease, Evidence evidence) {
    long[] positions =
        lease.items().stream()
            .filter(item -> !evidence.isReleased(item))
            .mapToLong(item -> position(item.id()))
            .sorted()
            .toArray();
    return new Places(lease.span(), positions[0], positions[positions.length - 1], lease);
  }

  private static void check(
      List<Entry.Lease> leases, String partition, Evidence evidence, List<Violation> violations) {
    List<Places> byStart =
        new ArrayList<>(leases.stream().map(lease -> places(lease, evidence)).toList());
    byStart.sort(Comparator.comparingLong(one -> one.span().start()));
    PriorityQueue<Places> running =
        new PriorityQueue<>(Comparator.comparingLong(one -> one.span().end()));
    NavigableSet<Long> ends =
        new TreeSet<>(leases.stream().map(lease -> lease.span().end()).toList());
    Places highest = null;
    for (Places call : byStart) {
      while (!running.isEmpty() && running.element().span().before(call.span())) {
        Places ended = running.remove();
        highest = highest == null || ended.last() > highest.last() ? ended : highest;
      }
      if (highest != null && highest.last() > call.first()) {
        violations.add(
            new Violation(
                Rule.ORDER_IS_KEPT,
                "leases of " + partition + ": a place before one of an answer that had ended",
                List.of(highest.lease(), call.lease())));
      }
      if (!evidence.mayHideLeases(call.lease()) && !endsAnOutage(call.lease(), ends, evidence)) {
        running.add(call);
      }
    }
  }

  /// Whether a fault and an unanswered call have occurred since the partition's previous lease.
  /// Such a call can wait until the partition recovers, take items then, and give them back
  /// afterwards.
  ///
  /// @param ends when the calls ended that got items from this partition
  private static boolean endsAnOutage(
      Entry.Lease lease, NavigableSet<Long> ends, Evidence evidence) {
    Long previous = ends.lower(lease.span().start());
    long from = previous == null ? 0 : previous;
    long to = lease.span().end();
    return evidence.disturbed(from, to) && evidence.unknownLeases(lease.queue(), from, to) > 0;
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
