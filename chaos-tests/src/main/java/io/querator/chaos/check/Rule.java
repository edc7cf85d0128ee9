package io.querator.chaos.check;

/// What must hold in every history.
public enum Rule {
  /// What was acknowledged, or seen once, is there until it is completed.
  NOTHING_IS_LOST,
  /// What is there was produced by a call that was not refused.
  NOTHING_COMES_FROM_NOWHERE,
  /// What was completed does not come back.
  COMPLETED_STAYS_COMPLETED,
  /// An item is there once, whatever became of the answer of its produce.
  AN_ITEM_IS_THERE_ONCE,
  /// An item has at most one lease that lives, and is leased again only after it was given back, or
  /// when the lease before, however long it was extended, has run out.
  ONE_LEASE_AT_A_TIME,
  /// Only who holds the lease of an item can complete it, or extend the lease.
  ONLY_THE_HOLDER_COMPLETES,
  /// Who holds an item keeps it until the lease has run out.
  A_LEASE_LASTS,
  /// The n-th lease of an item is its n-th attempt, not counting those that were released. Leases
  /// that no client has seen are only among them where a lease call's outcome is unknown, or while
  /// something was broken.
  ATTEMPTS_ARE_COUNTED,
  /// An item is not leased before it is due.
  NOTHING_IS_EARLY,
  /// An item is in its dead queue only if it was given up, and then no more in its queue.
  DEAD_MEANS_GIVEN_UP,
  /// An item goes behind later ones only when a lease that counts has ended, or it was scheduled.
  A_PLACE_IS_KEPT,
  /// Within a partition, ids rise over leases that do not overlap in time. What was leased to
  /// nobody has its place again, so that leases say nothing while that may happen.
  ORDER_IS_KEPT,
  /// At most one item of a group is leased.
  ONE_OF_A_GROUP_AT_A_TIME,
  /// An item of a group is leased only when the one before it is completed.
  A_GROUP_KEEPS_ITS_ORDER,
  /// No more is leased than `max_leased` allows, and no more delivered than `rate` and `burst` do.
  LIMITS_HOLD,
  /// A schedule adds at most one item for each of its due times, unless commits were lost.
  A_DUE_TIME_RUNS_AT_MOST_ONCE,
  /// An order whose transaction committed has exactly one job, any other order has none, and the
  /// outbox is empty in the end.
  A_COMMITTED_ORDER_HAS_ONE_JOB,
  /// A committed order becomes exactly one item in each queue that is subscribed to the topic of
  /// orders, and that item is delivered. Any other order becomes no item.
  EACH_SUBSCRIBER_GETS_AN_ORDER_ONCE,
  /// At an AWS SDK's default retries, no SQS call fails unless a fault other than a killed node is
  /// active, or has just ended.
  SQS_CALLS_SURVIVE_A_KILLED_NODE,
  /// An acknowledged item of a pushed queue is accepted by its receiver. All its requests have one
  /// `webhook-id`, and it is sent again after a 2xx response only if something was broken.
  A_PUSHED_ITEM_ARRIVES,
  /// A follow-up or part arrives exactly once if its call took effect, and otherwise never. The
  /// items that one partition sends to one group arrive in order.
  A_FOLLOW_UP_ARRIVES_ONCE,
  /// An item continues once for each split, when all parts have ended or at its timeout. Its counts
  /// match `queue.parts`, and the listed results are those of the parts.
  A_JOIN_FIRES_ONCE,
  /// All answers of `queue.wait` about an item's end agree with each other and with the call that
  /// took effect, and a wait that begins after a known end reports that end.
  WAITS_AGREE,
  /// Each subscription copies each matching item exactly once and in order, and counts it.
  A_SUBSCRIPTION_COPIES_ONCE,
  /// Each workflow ends with the result that its program must compute.
  A_WORKFLOW_HAS_ITS_RESULT,
  /// In the end, no item of a workflow is unfinished or outgoing, and `kept` equals the number of
  /// kept items that are listed.
  WORKFLOWS_COME_TO_REST,
  /// No lease call that begins after an accepted cancel gets the job.
  A_CANCELLED_JOB_IS_NOT_DELIVERED,
  /// A cancelled job has no follow-ups, and no parts from a split that began after the cancel.
  A_CANCELLED_JOB_ADDS_NOTHING,
  /// No subscription copies a cancelled job.
  A_CANCELLED_JOB_IS_NOT_COPIED,
  /// A job does not wait in the dead-letter queue after an accepted cancel.
  A_CANCELLED_JOB_IS_NOT_DEAD_LETTERED,
  /// No other job of its group is leased while a cancelled job is leased.
  A_CANCELLED_JOB_KEEPS_ITS_GROUP,
  /// A job whose cancel was accepted is never completed, and has no other end than `cancelled`.
  A_CANCEL_IS_FINAL,
  /// When a cancellation has left its queue, no part at any depth is delivered, completed or split.
  A_CANCEL_REACHES_ALL_PARTS,
  /// `queue.wait` never reports a death that a redrive has superseded, or a kept job as `gone`.
  A_WAIT_REPORTS_THE_LATEST_OUTCOME,
  /// No later attempt runs a step whose checkpoint was stored.
  A_STORED_STEP_NEVER_RUNS_AGAIN,
  /// A redrive repeats no stored step, not even if the job's checkpoints have been deleted.
  A_REDRIVE_REPEATS_NO_STEP,
  /// All attempts get the same value for a step, and that value is still stored in the end.
  A_CHECKPOINT_KEEPS_ITS_VALUE,
  /// A worker whose lease has ended cannot write a checkpoint.
  ONLY_THE_HOLDER_WRITES_CHECKPOINTS,
  /// The sender and all attempts see the same signal or timeout, and a signal ends the wait.
  NO_SIGNAL_IS_LOST,
  /// Each saga ends, and has either charged an approved order or released it.
  AN_ORDER_IS_CHARGED_OR_RELEASED,
  /// If the calls to a partition have failed for 30 seconds, `doctor` fails and names the partition
  /// and a cause, and the paging metric is above zero.
  AN_OUTAGE_IS_DIAGNOSED,
  /// After a repair, `doctor` succeeds and the paging metric is zero.
  A_HEALED_CLUSTER_IS_QUIET,
  /// A locked table or a misconfigured node does not keep other nodes from serving other
  /// partitions.
  A_FAULT_STAYS_WHERE_IT_IS,
  /// Nodes log in with the new password after their password file has changed.
  A_NEW_PASSWORD_IS_USED,
  /// A node delivers the items that are due after its clock has jumped forward to the right time.
  A_CLOCK_JUMP_IS_FOLLOWED,
  /// A call ends at most two seconds after its request timeout, unless its answer is kept back on
  /// the way, or the machine stands still.
  A_CALL_ENDS_IN_TIME,
  /// Counters are told, and equal what is listed.
  COUNTERS_ARE_EXACT,
  /// In the end, every item that is listed can be leased and completed, and no order, webhook or
  /// job is left.
  QUEUES_RUN_EMPTY,
  /// An id is never given to two different items, not even after the database lost commits.
  AN_ID_NAMES_ONE_ITEM,
  /// Nodes log `storage_history_lost` after the database lost acknowledged items, and not before.
  A_LOSS_IS_REPORTED,
  /// A queue whose pause or resume was acknowledged behaves accordingly.
  A_CHANGE_IS_IN_FORCE,
  /// A partition that is moved as planned has been let go before another node opens it.
  NOBODY_IS_FENCED_BY_A_PLANNED_MOVE,
  /// An epoch of a partition has one owner.
  ONE_OWNER_PER_EPOCH,
  /// The answers are those of some order of the calls, in which none comes before one that had
  /// ended when it began.
  LINEARIZABLE
}
