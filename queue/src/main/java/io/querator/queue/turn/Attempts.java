package io.querator.queue.turn;

import io.querator.queue.Completion;
import io.querator.queue.DropReason;
import io.querator.queue.LeaseCommand;
import io.querator.queue.PartitionContext;
import io.querator.queue.SplitRequest;
import io.querator.queue.memory.Lease;
import io.querator.queue.memory.PartitionMemory;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemHead;
import org.jspecify.annotations.Nullable;

/// Ends leases. Every lease of an item ends in [#end], which alone checks for a cancel and counts
/// attempts. The only exception is a clear, which drops all leases of the partition at once. Owned
/// by the partition loop; lives for one turn.
///
/// For example, a worker's retry is an [AttemptEnd.Failed]. If the job was cancelled meanwhile, it
/// ends as cancelled. Otherwise it waits for its next attempt, or dies if this was its last one.
final class Attempts {
  /// The beginning of the client ids of push delivery.
  private static final String PUSHER = "push@";

  /// An item that a pusher defers wakes at least this long before it expires.
  private static final long WAKE_MARGIN_MICROS = 1_000_000;

  private final TurnContext turn;
  private final PartitionMemory memory;
  private final PartitionContext context;

  /// What has become of a job whose lease has ended.
  enum Fate {
    /// The job is still in the queue.
    STAYS,
    ENDED,
    /// The job has ended as cancelled, whatever the [AttemptEnd] was.
    CANCELLED
  }

  Attempts(TurnContext turn, PartitionContext context) {
    this.turn = turn;
    this.memory = turn.memory();
    this.context = context;
  }

  /// Ends the lease of `head`, and moves or deletes the item accordingly.
  Fate end(ItemHead head, AttemptEnd end) {
    String cancelReason = memory.cancels.leases.reason(head.position());
    if (cancelReason != null && yieldsToCancel(end)) {
      endLeaseInPlace(head); // Other items of the lease may just have been released in place.
      turn.cancel(head, cancelReason);
      return Fate.CANCELLED;
    }
    return switch (end) {
      case AttemptEnd.Completed(var completion) -> complete(head, completion);
      case AttemptEnd.Split(var request) -> split(head, request);
      case AttemptEnd.Failed(var retryAt, var error) -> fail(head, retryAt, error);
      case AttemptEnd.Rejected(var error) -> reject(head, error);
      case AttemptEnd.Released(var delayMicros) ->
          delayMicros > 0 && isPushed(head)
              ? releaseWithinExpiry(head, delayMicros)
              : release(head, delayMicros);
      case AttemptEnd.Expired(var error) -> expire(head, error);
      case AttemptEnd.NotBegun() -> expireUncounted(head);
      case AttemptEnd.Undelivered() -> putBack(head);
      case AttemptEnd.Deleted() -> delete(head);
    };
  }

  private static boolean yieldsToCancel(AttemptEnd end) {
    return switch (end) {
      case AttemptEnd.Completed _,
          AttemptEnd.Split _,
          AttemptEnd.Failed _,
          AttemptEnd.Rejected _,
          AttemptEnd.Released _,
          AttemptEnd.Expired _,
          AttemptEnd.NotBegun _,
          AttemptEnd.Undelivered _ ->
          true;
      case AttemptEnd.Deleted _ -> false;
    };
  }

  private Fate complete(ItemHead head, Completion completion) {
    endLease(head);
    turn.complete(head, completion);
    return Fate.ENDED;
  }

  private Fate split(ItemHead head, SplitRequest request) {
    endLease(head);
    turn.split(head, request);
    return Fate.STAYS;
  }

  private Fate fail(ItemHead head, long retryAt, String error) {
    endFailedLease(head, error);
    if (turn.settings().isLastAttempt(head.attempts())) {
      return giveUp(head, DropReason.ATTEMPTS_EXHAUSTED, error, 0);
    }
    long readyAt =
        retryAt == LeaseCommand.RetryItem.BY_QUEUE
            ? turn.now() + turn.settings().drawRetryDelay(head.attempts(), context.random())
            : retryAt;
    turn.requeue(head, head.attempts(), readyAt, error);
    return Fate.STAYS;
  }

  private Fate reject(ItemHead head, String error) {
    endFailedLease(head, error);
    return giveUp(head, DropReason.RETRIED_AS_DEAD, error, 0);
  }

  private void endFailedLease(ItemHead head, String error) {
    endLease(head);
    turn.totals().retried++;
    turn.chain().failed(head, error);
  }

  /// Whether an item dies if its lease runs out now.
  boolean diesWithItsLease(ItemHead head) {
    return !turn.settings().keepsInOrder(head)
        && (turn.settings().isExhausted(head.attempts()) || turn.isExpired(head));
  }

  private Fate expire(ItemHead head, String error) {
    endExpiredLease(head);
    turn.chain().failed(head, ItemChain.Failure.LEASE_EXPIRED);
    if (turn.settings().isExhausted(head.attempts())) {
      return giveUp(head, DropReason.ATTEMPTS_EXHAUSTED, error, turn.attemptToIsolate(head));
    }
    if (turn.isExpired(head)) {
      return die(head, DropReason.EXPIRED, error);
    }
    turn.requeueAfterExpiredLease(head);
    return Fate.STAYS;
  }

  private Fate expireUncounted(ItemHead head) {
    endExpiredLease(head);
    turn.requeue(head, uncounted(head));
    return Fate.STAYS;
  }

  /// SQS has its own rules for late calls, which [FollowCommands] implements.
  private void endExpiredLease(ItemHead head) {
    if (!memory.leases.isHeldBySqs(head.position())) {
      memory.expiredDeliveries.add(memory.deliveryId(head));
    }
    endLease(head);
    turn.totals().leasesExpired++;
  }

  private boolean isPushed(ItemHead head) {
    return memory.leases.get(head.position()).client.startsWith(PUSHER);
  }

  /// A delay that outlasts an item's expiry starts its `expire_timeout` again. A pusher keeps
  /// delaying the items of an endpoint that is down, so they would never expire.
  private Fate releaseWithinExpiry(ItemHead head, long delayMicros) {
    long horizon = turn.now() + delayMicros + WAKE_MARGIN_MICROS;
    long leftMicros = turn.expiry(head, horizon) - turn.now() - WAKE_MARGIN_MICROS;
    if (leftMicros > 0) {
      return release(head, Math.min(delayMicros, leftMicros));
    }
    endLease(head);
    return die(head.withAttempts(uncounted(head)), DropReason.EXPIRED, "");
  }

  private Fate release(ItemHead head, long delayMicros) {
    // Previous release: as the next owner, its nodes would not know a lease under a new id.
    boolean changesId = context.transfers().allNodesAreNew();
    boolean hasRoom = memory.releases.hasRoomFor(head.position());
    memory.releases.add(head.position(), changesId, turn.changes());
    if (delayMicros > 0) {
      endLease(head);
      turn.requeue(head, uncounted(head), turn.now() + delayMicros, "");
    } else if (!hasRoom || (!changesId && !head.hasGroup() && turn.checkpoints().existFor(head))) {
      // Only a move can change the id here, which keeps the former worker from writing checkpoints.
      // Other items of the lease may just have been released in place.
      endLeaseInPlace(head);
      turn.requeue(head, uncounted(head));
    } else {
      return putBack(head);
    }
    return Fate.STAYS;
  }

  /// Ends the lease of an item without counting the attempt. Leasing does not change a row, so the
  /// item normally just becomes ready at its old position. Two kinds of items are moved instead: an
  /// item that was leased during a clear, whose position now counts as cleared, and an item of a
  /// group, whose marker keeps its place.
  private Fate putBack(ItemHead head) {
    endLeaseInPlace(head);
    if (memory.isCleared(head) || head.hasGroup()) {
      turn.requeue(head, uncounted(head));
    } else if (head.isKeyed()) {
      memory.flow().add(head.withAttempts(uncounted(head)));
    } else {
      memory.backlogs.of(head.subqueue()).returned(head);
    }
    return Fate.STAYS;
  }

  private Fate delete(ItemHead head) {
    endLease(head);
    turn.removeReady(head);
    return Fate.ENDED;
  }

  /// Lets an item die of a failure, unless its queue has `strict_order`. Expiry needs no such
  /// check, because [TurnContext#expiry] makes it.
  private Fate giveUp(ItemHead head, DropReason reason, String error, int isolatedAttempt) {
    if (turn.settings().keepsInOrder(head)) {
      turn.spare(head, error, isolatedAttempt);
      return Fate.STAYS;
    }
    return die(head, reason, error);
  }

  private Fate die(ItemHead head, DropReason reason, String error) {
    turn.deadLetter(head, reason, error);
    return Fate.ENDED;
  }

  /// Returns an item's attempts without the current lease. An imported lease may have 0 attempts.
  private static int uncounted(ItemHead head) {
    return Math.max(0, head.attempts() - 1);
  }

  /// Ends the lease of an item that will be deleted or moved. The lease's row can be deleted later.
  private void endLease(ItemHead head) {
    Lease ended = leave(head);
    if (ended != null && !turn.changes().dropLease(ended.id)) {
      memory.endedLeases.add(ended.id, turn.now());
    }
  }

  /// Ends the lease of an item that keeps its position. If this was the lease's last item, the
  /// lease's row is deleted in this turn, because a reload would otherwise treat the item as
  /// leased.
  private void endLeaseInPlace(ItemHead head) {
    Lease ended = leave(head);
    if (ended != null) {
      turn.changes().endLease(ended.id);
    }
  }

  /// Removes an item from its lease in memory.
  ///
  /// @return the lease if this was its last item, otherwise null
  private @Nullable Lease leave(ItemHead head) {
    if (memory.isCleared(head) || isBeyondItsWindow(head)) {
      memory.touchRange();
    }
    Lease lease = memory.leases.get(head.position());
    turn.trail.leaseEnded(head, lease);
    memory.chains.watches.leaseEnded(head.position());
    memory.cancels.leases.leaseEnded(head.position());
    if (memory.hasFlow()) {
      memory.flow().ended(head, lease.since);
    }
    return memory.leases.release(head.position());
  }

  private boolean isBeyondItsWindow(ItemHead head) {
    return !head.isKeyed() && head.position() > memory.backlogs.of(head.subqueue()).windowEnd();
  }
}
