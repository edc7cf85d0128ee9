package io.querator.chaos.check;

import io.querator.chaos.history.Entry;
import io.querator.chaos.history.Result;
import io.querator.chaos.history.Span;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Says how many attempts an item may have lost to leases that no client received.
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
          "reset-mid-call",
          "isolate-node",
          "cut-one-way",
          "slow-links");

  private final Evidence evidence;
  private final Map<String, Excuses> byQueue = new HashMap<>();

  /// @param calls each of them excuses one attempt
  /// @param faults they excuse any number
  private record Excuses(Spans calls, Spans faults) {}

  UnseenAttempts(Evidence evidence) {
    this.evidence = evidence;
  }

  /// Returns the limit for an item that waited in `queue` between two moments. A call or fault that
  /// ended shortly before counts too, because its requests may not have reached a node yet.
  int max(String queue, long from, long to) {
    Excuses excuses = byQueue.computeIfAbsent(queue, name -> excuses(evidence.queue(name)));
    long since = from - Evidence.AFTER_NANOS;
    return excuses.faults.overlapping(since, to) > 0
        ? Integer.MAX_VALUE
        : excuses.calls.overlapping(since, to);
  }

  private Excuses excuses(Entry.Queue queue) {
    long spareNanos = Duration.ofMillis(queue.leaseMillis()).toNanos() - GIVE_BACK_NANOS;
    List<Span> calls =
        evidence.leases().stream()
            .filter(call -> call.queue().equals(queue.name()) && excuses(call, spareNanos))
            .map(Entry.Lease::span)
            .toList();
    List<Span> faults =
        evidence.faults().stream()
            .filter(fault -> excuses(fault, spareNanos))
            .map(Entry.Fault::span)
            .toList();
    return new Excuses(new Spans(calls), new Spans(faults));
  }

  /// @param spareNanos the longest delay that a lease is sure to outlast, which may be negative
  private static boolean excuses(Entry.Lease call, long spareNanos) {
    boolean mayHideALease = call.result() == Result.UNKNOWN || call.tookLong();
    return call.gotNoResponse() || (mayHideALease && call.span().nanos() > spareNanos);
  }

  private boolean excuses(Entry.Fault fault, long spareNanos) {
    long lasted = evidence.endOfFaults(fault.span()) - fault.span().start();
    return !fault.planned() && (!KEEP_KNOWLEDGE.contains(fault.kind()) || lasted > spareNanos);
  }
}
