package io.querator.service.lease;

import io.querator.cluster.NodeId;
import io.querator.queue.Outcome.Reason;
import io.querator.queue.waiting.LeaseAnswer;
import io.querator.queue.waiting.Waiter;
import io.querator.queue.waiting.WaitingRoom;
import io.querator.service.lease.LeasePeers.Answer;
import io.querator.service.lease.LeasePeers.Stay;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.routing.PartitionSlot.Place;
import io.querator.storage.alarm.Sleep;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Enforces across nodes that a client has only one waiting lease request per queue. Thread-safe.
///
/// Each request that waits on this node is registered with the queue's *registrar*, the owner of
/// its first partition, which keeps the list in [WaitingClients]. If a client has two requests, the
/// one that began first keeps waiting, in whichever order the registrar learns of them.
/// Registration is asynchronous, so it never delays a request. If the registrar is unreachable,
/// both requests wait.
final class WaiterRegistrations {
  /// How often to retry ending a rejected request while a lease is being committed for it.
  private static final long REFUSING_NANOS = 20_000_000;

  private final String queue;
  private final Supplier<List<PartitionSlot>> slots;
  private final WaitingRoom room;
  private final LeasePeers peers;
  private final WaitingClients clients;
  private final Executor executor;

  /// The requests that wait on this node, by client id.
  private final Map<String, Registration> waiting = new ConcurrentHashMap<>();

  /// @param executor runs the calls to other nodes, which may block
  WaiterRegistrations(
      String queue,
      Supplier<List<PartitionSlot>> slots,
      WaitingRoom room,
      LeasePeers peers,
      WaitingClients clients,
      Executor executor) {
    this.queue = queue;
    this.slots = slots;
    this.room = room;
    this.peers = peers;
    this.clients = clients;
    this.executor = executor;
  }

  /// Starts to track a waiting request. The caller must close the result when the wait ends.
  ///
  /// @param begun when the request arrived, in microseconds since 1970
  /// @param until when it ends at the latest, in microseconds since 1970
  Registration of(Waiter waiter, long begun, long until) {
    long token = ThreadLocalRandom.current().nextLong();
    WaitingCall call = new WaitingCall(queue, waiter.clientId(), token, begun, until);
    Registration registration = new Registration(waiter, call);
    waiting.put(call.client(), registration);
    return registration;
  }

  /// Returns whether a client's request may wait on another node. That is the case if the client
  /// has no request waiting here, or if the request here began later. The later request is then
  /// rejected, unless the earlier one has ended.
  ///
  /// @param begun when the other request arrived, in microseconds since 1970
  boolean yields(String client, long begun) {
    Registration mine = waiting.get(client);
    return mine == null || mine.yieldsTo(begun);
  }

  /// The node that keeps the list. A request registers again whenever this value changes.
  ///
  /// @param node the registrar, or null for this node
  /// @param stays the membership periods of both nodes. A registrar that has restarted has lost its
  ///   list, and a registrar ignores the entries of a node that was considered dead
  private record Registrar(@Nullable NodeId node, List<Stay> stays) {}

  /// Returns the current registrar, or null while the first partition has no known owner. If that
  /// partition is down on this node, this node acts as the registrar for its own requests.
  private @Nullable Registrar registrar() {
    List<PartitionSlot> now = slots.get();
    return switch (now.isEmpty() ? null : now.getFirst().placeNow()) {
      case Place.Here _, Place.Nowhere _ -> new Registrar(null, List.of());
      case Place.There(var owner) -> new Registrar(owner, peers.stays(owner));
      case null -> null;
    };
  }

  /// The registration of one waiting request.
  final class Registration implements AutoCloseable {
    private final Waiter waiter;
    private final WaitingCall call;
    private final ReentrantLock lock = new ReentrantLock();

    /// The registrar that has accepted the request. The lock guards this field and the next two.
    private @Nullable Registrar at;

    /// Whether a call to a registrar is in progress.
    private boolean asking;

    private boolean closed;

    private volatile boolean refused;

    private Registration(Waiter waiter, WaitingCall call) {
      this.waiter = waiter;
      this.call = call;
    }

    /// Registers the request with the current registrar, if that is known and the request is not
    /// registered there yet. Returns without waiting for the answer.
    void follow() {
      Registrar current = peers.others().isEmpty() ? null : registrar();
      if (current == null || refused) {
        return;
      }
      Registrar before;
      lock.lock();
      try {
        if (asking || closed || current.equals(at)) {
          return;
        }
        asking = true;
        before = at;
        at = null;
      } finally {
        lock.unlock();
      }
      if (before != null && !Objects.equals(before.node(), current.node())) {
        executor.execute(() -> leave(before));
      }
      executor.execute(() -> ask(current));
    }

    private void ask(Registrar registrar) {
      if (!waits()) {
        return;
      }
      Answer answer = Answer.UNKNOWN;
      try {
        answer =
            registrar.node() == null
                ? clients.begin(null, call)
                : peers.register(registrar.node(), call);
      } finally {
        asked(registrar, answer);
      }
    }

    /// Returns whether the request is still waiting. A request that has ended must not be
    /// registered, because it would block its client's next request.
    private boolean waits() {
      return !waiter.answer().isDone() && waiting.get(call.client()) == this;
    }

    private void asked(Registrar registrar, Answer answer) {
      boolean ended;
      lock.lock();
      try {
        asking = false;
        ended = closed;
        if (answer == Answer.YES && !ended) {
          at = registrar;
        }
      } finally {
        lock.unlock();
      }
      if (answer == Answer.NO) {
        refuse();
      } else if (ended) {
        leave(registrar);
      }
    }

    private void leave(Registrar registrar) {
      if (registrar.node() == null) {
        clients.end(null, queue, call.client(), call.token());
      } else {
        peers.unregister(registrar.node(), call);
      }
    }

    private boolean yieldsTo(long other) {
      if (!waiter.answer().isDone()) {
        if (call.begun() <= other) {
          return false;
        }
        executor.execute(this::refuseIfDuplicate);
      }
      return true;
    }

    /// The registrar's question may be about a request that had ended before this one began, so the
    /// other nodes must confirm that an earlier request is still waiting.
    private void refuseIfDuplicate() {
      for (NodeId node : peers.others()) {
        if (waits() && peers.yields(node, call) == Answer.NO) {
          refuse();
          return;
        }
      }
      lock.lock();
      try {
        at = null; // The registrar has dropped this request, so it must register again.
      } finally {
        lock.unlock();
      }
    }

    private void refuse() {
      refused = true;
      while (!waiter.answer().isDone() && !room.leave(waiter, Reason.TIMEOUT)) {
        // A lease is being committed for this request. Wait for the result, which may be empty.
        Sleep.forNanos(REFUSING_NANOS);
      }
    }

    /// Returns the result of a request that has ended with `answer`.
    LeaseResult result(LeaseAnswer answer) {
      return refused && answer instanceof LeaseAnswer.Ended
          ? new LeaseResult.DuplicateClient()
          : new LeaseResult.Answered(answer);
    }

    @Override
    public void close() {
      waiting.remove(call.client(), this);
      Registrar last;
      lock.lock();
      try {
        closed = true;
        last = at;
        at = null;
      } finally {
        lock.unlock();
      }
      if (last != null) {
        executor.execute(() -> leave(last));
      }
    }
  }
}
