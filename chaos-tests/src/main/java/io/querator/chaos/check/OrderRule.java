package io.querator.chaos.check;

import io.querator.chaos.history.Entry;
import io.querator.chaos.history.Span;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.PriorityQueue;
import java.util.TreeMap;

/// [Rule#ORDER_IS_KEPT].
final class OrderRule {
  private static final String DIGITS =
      "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
  private static final BigInteger BASE = BigInteger.valueOf(DIGITS.length());

  /// How long a node lets `queue.next` wait for its partition, whatever the call's timeout is.
  private static final long NEXT_WAIT_NANOS = Duration.ofMinutes(1).toNanos();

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
    List<Span> abandoned = abandonedLeases(leases, evidence);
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
      if (!evidence.mayHideLeases(call.lease())
          && abandoned.stream().noneMatch(call.span()::overlaps)) {
        running.add(call);
      }
    }
  }

  /// Returns the times during which `queue.next` calls may have held items after their clients had
  /// given up during a fault. Such a call waits until its partition recovers, takes items then, and
  /// gives them back afterwards.
  ///
  /// @param leases the calls that got items from one partition
  private static List<Span> abandonedLeases(List<Entry.Lease> leases, Evidence evidence) {
    Entry.Lease any = leases.getFirst();
    long leaseNanos = Duration.ofMillis(evidence.queue(any.queue()).leaseMillis()).toNanos();
    NavigableMap<Long, Long> endByStart = new TreeMap<>();
    leases.forEach(lease -> endByStart.put(lease.span().start(), lease.span().end()));
    List<Span> held = new ArrayList<>();
    for (Span call : evidence.unknownNexts(any.queue(), any.partition())) {
      var following = endByStart.higherEntry(call.end());
      long recovered = following == null ? call.end() : following.getValue();
      if (evidence.disturbed(call.start(), recovered)) {
        held.add(
            new Span(call.end(), Math.min(recovered, call.end() + NEXT_WAIT_NANOS) + leaseNanos));
      }
    }
    return held;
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
