package io.querator.chaos.check;

/// What must hold in every history.
public enum Rule {
  /// An item that was acknowledged or delivered exists until it is completed.
  NOTHING_IS_LOST(Kind.SAFETY),
  /// Every item was produced by a call that was not refused.
  NOTHING_COMES_FROM_NOWHERE(Kind.SAFETY),
  /// A completed item does not come back.
  COMPLETED_STAYS_COMPLETED(Kind.SAFETY),
  /// No item exists twice, even if the response to its produce was lost.
  AN_ITEM_IS_THERE_ONCE(Kind.SAFETY),
  /// An item is leased again only after a retry, a release, or the expiry of its lease.
  ONE_LEASE_AT_A_TIME(Kind.SAFETY),
  /// Only the holder of a lease can end or extend it. The exception is a complete by a worker whose
  /// lease has run out, unless the item has died since, or has a group and another holder.
  ONLY_THE_HOLDER_COMPLETES(Kind.SAFETY),
  /// An extend or release reports a lease as lost only if it has expired, or the item was
  /// completed.
  A_LEASE_LASTS(Kind.SAFETY),
  /// No response has an item whose lease the node knows to have expired.
  NO_EXPIRED_LEASE_IS_DELIVERED(Kind.SAFETY),
  /// The n-th lease of an item is its n-th attempt, not counting released leases. A lease that no
  /// client received is no attempt, apart from the cases in [UnseenAttempts].
  ATTEMPTS_ARE_COUNTED(Kind.SAFETY),
  /// A delayed item is not leased before it is due, unless it was due within 100 ms when its call
  /// arrived.
  NOTHING_IS_EARLY(Kind.SAFETY),
  /// An item is in the dead-letter queue only if it was rejected or clients have had all its
  /// attempts, and is then no longer in its own queue.
  DEAD_MEANS_GIVEN_UP(Kind.SAFETY),
  /// An item moves behind later items only after a counted attempt or a delay.
  A_PLACE_IS_KEPT(Kind.SAFETY),
  /// Within a partition, lease calls that do not overlap get increasing ids. Only the items that an
  /// unanswered call can have held may be overtaken.
  ORDER_IS_KEPT(Kind.SAFETY),
  /// At most one item of a group is leased.
  ONE_OF_A_GROUP_AT_A_TIME(Kind.SAFETY),
  /// An item of a group is leased only after its predecessor was completed.
  A_GROUP_KEEPS_ITS_ORDER(Kind.SAFETY),
  /// In a queue with `strict_order`, no item of a group dies or is overtaken, even if it is
  /// rejected, runs out of attempts, is overdue, or has a lower priority than the next one.
  STRICT_ORDER_HOLDS(Kind.SAFETY),
  /// Leases stay within `max_leased`, and deliveries within `rate` and `burst`.
  LIMITS_HOLD(Kind.SAFETY),
  /// A schedule adds at most one item for each of its due times, unless commits were lost.
  A_DUE_TIME_RUNS_AT_MOST_ONCE(Kind.SAFETY),
  /// The workers of each queue receive exactly one item for each committed order and none for any
  /// other order, and the outbox is empty at the end.
  A_COMMITTED_ORDER_HAS_ONE_JOB(Kind.SAFETY),
  /// With `--topic`, each subscriber's web server accepts each committed order under exactly one
  /// `webhook-id`, and gets no other order.
  EACH_SUBSCRIBER_GETS_AN_ORDER_ONCE(Kind.SAFETY),
  /// An SQS call fails only during a fault other than `kill-node` and `kill-leader`, or within 10 s
  /// after such a fault.
  SQS_CALLS_SURVIVE_A_KILLED_NODE(Kind.TIMING),
  /// The web server accepts every acknowledged item, and all requests for an item have the same
  /// `webhook-id`. An item is sent again after a 2xx response only if an unplanned fault came in
  /// between.
  A_PUSHED_ITEM_ARRIVES(Kind.SAFETY),
  /// A follow-up or part arrives exactly once if its call took effect, and otherwise never. The
  /// items that one partition sends to one group arrive in order.
  A_FOLLOW_UP_ARRIVES_ONCE(Kind.SAFETY),
  /// An item continues once for each split, when all parts have ended or at its timeout. Its counts
  /// match `queue.parts`, and the listed results are those of the parts.
  A_JOIN_FIRES_ONCE(Kind.SAFETY),
  /// All responses of `queue.wait` about an item's end agree with each other and with the call that
  /// took effect. A wait that begins after an acknowledged complete reports it.
  WAITS_AGREE(Kind.SAFETY),
  /// Each subscription and replay copies each matching event exactly once, and its count `copied`
  /// is exact. The copies of a group arrive in order.
  A_SUBSCRIPTION_COPIES_ONCE(Kind.SAFETY),
  /// Each workflow ends with the result that its program must compute.
  A_WORKFLOW_HAS_ITS_RESULT(Kind.SAFETY),
  /// At the end, no item of a workflow is unfinished or outgoing, and the count `kept` equals the
  /// listed items.
  WORKFLOWS_COME_TO_REST(Kind.SAFETY),
  /// No lease call that begins after an accepted cancel gets the job.
  A_CANCELLED_JOB_IS_NOT_DELIVERED(Kind.SAFETY),
  /// A cancelled job has no follow-ups, and no parts from a split that began after the cancel.
  A_CANCELLED_JOB_ADDS_NOTHING(Kind.SAFETY),
  /// No subscription copies a cancelled job.
  A_CANCELLED_JOB_IS_NOT_COPIED(Kind.SAFETY),
  /// A job does not wait in the dead-letter queue after an accepted cancel.
  A_CANCELLED_JOB_IS_NOT_DEAD_LETTERED(Kind.SAFETY),
  /// No other job of its group is leased while a cancelled job is leased.
  A_CANCELLED_JOB_KEEPS_ITS_GROUP(Kind.SAFETY),
  /// A job whose cancel was accepted is never completed, and has no other end than `cancelled`.
  A_CANCEL_IS_FINAL(Kind.SAFETY),
  /// When a cancellation has left its queue, no part at any depth is delivered, completed or split.
  A_CANCEL_REACHES_ALL_PARTS(Kind.SAFETY),
  /// `queue.wait` does not report a death after its redrive has ended, or after a lease or another
  /// wait has shown that the job is back. It never reports a kept job as `gone`.
  A_WAIT_REPORTS_THE_LATEST_OUTCOME(Kind.SAFETY),
  /// No later lease runs a step whose checkpoint was stored, even if the acknowledgement was lost.
  A_STORED_STEP_NEVER_RUNS_AGAIN(Kind.SAFETY),
  /// A redrive repeats no stored step, not even if the job's checkpoints have been deleted.
  A_REDRIVE_REPEATS_NO_STEP(Kind.SAFETY),
  /// All attempts get the same value or rejection for a step, and it is still stored at the end.
  A_CHECKPOINT_KEEPS_ITS_VALUE(Kind.SAFETY),
  /// A write under a lease that has ended is neither acknowledged nor stored.
  ONLY_THE_HOLDER_WRITES_CHECKPOINTS(Kind.SAFETY),
  /// The sender and all attempts see the same signal or timeout, and no saga is left waiting for a
  /// stored signal.
  NO_SIGNAL_IS_LOST(Kind.SAFETY),
  /// Each saga ends. It has charged its order if that was approved and not declined, and has
  /// otherwise released it.
  AN_ORDER_IS_CHARGED_OR_RELEASED(Kind.SAFETY),
  /// A worker gets and completes each acknowledged item of the operator's queues, unless a cancel,
  /// a clear or a forced deletion has covered that item. Deleting a queue without `force` never
  /// does.
  AN_ITEM_IS_DELIVERED_OR_DELETED(Kind.SAFETY),

  /// No lease call that begins after a successful cancel, clear or forced deletion gets an item
  /// that was acknowledged before that call.
  A_DELETED_ITEM_IS_GONE(Kind.SAFETY),

  /// Once a pause has returned without a warning, no node accepts an item until the resume.
  A_CONFIRMED_PAUSE_HOLDS(Kind.SAFETY),

  /// If all calls of a probe have failed for 30 s, `doctor` exits with 1 and names the probe's
  /// partition and a cause, and `cluster_partitions_not_serving` is above 0 on some node. During
  /// `lock-table`, the cause mentions the lock.
  AN_OUTAGE_IS_DIAGNOSED(Kind.TIMING),
  /// If a majority of the seed nodes has been broken for 20 s, or a node still owns partitions
  /// after being broken for that long, `doctor` has a warning or a critical finding about the
  /// cluster.
  A_BROKEN_FAILOVER_IS_REPORTED(Kind.TIMING),
  /// If a node has had a full or slow disk or a hung service thread for 20 s, or could not be
  /// called for that long, `doctor` reports that cause, whichever node it asks. Unless the cause is
  /// the disk, it exits with 1.
  A_BROKEN_NODE_IS_NAMED(Kind.TIMING),
  /// If a node says after 20 s of a lasting fault that the cluster survives a further failure of a
  /// seed node, the other nodes serve all partitions within 30 s when the leader is paused.
  A_CLAIMED_FAILOVER_WORKS(Kind.TIMING),
  /// After a lasting fault, all nodes form one cluster within 30 s. When its leader is paused, the
  /// other nodes serve all partitions within 30 s.
  A_REPAIRED_CLUSTER_FAILS_OVER(Kind.TIMING),
  /// On average, a seed node compacts its Raft log at least every 30 s, apart from its first 20 s
  /// and from the time in which the log cannot grow.
  THE_RAFT_LOG_IS_COMPACTED(Kind.TIMING),
  /// Within 30 s of a repair, `doctor` exits with 0, and the metric is 0 on all nodes.
  A_HEALED_CLUSTER_IS_QUIET(Kind.TIMING),
  /// A locked table or a misconfigured node does not keep other nodes from serving other
  /// partitions.
  A_FAULT_STAYS_WHERE_IT_IS(Kind.TIMING),
  /// A replaced process that comes back neither evicts nor drains its successor.
  A_REPLACED_PROCESS_STAYS_OUT(Kind.SAFETY),
  /// Nodes log in with the new password after their password file has changed.
  A_NEW_PASSWORD_IS_USED(Kind.TIMING),
  /// A node delivers the items that are due after its clock has jumped forward to the right time.
  A_CLOCK_JUMP_IS_FOLLOWED(Kind.TIMING),
  /// A produce, lease or complete ends at most 2 s after its request timeout.
  A_CALL_ENDS_IN_TIME(Kind.TIMING),
  /// At the end, the counts of `queue.stats` equal the listed items.
  COUNTERS_ARE_EXACT(Kind.SAFETY),
  /// At the end, a client can lease and complete all items of the consumers' and sleepers' queues,
  /// no order, webhook or job is left, and the operator can delete its queues.
  QUEUES_RUN_EMPTY(Kind.SAFETY),
  /// No id is given to two different items.
  AN_ID_NAMES_ONE_ITEM(Kind.SAFETY),
  /// A node logs `storage_history_lost` after each promotion that lost acknowledged items, and no
  /// node logs it before the first `promote-lagging` or `cancel-waits`, unless that node is
  /// connected to a copy.
  A_LOSS_IS_REPORTED(Kind.SAFETY),
  /// One second after a pause or resume was acknowledged, the queue behaves accordingly.
  A_CHANGE_IS_IN_FORCE(Kind.TIMING),
  /// In a planned move, the old owner releases a partition before the new owner opens it.
  NOBODY_IS_FENCED_BY_A_PLANNED_MOVE(Kind.TIMING),
  /// No two nodes own a partition under the same epoch (the number that each new owner increases).
  ONE_OWNER_PER_EPOCH(Kind.SAFETY),
  /// The concurrent calls of a burst can be put into a sequential order in which a correct queue
  /// would give the same responses.
  LINEARIZABLE(Kind.SAFETY);

  /// Whether a slow machine can violate a rule.
  enum Kind {
    /// The rule holds on any machine. An item that is still stuck after the run's last wait counts
    /// as lost.
    SAFETY,
    /// Something must happen within a time limit; see [Starvation].
    TIMING
  }

  private final Kind kind;

  Rule(Kind kind) {
    this.kind = kind;
  }

  Kind kind() {
    return kind;
  }
}
