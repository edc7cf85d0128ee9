package io.querator.queue.memory;

import io.querator.queue.PartitionLimits;
import io.querator.queue.change.TurnChanges;
import io.querator.queue.cron.CronSchedules;
import io.querator.queue.flow.GroupHeadMarker;
import io.querator.queue.flow.TurnRows;
import io.querator.queue.loop.Seal;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionStore;
import io.querator.storage.item.Due;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.PageLimit;
import io.querator.storage.item.Position;
import io.querator.storage.item.PositionRange;
import io.querator.storage.item.RowState;
import io.querator.storage.item.StoredItem;
import io.querator.storage.state.JobFormatMark;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyKind;
import io.querator.storage.state.LeaseRecord;
import io.querator.storage.state.ReleaseRecord;
import io.querator.storage.state.SqsNames;
import io.querator.storage.state.StateEntry;
import io.querator.storage.state.StoredLease;
import io.querator.storage.state.TransferStart;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/// Loads a [PartitionMemory] from the store. It reads all leases, but only the first waiting items
/// and the first scheduled items, so a large backlog does not slow it down.
public final class MemoryLoader {
  private static final int POSITIONS_MAX = 10_000;

  private final PartitionStore store;
  private final PartitionLimits limits;
  private final PartitionMemory memory;
  private final LeaseBudget leaseBudget;
  private final Opened opened;
  private final long now;

  /// @param memory the empty memory to fill
  /// @param now microseconds since 1970
  public MemoryLoader(
      PartitionStore store,
      PartitionLimits limits,
      PartitionMemory memory,
      LeaseBudget leaseBudget,
      long now) {
    this.store = store;
    this.limits = limits;
    this.memory = memory;
    this.leaseBudget = leaseBudget;
    this.opened = memory.opened();
    this.now = now;
  }

  /// Loads the memory. Blocks. [ItemCounts] that are already exact are kept. Other counts become
  /// exact if the load has read every row, and otherwise need a background count.
  ///
  /// @return the id of the partition's [Seal], if it has one. Nothing is loaded in that case
  public OptionalLong load() {
    List<StoredLease> stored = rows(() -> store.leases(opened));
    OptionalLong seal = Seal.among(stored);
    if (seal.isEmpty()) {

      List<StoredLease> leases = new ArrayList<>(stored);
      leases.removeIf(memory.layout::load);
      leases.removeIf(memory.limit.versionRecord::load);
      boolean hasMarks = leases.removeIf(memory::loadLowWaterRecord);
      // Stored data can have rows in subqueues without their low-water records, so look for the
      // rows too.
      boolean hasSubqueueRows = notQueued(hasMarks && opened.mayHaveState());
      if (hasMarks || hasSubqueueRows) {
        memory.foundSubqueues();
      }
      leases(leases.stream().filter(lease -> !GroupHeadMarker.is(lease)).toList());
      groupHeads(leases);
      state();
      releases();
      for (PriorityBacklog backlog : memory.backlogs.all()) {
        window(backlog);
      }
      if (memory.hasFlow()) {
        memory.flow().catchUp(new TurnRows(store, memory, new TurnChanges(0)));
      }
      count();
      memory.heads.charge();
    }
    return seal;
  }

  /// Loads the state records. The marks that say which kinds can exist share one query.
  private void state() {
    if (!opened.mayHaveState()) {
      return;
    }
    TransferStart start = null;
    for (StateEntry mark :
        store.state(
            opened,
            Set.of(
                JobFormatMark.KEY,
                JobFormatMark.LOOPS.key(),
                JobFormatMark.STRICT_ORDER.key(),
                JobFormatMark.COMPACT_CHAINS.key(),
                TransferStart.KEY))) {
      if (mark.key().equals(TransferStart.KEY)) {
        start = TransferStart.decode(mark);
      } else if (mark.key().equals(JobFormatMark.LOOPS.key())) {
        memory.checkpoints.markLoopAndHandlerFormat();
      } else if (mark.key().equals(JobFormatMark.STRICT_ORDER.key())) {
        memory.markStrictOrderFormat();
      } else if (mark.key().equals(JobFormatMark.COMPACT_CHAINS.key())) {
        memory.chains.usesCompactFormat = true;
      } else {
        memory.markJobFormat();
        memory.checkpoints.load(store, opened);
      }
    }
    memory.chains.load(store);
    memory.transfers.load(store, memory, start);
    memory.chains.subscriptions.repeatLostBatches(memory);
    memory.cancels.load(store);
  }

  /// Runs the query `read`, unless the partition is known to be empty.
  private <T> List<T> rows(Supplier<List<T>> read) {
    return opened.empty() ? List.of() : read.get();
  }

  private void leases(List<StoredLease> stored) {
    Map<Long, ItemHead> heads = heads(stored.stream().flatMapToLong(this::positions));
    for (StoredLease lease : stored) {
      List<ItemHead> held = new ArrayList<>();
      for (int i = 0; i < lease.positions().length; i++) {
        ItemHead head = heads.remove(lease.positions()[i]);
        if (head != null) {
          held.add(head.withAttempts(lease.attempts()[i]));
        }
      }
      if (held.isEmpty()) {
        memory.endedLeases.add(lease.id(), now);
        continue;
      }
      leaseBudget.force(held.size());
      memory.leases.add(
          new Lease(
              lease.id(),
              lease.client(),
              Lease.BEFORE_MEMORY,
              memory.clock.deadlineOf(lease),
              SqsNames.isClientId(lease.client()),
              held));
    }
    memory.findOutdatedLeases();
    if (memory.damage.holdsLeases()) {
      memory.leases.freeze();
    }
    if (memory.damage.holdsJobs()) {
      findHeldJobs();
    }
    memory.undelivered.loaded(memory.leases.leases());
    if (memory.hasFlow()) {
      memory.leases.forEach(memory.flow()::leased);
    }
  }

  /// Reads the origins of the leased items, so that the jobs with damaged checkpoints are found.
  private void findHeldJobs() {
    List<Long> leased = new ArrayList<>();
    memory.leases.forEach(head -> leased.add(head.position()));
    var _ = new TurnRows(store, memory, new TurnChanges(0)).origins(leased);
  }

  private void groupHeads(List<StoredLease> rows) {
    List<LeaseRecord.GroupHead> stored = new ArrayList<>();
    for (StoredLease row : rows) {
      if (LeaseRecord.decode(row) instanceof LeaseRecord.GroupHead marker) {
        stored.add(marker);
      }
    }
    Map<Long, ItemHead> heads = heads(stored.stream().mapToLong(LeaseRecord.GroupHead::position));
    for (LeaseRecord.GroupHead marker : stored) {
      ItemHead head = heads.get(Position.number(marker.position()));
      if (head == null) {
        if (!memory.damage.has(marker.position())) {
          memory.endedLeases.add(marker.id(), now);
        }
      } else {
        memory.flow().groups.add(GroupHeadMarker.of(marker, head, memory.clockOffset), now);
      }
    }
  }

  /// Returns the positions at which a lease's items may be stored. A lease lists positions without
  /// their sign, so both signs are possible if the partition has subqueues.
  private LongStream positions(StoredLease lease) {
    LongStream ready = Arrays.stream(lease.positions());
    return memory.backlogs.hasSubqueues()
        ? LongStream.concat(ready, Arrays.stream(lease.positions()).map(Position::notReady))
        : ready;
  }

  private void releases() {
    KeyEntry last = KeyKind.RELEASE_COUNT.start();
    List<KeyEntry> page;
    do {
      KeyEntry after = last;
      page = rows(() -> store.keysAfter(opened, after, PartitionStore.KEYS_MAX));
      List<ReleaseRecord> releases =
          page.stream().filter(ReleaseRecord::is).map(ReleaseRecord::decode).toList();
      Map<Long, ItemHead> heads = heads(releases.stream().mapToLong(ReleaseRecord::position));
      releases.forEach(stored ->
          memory.releases.load(
              stored,
              heads.containsKey(Position.number(stored.position()))
                  || memory.damage.has(stored.position())));
      last = page.isEmpty() ? last : page.getLast();
    } while (page.size() == PartitionStore.KEYS_MAX);
  }

  /// Reads the rows at the given positions, and returns them by [Position#number].
  private Map<Long, ItemHead> heads(LongStream unsorted) {
    long[] positions = unsorted.sorted().toArray();
    Map<Long, ItemHead> heads = new HashMap<>();
    for (int from = 0; from < positions.length; from += POSITIONS_MAX) {
      int to = Math.min(positions.length, from + POSITIONS_MAX);
      store
          .heads(opened, Arrays.copyOfRange(positions, from, to))
          .forEach(head -> heads.put(Position.number(head.position()), head));
    }
    return heads;
  }

  private void window(PriorityBacklog backlog) {
    BacklogRows stored = new BacklogRows(store, opened, backlog.dueAt);
    boolean more = true;
    while (more && backlog.wantsReadAhead()) {
      PositionRange range = backlog.beyond();
      PageLimit limit = backlog.beginRefill();
      List<StoredItem> rows = rows(() -> stored.items(range, limit));
      boolean room = backlog.refill(rows, range.to(), rows.isEmpty());
      more = room && !rows.isEmpty();
    }
  }

  /// Loads the delayed items, the cron schedules, and the items that wait for a transfer.
  ///
  /// @param mayKeep whether the partition has subqueues and may have kept items. Those rows are
  ///   then skipped, because a long transaction can leave millions of deleted rows among them
  /// @return whether there may be rows in subqueues
  private boolean notQueued(boolean mayKeep) {
    int max = memory.heads.delayedMax();
    // Redriven and dead items sort last in the index, so in a small partition this one query finds
    // them too.
    long until = mayKeep ? DelayedItems.END.dueAt() : ItemHead.NEVER;
    List<ItemHead> rows = rows(() -> store.due(opened, Due.FIRST, until, max));
    boolean all = rows.size() < max;
    List<ItemHead> scheduled =
        new ArrayList<>(rows.stream().filter(ItemHead::isScheduled).toList());
    boolean allScheduled = all || scheduled.size() < rows.size();
    Due to = allScheduled ? DelayedItems.END : DelayedItems.due(scheduled.getLast());
    scheduled.removeIf(memory::isCleared);
    memory.delayed.load(scheduled, to);
    if (all && !mayKeep) {
      memory.lanes.redriven.load(memory.withoutCleared(inState(RowState.REDRIVEN, rows)), true);
      memory.lanes.dead.load(memory.withoutCleared(inState(RowState.DEAD, rows)), true);
      loadCron(rows);
      return hasSubqueues(rows);
    }
    // Subqueues sort just before the redriven rows, so detecting that there are none needs no extra
    // query.
    int chunk = memory.heads.outgoingMax(limits.chunkItems());
    List<ItemHead> redriven =
        mayKeep ? List.of() : store.due(opened, Due.FIRST_SUBQUEUE, ItemHead.REDRIVEN, chunk);
    boolean subqueues = mayKeep || hasSubqueues(redriven);
    if (subqueues) {
      redriven = store.due(opened, CronSchedules.FIRST, ItemHead.REDRIVEN, chunk);
    }
    if (loadCron(redriven)) {
      redriven = store.due(opened, Due.FIRST_REDRIVEN, ItemHead.REDRIVEN, chunk);
    }
    memory.lanes.redriven.load(memory.withoutCleared(redriven), redriven.size() < chunk);
    List<ItemHead> dead = store.due(opened, Due.FIRST_NEVER, ItemHead.NEVER, chunk);
    memory.lanes.dead.load(memory.withoutCleared(dead), dead.size() < chunk);
    return subqueues;
  }

  /// Loads all cron schedules if `rows` contains a schedule.
  ///
  /// @return whether it contains one
  private boolean loadCron(List<ItemHead> rows) {
    boolean found = rows.stream().anyMatch(ItemHead::isCronSchedule);
    if (found) {
      memory.cron.load(store, opened);
    }
    return found;
  }

  private static List<ItemHead> inState(RowState state, List<ItemHead> rows) {
    return rows.stream().filter(head -> head.state() == state).toList();
  }

  private static boolean hasSubqueues(List<ItemHead> rows) {
    return rows.stream().anyMatch(MemoryLoader::needsSubqueues);
  }

  /// Rows that are not items need the separate low-water marks of a partition with subqueues.
  private static boolean needsSubqueues(ItemHead head) {
    return switch (head.state()) {
      case QUEUED -> head.isInSubqueue();
      case DELAYED, REDRIVEN, DEAD -> false;
      case OUTGOING, PART_RESULT, KEPT, CRON_SCHEDULE -> true;
    };
  }

  private void count() {
    ItemCounts counts = memory.counts;
    if (!counts.totalExact()
        && !memory.backlogs.hasBeyond()
        && (!memory.hasFlow() || memory.flow().subqueues.isWhole())) {
      counts.restartTotal();
      if (memory.hasFlow()) {
        memory
            .flow()
            .subqueues
            .byAge()
            .forEach(subqueue -> subqueue.rows.values().forEach(counts::found));
      }
      memory.leases.forEach(counts::found);
      for (PriorityBacklog backlog : memory.backlogs.all()) {
        backlog.window.forEach(item -> counts.found(item.head()));
      }
      counts.counted(0, 0);
    }
    if (!counts.scheduledExact()
        && memory.delayed.isComplete()
        && memory.lanes.dead.isComplete()
        && memory.lanes.redriven.isComplete()) {
      counts.restartScheduled();
      counts.countedScheduled(
          memory.delayed.size() + memory.lanes.dead.size() + memory.lanes.redriven.size(),
          memory.delayed.countRetrying());
    }
  }
}
