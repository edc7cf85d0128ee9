package io.querator.queue.turn;

import io.querator.queue.ItemId;
import io.querator.queue.LeasedItem;
import io.querator.queue.Outcome.Reason;
import io.querator.queue.PartitionLimits;
import io.querator.queue.budget.MemoryPool;
import io.querator.queue.budget.Reservation;
import io.querator.queue.flow.NextItemSelector;
import io.querator.queue.memory.Lease;
import io.querator.queue.memory.PartitionMemory;
import io.querator.queue.waiting.LeaseAnswer;
import io.querator.queue.waiting.Waiter;
import io.querator.queue.waiting.WaitingRoom;
import io.querator.storage.Micros;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.StoredItem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Assigns a partition's ready items to the lease requests in the [WaitingRoom]. Owned by the
/// partition loop; lives for one turn.
///
/// If there are enough items, each request gets consecutive items. Otherwise items are assigned
/// round robin. For example, if two requests want ten items each and five are ready, the first gets
/// three and the second two. An item whose attempt is [isolated][QueueSettings#isolates] is the
/// only item in its response.
///
/// An item is assigned only after its memory has been reserved, so a response has fewer items while
/// memory is short. Contents that are not cached are read afterwards, in one query.
public final class LeaseAssigner {
  private final WaitingRoom room;
  private final Turn turn;
  private final PartitionMemory memory;
  private final PartitionLimits limits;
  private final int partition;

  private final List<Assignment> assignments = new ArrayList<>();

  /// Null in a partition without flow control, where the oldest ready row is always next.
  private @Nullable NextItemSelector nextItems;

  /// How many items each request gets if the ready items are divided equally.
  private int expectedItems;

  /// Whether an item was assigned without its content.
  private boolean hasUnread;

  public LeaseAssigner(
      WaitingRoom room, Turn turn, PartitionMemory memory, PartitionLimits limits, int partition) {
    this.room = room;
    this.turn = turn;
    this.memory = memory;
    this.limits = limits;
    this.partition = partition;
  }

  /// Reserves waiting requests, assigns items to them, and adds their leases to the turn.
  ///
  /// @param clock returns microseconds since 1970. The turn's own time is not used, because a
  ///   request may have arrived during the turn's reads, and its lease must not start before it
  ///   arrived
  void assign(LongSupplier clock) {
    if (memory.leaseMemory.isWaiting()) {
      return;
    }
    int ready = Math.min(memory.ready(), limits.turnItems());
    List<Waiter> reserved = ready == 0 ? List.of() : room.reserve(ready, memory.key());
    if (reserved.isEmpty()) {
      memory.leaseMemory.close();
      return;
    }
    reserved.forEach(waiter -> assignments.add(new Assignment(waiter, limits)));
    expectedItems = ready / reserved.size();
    long wanted = reserved.stream().mapToLong(waiter -> waiter.batchSize).sum();
    nextItems = turn.nextItems();
    // With flow control, more rows can be read while items are being assigned.
    int most = nextItems == null ? ready : limits.turnItems();
    int budget = memory.leases.budget().take((int) Math.min(wanted, most));
    if (budget == 0) {
      reserved.forEach(w -> room.answer(w, new LeaseAnswer.Ended(Reason.OVERLOADED)));
      assignments.clear();
      return;
    }
    int assigned = 0;
    try {
      int given =
          wanted <= Math.min(budget, ready) ? assignConsecutive(budget) : assignRoundRobin(budget);
      if (hasUnread) {
        replaceItems(turn::withContents);
      }
      if (memory.chains.isInUse()) {
        replaceItems(turn::withCounts);
      }
      if (memory.checkpoints.isInUse()) {
        replaceItems(turn::withCheckpointFlags);
      }
      assigned = given;
    } finally {
      memory.leases.budget().release(budget - assigned);
    }
    long now = clock.getAsLong();
    if (nextItems != null) {
      nextItems.finish(now);
    }
    assignments.forEach(assignment -> lease(assignment, now));
  }

  private void replaceItems(UnaryOperator<List<StoredItem>> change) {
    Iterator<StoredItem> changed =
        change.apply(assignments.stream().flatMap(one -> one.items.stream()).toList()).iterator();
    assignments.forEach(assignment -> assignment.items.replaceAll(_ -> changed.next()));
  }

  /// Returns the reserved requests to the waiting room, because the turn was not committed.
  public void takeBack() {
    assignments.forEach(Assignment::release);
    room.release(assignments.stream().map(assignment -> assignment.waiter).toList());
  }

  private int assignConsecutive(int budget) {
    int assigned = 0;
    for (Assignment assignment : assignments) {
      while (assigned < budget && !assignment.full && give(assignment)) {
        assigned++;
      }
    }
    return assigned;
  }

  private int assignRoundRobin(int budget) {
    int assigned = 0;
    List<Assignment> open = new ArrayList<>(assignments);
    while (!open.isEmpty() && assigned < budget) {
      List<Assignment> stillOpen = new ArrayList<>(open.size());
      for (Assignment assignment : open) {
        if (assigned == budget) {
          break;
        }
        if (give(assignment)) {
          assigned++;
        }
        if (!assignment.full) {
          stillOpen.add(assignment);
        }
      }
      open = stillOpen;
    }
    return assigned;
  }

  /// Adds the next item to `assignment`, or marks it as full if that is not possible. An expired
  /// item stops the assignment until the next turn has dead-lettered it.
  ///
  /// @return whether an item was added
  private boolean give(Assignment assignment) {
    NextItemSelector choice = nextItems;
    StoredItem next = peek(assignment);
    if (next == null || turn.isExpired(next.head()) || !reserve(assignment, next.head())) {
      assignment.full = true;
      return false;
    }
    // Only the content shows whether a repeated attempt is isolated.
    StoredItem item =
        next.hasContent() || next.head().attempts() <= 0
            ? next
            : turn.withContents(List.of(next)).getFirst();
    boolean isolated = isIsolated(item);
    if (isolated && !assignment.items.isEmpty()) {
      assignment.full = true;
      return false;
    }
    if (choice == null) {
      memory.backlogs.ready.take(next);
    } else {
      choice.take(next);
    }
    assignment.add(item, isolated);
    hasUnread |= !item.hasContent();
    return true;
  }

  /// Returns the next item, after ending the parts of cancelled jobs that come before it.
  private @Nullable StoredItem peek(Assignment assignment) {
    NextItemSelector choice = nextItems;
    while (true) {
      StoredItem next =
          choice == null ? memory.backlogs.ready.window.peek() : choice.peek(assignment.items);
      if (next == null || !turn.cancels().isCancelled(next)) {
        return next;
      }
      if (!turn.cancels().skip(next)) {
        return null;
      }
      if (choice != null) {
        choice.removed(next.head());
      }
    }
  }

  private boolean reserve(Assignment assignment, ItemHead head) {
    if (!assignment.hasMemory()) {
      long cost = MemoryPool.costOf(head.sizeBytes());
      Reservation first = memory.leaseMemory.take(turn.settings().account(), cost);
      if (first != null) {
        assignment.begin(first, cost, expectedItems);
      }
    }
    return assignment.reserve(head);
  }

  /// A first attempt is never isolated, so most items are assigned without decoding their `extra`.
  private static boolean isIsolated(StoredItem item) {
    int attempts = item.head().attempts();
    return attempts > 0 && item.extra().isolatedAttempt() == attempts + 1;
  }

  private void lease(Assignment assignment, long now) {
    if (assignment.items.isEmpty()) {
      turn.onRelease(() -> room.release(List.of(assignment.waiter)));
      return;
    }
    Duration timeout = assignment.waiter.leaseTimeout();
    long deadline = timeout == null ? turn.leaseDeadline(now) : now + Micros.of(timeout);
    List<ItemHead> heads = new ArrayList<>(assignment.items.size());
    List<LeasedItem> answer = new ArrayList<>(assignment.items.size());
    for (StoredItem item : assignment.items) {
      ItemHead head = item.head().withAttempts(item.head().attempts() + 1);
      heads.add(head);
      memory.chains.watches.changed(head.position());
      answer.add(
          new LeasedItem(
              memory.deliveryId(head), head.attempts(), deadline, head.createdAt(), content(item)));
    }
    Lease lease =
        new Lease(
            memory.nextLease(), assignment.waiter.clientId, now, deadline, timeout != null, heads);
    lease.withoutExtras =
        memory.chains.isInUse()
            && assignment.items.stream().allMatch(item -> item.content().extra() == null);
    turn.beginLease(lease);
    memory.undelivered.begun(lease);
    turn.totals().leased += heads.size();
    var leased =
        new LeaseAnswer.Leased(partition, answer, lease.id, memory.clock.monotonic(deadline));
    turn.onRelease(() -> {
      if (deliver(assignment, leased)) {
        memory.undelivered.settled(lease);
      } else {
        assignment.release();
        memory.undelivered.abandoned(lease);
      }
    });
  }

  /// A released item needs its origin, because its id does not show that.
  private ItemContent content(StoredItem item) {
    int releases = memory.releases.of(item.position());
    if (releases == 0) {
      return item.content();
    }
    String row = ItemId.of(memory.key(), item.head()).toString();
    return item.content().with(item.extra().released(releases).orOrigin(row));
  }

  /// @return false if the request does not get the committed lease
  private boolean deliver(Assignment assignment, LeaseAnswer.Leased leased) {
    if (assignment.waiter.hasRunOut(leased, memory.clock.monotonic(memory.clock.now()))) {
      room.answer(assignment.waiter, new LeaseAnswer.RanOut());
      return false;
    }
    assignment.handOver();
    return room.answer(assignment.waiter, leased);
  }
}
