package io.querator.queue.waiting;

import static java.util.Objects.requireNonNull;

import io.querator.queue.Outcome.Reason;
import io.querator.queue.flow.FlowStats;
import io.querator.storage.PartitionKey;
import io.querator.storage.item.Subqueue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The lease requests that wait for items of one queue on this node (long polling), in order of
/// arrival.
///
/// The loops of all the queue's partitions and the threads of all requests use the room, so a lock
/// guards it. The lock is never held during I/O. A typical request goes through three steps:
///
/// 1. The request's thread calls [#park], and wakes the partitions that have ready items.
/// 2. A partition's loop calls [#reserve(int, PartitionKey)], which hides the waiter from other
///    partitions, and commits a lease.
/// 3. The loop calls [#answer], or [#release] if the commit failed.
///
/// Partitions look at the room only during a turn. The `released` callback must therefore also wake
/// the partitions that have ready items.
public final class WaitingRoom {
  private final ReentrantLock lock = new ReentrantLock();
  private final int waitersMax;
  private final Runnable released;
  private final Consumer<PartitionKey> unserved;
  private final LinkedHashMap<Waiter, Boolean> waiting = new LinkedHashMap<>();
  private final Set<String> clients = new HashSet<>();
  private final Consumers consumers = new Consumers();

  /// For each partition, the number of waiters that only this partition may serve.
  private final Map<PartitionKey, Integer> promises = new HashMap<>();

  private int promised;

  /// The number of requests that have entered the room and have not ended.
  private int entered;

  private volatile int size;
  private volatile boolean hasPriorities;
  private volatile boolean hasTenants;
  private final AtomicLong changes = new AtomicLong();

  /// Creates a room without callbacks, which is enough for a single partition.
  ///
  /// @param waitersMax the most requests that may wait at once
  public WaitingRoom(int waitersMax) {
    this(waitersMax, () -> {}, _ -> {});
  }

  /// Both callbacks run on a partition's thread and must return quickly.
  ///
  /// @param waitersMax the most requests that may wait at once
  /// @param released called when reserved waiters return to the room
  /// @param unserved called when a partition has ready items and no request waits in this room
  public WaitingRoom(int waitersMax, Runnable released, Consumer<PartitionKey> unserved) {
    this.waitersMax = waitersMax;
    this.released = requireNonNull(released, "released");
    this.unserved = requireNonNull(unserved, "unserved");
  }

  /// Returns the clients that wait here, or hold leases in the partitions that use this room.
  public Consumers consumers() {
    return consumers;
  }

  /// Returns the client ids of the first `max` waiting requests.
  public List<String> clients(int max) {
    lock.lock();
    try {
      return waiting.keySet().stream().limit(max).map(Waiter::clientId).distinct().toList();
    } finally {
      lock.unlock();
    }
  }

  /// Whether the queue is known to have had items with a priority.
  public boolean hasPriorities() {
    return hasPriorities;
  }

  /// Records the highest waiting priority that a partition of the queue, on any node, has reported.
  public void sawPriority(int priority) {
    if (priority != Subqueue.PRIORITY_NORMAL) {
      hasPriorities = true;
    }
  }

  /// Whether the queue is known to have had items with a tenant.
  public boolean hasTenants() {
    return hasTenants;
  }

  /// Whether priorities or tenants decide which partition serves a request.
  public boolean isRanked() {
    return hasPriorities || hasTenants;
  }

  /// Records the flow statistics that a partition of the queue, on any node, has reported.
  public void sawFlow(@Nullable FlowStats flow) {
    if (flow != null && flow.weight() > 0) {
      hasTenants = true;
    }
  }

  /// The result of trying to enter the room.
  public enum Parked {
    WAITING,
    /// The client already has a request in this room.
    DUPLICATE_CLIENT,
    FULL
  }

  /// Adds `waiter` at the end of the room. Any partition may serve it.
  public Parked park(Waiter waiter) {
    return park(waiter, null);
  }

  /// Adds `waiter` at the end of the room.
  ///
  /// @param first the only partition that may serve the waiter until [#offerToAll], or null for any
  public Parked park(Waiter waiter, @Nullable PartitionKey first) {
    lock.lock();
    try {
      Parked parked = enter(waiter);
      if (parked == Parked.WAITING) {
        add(waiter, first);
      }
      return parked;
    } finally {
      lock.unlock();
    }
  }

  /// Like [#park], for a request that waits on another node. It does not occupy its client id,
  /// because that node may give up on it, and the client's next request may then arrive here.
  public Parked parkForwarded(Waiter waiter, PartitionKey partition) {
    lock.lock();
    try {
      waiter.forwarded = true;
      return park(waiter, partition);
    } finally {
      lock.unlock();
    }
  }

  /// Admits `waiter` without letting it wait yet. The turn that executes its [LeaseCommand.Next]
  /// calls [#begin].
  public Parked admit(Waiter waiter) {
    lock.lock();
    try {
      waiter.state = Waiter.State.ADMITTED;
      return enter(waiter);
    } finally {
      lock.unlock();
    }
  }

  /// Lets an admitted waiter start waiting, for `partition` only. Does nothing if the waiter has
  /// already started or has left.
  public void begin(Waiter waiter, PartitionKey partition) {
    lock.lock();
    try {
      if (waiter.state == Waiter.State.ADMITTED) {
        waiter.state = Waiter.State.WAITING;
        add(waiter, partition);
      }
    } finally {
      lock.unlock();
    }
  }

  private Parked enter(Waiter waiter) {
    if (clients.contains(waiter.clientId)) {
      return Parked.DUPLICATE_CLIENT;
    }
    if (entered >= waitersMax) {
      return Parked.FULL;
    }
    entered++;
    if (!waiter.forwarded) {
      clients.add(waiter.clientId);
    }
    consumers.enter(waiter.clientId);
    return Parked.WAITING;
  }

  private void add(Waiter waiter, @Nullable PartitionKey first) {
    waiting.put(waiter, true);
    promise(waiter, first);
    size = waiting.size();
  }

  /// Lets any partition serve `waiter`. The caller must wake the partitions that have ready items.
  public void offerToAll(Waiter waiter) {
    lock.lock();
    try {
      promise(waiter, null);
    } finally {
      lock.unlock();
    }
  }

  /// Ends a request that no partition has reserved, and frees its client id.
  ///
  /// @return false if the request is reserved or already answered
  public boolean leave(Waiter waiter, Reason reason) {
    lock.lock();
    try {
      if (waiter.state != Waiter.State.WAITING && waiter.state != Waiter.State.ADMITTED) {
        return false;
      }
      finish(waiter);
    } finally {
      lock.unlock();
    }
    waiter.answer.complete(ended(waiter, reason));
    return true;
  }

  /// Ends a request even if it is reserved. In that case its result is [LeaseAnswer.Unknown], and
  /// the partition cancels the lease after committing it.
  ///
  /// @return false if the request has already been answered
  public boolean abandon(Waiter waiter) {
    lock.lock();
    try {
      if (waiter.state == Waiter.State.DONE) {
        return false;
      }
      waiter.unknown |= waiter.state == Waiter.State.RESERVED;
      finish(waiter);
    } finally {
      lock.unlock();
    }
    waiter.answer.complete(ended(waiter, Reason.TIMEOUT));
    return true;
  }

  /// A lease was requested for a reserved waiter, and its outcome is unknown.
  public void unknown(Waiter waiter) {
    lock.lock();
    try {
      waiter.unknown = true;
    } finally {
      lock.unlock();
    }
  }

  /// Whether a lease is being committed for `waiter`, or it has already been answered.
  public boolean isTaken(Waiter waiter) {
    lock.lock();
    try {
      return waiter.state == Waiter.State.RESERVED || waiter.state == Waiter.State.DONE;
    } finally {
      lock.unlock();
    }
  }

  /// Returns the number of waiting requests, not counting reserved ones.
  public int size() {
    return size;
  }

  /// Whether `partition` may serve any waiting request.
  public boolean hasWaiterFor(PartitionKey partition) {
    if (size == 0) {
      return false;
    }
    lock.lock();
    try {
      return promised < waiting.size() || promises.containsKey(partition);
    } finally {
      lock.unlock();
    }
  }

  /// Whether the requests that `partition` may serve want more than `items` items in total.
  public boolean wantsMore(int items, PartitionKey partition) {
    if (size == 0) {
      return false;
    }
    lock.lock();
    try {
      long wanted = 0;
      Iterator<Waiter> waiters = waiting.keySet().iterator();
      while (wanted <= items && waiters.hasNext()) {
        Waiter waiter = waiters.next();
        wanted += waiter.mayBeServedBy(partition) ? waiter.batchSize : 0;
      }
      return wanted > items;
    } finally {
      lock.unlock();
    }
  }

  /// Reserves one waiter, so that items can be leased for it from another node.
  ///
  /// @return false if the waiter is not waiting, for example because it is already reserved
  public boolean reserve(Waiter waiter) {
    lock.lock();
    try {
      if (waiter.state != Waiter.State.WAITING) {
        return false;
      }
      waiting.remove(waiter);
      promise(waiter, null);
      waiter.state = Waiter.State.RESERVED;
      size = waiting.size();
      return true;
    } finally {
      lock.unlock();
    }
  }

  /// Reserves up to `max` waiters that any partition may serve, oldest first.
  public List<Waiter> reserve(int max) {
    return size == 0 ? List.of() : take(max, null);
  }

  /// Reserves up to `max` waiters that `partition` may serve, oldest first.
  public List<Waiter> reserve(int max, PartitionKey partition) {
    return size == 0 ? List.of() : take(max, partition);
  }

  /// Returns a counter that [#changed] increments. Callers that cache a sum over the partitions'
  /// statistics use it to detect that the sum is outdated.
  public long changes() {
    return changes.get();
  }

  /// Records that a partition of this room has published new statistics, or was added or removed.
  public void changed() {
    changes.incrementAndGet();
  }

  /// Reports that `partition` has ready items. Runs the `unserved` callback if no request is
  /// waiting.
  public void ready(PartitionKey partition) {
    if (size == 0) {
      unserved.accept(partition);
    }
  }

  private List<Waiter> take(int max, @Nullable PartitionKey partition) {
    lock.lock();
    try {
      List<Waiter> reserved = new ArrayList<>(Math.min(max, waiting.size()));
      Iterator<Waiter> waiters = waiting.keySet().iterator();
      while (reserved.size() < max && waiters.hasNext()) {
        Waiter waiter = waiters.next();
        if (waiter.mayBeServedBy(partition)) {
          waiters.remove();
          promise(waiter, null);
          waiter.state = Waiter.State.RESERVED;
          reserved.add(waiter);
        }
      }
      size = waiting.size();
      return reserved;
    } finally {
      lock.unlock();
    }
  }

  /// Returns reserved waiters to the front of the room, in their original order.
  public void release(List<Waiter> reserved) {
    boolean again = false;
    lock.lock();
    try {
      for (Waiter waiter : reserved.reversed()) {
        if (waiter.state == Waiter.State.RESERVED) {
          waiter.state = Waiter.State.WAITING;
          waiting.putFirst(waiter, true);
          again = true;
        }
      }
      size = waiting.size();
    } finally {
      lock.unlock();
    }
    if (again) {
      released.run();
    }
  }

  /// Answers a reserved waiter.
  ///
  /// @return false if the waiter was abandoned, so that the client never gets the answer
  public boolean answer(Waiter waiter, LeaseAnswer answer) {
    lock.lock();
    try {
      if (waiter.state != Waiter.State.RESERVED) {
        return false;
      }
      finish(waiter);
    } finally {
      lock.unlock();
    }
    waiter.answer.complete(answer);
    return true;
  }

  /// Ends all waiting requests with `reason`.
  public void close(Reason reason) {
    List<Waiter> ended;
    lock.lock();
    try {
      ended = List.copyOf(waiting.keySet());
    } finally {
      lock.unlock();
    }
    ended.forEach(waiter -> leave(waiter, reason));
  }

  /// Returns the answer for a finished waiter. No lock is needed, because its state no longer
  /// changes.
  private static LeaseAnswer ended(Waiter waiter, Reason reason) {
    return waiter.unknown ? new LeaseAnswer.Unknown() : new LeaseAnswer.Ended(reason);
  }

  private void promise(Waiter waiter, @Nullable PartitionKey partition) {
    if (waiter.promisedTo != null) {
      promises.computeIfPresent(waiter.promisedTo, (_, count) -> count > 1 ? count - 1 : null);
      promised--;
    }
    if (partition != null) {
      promises.merge(partition, 1, Integer::sum);
      promised++;
    }
    waiter.promisedTo = partition;
  }

  private void finish(Waiter waiter) {
    waiting.remove(waiter);
    promise(waiter, null);
    waiter.state = Waiter.State.DONE;
    entered--;
    if (!waiter.forwarded) {
      clients.remove(waiter.clientId);
    }
    consumers.leave(waiter.clientId);
    size = waiting.size();
  }
}
