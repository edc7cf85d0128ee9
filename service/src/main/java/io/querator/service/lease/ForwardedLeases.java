package io.querator.service.lease;

import io.querator.cluster.NodeId;
import io.querator.queue.LeaseCommand.GiveBack;
import io.querator.queue.waiting.LeaseAnswer;
import io.querator.service.lease.RemoteLeaseLog.Told;
import io.querator.storage.Micros;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/// Both ends of every request with which one node leases items from another, whichever call it
/// belongs to. Thread-safe.
///
/// The sender numbers its request, and withdraws it unless the answer arrives. The receiver
/// remembers which lease it has granted for each number, and gives that lease back after a
/// withdrawal, even if the partition has another owner by then.
///
/// ```java
/// try (ForwardedLeases.Request request = forwarded.begin(owner, leaseTimeout)) {
///   answer = send(request.ticket());
///   request.answered();
/// }
/// ```
public final class ForwardedLeases {
  /// The most answered requests that one ticket lists.
  private static final int ANSWERED_MAX = 16;

  private final LeasedQueue.Lookup queues;
  private final LeasePeers peers;
  private final GiveBacks giveBacks;
  private final InstantSource clock;
  private final RemoteLeaseLog granted = new RemoteLeaseLog();

  /// Starts at the current time, so that a restart reuses no number.
  private final AtomicLong numbers;

  /// By node, the answered requests that no ticket has listed yet. Each request takes numbers out
  /// before it adds its own, so there are never more of them than there were requests in flight.
  private final Map<NodeId, Queue<Long>> unreported = new ConcurrentHashMap<>();

  /// @param clock the node's monotonic clock
  public ForwardedLeases(
      LeasedQueue.Lookup queues, LeasePeers peers, GiveBacks giveBacks, InstantSource clock) {
    this.queues = queues;
    this.peers = peers;
    this.giveBacks = giveBacks;
    this.clock = clock;
    numbers = new AtomicLong(Micros.of(clock.instant()));
  }

  // The sender

  /// Begins a request to `owner`.
  ///
  /// @param leaseTimeout how long the lease is expected to last
  public Request begin(NodeId owner, Duration leaseTimeout) {
    if (!unreported.containsKey(owner)) {
      unreported.keySet().retainAll(peers.others()); // Forget the nodes that have left.
    }
    return new Request(owner, leaseTimeout);
  }

  /// A request that this node sends. Owned by the sending thread.
  public final class Request implements AutoCloseable {
    private final NodeId owner;
    private final Duration leaseTimeout;
    private final long sentAt = Micros.of(clock.instant());
    private final Queue<Long> toReport;
    private final LeaseTicket ticket;
    private boolean answered;

    private Request(NodeId owner, Duration leaseTimeout) {
      this.owner = owner;
      this.leaseTimeout = leaseTimeout;
      toReport = unreported.computeIfAbsent(owner, _ -> new ConcurrentLinkedQueue<>());
      ticket = new LeaseTicket(numbers.incrementAndGet(), takeSome(toReport));
    }

    private static List<Long> takeSome(Queue<Long> from) {
      List<Long> taken = new ArrayList<>();
      while (taken.size() < ANSWERED_MAX) {
        Long number = from.poll();
        if (number == null) {
          break;
        }
        taken.add(number);
      }
      return taken;
    }

    public LeaseTicket ticket() {
      return ticket;
    }

    /// Returns [LeaseAnswer.Leased#endsAt] for the lease in the answer. It counts from when the
    /// request was sent, so it compares no clocks, and includes any pause of this node.
    ///
    /// @param lastsMicros the result of [ForwardedLeases#lasts] on the other node
    public long endsAt(long lastsMicros) {
      // Previous release: its nodes do not report how long a lease lasts.
      return sentAt + (lastsMicros == 0 ? Micros.of(leaseTimeout) : lastsMicros);
    }

    /// Records that this node has the lease, or knows that there is none.
    public void answered() {
      answered = true;
    }

    /// Withdraws the request unless it was [#answered].
    @Override
    public void close() {
      if (answered) {
        toReport.add(ticket.number());
      } else {
        giveBacks.withdraw(owner, ticket.number(), leaseTimeout);
      }
    }
  }

  // The receiver

  /// Records the result of a request from another node, and returns the answer to send. If the
  /// request has already been withdrawn, its lease is given back instead.
  public LeaseAnswer grant(NodeId from, LeaseTicket ticket, LeasedQueue queue, LeaseAnswer answer) {
    granted.forget(from, ticket.answered());
    if (answer instanceof LeaseAnswer.Leased leased) {
      GiveBack lease = GiveBack.of(leased);
      if (!granted.tell(from, ticket.number(), new Told(queue.name(), lease))) {
        queue.giveBack(lease);
        return new LeaseAnswer.Unknown();
      }
    }
    return answer;
  }

  /// Returns for how many microseconds a lease lasts, counted from when its request arrived.
  public static long lasts(LeaseAnswer.Leased leased, long arrivedAt) {
    return Math.max(1, leased.endsAt() - arrivedAt);
  }

  /// Gives back what was leased, or is still to be leased, for a request of another node.
  public void withdrawn(NodeId from, long number) {
    Told lost = granted.withdraw(from, number);
    LeasedQueue queue = lost == null ? null : queues.find(lost.queue());
    if (lost != null && queue != null) {
      queue.giveBack(lost.lease());
    }
  }
}
