package io.querator.queue.memory;

import io.querator.queue.ItemId;
import io.querator.queue.PartitionContext;
import io.querator.queue.PartitionLimits;
import io.querator.queue.QueueSettings;
import io.querator.queue.cancel.CancelMemory;
import io.querator.queue.chain.ChainMemory;
import io.querator.queue.change.TurnChanges;
import io.querator.queue.checkpoint.CheckpointMemory;
import io.querator.queue.cron.CronSchedules;
import io.querator.queue.damage.Damage;
import io.querator.queue.flow.FlowControl;
import io.querator.queue.flow.affinity.LayoutRecord;
import io.querator.queue.flow.dedup.KeyFilters;
import io.querator.queue.flow.limit.LocalLimit;
import io.querator.queue.loop.LowWaterRecord;
import io.querator.queue.loop.TurnPrefetch;
import io.querator.queue.time.LoopClock;
import io.querator.queue.transfer.TransferLanes;
import io.querator.queue.transfer.TransferState;
import io.querator.queue.waiting.Consumers;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionKey;
import io.querator.storage.StorageException;
import io.querator.storage.catalog.PauseHistory;
import io.querator.storage.catalog.QueueDefinition.Flow;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Position;
import io.querator.storage.item.PositionRange;
import io.querator.storage.item.StoredItem;
import io.querator.storage.item.Subqueue;
import io.querator.storage.state.LeaseRecordKind;
import io.querator.storage.state.LowWater;
import io.querator.storage.state.StoredLease;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Everything that a partition loop keeps in memory: the first waiting items ([PriorityBacklogs]),
/// all leases ([LeaseTable]), the next [DelayedItems], the counts, and [FlowControl] if the
/// partition needs it. Owned by the partition loop.
///
/// The memory is a cache. Apart from the current turn's changes, losing it loses no acknowledged
/// data, so the loop can discard it at any time and reload it with [MemoryLoader].
public final class PartitionMemory {
  public final long generation;
  public final PartitionLimits limits;

  /// The damaged rows, which this memory and its counts leave out.
  public final Damage damage;

  public final ItemCounts counts;
  public final PriorityBacklogs backlogs;
  public final LeaseTable leases;
  public final DelayedItems delayed;
  public final CronSchedules cron;
  public final TransferLanes lanes;
  public final ChainMemory chains;
  public final CheckpointMemory checkpoints;
  public final CancelMemory cancels;
  public final HeadCaches heads;
  public final KeyFilters keyFilters;
  public final LeaseMemory leaseMemory;
  private boolean usesJobFormat;
  private boolean usesStrictOrderFormat;
  public final TransferState transfers = new TransferState();

  public final LocalLimit limit = new LocalLimit();
  public final ReleaseCounts releases = new ReleaseCounts();
  public final UndeliveredLeases undelivered;
  public final ExpiredDeliveries expiredDeliveries;

  public final EndedLeases endedLeases = new EndedLeases();
  public final LayoutRecord layout = new LayoutRecord();

  /// Whether the partition records its moves in the [Trail].
  public boolean keepsTrail;

  private final PartitionKey key;

  private final MemoryBudget budget;
  private final Runnable wake;
  private final List<CacheShare> shares = new ArrayList<>();

  /// The database's clock minus the loop's, in microseconds.
  public final long clockOffset;

  public final LoopClock clock;

  /// The leases that must be stored again, because the database's clock has jumped.
  public final ArrayDeque<Lease> outdatedLeases = new ArrayDeque<>(0);

  private final PositionAllocator positions;
  private Opened opened;
  private long lastPlacedAt;
  private LowWater lowWater;

  /// In a partition with subqueues, these two marks replace the low-water mark for not-ready rows.
  private final LowWaterRecord subqueuesMark = new LowWaterRecord(LeaseRecordKind.SUBQUEUES_MARK);

  private final LowWaterRecord notQueuedMark = new LowWaterRecord(LeaseRecordKind.NOT_QUEUED_MARK);

  /// Incremented when rows outside the cache change. The results of background reads that started
  /// earlier are then outdated.
  private long rangeGeneration;

  /// No row with a lower [Position#number] has changed outside the cache since [#watchRows].
  private long untouchedBelow;

  private @Nullable FlowControl flow;
  private Flow flowSettings = Flow.NONE;
  private PauseHistory pauses = PauseHistory.NONE;
  private boolean strictOrder;
  private long deadLetterMicros;
  private long loadedAt;

  /// When the last hold that a worker has asked for ends, or 0. It is not stored.
  private long holdEnd;

  /// When the last turn began.
  private long now;

  /// @param wake requests a turn. Any thread may run it
  public PartitionMemory(
      PartitionKey key,
      Opened opened,
      Damage damage,
      PositionAllocator positions,
      UndeliveredLeases undelivered,
      long generation,
      ItemCounts counts,
      LoopClock clock,
      PartitionContext context,
      Consumers consumers,
      Runnable wake) {
    this.key = key;
    this.opened = opened;
    this.damage = damage;
    this.positions = positions;
    this.undelivered = undelivered;
    this.generation = generation;
    this.counts = counts;
    this.clock = clock;
    clockOffset = clock.databaseOffset();
    this.wake = wake;
    limits = context.limits();
    budget = context.memory();
    leaseMemory = new LeaseMemory(context.pools().deliveries(), wake);
    leases = new LeaseTable(context.leases(), consumers, counts.baseMillis());
    delayed = new DelayedItems(limits.scheduledItems());
    cron = new CronSchedules(opened.lowWater(), clockOffset, share());
    lanes = new TransferLanes(limits.scheduledItems());
    chains = new ChainMemory(this);
    checkpoints = new CheckpointMemory(share());
    cancels = new CancelMemory(this);
    heads = new HeadCaches(this);
    keyFilters = new KeyFilters(evictableShare(), clock);
    expiredDeliveries = new ExpiredDeliveries(evictableShare());
    lowWater = opened.lowWater();
    PositionRange stored = new PositionRange(lowWater.ready(), positions.last());
    backlogs = new PriorityBacklogs(new PriorityBacklog(this, limits, ItemHead.READY, stored));
  }

  /// The partition's identity.
  public PartitionKey key() {
    return key;
  }

  /// Returns the id of the current or next lease of `row`.
  public ItemId deliveryId(ItemHead row) {
    return releases.deliveryOf(ItemId.of(key, row));
  }

  /// Returns the item that is leased under exactly this id, or null.
  public @Nullable ItemHead leasedAs(ItemId id) {
    ItemHead head = leases.find(id);
    return head != null && deliveryId(head).equals(id) ? head : null;
  }

  public Opened opened() {
    return opened;
  }

  /// Replaces the opening after the epoch or the low-water mark has changed.
  public void opened(Opened raised) {
    opened = raised;
  }

  // The node's memory budget

  /// Returns a share for a new cache that cannot shrink on request. [#discard] releases it.
  public CacheShare share() {
    return register(new CacheShare(budget, () -> {}));
  }

  /// Returns a share for a new cache that takes part in [#evictExcess].
  public CacheShare evictableShare() {
    return register(new CacheShare(budget, wake));
  }

  private CacheShare register(CacheShare share) {
    shares.add(share);
    return share;
  }

  /// Shrinks the caches whose memory other caches need. Must be called before a turn changes
  /// anything.
  public void evictExcess() {
    for (PriorityBacklog backlog : backlogs.all()) {
      backlog.evictExcess();
    }
    if (flow != null) {
      flow.contents.evictExcess();
      flow.pins.cache.evictExcess();
    }
    keyFilters.evictExcess();
    chains.keptCache.evictExcess();
    chains.recentJoins.evictExcess();
    expiredDeliveries.evictExcess();
    heads.limit();
  }

  // Positions and times

  long nextReady() {
    return positions.ready();
  }

  public long nextNotReady() {
    return positions.notReady();
  }

  /// The number of the last position that was assigned.
  public long lastNumber() {
    return positions.last();
  }

  /// Returns rows that a turn has read, after making sure that this memory knows about them.
  ///
  /// @throws StorageException.Unavailable if a newer owner has written one of them. The reload then
  ///   finds out that this owner has been replaced
  public List<ItemHead> checkOwn(List<ItemHead> rows) {
    for (ItemHead row : rows) {
      if (opened().isOfNewerOwner(row.position())) {
        throw new StorageException.Unavailable(
            "row " + row.position() + " was written by a newer owner of partition " + key(), null);
      }
    }
    return rows;
  }

  public long nextLease() {
    return positions.lease();
  }

  /// Returns the `placedAt` time for an item that gets a position at `now`. It uses the database's
  /// clock, which all owners share, and is never earlier than that of the previous item.
  public long placedAt(long now) {
    lastPlacedAt = Math.max(lastPlacedAt, now + clockOffset);
    return lastPlacedAt;
  }

  /// Returns the minute since 1970 for a key that is stored at `now`. It uses the database's clock,
  /// because an owner whose clock is ahead would otherwise treat the previous owner's keys as
  /// expired.
  public int keyMinute(long now) {
    return (int) TimeUnit.MICROSECONDS.toMinutes(now + clockOffset);
  }

  /// Returns the first minute whose idempotency keys have not expired at `now`.
  public int firstKeyMinute(long now) {
    return keyMinute(clock.keyHold().expiredBy(now)) - TurnPrefetch.KEY_MINUTES;
  }

  /// Returns when something may be deleted that expires at `databaseTime`, by the loop's clock.
  public long deletableAt(long databaseTime) {
    return clock.hold().postpone(databaseTime - clockOffset);
  }

  /// Updates the [#outdatedLeases] if the database's clock has jumped.
  public void followDatabaseClock() {
    if (clock.followDatabase(positions.last())) {
      findOutdatedLeases();
    }
  }

  void findOutdatedLeases() {
    outdatedLeases.clear();
    leases.leases().stream()
        .filter(lease -> clock.isOutdated(lease.id))
        .forEach(outdatedLeases::add);
  }

  /// Records a row that was read from the store, so that later rows get no earlier [#placedAt]
  /// time.
  public void seen(ItemHead head) {
    lastPlacedAt = Math.max(lastPlacedAt, head.placedAt());
  }

  public long rangeGeneration() {
    return rangeGeneration;
  }

  public void touchRange() {
    rangeGeneration++;
    untouchedBelow = Long.MIN_VALUE;
  }

  /// Like [#touchRange], but a refill that ends before `position` stays valid.
  public void touchRow(long position) {
    rangeGeneration++;
    untouchedBelow = Math.min(untouchedBelow, Position.number(position));
  }

  /// Must be called when a refill begins. Only one refill runs at a time.
  void watchRows() {
    untouchedBelow = Long.MAX_VALUE;
  }

  /// Whether the rows up to `position` are as they were when the last refill began.
  public boolean isUntouchedUpTo(long position) {
    return Position.number(position) < untouchedBelow;
  }

  // Flow control

  /// Applies the queue's settings. Must be called before the memory is loaded.
  public void beginLoad(QueueSettings settings, long at) {
    loadedAt = at;
    beginTurn(settings, at);
  }

  public void beginTurn(QueueSettings settings, long at) {
    limit.follow(settings, flow, at);
    flowSettings = settings.flow();
    now = at;
    followDatabaseClock();
    keyFilters.advanceTime(at);
    if (flow != null) {
      flow.beginTurn(flowSettings, at);
    } else if (limit.current().limits()) {
      flow();
    }
    long lifetime = settings.holdsDeadLetters() ? settings.expireMicros() : 0;
    if (!settings.pauses().equals(pauses)
        || settings.strictOrder() != strictOrder
        || lifetime != deadLetterMicros) {
      deadLetterMicros = lifetime;
      pauses = settings.pauses();
      strictOrder = settings.strictOrder();
      recheckExpiry();
    }
  }

  /// Returns when the last turn began.
  public long turnBegan() {
    return now;
  }

  /// Rechecks expiry after the pauses, `strict_order` or the lifetime of dead letters have changed,
  /// because no timer runs for the items that they keep from expiring.
  private void recheckExpiry() {
    for (PriorityBacklog backlog : backlogs.all()) {
      backlog.window.recheckExpiry(now);
    }
    if (flow != null) {
      flow.expiry.watch(now);
    }
  }

  /// Whether the partition has [FlowControl], which it gets with its first subqueue or limit.
  public boolean hasFlow() {
    return flow != null;
  }

  /// Returns the flow control, and creates it on first use.
  public FlowControl flow() {
    FlowControl control = flow;
    if (control == null) {
      control = new FlowControl(this, loadedAt);
      control.beginTurn(flowSettings, now);
      leases.forEach(control::leased);
      flow = control;
    }
    return control;
  }

  /// Whether the queue had `strict_order` when the last turn began.
  public boolean hasStrictOrder() {
    return strictOrder;
  }

  /// Returns the most items of one group that a lease request may get. With `strict_order` that is
  /// one, because a worker would run the next item after it has rejected the first.
  public int groupBatch() {
    return strictOrder ? 1 : Math.max(1, flowSettings.groupBatch());
  }

  /// Lets no item be leased before `time`. An earlier hold that ends later stays in force.
  public void holdUntil(long time) {
    holdEnd = Math.max(holdEnd, time);
  }

  public void endHold() {
    holdEnd = 0;
  }

  /// Returns when the hold of [#holdUntil] ends, or 0 if there is none now.
  public long heldUntil() {
    return now < holdEnd ? holdEnd : 0;
  }

  /// Whether no item may be leased now, because of a worker's hold or a damaged record.
  public boolean holdsDeliveries() {
    return now < holdEnd || now + clockOffset < damage.deliveriesFrom();
  }

  /// Returns when [#holdsDeliveries] ends, or [Long#MAX_VALUE].
  public long deliveriesResumeAt() {
    long from = damage.deliveriesFrom();
    if (!holdsDeliveries() || from == Long.MAX_VALUE) {
      return Long.MAX_VALUE;
    }
    return now + clockOffset < from ? Math.max(holdEnd, from - clockOffset) : holdEnd;
  }

  /// Returns the number of cached items that can be leased now.
  public int ready() {
    return flow == null ? backlogs.size() : flow.ready();
  }

  /// Prepares for an item that will wait in the subqueue `dueAt`, now or after its delay. The first
  /// value other than [ItemHead#READY] enables subqueues for the partition.
  public void expect(long dueAt) {
    if (dueAt != ItemHead.READY && !backlogs.hasSubqueues()) {
      addSubqueues(Position.notReady(positions.last()) + 1);
      flow();
    }
  }

  /// Assigns the next position for a row that waits in the subqueue `dueAt`.
  public long nextPosition(long dueAt) {
    return Subqueue.isKeyed(dueAt) ? nextNotReady() : backlogs.of(dueAt).nextPosition();
  }

  /// Enables subqueues because the load has found some in the store.
  void foundSubqueues() {
    // The position of the mark itself is never assigned to a row.
    addSubqueues(marks().subqueues() + 1);
    flow().search();
  }

  /// @param from the lowest position that an item in a subqueue can have
  private void addSubqueues(long from) {
    PositionRange stored = new PositionRange(from, Position.notReady(positions.last()));
    backlogs.add(
        Subqueue.ALL.stream()
            .map(dueAt -> new PriorityBacklog(this, limits, dueAt, stored))
            .toList());
    if (!subqueuesMark.exists()) {
      subqueuesMark.set(Long.MIN_VALUE); // Shows the next owner that subqueues exist.
    }
  }

  /// Loads a row of the `lease` table if it is a [LowWaterRecord].
  ///
  /// @return whether it is such a record
  boolean loadLowWaterRecord(StoredLease lease) {
    return subqueuesMark.load(lease) || notQueuedMark.load(lease);
  }

  /// Writes the low-water records that have changed. Must be called at the end of a turn, because a
  /// record uses up a position, and the items of a produce request need consecutive positions.
  public void writeLowWaterRecords(TurnChanges changes) {
    subqueuesMark.write(changes, positions);
    notQueuedMark.write(changes, positions);
  }

  // Clear

  public LowWater lowWater() {
    return lowWater;
  }

  public LowWaterMarks marks() {
    return new LowWaterMarks(
        lowWater.ready(),
        Math.max(lowWater.notReady(), subqueuesMark.mark()),
        Math.max(lowWater.notReady(), notQueuedMark.mark()),
        backlogs.hasSubqueues());
  }

  /// Clears all waiting items that are not leased, by raising the low-water marks.
  public void clearQueued(TurnChanges changes) {
    if (flow != null) {
      flow.clear(changes);
    }
    lowWater = new LowWater(backlogs.ready.nextPosition(), lowWater.notReady());
    if (backlogs.hasSubqueues()) {
      subqueuesMark.set(nextNotReady());
    }
    clearBacklogs();
    counts.clearReady(leases.items(), leases.createdSumMillis());
    touchRange();
  }

  /// Clears the delayed items and the items that wait for a transfer, by raising their low-water
  /// mark.
  public void clearNotQueued() {
    delayed.clear();
    lanes.dead.clear();
    lanes.redriven.clear();
    if (backlogs.hasSubqueues()) {
      notQueuedMark.set(nextNotReady());
    } else {
      lowWater = new LowWater(lowWater.ready(), nextNotReady());
    }
    counts.clearScheduled();
    touchRange();
  }

  /// Advances the low-water mark of ready rows to the first item that is waiting or leased. A
  /// leased item may be released to its old position, so only a clear moves the mark past leased
  /// items.
  public LowWater raiseLowWater() {
    StoredItem first = backlogs.ready.window.peek();
    long waiting = first == null ? backlogs.ready.windowEnd() + 1 : first.position();
    long ready =
        damage.limit(
            Math.min(leases.firstReadyPosition(), waiting),
            row -> Position.isReady(row.position()));
    lowWater = new LowWater(Math.max(lowWater.ready(), ready), lowWater.notReady());
    return lowWater;
  }

  public boolean isCleared(ItemHead head) {
    return marks().isCleared(head);
  }

  public List<ItemHead> withoutCleared(List<ItemHead> rows) {
    return rows.stream().filter(head -> !isCleared(head)).toList();
  }

  /// Whether the partition has a [io.querator.storage.state.JobFormatMark].
  public boolean usesJobFormat() {
    return usesJobFormat;
  }

  public void markJobFormat() {
    usesJobFormat = true;
  }

  /// Whether the partition has [io.querator.storage.state.JobFormatMark#STRICT_ORDER].
  public boolean usesStrictOrderFormat() {
    return usesStrictOrderFormat;
  }

  public void markStrictOrderFormat() {
    usesStrictOrderFormat = true;
  }

  /// Releases the memory and lease budgets. This object must not be used afterwards.
  public void discard() {
    chains.watches.allChanged();
    chains.watches.signal();
    chains.cleared.setPurging(false);
    if (flow != null) {
      flow.discard();
    }
    clearBacklogs();
    leases.clear();
    shares.forEach(share -> share.resize(0));
    leaseMemory.close();
    lanes.releaseMemory();
  }

  private void clearBacklogs() {
    for (PriorityBacklog backlog : backlogs.all()) {
      backlog.clear();
    }
  }
}
