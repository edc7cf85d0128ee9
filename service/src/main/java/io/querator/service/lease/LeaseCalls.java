package io.querator.service.lease;

import io.querator.cluster.NodeId;
import io.querator.queue.ItemId;
import io.querator.queue.LeaseCommand.GiveBack;
import io.querator.queue.LeaseCommand.Next;
import io.querator.queue.Outcome;
import io.querator.queue.Outcome.Reason;
import io.querator.queue.waiting.LeaseAnswer;
import io.querator.queue.waiting.Waiter;
import io.querator.queue.waiting.WaitingRoom;
import io.querator.service.lease.LeasePeers.Hinted;
import io.querator.service.lease.WaiterRegistrations.Registration;
import io.querator.service.routing.PartitionLoad;
import io.querator.service.routing.PartitionSelector;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.routing.Peers.Target;
import io.querator.storage.Micros;
import io.querator.storage.Parallel;
import io.querator.storage.PartitionKey;
import io.querator.storage.alarm.LimitedWait;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Serves the lease requests for one queue on this node. Thread-safe. Each request blocks its own
/// thread.
///
/// A request enters the queue's [WaitingRoom], and is first offered only to the partition that
/// [PartitionSelector] chooses. If that partition delivers nothing, the request is offered to all
/// partitions. It does not poll for items after that. Whatever makes an item available also makes
/// its partition check the waiting room, and a partition that cannot serve a request after all
/// wakes the other partitions.
///
/// Partitions on other nodes cannot see this waiting room. Their owners are notified that requests
/// wait here, and send a hint when items become ready (see [ReadyHints]). The only thing that a
/// waiting request checks periodically, at growing intervals, is whether it has to register with
/// another node (see [WaiterRegistrations]).
public final class LeaseCalls {
  /// How long a request waits for the chosen partition before it is offered to all partitions.
  public static final long FIRST_MICROS = 10_000;

  /// The same wait for a queue with priorities or tenants. It is longer, because leasing from
  /// another partition would violate the priorities or shares.
  private static final long FIRST_RANKED_MICROS = 250_000;

  /// How long after its deadline a request still waits for a lease that is being committed.
  private static final long MARGIN_MICROS = 1_000_000;

  /// The timeout for leasing from another node.
  private static final long ELSEWHERE_MICROS = 2_000_000;

  /// How long a request from another node waits here. It wakes the partition every [#LOOK_MICROS].
  private static final long HERE_MICROS = 500_000;

  private static final long LOOK_MICROS = 20_000;

  /// The first interval at which a waiting request checks its registration. The interval doubles
  /// each time, up to [#FOLLOW_MAX_MICROS].
  private static final long FOLLOW_MICROS = 20_000;

  private static final long FOLLOW_MAX_MICROS = 10_000_000;

  /// For at most this long, a request that a partition on this node is about to serve causes no
  /// messages to other nodes. On a busy node, most commits take longer than [#FIRST_MICROS].
  private static final long LOCAL_MICROS = 250_000;

  /// A request is registered only after it has waited this long. On a busy queue, few requests do.
  private static final long REGISTER_MICROS = 50_000;

  /// The maximum number of requests that one hint serves.
  private static final int HINT_MAX = 8;

  private final Supplier<List<PartitionSlot>> slots;
  private final Supplier<Duration> leaseTimeout;
  private final PartitionSelector selector;
  private final InstantSource clock;
  private final OtherNodes otherNodes;
  private final WaitingRoom room;
  private final WaiterRegistrations registrations;
  private volatile @Nullable Reason closed;

  /// The components through which one queue's lease requests interact with other nodes.
  ///
  /// @param queue the name of the queue
  /// @param clients the registry of waiting clients, for the queues whose registrar is this node
  /// @param hints notifies other nodes of ready items
  public record OtherNodes(
      String queue,
      LeasePeers peers,
      WaitingClients clients,
      ReadyHints hints,
      GiveBacks giveBacks,
      ForwardedLeases forwarded) {}

  /// @param leaseTimeout returns the queue's current lease timeout
  public LeaseCalls(
      Supplier<List<PartitionSlot>> slots,
      Supplier<Duration> leaseTimeout,
      PartitionSelector selector,
      InstantSource clock,
      int waitersMax,
      OtherNodes otherNodes) {
    this.slots = slots;
    this.leaseTimeout = leaseTimeout;
    this.selector = selector;
    this.clock = clock;
    this.otherNodes = otherNodes;
    room =
        new WaitingRoom(
            waitersMax,
            this::wakeReady,
            partition -> otherNodes.hints().ready(otherNodes.queue(), partition));
    registrations =
        new WaiterRegistrations(
            otherNodes.queue(),
            slots,
            room,
            otherNodes.peers(),
            otherNodes.clients(),
            task -> Thread.ofVirtual().start(task));
  }

  public WaitingRoom room() {
    return room;
  }

  /// See [WaiterRegistrations#yields].
  public boolean yields(String client, long begun) {
    return registrations.yields(client, begun);
  }

  /// Waits for items until `deadline`, in microseconds since 1970.
  ///
  /// @param onDisconnect registers the action to run if the client disconnects
  public LeaseResult lease(Waiter waiter, long deadline, Consumer<Runnable> onDisconnect) {
    return lease(waiter, LeaseWait.until(deadline), onDisconnect);
  }

  /// Waits for items for as long as `wait` allows.
  ///
  /// @param onDisconnect registers the action to run if the client disconnects
  public LeaseResult lease(Waiter waiter, LeaseWait wait, Consumer<Runnable> onDisconnect) {
    long begun = Micros.of(clock.instant());
    otherNodes.peers().notifyLeasing(otherNodes.queue());
    PartitionSlot first = selector.forLease(slots.get());
    PartitionSlot here = first != null && first.owner() == null ? first : null;
    switch (room.park(waiter, here == null ? null : here.key())) {
      case WAITING -> {}
      case DUPLICATE_CLIENT -> {
        return new LeaseResult.DuplicateClient();
      }
      case FULL -> {
        return new LeaseResult.Full();
      }
    }
    Reason reason = closed;
    if (reason != null) {
      // The room may have been closed just before this request entered it.
      room.leave(waiter, reason);
    }
    LeaseAnswer got = null;
    if (here != null) {
      got =
          here.lease(
              () -> awaitFirst(waiter, here, here.hasReady() ? wait.deadline() : wait.until()));
    } else if (first != null) {
      got = leaseElsewhere(waiter, first, wait.deadline());
    }
    if (got != null) {
      return new LeaseResult.Answered(unlessRunOut(waiter, got));
    }
    onDisconnect.accept(() -> room.abandon(waiter));
    return await(waiter, begun, wait, here != null);
  }

  /// Gives back a lease that has run out on its way, for example while this node was frozen.
  private LeaseAnswer unlessRunOut(Waiter waiter, LeaseAnswer answer) {
    if (answer instanceof LeaseAnswer.Leased leased && waiter.hasRunOut(leased, in(0))) {
      giveBack(GiveBack.of(leased));
      return new LeaseAnswer.RanOut();
    }
    return answer;
  }

  /// @return the answer of the chosen partition, or null if the other partitions should be tried
  private @Nullable LeaseAnswer awaitFirst(Waiter waiter, PartitionSlot slot, long deadline) {
    long until = room.isRanked() ? Math.min(deadline, in(FIRST_RANKED_MICROS)) : 0;
    LeaseAnswer got;
    do {
      got = await(waiter.answer(), Math.min(FIRST_MICROS, remaining(deadline)));
    } while (got == null && remaining(until) > 0 && slot.hasReady());
    return got;
  }

  /// Executes a `queue.next` command in `slot`. The command's waiter receives the items that the
  /// same turn leases.
  public NextResult next(PartitionSlot slot, Next command, boolean waits, long deadline) {
    Waiter waiter = command.waiter();
    switch (room.admit(waiter)) {
      case WAITING -> {}
      case DUPLICATE_CLIENT -> {
        return new NextResult.Refused(new LeaseResult.DuplicateClient());
      }
      case FULL -> {
        return new NextResult.Refused(new LeaseResult.Full());
      }
    }
    if (goesElsewhere(slot, waits)) {
      room.leave(waiter, Reason.TIMEOUT);
    }
    Outcome<List<ItemId>> ended = slot.call(command, deadline);
    if (ended instanceof Outcome.Done) {
      LeaseAnswer got = waiter.answer().getNow(null);
      return new NextResult.Executed(ended, got != null ? got : leave(waiter, in(0)));
    }
    // The client will get an error instead of the items, so cancel any lease that was made.
    if (!room.abandon(waiter) && waiter.answer().join() instanceof LeaseAnswer.Leased leased) {
      giveBack(GiveBack.of(leased));
    }
    return new NextResult.Executed(ended, new LeaseAnswer.Unknown());
  }

  /// Returns whether a worker that finishes items in `slot` should not lease there again, but have
  /// a partition chosen as for a new request.
  private boolean goesElsewhere(PartitionSlot slot, boolean waits) {
    List<PartitionSlot> all = slots.get();
    boolean ranked = room.hasPriorities();
    if (all.size() == 1 || !(waits || ranked || room.hasTenants())) {
      return false;
    }
    otherNodes.peers().notifyLeasing(otherNodes.queue());
    boolean shared = room.hasTenants() && all.stream().anyMatch(one -> one.load().hasTenants());
    return (shared ? selector.leavesAtRandom(all, slot) : waits && selector.movesOn(all, slot))
        || (ranked && selector.givesWay(all, slot));
  }

  /// Offers the request to all partitions, and waits.
  ///
  /// @param begun when the request arrived, in microseconds since 1970
  /// @param triedHere whether its first choice was a partition on this node
  private LeaseResult await(Waiter waiter, long begun, LeaseWait wait, boolean triedHere) {
    long deadline = wait.until();
    room.offerToAll(waiter);
    // Do this even if nothing was ready before, because an item may have arrived just before the
    // request entered the room.
    wakeReady();
    try (Registration registration = registrations.of(waiter, begun, deadline)) {
      boolean alone = otherNodes.peers().others().isEmpty();
      LeaseAnswer got = alone ? null : awaitLocal(waiter, begun, deadline);
      if (got == null && triedHere && !alone) {
        got = leaseFromReported(waiter, deadline);
      }
      long look = alone ? FOLLOW_MAX_MICROS : FOLLOW_MICROS;
      while (got == null && mayWait(deadline, look)) {
        if (!otherNodes.peers().others().isEmpty()) {
          otherNodes.peers().notifyWaiting(otherNodes.queue());
        }
        if (remaining(begun + REGISTER_MICROS) == 0) {
          registration.follow();
        }
        got = await(waiter.answer(), look);
        look = Math.min(2 * look, FOLLOW_MAX_MICROS);
      }
      return registration.result(
          unlessRunOut(waiter, got != null ? got : awaitOrLeave(waiter, wait)));
    }
  }

  private boolean mayWait(long deadline, long micros) {
    return remaining(deadline) > micros && !Thread.currentThread().isInterrupted();
  }

  /// Waits while a partition on this node has reserved the request or has ready items. At least
  /// half of the request's time is left for the other nodes.
  ///
  /// @return the answer, or null if the request needs the other nodes
  private @Nullable LeaseAnswer awaitLocal(Waiter waiter, long begun, long deadline) {
    long until = begun + Math.min(LOCAL_MICROS, (deadline - begun) / 2);
    LeaseAnswer got = null;
    long look = LOOK_MICROS;
    while (got == null && mayWait(until, LOOK_MICROS) && (hasReady() || room.isTaken(waiter))) {
      got = await(waiter.answer(), Math.min(look, remaining(until)));
      look *= 2; // Each check costs two thread switches.
    }
    return got;
  }

  /// Asks one owner that has reported ready items. If that works, one message replaces those that
  /// would make all owners send hints.
  private @Nullable LeaseAnswer leaseFromReported(Waiter waiter, long deadline) {
    PartitionSlot slot = mayWait(deadline, LOOK_MICROS) ? selector.forLease(slots.get()) : null;
    return slot == null || slot.owner() == null ? null : leaseElsewhere(waiter, slot, deadline);
  }

  private boolean hasReady() {
    for (PartitionSlot slot : slots.get()) {
      if (slot.hasReady()) {
        return true;
      }
    }
    return false;
  }

  private LeaseAnswer awaitOrLeave(Waiter waiter, LeaseWait wait) {
    LeaseAnswer got = await(waiter.answer(), remaining(wait.until()));
    while (got == null
        && remaining(wait.deadline()) > 0
        && !Thread.currentThread().isInterrupted()) {
      Set<Integer> deliverable = wait.deliverable().get();
      if (deliverable.isEmpty()) {
        break;
      }
      got = askEach(waiter, deliverable, wait.deadline());
    }
    return got != null ? got : leave(waiter, wait.deadline());
  }

  /// @return null if none of the partitions has answered yet
  private @Nullable LeaseAnswer askEach(Waiter waiter, Set<Integer> partitions, long deadline) {
    for (PartitionSlot slot : slots.get()) {
      if (partitions.contains(slot.index())) {
        if (slot.owner() == null) {
          slot.wake();
        } else if (leaseElsewhere(waiter, slot, deadline) != null) {
          break;
        }
      }
    }
    return await(waiter.answer(), Math.min(LOOK_MICROS, remaining(deadline)));
  }

  private LeaseAnswer leave(Waiter waiter, long deadline) {
    if (!room.leave(waiter, Reason.TIMEOUT)
        && await(waiter.answer(), remaining(deadline + MARGIN_MICROS)) == null) {
      room.abandon(waiter);
    }
    return waiter.answer().join();
  }

  private long remaining(long deadline) {
    return Math.max(0, deadline - Micros.of(clock.instant()));
  }

  private long in(long micros) {
    return Micros.of(clock.instant()) + micros;
  }

  private static @Nullable LeaseAnswer await(CompletableFuture<LeaseAnswer> answer, long micros) {
    return new LimitedWait<>(answer).await(micros);
  }

  // Partitions on other nodes

  /// Leases ready items from a partition on another node for one waiter.
  ///
  /// @return the waiter's answer, or null if it has none yet
  private @Nullable LeaseAnswer leaseElsewhere(Waiter waiter, PartitionSlot slot, long deadline) {
    if (room.reserve(waiter)) {
      leaseReserved(waiter, slot, Math.min(deadline, in(ELSEWHERE_MICROS)));
    }
    return waiter.answer().getNow(null);
  }

  /// @return whether any items were leased
  private boolean leaseReserved(Waiter waiter, PartitionSlot slot, long deadline) {
    NodeId owner = slot.owner();
    if (owner == null) {
      room.release(List.of(waiter));
      return false;
    }
    Target target = new Target(owner, otherNodes.queue(), slot.key());
    LeaseAnswer got = ask(target, waiter, deadline);
    if (got instanceof LeaseAnswer.RanOut) {
      room.answer(waiter, got); // Another lease would probably run out too.
      return true;
    }
    if (!(got instanceof LeaseAnswer.Leased leased)) {
      if (got instanceof LeaseAnswer.Unknown) {
        room.unknown(waiter);
      }
      slot.load().remoteReady(PartitionLoad.Ready.NOTHING);
      room.release(List.of(waiter));
      return false;
    }
    if (!room.answer(waiter, leased)) {
      giveBack(GiveBack.of(leased));
    }
    return true;
  }

  private LeaseAnswer ask(Target target, Waiter waiter, long deadline) {
    Duration timeout = Objects.requireNonNullElseGet(waiter.leaseTimeout(), leaseTimeout);
    try (var request = otherNodes.forwarded().begin(target.owner(), timeout)) {
      LeaseAnswer got = otherNodes.peers().lease(target, waiter, deadline, request);
      if (!(got instanceof LeaseAnswer.Unknown)) {
        request.answered();
      }
      return got;
    }
  }

  /// Cancels a lease that no worker has received, without blocking; see [GiveBacks].
  public void giveBack(GiveBack lease) {
    PartitionKey key = lease.ids().getFirst().partition();
    for (PartitionSlot slot : slots.get()) {
      if (slot.key().equals(key)) {
        otherNodes.giveBacks().giveBack(slot, lease);
      }
    }
  }

  /// Handles a hint from another node that one of its partitions has ready items.
  ///
  /// @param ready a lower bound for the number of ready items
  public Hinted hinted(PartitionKey partition, int ready) {
    PartitionSlot slot =
        slots.get().stream().filter(one -> one.key().equals(partition)).findFirst().orElse(null);
    if (slot == null || slot.owner() == null) {
      return Hinted.NOBODY;
    }
    List<Waiter> reserved = room.reserve(Math.clamp(ready, 1, HINT_MAX));
    if (reserved.isEmpty()) {
      return Hinted.NOBODY;
    }
    long deadline = in(ELSEWHERE_MICROS);
    List<Boolean> got = Parallel.map(reserved, waiter -> leaseReserved(waiter, slot, deadline));
    return got.contains(true) ? Hinted.TOOK : Hinted.NOTHING;
  }

  /// Leases the ready items of a partition on this node to a request that waits on another node.
  ///
  /// @param asked the partition that the other node chose from a report that may be outdated. If it
  ///   is empty, and the queue has no flow control, another partition on this node takes its place
  public LeaseAnswer leaseHere(Waiter waiter, PartitionSlot asked, long deadline) {
    boolean stays = asked.hasReady() || asked.load().flow() != null || room.isRanked();
    PartitionSlot slot =
        stays ? asked : Objects.requireNonNullElse(selector.forHint(slots.get(), false), asked);
    if (slot.load().flow() != null && !slot.hasReady()) {
      // Flow control holds back all items. The other node gets a hint when that changes.
      return new LeaseAnswer.Ended(Reason.TIMEOUT);
    }
    if (room.parkForwarded(waiter, slot.key()) != WaitingRoom.Parked.WAITING) {
      return new LeaseAnswer.Ended(Reason.OVERLOADED);
    }
    long until = Math.min(deadline, in(HERE_MICROS));
    LeaseAnswer got;
    do {
      slot.wake();
      got = await(waiter.answer(), LOOK_MICROS);
    } while (got == null && slot.hasReady() && Micros.of(clock.instant()) < until);
    return got != null ? got : leave(waiter, until);
  }

  /// Wakes every partition that has ready items, so that it serves the waiting room.
  void wakeReady() {
    for (PartitionSlot slot : slots.get()) {
      if (slot.hasReady()) {
        slot.wake();
      }
    }
  }

  /// Ends all waiting requests, and rejects future ones, with `reason`.
  public void close(Reason reason) {
    closed = reason;
    room.close(reason);
  }
}
