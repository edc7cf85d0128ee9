package io.querator.queue.turn;

import io.querator.queue.DropReason;
import io.querator.queue.memory.PartitionMemory;
import io.querator.queue.memory.PriorityBacklog;
import io.querator.storage.item.Heads;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.StoredItem;
import io.querator.storage.item.Subqueue;
import io.querator.storage.job.JobPhase;
import io.querator.storage.job.JobRules;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// The time-driven part of a turn: expires leases, dead-letters expired items, makes due items
/// available, and deletes cleared rows. Owned by the partition loop; lives for one turn.
public final class Timeouts {

  private final TurnContext turn;
  private final PartitionMemory memory;
  private final int rowsMax;
  private long sparedAfter = Long.MAX_VALUE;
  private final List<ItemHead> refused = new ArrayList<>();
  private boolean woken;

  /// @param rowsMax the most rows that timeouts may change in this turn
  Timeouts(TurnContext turn, int rowsMax) {
    this.turn = turn;
    this.memory = turn.memory();
    this.rowsMax = rowsMax;
  }

  /// Returns when [#run] has work, or [Long#MAX_VALUE].
  static long nextStep(PartitionMemory memory) {
    long items = Math.min(memory.backlogs.expiresNotBefore(), memory.delayed.firstDue());
    return Math.min(items, memory.leases.nextStep());
  }

  /// Leaves the leases that have run out after `time` to a later turn.
  public void spareLeasesAfter(long time) {
    sparedAfter = time;
  }

  /// Returns the positions of the rows that [#run] may wake, in ascending order.
  long[] waking() {
    if (refused.isEmpty() && memory.delayed.firstDue() > turn.now()) {
      return new long[0];
    }
    return Stream.concat(refused.stream(), due().stream())
        .mapToLong(ItemHead::position)
        .sorted()
        .toArray();
  }

  /// Expires leases and cached items, and wakes the delayed items that are due.
  ///
  /// @param subqueues the target subqueue for each position from [#waking]. A row without an entry
  ///   becomes a ready row
  void run(Map<Long, Long> subqueues) {
    memory.releases.removeStray(rowsLeft(), turn.changes());
    expireLeases();
    for (PriorityBacklog backlog : memory.backlogs.all()) {
      expireWindow(backlog);
    }
    refused.forEach(head -> wake(head, subqueues));
    memory.delayed.takeDue(turn.now(), due().size()).forEach(head -> wake(head, subqueues));
  }

  /// Whether this turn has moved due items, or items with expired leases, to a [PriorityBacklog].
  boolean hasWoken() {
    return woken;
  }

  /// Returns the delayed items that are due and fit into this turn.
  private List<ItemHead> due() {
    return memory.delayed.firstDue() > turn.now()
        ? List.of()
        : Heads.first(
            memory.delayed.peekDue(turn.now(), rowsLeft()).toList(), turn.changes().movableBytes());
  }

  private int rowsLeft() {
    return turn.changes().isFull() ? 0 : Math.max(0, rowsMax - turn.changes().rows());
  }

  void expireLeases() {
    if (memory.leases.firstExpiry() > turn.now() || rowsLeft() == 0) {
      return;
    }
    List<ItemHead> lapsed = memory.leases.expired(Math.min(turn.now(), sparedAfter), rowsLeft());
    Set<Long> notBegun = memory.hasFlow() ? memory.flow().groups.followers(lapsed) : Set.of();
    Map<Long, String> errors =
        ExpiryErrors.of(lapsed.stream().filter(turn.attempts()::diesWithItsLease).toList(), turn);
    Set<Long> groups = new HashSet<>();
    for (ItemHead head : lapsed) {
      // The items of a group expire together, because only the first has used an attempt.
      if (turn.changes().isFull() && !groups.contains(head.subqueue())) {
        continue;
      }
      if (head.hasGroup()) {
        groups.add(head.subqueue());
      }
      AttemptEnd end =
          notBegun.contains(head.position())
              ? new AttemptEnd.NotBegun()
              : new AttemptEnd.Expired(errors.getOrDefault(head.position(), ""));
      boolean isRequeued = turn.attempts().end(head, end) == Attempts.Fate.STAYS;
      woken |= isRequeued && !head.isKeyed();
    }
  }

  /// A window has only waiting items without a group.
  private void expireWindow(PriorityBacklog backlog) {
    if (rowsLeft() == 0 || !JobRules.expire(JobPhase.WAITING, false)) {
      return;
    }
    for (StoredItem item :
        backlog.window.takeExpired(
            turn.now(), rowsLeft(), turn.changes().movableBytes(), turn::expiry)) {
      backlog.released(item);
      turn.expire(item.head());
    }
  }

  /// Makes a delayed or returned item available. If its expiry time has passed meanwhile, it gets a
  /// full expire timeout again, because it could otherwise never be leased.
  void wake(ItemHead head, Map<Long, Long> subqueues) {
    long now = turn.now();
    long dueAt = subqueues.getOrDefault(head.position(), ItemHead.READY);
    woken |= !Subqueue.isKeyed(dueAt);
    turn.wake(head, dueAt, head.expireAt() <= now ? now + turn.settings().expireMicros() : null);
  }

  /// Dead-letters the expired rows that a background scan found beyond a window.
  public void expireBeyond(List<ItemHead> found) {
    for (ItemHead head : found) {
      boolean beyond = head.position() > memory.backlogs.of(head.subqueue()).windowEnd();
      // The queue may have been paused since the scan began.
      if (!turn.changes().isFull()
          && beyond
          && !memory.isCleared(head)
          && turn.diesOfExpiry(head)) {
        memory.touchRange();
        turn.expire(head);
      }
    }
  }

  /// Deletes the rows that were cleared, unless they are leased.
  public void removeGarbage(List<ItemHead> found) {
    for (ItemHead head : found) {
      if (!turn.changes().isFull()
          && (memory.isCleared(head) || memory.cron.isObsolete(head))
          && !memory.leases.holds(head.position())) {
        turn.chain().removed(head);
        turn.changes().remove(head);
        turn.forgetKeys(head);
      }
    }
  }

  /// Takes back redriven items that their target cannot accept. They are moved only in [#run],
  /// because a window refill earlier in the turn would skip their uncommitted positions.
  public void refused(List<ItemHead> redriven) {
    for (ItemHead head : redriven) {
      if (memory.lanes.redriven.remove(head.position()) != null) {
        refused.add(head);
      }
    }
  }

  /// Deletes up to `max` dead items, because the queue no longer has a dead-letter queue.
  void removeDead(int max) {
    List<ItemHead> dead = memory.lanes.dead.first(Math.min(max, rowsLeft()));
    for (ItemHead head : Heads.first(dead, turn.changes().deletableBytes())) {
      memory.lanes.dead.remove(head.position());
      turn.discards(head);
      turn.removeNotReady(head);
      turn.countDropped(DropReason.DEAD_QUEUE_REMOVED);
    }
  }
}
