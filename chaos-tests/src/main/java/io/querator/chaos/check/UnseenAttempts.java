package io.querator.chaos.check;

import io.querator.chaos.history.Entry;
import io.querator.chaos.history.Result;
import io.querator.chaos.history.Span;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Decides whether items may have lost attempts to leases that no client received. Used by one
/// thread.
///
/// The nodes must give such a lease back, which restores the attempt. They cannot if:
///
/// - the client got no response, because a node cannot tell whether its response has arrived,
/// - a fault has destroyed what the nodes knew about the lease, or
/// - the lease has expired first.
final class UnseenAttempts {
  /// How long the nodes may take to give a lease back after a fault, which includes a failover. A
  /// shorter lease can expire first after any delay.
  private static final long GIVE_BACK_NANOS = Duration.ofSeconds(15).toNanos();

  /// The faults that only delay nodes, or disturb the messages between them.
  private static final Set<String> KEEP_KNOWLEDGE =
      Set.of(
          "pause-node",
          "pause-leader",
          "pause-mid-call",
          Evidence.RESET,
          "isolate-node",
          "cut-one-way",
          "slow-links");

  private final Evidence evidence;
  private final Map<String, Excuses> byQueue = new HashMap<>();
  private final List<Violation> violations = new ArrayList<>();

  /// The losses that only calls can excuse.
  private final List<Loss> claims = new ArrayList<>();

  /// Attempts that an item has lost while it waited in `queue` between two moments.
  ///
  /// @param violation what to report if nothing excuses them
  record Loss(String queue, long from, long to, long attempts, Violation violation) {
    /// A call or fault that ended shortly before counts too, because its requests may not have
    /// reached a node yet.
    long since() {
      return from - Evidence.AFTER_NANOS;
    }
  }

  /// A call that can have hidden leases, and for how many more items it can answer.
  private static final class Taker {
    final Span span;
    int room;

    Taker(Entry.Lease call) {
      span = call.span();
      room = call.batch();
    }
  }

  /// @param takers sorted by their ends
  /// @param calls the spans of the takers
  /// @param unknown the spans of all calls of unknown outcome
  private record Excuses(
      long leaseNanos, List<Taker> takers, Spans calls, Spans unknown, List<Span> faults) {
    Stream<Span> faultsDuring(long from, long to) {
      return faults.stream().filter(fault -> fault.start() <= to && fault.end() >= from);
    }
  }

  UnseenAttempts(Evidence evidence) {
    this.evidence = evidence;
  }

  /// Whether any call or fault can have cost an attempt in `queue` between two moments.
  boolean mayHide(String queue, long from, long to) {
    Excuses excuses = excuses(queue);
    long since = from - Evidence.AFTER_NANOS;
    return excuses.calls.overlapping(since, to) > 0
        || excuses.faultsDuring(since, to).findAny().isPresent();
  }

  /// Adds a loss before a delivery. A fault excuses any number of such attempts.
  void addBeforeDelivery(Loss loss) {
    if (excuses(loss.queue).faultsDuring(loss.since(), loss.to).findAny().isEmpty()) {
      claims.add(loss);
    }
  }

  /// Adds a loss that has made a dead letter. A fault excuses as many attempts as leases fit into
  /// it. Every fault excuses short leases, so each of those also needs a call of unknown outcome.
  void addBeforeDeath(Loss loss) {
    Excuses excuses = excuses(loss.queue);
    if (excuses.leaseNanos < GIVE_BACK_NANOS
        && loss.attempts > excuses.unknown.overlapping(loss.since(), Long.MAX_VALUE)) {
      violations.add(loss.violation);
      return;
    }
    Span life = new Span(Math.min(loss.from, loss.to), loss.to);
    long byFaults =
        excuses
            .faultsDuring(loss.since(), loss.to)
            .mapToLong(fault -> 1 + fault.nanosWithin(life) / excuses.leaseNanos)
            .sum();
    if (loss.attempts > byFaults) {
      claims.add(
          new Loss(loss.queue, loss.from, loss.to, loss.attempts - byFaults, loss.violation));
    }
  }

  /// Returns the violations of the losses that nothing excuses. Call it once, after the last loss.
  List<Violation> unexcused() {
    // In this order, the call that ends first is always the best choice.
    claims.sort(Comparator.comparingLong(Loss::to));
    for (Loss loss : claims) {
      if (!claim(loss)) {
        violations.add(loss.violation);
      }
    }
    return violations;
  }

  /// An item needs one call for each attempt, and a call answers for at most its batch size.
  private boolean claim(Loss loss) {
    Excuses excuses = excuses(loss.queue);
    if (loss.attempts > excuses.calls.overlapping(loss.since(), loss.to)) {
      return false;
    }
    long left = loss.attempts;
    for (Taker taker : excuses.takers) {
      if (taker.span.end() >= loss.since() && taker.span.start() <= loss.to) {
        int taken = (int) Math.min(left, taker.room);
        taker.room -= taken;
        left -= taken;
      }
    }
    return left == 0;
  }

  private Excuses excuses(String queue) {
    return byQueue.computeIfAbsent(queue, name -> excuses(evidence.queue(name)));
  }

  private Excuses excuses(Entry.Queue queue) {
    long leaseNanos = Duration.ofMillis(queue.leaseMillis()).toNanos();
    long spareNanos = leaseNanos - GIVE_BACK_NANOS;
    List<Entry.Lease> calls =
        evidence.leases().stream().filter(call -> call.queue().equals(queue.name())).toList();
    List<Taker> takers =
        calls.stream()
            .filter(call -> excuses(call, spareNanos))
            .map(Taker::new)
            .sorted(Comparator.comparingLong(taker -> taker.span.end()))
            .toList();
    List<Span> unknown =
        calls.stream()
            .filter(call -> call.result() == Result.UNKNOWN)
            .map(Entry.Lease::span)
            .toList();
    List<Span> faults =
        evidence.faults().stream()
            .filter(fault -> excuses(fault, spareNanos))
            .map(Entry.Fault::span)
            .toList();
    Spans taking = new Spans(takers.stream().map(taker -> taker.span).toList());
    return new Excuses(leaseNanos, takers, taking, new Spans(unknown), faults);
  }

  /// @param spareNanos the longest delay that a lease is sure to outlast, which may be negative
  private static boolean excuses(Entry.Lease call, long spareNanos) {
    boolean mayHideALease = call.result() == Result.UNKNOWN || call.tookLong();
    return call.gotNoResponse() || (mayHideALease && call.span().nanos() > spareNanos);
  }

  private boolean excuses(Entry.Fault fault, long spareNanos) {
    // A reset loses an answer, but does not delay a give-back.
    Predicate<Entry.Fault> delays = one -> !one.kind().equals(Evidence.RESET);
    long lasted =
        delays.test(fault) ? evidence.endOfFaults(fault.span(), delays) - fault.span().start() : 0;
    return !fault.planned() && (!KEEP_KNOWLEDGE.contains(fault.kind()) || lasted > spareNanos);
  }
}
