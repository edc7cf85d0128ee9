package io.querator.queue.chain;

import io.querator.queue.PendingWork;
import io.querator.queue.QueueSettings;
import io.querator.queue.change.ItemTotals;
import io.querator.queue.change.TurnChanges;
import io.querator.queue.damage.Damage;
import io.querator.queue.flow.ParkedJobs;
import io.querator.queue.memory.PartitionMemory;
import io.querator.queue.model.ChainStats;
import io.querator.queue.suspend.SuspendedItems;
import io.querator.queue.transfer.TransferTargets;
import io.querator.queue.turn.KeySweep;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionStore;
import io.querator.storage.item.ChainRows;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Position;
import io.querator.storage.state.ChainSummary;
import io.querator.storage.state.KeyKind;
import io.querator.storage.state.StateEntry;
import io.querator.storage.state.StateKind;
import io.querator.storage.state.SubscriptionCursor;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a partition remembers about its [ChainRows]. Its size has a bound that does not depend on
/// the number of kept items or joins. Owned by the partition loop.
public final class ChainMemory {
  private static final long PARKED_CHECK_MICROS = 60_000_000;
  private static final int PAGE_KEYS = 1_000;

  public final SuspendedItems suspended;
  public final TenantIndex tenants;
  public final ItemWatches watches = new ItemWatches();
  public final ClearProgress cleared = new ClearProgress();

  /// The sweep over the records of [GroupHolds].
  public final KeySweep groupHolds = new KeySweep(KeyKind.GROUP_HOLD, PAGE_KEYS);

  public final KeySweep extraAliases = new KeySweep(KeyKind.EXTRA_ALIAS, ExtraAliases.PAGE_KEYS);
  public final Subscriptions subscriptions = new Subscriptions();
  public final KeptCache keptCache;
  public final KeptSweep keptSweep = new KeptSweep();
  public final JoinSweep joinSweep = new JoinSweep();
  public final RecentJoins recentJoins;
  final KeptJoins keptJoins = new KeptJoins();
  public final LocationBackfill locations = new LocationBackfill();

  /// Whether the partition may have [ParkedJobs]. If not, no turn looks for any.
  public boolean hasParkedJobs;

  /// Whether the partition has [io.querator.storage.state.JobFormatMark#COMPACT_CHAINS].
  public boolean usesCompactFormat;

  private long parkedCheckAt;

  // The fields of ChainSummary.
  long kept;
  long keptFrom;
  long lastKept;
  long outgoing;
  long lastJoin;
  long finishedJoins;
  long definedAt;
  private List<String> nestedQueues = List.of();

  private final PartitionMemory memory;
  private boolean inUse;
  private @Nullable ChainSummary stored;

  /// The stored summary if it is damaged, until the next turn replaces it.
  private @Nullable StateEntry damaged;

  public ChainMemory(PartitionMemory memory) {
    this.memory = memory;
    suspended = new SuspendedItems(memory);
    tenants = new TenantIndex(memory);
    keptCache = new KeptCache(memory);
    recentJoins = new RecentJoins(memory.evictableShare());
  }

  /// Reads the stored state. Blocks.
  public void load(PartitionStore store) {
    Opened opened = memory.opened();
    if (!memory.backlogs.hasSubqueues()) {
      return;
    }
    // Asking for a second record makes the store find and report the copies of damaged summaries.
    List<StateEntry> found = store.state(opened, StateKind.CHAIN_SUMMARY, "", 2);
    if (found.isEmpty() && !memory.damage.hasRebuiltSummary()) {
      return;
    }
    stored =
        found.stream()
            .findFirst()
            .flatMap(ChainSummary::decode)
            .map(ChainSummary::withKnownIndex)
            .orElse(null);
    damaged = stored == null && !found.isEmpty() ? found.getFirst() : null;
    ChainSummary summary = stored == null ? SummaryRebuild.of(store, memory) : stored;
    inUse = true;
    kept = summary.kept();
    keptFrom = summary.keptFrom();
    lastKept = summary.lastKept();
    outgoing = summary.outgoing();
    lastJoin = summary.lastJoin();
    finishedJoins = summary.finishedJoins();
    definedAt = summary.definedAt();
    nestedQueues = summary.nestedQueues();
    locations.load(summary.locatedFrom());
    tenants.load(summary);
    cleared.subqueues = summary.clearedSubqueues();
    cleared.notQueued = summary.clearedNotQueued();
    if (outgoing > 0) {
      memory.lanes.load(store, opened);
    }
    subscriptions.load(store, opened);
    hasParkedJobs = memory.usesJobFormat() && ParkedJobs.mayExist(store, opened);
    if (memory.usesJobFormat()) {
      extraAliases.watch(memory.turnBegan());
    }
    if (lastJoin > 0 || memory.usesJobFormat()) {
      suspended.load(store);
      groupHolds.watch(memory.turnBegan());
    }
  }

  /// Resets [#hasParkedJobs] within a minute after the last record was deleted. Must be called
  /// before the turn's commands. May block.
  public void recheckParkedJobs(PartitionStore store, long now) {
    if (hasParkedJobs && now >= parkedCheckAt) {
      parkedCheckAt = now + PARKED_CHECK_MICROS;
      hasParkedJobs = ParkedJobs.mayExist(store, memory.opened());
    }
  }

  /// Whether the partition has ever had [ChainRows] or parts. Only then do its turns read the
  /// `extra` of the items that they move or delete.
  public boolean isInUse() {
    return inUse;
  }

  public void use() {
    inUse = true;
    // With subqueues, a clear no longer raises the low-water mark of all rows that are not ready.
    memory.expect(ChainRows.MIN);
  }

  void writeSummary(TurnChanges changes) {
    if (damaged != null) {
      changes.putState(ChainSummary.damagedCopy(damaged, memory.nextLease()));
      damaged = null;
    }
    ChainSummary summary =
        new ChainSummary(
            kept,
            // The sweep passes a damaged row, but must find it again after the next load.
            memory.damage.limit(keptFrom, ItemHead::isKept),
            lastKept,
            outgoing,
            lastJoin,
            finishedJoins,
            definedAt,
            cleared.subqueues,
            cleared.notQueued,
            nestedQueues,
            locations.from(),
            tenants.from(),
            tenants.hasKeys());
    if (!summary.equals(stored)) {
      stored = summary;
      changes.putState(summary.encode());
    }
  }

  /// Whether an earlier owner knew a newer definition of the queue. Acting on the older one could
  /// delete kept items too early, or restart a subscription. A damaged summary cannot rule that
  /// out. Once it has been replaced, only deletions wait; see [Damage#holdsKeptItems].
  public boolean isOutdated(QueueSettings settings) {
    return damaged != null || settings.scope().version() < definedAt;
  }

  /// Records that the partition acts on `settings`, which makes all earlier ones outdated.
  public void actOn(QueueSettings settings) {
    definedAt = settings.scope().version();
  }

  /// See [ChainSummary#nestedQueues].
  public List<String> nestedQueues() {
    return nestedQueues;
  }

  public void nestedQueues(List<String> queues) {
    nestedQueues = queues;
  }

  /// Whether there are kept items that may be deleted when their time is over.
  boolean hasItemsToSweep() {
    Damage damage = memory.damage;
    return damage.isEmpty()
        ? kept > 0 && keptFrom <= lastKept
        : !damage.holdsKeptItems() && kept > damage.heads().filter(ItemHead::isKept).count();
  }

  /// Whether the [KeptSweep] has passed a kept row, which then exists only for [RetainedJobs].
  boolean isPastKeep(ItemHead row) {
    return Position.number(row.position()) < keptFrom;
  }

  public boolean hasKeptItems() {
    return kept > 0;
  }

  /// Whether a [ChainTurn] would write something even without a command.
  public boolean hasUnwrittenState(QueueSettings settings) {
    boolean keeps = settings.keeping().keeps();
    return inUse
        ? damaged != null || keptJoins.isDue(this) || (keeps && locations.from() == 0)
        : keeps;
  }

  /// Whether the queue has failure handlers, and the partition lacks the mark of their format.
  public boolean needsHandlerFormat(QueueSettings settings) {
    return !settings.keeping().failureHandlers().isEmpty()
        && !memory.checkpoints.usesLoopAndHandlerFormat();
  }

  /// See [Subscriptions#observe].
  public PendingWork observeSubscriptions(
      QueueSettings settings, TransferTargets targets, long now) {
    return inUse ? subscriptions.observe(memory, settings, targets, now) : PendingWork.NONE;
  }

  public List<SubscriptionCursor> cursors() {
    return subscriptions.cursors();
  }

  public ChainStats stats(ItemTotals totals) {
    int cancellations = memory.cancels.outgoing.isEmpty() ? 0 : 1;
    if (!inUse && totals.cancelled == 0 && cancellations == 0) {
      return ChainStats.NONE;
    }
    long behind = subscriptions.behindMicros(memory.turnBegan() + memory.clockOffset, lastKept);
    return new ChainStats(
        kept,
        outgoing
            + cancellations
            + memory.lanes.copyBatches().mapToLong(batch -> batch.positions().size()).sum(),
        memory.lanes.waitsFor(),
        totals.copied,
        totals.cancelled,
        behind,
        suspended.stats());
  }
}
