package io.querator.queue.turn;

import static io.querator.storage.state.LeaseRecord.GroupHead.STRIKES_MAX;

import io.querator.queue.Command;
import io.querator.queue.Completion;
import io.querator.queue.DropReason;
import io.querator.queue.ItemId;
import io.querator.queue.PartitionContext;
import io.querator.queue.QueueSettings;
import io.querator.queue.SplitRequest;
import io.querator.queue.cancel.CancelTurn;
import io.querator.queue.chain.ChainTurn;
import io.querator.queue.change.ItemTotals;
import io.querator.queue.change.TurnChanges;
import io.querator.queue.checkpoint.CheckpointTurn;
import io.querator.queue.flow.GroupHolds;
import io.querator.queue.flow.ParkedJobs;
import io.querator.queue.flow.TurnRows;
import io.querator.queue.flow.dedup.UniqueKeys;
import io.querator.queue.memory.Lease;
import io.querator.queue.memory.PartitionMemory;
import io.querator.queue.model.TransferTarget;
import io.querator.queue.transfer.TransferTargets;
import io.querator.storage.PartitionStore;
import io.querator.storage.catalog.PauseHistory;
import io.querator.storage.item.AffinityKey;
import io.querator.storage.item.FirstTimes;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemExtra.Death;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Move;
import io.querator.storage.item.PositionRange;
import io.querator.storage.item.Subqueue;
import io.querator.storage.job.JobRules;
import io.querator.storage.state.ImportRecord;
import io.querator.storage.state.JobFormatMark;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What all parts of a [Turn] share: the partition's memory and settings, the time, and the changes
/// to commit. Owned by the partition loop; lives for one turn.
///
/// It also makes the state changes of an item: requeue, delay, wake, dead-letter, redrive and
/// delete. Each updates both the [PartitionMemory] and the [TurnChanges], so that they agree.
///
/// Rows never change in place, so an item changes its state by moving to a new position, which also
/// gives it a new id. For example, a retry with a delay replaces the row with one that has a due
/// time, and [#wake] later replaces that row with one at the tail of the queue.
///
/// Before an item is moved or deleted, the caller must remove it from its window. A leased item
/// goes through [Attempts#end] instead.
public final class TurnContext {
  /// A shorter delay than this is treated as no delay.
  static final long IMMEDIATE_MICROS = 100_000;

  private final PartitionMemory memory;
  private final QueueSettings settings;
  private final ItemTotals totals;
  private final TurnChanges changes;
  private final TurnBudget budget;
  private final long now;
  final TurnTrail trail;

  private final ChainTurn chain;
  private final CancelTurn cancels;
  private final Attempts attempts;

  private @Nullable Map<DropReason, Integer> dropped;

  private final PartitionStore store;
  private final TransferTargets targets;
  private @Nullable TurnRows rows;
  private @Nullable CheckpointTurn checkpoints;
  private @Nullable ParkedJobs parked;
  private @Nullable GroupHolds holds;

  /// The first row that this turn has queued for a transfer.
  @Nullable ItemHead firstOutgoing;

  /// See [UniqueKeys#ofWaking].
  Map<Long, KeyEntry> keysOfWaking = Map.of();

  /// For each subqueue of a group with requeued items, the earliest place of those items.
  private final Map<Long, Long> cameBack = new LinkedHashMap<>();

  /// See [#discards].
  final List<ItemHead> discarded = new ArrayList<>();

  /// Whether the current command has left items to the next turn.
  boolean hasDeferred;

  /// What is stored with an item about its last attempt: see [ItemExtra].
  ///
  /// @param fatal whether the item would have died without `strict_order`
  private record Failure(String error, int isolatedAttempt, boolean fatal) {
    static final Failure NONE = new Failure("", 0, false);
  }

  TurnContext(
      PartitionStore store,
      PartitionMemory memory,
      QueueSettings settings,
      ItemTotals totals,
      PartitionContext context,
      TurnBudget budget,
      long now) {
    this.budget = budget;
    changes = new TurnChanges(budget.begin(settings.account()));
    this.trail = new TurnTrail(context.trail(), memory);
    this.store = store;
    targets = context.transfers();
    this.memory = memory;
    this.settings = settings;
    this.totals = totals;
    this.now = now;
    chain = new ChainTurn(store, this, context.transfers());
    cancels = new CancelTurn(store, this, context.transfers());
    attempts = new Attempts(this, context);
  }

  public PartitionMemory memory() {
    return memory;
  }

  public QueueSettings settings() {
    return settings;
  }

  public ItemTotals totals() {
    return totals;
  }

  public TurnChanges changes() {
    return changes;
  }

  public TurnBudget budget() {
    return budget;
  }

  /// Returns the time of the turn, in microseconds since 1970.
  public long now() {
    return now;
  }

  public ChainTurn chain() {
    return chain;
  }

  public CancelTurn cancels() {
    return cancels;
  }

  /// Writes the [JobFormatMark]. A turn must call this if it stores a record that is only loaded
  /// when the partition has that mark.
  public void useJobFormat() {
    if (!memory.usesJobFormat()) {
      memory.markJobFormat();
      changes.putState(new JobFormatMark().encode());
    }
  }

  /// Like [#useJobFormat], and writes [JobFormatMark#LOOPS] too.
  public void useLoopAndHandlerFormat() {
    useJobFormat();
    if (!memory.checkpoints.usesLoopAndHandlerFormat()) {
      memory.checkpoints.markLoopAndHandlerFormat();
      changes.putState(JobFormatMark.LOOPS);
    }
  }

  /// Writes [JobFormatMark#STRICT_ORDER].
  void useStrictOrderFormat() {
    memory.markStrictOrderFormat();
    changes.putState(JobFormatMark.STRICT_ORDER);
  }

  /// Writes [JobFormatMark#COMPACT_CHAINS], unless a node of the cluster could not read that
  /// format.
  ///
  /// @return whether the turn may store the compact forms of chains
  public boolean tryUseCompactChains() {
    // Previous release: it would misread these forms.
    if (!targets.allNodesAreNew()) {
      return false;
    }
    if (!memory.chains.usesCompactFormat) {
      memory.chains.usesCompactFormat = true;
      changes.putState(JobFormatMark.COMPACT_CHAINS);
    }
    return true;
  }

  /// Makes the turn commit even if it changes nothing, by storing the low-water mark again. An
  /// answer that something does not exist needs this, because only the fence of a commit proves
  /// that no newer owner has added it.
  public void proveOwnership() {
    if (changes.isEmpty()) {
      changes.lowWater(memory.lowWater());
    }
  }

  public CheckpointTurn checkpoints() {
    if (checkpoints == null) {
      checkpoints = new CheckpointTurn(store, this);
    }
    return checkpoints;
  }

  public ParkedJobs parked() {
    if (parked == null) {
      parked = new ParkedJobs(this);
    }
    return parked;
  }

  public GroupHolds holds() {
    if (holds == null) {
      holds = new GroupHolds(this);
    }
    return holds;
  }

  Attempts attempts() {
    return attempts;
  }

  public TurnPhases phases() {
    return new TurnPhases(this);
  }

  public TurnRows rows() {
    if (rows == null) {
      rows = new TurnRows(store, memory, changes);
    }
    return rows;
  }

  /// Whether a command must leave `head` to the next turn, because it has filled this one. Items
  /// that follow a requeued item of their group cannot wait, because this turn would release them.
  public boolean defers(ItemHead head) {
    boolean defers =
        changes.isFilledByCommand() && !(head.hasGroup() && cameBack.containsKey(head.subqueue()));
    hasDeferred |= defers;
    return defers;
  }

  /// Records that the turn deletes a row by itself, perhaps without having read it. The turn then
  /// reads the row's `extra` before it commits, so that a damaged row is found and preserved.
  public void discards(ItemHead row) {
    discarded.add(row);
  }

  /// Returns when a waiting or leased item expires, including any hold on its group. To save a
  /// query, [GroupHolds] is asked only if the item's own expiry time is at or before `horizon`. A
  /// result after `horizon` therefore means that the item expires at that time or later.
  public long expiry(ItemHead head, long horizon) {
    if (settings.keepsInOrder(head)) {
      return Long.MAX_VALUE;
    }
    long own = ownExpiry(head);
    long held = own > horizon || !head.hasGroup() ? Long.MIN_VALUE : holds().until(head);
    return held > head.expireAt() ? ownExpiry(head.withExpireAt(held)) : own;
  }

  public long expiry(ItemHead head) {
    return expiry(head, now);
  }

  /// Returns the stored expiry time, extended by the pauses of the item's queue and tenant, and
  /// after a jump of the clock.
  private long ownExpiry(ItemHead head) {
    PauseHistory pauses = settings.pauses();
    boolean byTenant = !pauses.tenants().isEmpty() && head.tenant() != 0;
    long expiry =
        pauses.expiry(settings.withFullLifetime(head), byTenant ? rows().tenants().name(head) : "");
    return memory.clock.hold().postpone(expiry, head.createdAt());
  }

  public boolean isExpired(ItemHead head) {
    return head.expireAt() <= now && expiry(head) <= now;
  }

  /// Whether a queued row has expired, and dies of that now. May block.
  public boolean diesOfExpiry(ItemHead head) {
    return isExpired(head) && JobRules.expire(phases().of(head), head.hasGroup());
  }

  /// Dead-letters an expired item that the caller has taken from its window.
  public void expire(ItemHead head) {
    deadLetter(head, DropReason.EXPIRED);
  }

  /// Returns how many dead items this turn deletes instead of dead-lettering them, by reason.
  Map<DropReason, Integer> dropped() {
    return dropped == null ? Map.of() : dropped;
  }

  /// Adds `lease` to memory and to the commit. Its items must already be reserved in the lease
  /// budget.
  void beginLease(Lease lease) {
    memory.leases.add(lease);
    changes.lease(lease.stored(memory.clock.storedDeadline(lease.deadline)));
  }

  /// Makes an item wait again under a new id. It goes to the tail, unless it has a group, in which
  /// it keeps its place.
  void requeue(ItemHead head, int attempts) {
    requeue(head, attempts, Command.AT_ONCE, "");
  }

  /// Like [#requeue(ItemHead, int)], but the item cannot be leased before `readyAt`.
  ///
  /// @param error why the item failed, or empty
  void requeue(ItemHead head, int attempts, long readyAt, String error) {
    requeue(head, attempts, readyAt, new Failure(error, 0, false));
  }

  private void requeue(ItemHead head, int attempts, long readyAt, Failure failure) {
    boolean later = readyAt > now + IMMEDIATE_MICROS;
    if (head.hasGroup()) {
      long until = later ? readyAt : Command.AT_ONCE;
      boolean outlasts = until - now > settings.expireMicros();
      Long expireAt = outlasts ? until + settings.expireMicros() : null;
      keepPlace(head, attempts, until, expireAt, failure, strikes(head, attempts, failure));
    } else if (later) {
      postpone(head, attempts, readyAt, null, failure);
    } else {
      arrived(toTail(head.withAttempts(attempts), head.subqueue(), null, failure));
    }
  }

  /// Requeues an item whose lease has expired.
  void requeueAfterExpiredLease(ItemHead head) {
    requeue(head, head.attempts(), Command.AT_ONCE, new Failure("", attemptToIsolate(head), false));
  }

  /// Returns the next attempt of an item whose lease has expired if the queue's rule isolates it,
  /// or else 0. A client that chooses the deadline lets leases expire on purpose, so that is no
  /// sign of a crash.
  int attemptToIsolate(ItemHead head) {
    int next = head.attempts() + 1;
    Lease lease = trail.endedLease(head);
    return settings.isolates(next) && (lease == null || !lease.exact) ? next : 0;
  }

  /// Requeues an item that [must not die][QueueSettings#keepsInOrder]. It blocks its group
  /// meanwhile.
  ///
  /// @param isolatedAttempt see [#attemptToIsolate]
  void spare(ItemHead head, String error, int isolatedAttempt) {
    long readyAt = now + settings.sparedDelayMicros();
    requeue(head, head.attempts(), readyAt, new Failure(error, isolatedAttempt, true));
  }

  /// Requeues an item of a group. The row moves like any other, so that a late worker cannot
  /// complete it under the old id, and a [GroupHeadMarker] keeps its place in the group.
  ///
  /// @param expireAt the new expiry time, or null to keep the current one
  private void keepPlace(
      ItemHead head,
      int attempts,
      long until,
      @Nullable Long expireAt,
      Failure failure,
      int strikes) {
    long place = memory.flow().groups.place(head.position());
    ItemHead moved = toTail(head.withAttempts(attempts), head.subqueue(), expireAt, failure);
    memory.flow().addMarker(moved, place, until, strikes, changes);
    arrived(moved);
    cameBack.merge(head.subqueue(), place, Math::min);
  }

  /// Returns the [GroupHeadMarker#strikes] of an item that is about to be requeued in its group.
  private int strikes(ItemHead head, int attempts, Failure failure) {
    if (!settings.strictOrder()) {
      return 0;
    }
    int earlier = memory.flow().groups.strikes(head.position());
    return failure.fatal() || attempts >= STRIKES_MAX
        ? STRIKES_MAX
        : Math.min(STRIKES_MAX, earlier + memory.releases.of(head.position()));
  }

  /// Returns the positions of the leased items that sort after an item of their group that was
  /// requeued since the last call. SQS clients keep their items, because they would not learn of
  /// the loss.
  List<Long> takeFollowers() {
    if (cameBack.isEmpty()) {
      return List.of();
    }
    List<Long> followers = new ArrayList<>();
    cameBack.forEach(
        (dueAt, place) -> followers.addAll(memory.flow().groups.leasedBehind(dueAt, place)));
    cameBack.clear();
    followers.removeIf(changes::writes); // These were imported in this turn.
    followers.removeIf(memory.leases::isHeldBySqs);
    return followers;
  }

  private ItemHead toTail(ItemHead head, long dueAt, @Nullable Long expireAt, Failure failure) {
    long to = memory.nextPosition(dueAt);
    Move move = move(head, to, dueAt, head.attempts(), null, expireAt, newExtra(head, failure));
    changes.move(head, move);
    ItemHead moved = head.after(move);
    trail.moved(head, moved);
    return moved;
  }

  /// Adds a row that was moved to the tail to its subqueue or priority backlog.
  private void arrived(ItemHead head) {
    if (head.isKeyed()) {
      rows().written(head);
      memory.flow().add(head);
    } else {
      memory.backlogs.of(head.subqueue()).appendUnseen();
    }
  }

  /// Keeps the [AffinityKey] of `subqueue`, if it has one, in this partition: see
  /// [AffinityPins#add].
  public void pin(long subqueue, long dueAt, long until) {
    if (Subqueue.isKeyed(subqueue)) {
      memory.flow().pins.add(AffinityKey.of(subqueue), dueAt, until);
      memory.flow().displacedKeyScan.used(AffinityKey.of(subqueue), false, now);
    }
  }

  private void pin(ItemHead head, long dueAt) {
    if (head.isKeyed()) {
      pin(rows().tenants().hashed(head), dueAt, 0);
    }
  }

  private void postpone(
      ItemHead head, int attempts, long dueAt, @Nullable Long expireAt, Failure failure) {
    pin(head, dueAt);
    ItemExtra newExtra = newExtra(head, failure);
    Move move = move(head, memory.nextNotReady(), dueAt, attempts, null, expireAt, newExtra);
    changes.move(head, move);
    trail.moved(head, head.after(move));
    memory.delayed.add(head.after(move));
    memory.counts.remove(head);
    memory.counts.addScheduled(head.after(move));
  }

  /// Delays a waiting or delayed item until `at`, from which its expire timeout then counts.
  ///
  /// @return the new row
  ItemHead reschedule(ItemHead head, long at) {
    ItemExtra newExtra = newExtra(head, "", Death.NONE);
    Move move =
        move(
            head,
            memory.nextNotReady(),
            at,
            head.attempts(),
            null,
            at + settings.expireMicros(),
            newExtra);
    ItemHead moved = head.after(move);
    changes.move(head, move);
    trail.moved(head, moved);
    memory.delayed.add(moved);
    if (head.isQueued()) {
      memory.counts.remove(head);
    } else {
      memory.counts.removeScheduled(head);
    }
    memory.counts.addScheduled(moved);
    return moved;
  }

  /// Like [#reschedule], for an item that keeps its place and blocks its group until `at`.
  void delayGroup(ItemHead head, long at) {
    int strikes = strikes(head, head.attempts(), Failure.NONE);
    keepPlace(head, head.attempts(), at, at + settings.expireMicros(), Failure.NONE, strikes);
  }

  /// Moves an item whose delay has ended to the tail of the subqueue `dueAt`.
  ///
  /// @param expireAt the new expiry time, or null to keep the current one
  void wake(ItemHead head, long dueAt, @Nullable Long expireAt) {
    ItemHead woken = toTail(head, dueAt, expireAt, Failure.NONE);
    arrived(woken);
    KeyEntry key = keysOfWaking.get(head.position());
    if (key != null) {
      UniqueKeys.follow(key, woken, this);
    }
    memory.counts.removeScheduled(head);
    memory.counts.add(head);
  }

  /// Makes an item wait for its parts, a signal or a time. This is a retry with the timeout as its
  /// delay, after which the item's attempts and expiry start again.
  void split(ItemHead head, SplitRequest request) {
    memory.expiredDeliveries.forgetItem(head);
    chain.split(head, request);
    boolean needsJobFormat = request.isWait() || !request.gather().isEmpty();
    if (needsJobFormat) {
      useJobFormat();
    }
    boolean waits =
        request.isWait()
            ? !checkpoints().hasSignal(head, request.until())
            : !request.parts().isEmpty();
    long timeout = request.timeoutMicros() == 0 ? settings.expireMicros() : request.timeoutMicros();
    long until = waits ? now + timeout : Command.AT_ONCE;
    long expireAt = Math.max(now, until) + settings.expireMicros();
    boolean mayPark = waits && head.hasGroup() && (needsJobFormat || needsRoomForMarkers());
    if (head.hasGroup() && !(mayPark && parked().tryPark(head, trail.endedLease(head)))) {
      // The job has made progress, so it starts again without attempts and strikes.
      keepPlace(head, 0, until, expireAt, Failure.NONE, 0);
    } else if (waits) {
      // An item whose expiry time has passed gets a new one when it wakes.
      postpone(head, 0, until, now, Failure.NONE);
    } else {
      arrived(toTail(head.withAttempts(0), head.subqueue(), expireAt, Failure.NONE));
    }
  }

  /// Whether plain splits should be parked too. That costs a stored key, so it is done only when
  /// the partition might otherwise stop serving the groups of their parts.
  private boolean needsRoomForMarkers() {
    return memory.flow().groups.isCrowdedBySuspendedJobs();
  }

  public void cancel(ItemHead head, String reason) {
    totals.cancelled++;
    String error = CancelTurn.error(reason);
    chain.ended(head, ItemChain.Ending.CANCELLED, error);
    keepOrRemove(head, error);
  }

  /// A leased part needs no such check, because it was marked when the cancellation arrived.
  private boolean endIfCancelledPart(ItemHead head) {
    return trail.endedLease(head) == null && cancels.endIfCancelled(head);
  }

  void complete(ItemHead head, Completion completion) {
    if (endIfCancelledPart(head)) {
      return;
    }
    totals.completed++;
    chain.followUp(head, completion.then());
    chain.ended(head, ItemChain.Ending.completed(completion.result()), "");
    keepOrRemove(head, "");
  }

  /// Deletes an item that has ended, or moves it among the kept rows if its queue keeps such items.
  /// [ChainTurn#finish] then sets the row's final due time.
  private void keepOrRemove(ItemHead head, String error) {
    memory.expiredDeliveries.forgetItem(head);
    if (settings.keeping().keeps()) {
      // Only a late complete can end an item that this turn has already moved.
      ItemHead stored = changes.movedTo(head.position()) != null ? unmove(head) : head;
      ItemExtra newExtra = newExtra(stored, error, Death.NONE);
      changes.move(
          stored,
          move(
              stored,
              memory.nextNotReady(),
              ChainTurn.KEPT_PLACEHOLDER,
              head.attempts(),
              null,
              null,
              newExtra));
    } else {
      chain.removed(head);
      changes.remove(head);
      leavePosition(head);
    }
    forgetSource(head);
    if (head.isQueued()) {
      memory.counts.remove(head);
    } else {
      memory.counts.removeScheduled(head);
    }
  }

  /// Cancels this turn's move to the position of `head`, because a row can move only once in a
  /// turn.
  ///
  /// @return the row as it is stored
  private ItemHead unmove(ItemHead head) {
    leavePosition(head);
    long from = changes.unmove(head.position());
    return rows().heads(new PositionRange(from, from), 1).getFirst();
  }

  /// Marks an item for transfer to the dead-letter queue, or deletes it if the queue asks for that.
  public void deadLetter(ItemHead head, DropReason reason) {
    deadLetter(head, reason, "");
  }

  /// Like [#deadLetter(ItemHead, DropReason)].
  ///
  /// @param error why the item failed, or empty
  public void deadLetter(ItemHead head, DropReason reason, String error) {
    assert !settings.keepsInOrder(head) : "strict_order lets no item of a group die";
    if (endIfCancelledPart(head)) {
      return;
    }
    totals.dead++;
    if (reason == DropReason.EXPIRED) {
      totals.expired++;
    }
    chain.ended(head, ItemChain.Ending.failed(text(reason)), error);
    if (!memory.chains.isInUse() && (settings.dropsDead() || settings.dropsExpired(head))) {
      discards(head);
    }
    if (reason == DropReason.EXPIRED && settings.dropsExpired(head)) {
      totals.dropped++; // The queue asks for this, so it is not logged as a warning.
      keepOrRemove(head, error);
      return;
    }
    if (settings.dropsDead()) {
      countDropped(reason);
      keepOrRemove(head, error);
      return;
    }
    forgetSource(head);
    String id = id(head);
    long to = memory.nextNotReady();
    Death death =
        new Death(settings.queue(), text(reason), now + memory.clockOffset, head.attempts());
    FirstTimes times = new FirstTimes(exactLeaseStart(head), head.createdAt());
    ItemExtra newExtra = newExtra(head, error, death).with(times);
    Move move = move(head, to, ItemHead.NEVER, head.attempts(), id, null, newExtra);
    changes.move(head, move);
    memory.counts.remove(head);
    memory.counts.addScheduled(head.after(move));
    queueForTransfer(head.after(move));
  }

  /// Dead-letters a follow-up or part that could not be delivered to `queue`.
  public void deadLetterOutgoing(ItemHead row, String queue, DropReason reason) {
    totals.dead++;
    if (settings.dropsDead()) {
      countDropped(reason);
      changes.remove(row);
      return;
    }
    ItemExtra newExtra =
        newExtra(row, "", new Death(queue, text(reason), now + memory.clockOffset, 0));
    Move move = move(row, memory.nextNotReady(), ItemHead.NEVER, 0, id(row), null, newExtra);
    changes.move(row, move);
    memory.counts.addScheduled(row.after(move));
    queueForTransfer(row.after(move));
  }

  private ItemExtra newExtra(ItemHead head, Failure failure) {
    ItemExtra extra =
        newExtra(head, failure.error(), Death.NONE).isolating(failure.isolatedAttempt());
    long leasedAt = exactLeaseStart(head);
    return leasedAt == 0 ? extra : extra.with(new FirstTimes(leasedAt, 0));
  }

  /// Whether `head` has just left a lease which shows that its row has no `extra`.
  public boolean isKnownWithoutExtra(ItemHead head) {
    Lease lease = trail.endedLease(head);
    return lease != null && lease.withoutExtras;
  }

  /// Returns when the lease that `head` has just left began, or 0 if that lease was not exact or
  /// the item has no counted attempt.
  private long exactLeaseStart(ItemHead head) {
    Lease lease = trail.endedLease(head);
    return lease == null
            || !lease.exact
            || lease.since == Lease.BEFORE_MEMORY
            || head.attempts() == 0
        ? 0
        : lease.since;
  }

  private ItemExtra newExtra(ItemHead head, String error, Death death) {
    int releases = leavePosition(head);
    return new ItemExtra(Map.of(), id(head), error, death).released(releases);
  }

  /// Marks a waiting item for transfer to `queue`, and resets its attempts.
  void redrive(ItemHead head, String queue) {
    if (TransferTarget.of(queue).resumes()) {
      useJobFormat();
    }
    chain.ended(head, ItemChain.Ending.REMOVED, "");
    pin(head, now);
    forgetSource(head);
    ItemExtra newExtra = newExtra(head, "", Death.NONE).redriven(queue);
    long to = memory.nextNotReady();
    Move move = move(head, to, ItemHead.REDRIVEN, 0, id(head), null, newExtra);
    changes.move(head, move);
    memory.counts.remove(head);
    memory.counts.addScheduled(head.after(move));
    queueForTransfer(head.after(move));
  }

  /// Adds a dead or redriven row that this turn writes to its lane.
  public void queueForTransfer(ItemHead row) {
    memory.lanes.add(row);
    if (firstOutgoing == null) {
      firstOutgoing = row;
    }
  }

  /// Returns the reason as it is stored.
  public static String text(DropReason reason) {
    return switch (reason) {
      case EXPIRED -> "expired";
      case ATTEMPTS_EXHAUSTED -> "attempts";
      case RETRIED_AS_DEAD -> "rejected";
      case NO_QUEUE -> "no_queue";
      case DEAD_QUEUE_REMOVED -> throw new IllegalArgumentException("such items are deleted");
    };
  }

  private String id(ItemHead head) {
    return ItemId.of(memory.key(), head).toString();
  }

  private Move move(
      ItemHead head,
      long to,
      long dueAt,
      int attempts,
      @Nullable String sourceId,
      @Nullable Long expireAt,
      ItemExtra newExtra) {
    long placedAt = memory.placedAt(now);
    Move move =
        new Move(head.position(), to, placedAt, dueAt, attempts, sourceId, expireAt, newExtra);
    chain.moved(head, move);
    memory.expiredDeliveries.moved(head, move);
    return move;
  }

  void countDropped(DropReason reason) {
    totals.dropped++;
    Map<DropReason, Integer> counts = dropped;
    if (counts == null) {
      counts = new EnumMap<>(DropReason.class);
      dropped = counts;
    }
    counts.merge(reason, 1, Integer::sum);
  }

  /// Deletes a waiting or leased item and its keys.
  void removeReady(ItemHead head) {
    chain.removed(head);
    changes.remove(head);
    memory.counts.remove(head);
    forgetKeys(head);
  }

  /// Deletes an item that is delayed or waits for a transfer.
  public void removeNotReady(ItemHead head) {
    chain.removed(head);
    changes.remove(head);
    memory.counts.removeScheduled(head);
    memory.expiredDeliveries.forgetItem(head);
  }

  public static KeyHash sourceKey(String sourceId) {
    return ImportRecord.hash(sourceId);
  }

  void forgetSource(ItemHead head) {
    if (!head.sourceId().isEmpty()) {
      changes.removeKey(sourceKey(head.sourceId()));
    }
  }

  /// Deletes the import record, marker, release count and expired deliveries of a row that is being
  /// deleted.
  void forgetKeys(ItemHead head) {
    memory.expiredDeliveries.forgetItem(head);
    forgetSource(head);
    leavePosition(head);
  }

  /// Deletes the marker and release count of a row, which are tied to its position.
  ///
  /// @return how often the item was released at that position
  private int leavePosition(ItemHead head) {
    if (head.hasGroup()) {
      memory.flow().removeMarker(head.position(), changes);
    }
    return memory.releases.remove(head.position(), changes);
  }

  void rememberSource(String sourceId, long position) {
    changes.addKey(new ImportRecord(sourceId, position).encode());
  }
}
