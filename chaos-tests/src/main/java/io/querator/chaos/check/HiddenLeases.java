package io.querator.chaos.check;

import io.querator.chaos.history.Entry;
import io.querator.chaos.history.Result;
import io.querator.chaos.history.Span;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/// The calls that can have leased items of one partition without their clients getting them. Nodes
/// return such items to their places, but other clients can get later items in the meantime. Used
/// by one thread.
final class HiddenLeases {
  private static final long NANOS_PER_MILLI = 1_000_000;

  /// How long a node lets `queue.next` wait for the partition of the items that it ends, whatever
  /// the call's timeout is. It leases in the same commit, also if its client has gone by then.
  private static final long NEXT_WAIT_NANOS = Duration.ofMinutes(1).toNanos();

  private final long leaseNanos;

  /// Sorted by the end of their time.
  private final List<Taker> takers = new ArrayList<>();

  /// The union of the takers' times, as ends by starts.
  private final NavigableMap<Long, Long> times = new TreeMap<>();

  /// A call, the time in which it can have taken items, and how many more it can have taken.
  private static final class Taker {
    final Span time;
    int room;

    Taker(Span time, int room) {
      this.time = time;
      this.room = room;
    }
  }

  /// @param served the calls that got items from the partition
  HiddenLeases(Evidence evidence, List<Entry.Lease> served) {
    String queue = served.getFirst().queue();
    int partition = served.getFirst().partition();
    leaseNanos = evidence.queue(queue).leaseMillis() * NANOS_PER_MILLI;
    NavigableMap<Long, Long> endByStart = new TreeMap<>();
    served.forEach(lease -> endByStart.put(lease.span().start(), lease.span().end()));
    for (Entry.Lease call : evidence.leases()) {
      Optional<Entry.Next> next = evidence.nextOf(call);
      if (call.queue().equals(queue) && mayHaveTaken(call, evidence)) {
        long end = evidence.endOfFaults(call.span());
        if (call.result() == Result.UNKNOWN
            && next.filter(one -> one.partition() == partition).isPresent()) {
          end = endOfWait(call, end, endByStart, evidence);
        }
        Span time = new Span(call.span().start(), end + Evidence.AFTER_NANOS);
        takers.add(new Taker(time, call.batch()));
      }
    }
    takers.sort(Comparator.comparingLong(taker -> taker.time.start()));
    takers.forEach(taker -> addTime(taker.time));
    takers.sort(Comparator.comparingLong(taker -> taker.time.end()));
  }

  /// A call that was answered can still have lost the answer of another node.
  private static boolean mayHaveTaken(Entry.Lease call, Evidence evidence) {
    Span span = call.span();
    return call.result() == Result.UNKNOWN
        || call.tookLong()
        || evidence.resetsLinks(span)
        || (evidence.delaysNodes(span) && (call.items().isEmpty() || call.outlastedTheOwner()));
  }

  /// Returns when a `queue.next` has stopped waiting at the latest. A failover can outlast its
  /// fault, so only a later lease shows that the partition has recovered.
  private static long endOfWait(
      Entry.Lease call, long faultsEnd, NavigableMap<Long, Long> endByStart, Evidence evidence) {
    Map.Entry<Long, Long> following = endByStart.higherEntry(faultsEnd);
    if (following == null || !evidence.disturbed(call.span().start(), following.getValue())) {
      return faultsEnd;
    }
    return Math.min(following.getValue(), faultsEnd + NEXT_WAIT_NANOS);
  }

  private void addTime(Span time) {
    Map.Entry<Long, Long> last = times.lastEntry();
    boolean continues = last != null && last.getValue() >= time.start();
    times.merge(continues ? times.lastKey() : time.start(), time.end(), Math::max);
  }

  /// Whether any call can have held an item during `span`.
  ///
  /// @param since when the item got its place, at the earliest
  boolean mayHold(long since, Span span) {
    Map.Entry<Long, Long> time = times.floorEntry(span.end());
    return time != null && time.getValue() >= takenFrom(since, span);
  }

  /// Like [#mayHold], but each call answers for no more items than it has asked for. Call it in the
  /// order of time, so that the call that ends first is the best choice.
  boolean claim(long since, Span span) {
    long from = takenFrom(since, span);
    for (Taker taker : takers) {
      if (taker.room > 0 && taker.time.end() >= from && taker.time.start() <= span.end()) {
        taker.room--;
        return true;
      }
    }
    return false;
  }

  /// An item that was taken earlier would have lost its place, because its lease would have
  /// expired.
  private long takenFrom(long since, Span span) {
    return Math.max(since, span.start() - leaseNanos);
  }
}
