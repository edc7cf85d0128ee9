package io.querator.service.lease;

import io.querator.cluster.NodeId;
import io.querator.queue.LeaseCommand.GiveBack;
import io.querator.queue.Outcome;
import io.querator.queue.Outcome.Reason;
import io.querator.queue.time.NodeClock;
import io.querator.service.routing.PartitionRouter;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.routing.PartitionSlot.Place;
import io.querator.service.thread.Backoff;
import io.querator.storage.Micros;
import io.querator.storage.Parallel;
import io.querator.storage.alarm.Sleep;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Ends the leases that this node knows to be undelivered, so that their items lose no attempt (ADR
/// 3). It works in the background, and keeps trying until a lease has ended or has run out.
///
/// A node that knows the lease [gives it back][#giveBack] to whichever node owns the partition. A
/// node that got no answer knows only its request, and [withdraws][#withdraw] that on the node
/// which it asked.
///
/// Each partition and each node has a lane with its own thread, so that an unreachable node delays
/// nothing else. The monitor of this object guards the lanes, and is never held during a call.
public final class GiveBacks implements AutoCloseable {
  /// While the lanes hold this many items, further leases are left to expire.
  static final int ITEMS_MAX = 100_000;

  /// How many tasks of a lane run at once, so that they can share a commit.
  private static final int ROUND_MAX = 32;

  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);
  private static final long CLOSE_MILLIS = 2_000;
  private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(20), Duration.ofSeconds(1));

  /// How long the attempts continue after a lease should have run out. The clocks of nodes differ,
  /// and a request that was held up is executed late.
  private static final Duration MARGIN = Duration.ofMinutes(1);

  private static final Logger log = LoggerFactory.getLogger(GiveBacks.class);

  private final LeasePeers peers;
  private final PartitionRouter router;
  private final NodeClock clock;

  /// The waiting tasks by [PartitionSlot] or [NodeId]. A lane exists while its thread runs.
  private final Map<Object, Queue<Task>> lanes = new HashMap<>();

  private int items;

  /// Whether a task has been refused since the lanes were last empty.
  private boolean overflowed;

  private CompletableFuture<Boolean> idle = CompletableFuture.completedFuture(true);
  private volatile boolean closed;

  /// @param deadline when the lease runs out, in microseconds of calendar time
  /// @param attempt returns whether nothing is left to do
  private record Task(int items, long deadline, BooleanSupplier attempt) {}

  public GiveBacks(LeasePeers peers, NodeClock clock) {
    this.peers = peers;
    this.clock = clock;
    router = new PartitionRouter(peers, clock);
  }

  /// Cancels a lease of `slot`. The caller must be certain that no worker has received it.
  void giveBack(PartitionSlot slot, GiveBack lease) {
    add(slot, new Task(lease.items(), lease.deadline(), () -> cancel(slot, lease)));
  }

  private boolean cancel(PartitionSlot slot, GiveBack lease) {
    return isClosedForGood(slot)
        || router.tryOnOwner(slot, lease, Micros.of(clock.instant().plus(CALL_TIMEOUT)))
            instanceof Outcome.Done;
  }

  private static boolean isClosedForGood(PartitionSlot slot) {
    return slot.placeNow() instanceof Place.Nowhere(var reason)
        && (reason == Reason.DELETED || reason == Reason.SHUTDOWN || reason == Reason.LEFT);
  }

  /// Tells `node` that no worker receives what it leases for the request with this number. The
  /// attempts continue if the node leaves the cluster, because a node that was frozen comes back.
  void withdraw(NodeId node, long number, Duration leaseTimeout) {
    long deadline = Micros.of(clock.calendar().instant().plus(leaseTimeout));
    add(node, new Task(1, deadline, () -> peers.withdraw(node, number)));
  }

  private synchronized void add(Object destination, Task task) {
    if (items == 0) {
      idle = new CompletableFuture<>();
      overflowed = false;
    } else if (items + task.items() > ITEMS_MAX) {
      if (!overflowed) {
        log.atWarn().log("too many undelivered leases; further ones are left to expire");
      }
      overflowed = true;
      return;
    }
    items += task.items();
    lanes.computeIfAbsent(destination, this::startLane).add(task);
  }

  private Queue<Task> startLane(Object destination) {
    Queue<Task> lane = new ArrayDeque<>();
    Thread.ofVirtual().name("give-back").start(() -> run(destination, lane));
    return lane;
  }

  private void run(Object destination, Queue<Task> lane) {
    int failures = 0;
    int expired = 0;
    List<Task> round = take(destination, lane);
    while (!round.isEmpty()) {
      List<Boolean> done = Parallel.map(round, this::attempt);
      long longAgo = Micros.of(clock.calendar().instant().minus(MARGIN));
      for (int i = 0; i < round.size(); i++) {
        boolean givesUp = !done.get(i) && round.get(i).deadline() < longAgo;
        expired += givesUp ? 1 : 0;
        settle(lane, round.get(i), done.get(i) || givesUp);
      }
      failures = done.contains(true) ? 0 : failures + 1;
      if (failures > 0) {
        Sleep.forDuration(BACKOFF.after(failures));
      }
      round = take(destination, lane);
    }
    if (expired > 0) {
      log.atWarn()
          .addKeyValue(
              "destination", destination instanceof PartitionSlot slot ? slot.key() : destination)
          .addKeyValue("requests", expired)
          .log("undelivered leases could not be given back; their items may have lost an attempt");
    }
  }

  /// Returns the next tasks, or removes the lane if it has none.
  private synchronized List<Task> take(Object destination, Queue<Task> lane) {
    if (lane.isEmpty()) {
      lanes.remove(destination);
    }
    List<Task> round = new ArrayList<>();
    while (round.size() < ROUND_MAX && !lane.isEmpty()) {
      round.add(lane.remove());
    }
    return round;
  }

  private boolean attempt(Task task) {
    try {
      return closed || task.attempt().getAsBoolean();
    } catch (RuntimeException e) {
      log.atError().setCause(e).log("failed to give a lease back");
      return false;
    }
  }

  private synchronized void settle(Queue<Task> lane, Task task, boolean over) {
    if (!over) {
      lane.add(task);
      return;
    }
    items -= task.items();
    if (items == 0) {
      idle.complete(true);
    }
  }

  /// Completes when nothing is left to give back or withdraw.
  synchronized CompletableFuture<Boolean> whenIdle() {
    return idle.copy();
  }

  /// Waits briefly for the remaining tasks, and then leaves their leases to expire.
  @Override
  public void close() {
    if (!whenIdle().completeOnTimeout(false, CLOSE_MILLIS, TimeUnit.MILLISECONDS).join()) {
      log.atWarn().log("stopping before all undelivered leases were given back");
    }
    closed = true;
  }
}
