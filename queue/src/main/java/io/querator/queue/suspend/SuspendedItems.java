package io.querator.queue.suspend;

import io.querator.queue.flow.GroupHeadMarker;
import io.querator.queue.memory.PartitionMemory;
import io.querator.queue.model.BlockedJoins;
import io.querator.queue.model.SuspendedCounts;
import io.querator.queue.model.SuspendedStats;
import io.querator.queue.model.Suspension;
import io.querator.storage.PartitionStore;
import io.querator.storage.item.Due;
import io.querator.storage.item.Heads;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Subqueue;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Counts a partition's suspended items. Owned by the partition loop.
///
/// The counts are not stored. After a load, the delayed rows are read page by page in the order of
/// their due times. Meanwhile a turn only counts its changes to rows that the search has already
/// passed.
public final class SuspendedItems {
  private static final int PAGE_ROWS = 500;

  /// The pause between two pages, which leaves most of the loop's time to other work.
  private static final long PAUSE_MICROS = 20_000;

  private final PartitionMemory memory;

  /// The delayed items of groups that have not been read since the load.
  private final ArrayDeque<ItemHead> unreadInGroups = new ArrayDeque<>(0);

  /// The last scheduled row that has been read since the load, or null if all have been read.
  private @Nullable Due readUpTo;

  private long notBefore;
  private SuspendedCounts scheduled = SuspendedCounts.NONE;
  private BlockedJoins blocked = BlockedJoins.NONE;

  public SuspendedItems(PartitionMemory memory) {
    this.memory = memory;
  }

  /// Starts to count the stored rows, and reads the first page. Blocks.
  public void load(PartitionStore store) {
    readUpTo = Due.FIRST;
    if (memory.hasFlow()) {
      memory.flow().groups.markers().stream()
          .map(GroupHeadMarker::head)
          .filter(this::delaysGroup)
          .forEach(unreadInGroups::add);
    }
    readPage(store);
  }

  /// Returns when [#step] has work, or [Long#MAX_VALUE].
  public long nextStep() {
    return readUpTo == null && unreadInGroups.isEmpty() ? Long.MAX_VALUE : notBefore;
  }

  /// Reads the next page. Must be called before the turn's changes are counted.
  public void step(PartitionStore store, long now) {
    readPage(store);
    notBefore = now + PAUSE_MICROS;
  }

  private void readPage(PartitionStore store) {
    List<ItemHead> rows = new ArrayList<>();
    while (rows.size() < PAGE_ROWS && !unreadInGroups.isEmpty()) {
      rows.add(unreadInGroups.remove());
    }
    if (readUpTo != null && rows.size() < PAGE_ROWS) {
      int max = PAGE_ROWS - rows.size();
      List<ItemHead> page = store.due(memory.opened(), readUpTo, Subqueue.MIN - 1, max);
      readUpTo = page.size() < max ? null : page.getLast().due();
      rows.addAll(page);
    }
    if (!rows.isEmpty()) {
      Map<Long, byte[]> extras = store.extras(memory.opened(), Heads.positions(rows));
      rows.forEach(row -> add(row, ItemExtra.decode(extras.get(row.position())).chain()));
    }
  }

  /// Counts a row if it is a suspended item.
  public void add(ItemHead row, ItemChain chain) {
    if (isCounted(row)) {
      scheduled = scheduled.plus(Suspension.ofDelayed(row, chain), 1);
      return;
    }
    Suspension kind = delaysGroup(row) ? Suspension.ofDelayed(row, chain) : null;
    if (kind != null) {
      memory.flow().groups.suspended.add(row.position(), kind);
    }
  }

  /// Records that a row leaves its position. An item of a group is counted until its delay ends.
  public void remove(ItemHead row, ItemChain chain) {
    if (isCounted(row)) {
      scheduled = scheduled.plus(Suspension.ofDelayed(row, chain), -1);
    }
  }

  public void clearScheduled() {
    scheduled = SuspendedCounts.NONE;
    readUpTo = null;
  }

  private boolean isCounted(ItemHead row) {
    return row.isScheduled()
        && !memory.isCleared(row)
        && (readUpTo == null || row.due().compareTo(readUpTo) <= 0);
  }

  private boolean delaysGroup(ItemHead row) {
    return row.hasGroup() && memory.flow().groups.delayOf(row.position()) != null;
  }

  /// Returns the positions of the items with a group that wait for their parts.
  public List<Long> joinsInGroups() {
    return memory.hasFlow() ? memory.flow().groups.suspended.joins() : List.of();
  }

  public boolean report(BlockedJoins found) {
    blocked = found;
    return true;
  }

  public SuspendedStats stats() {
    SuspendedCounts inGroups =
        memory.hasFlow() ? memory.flow().groups.suspended.counts() : SuspendedCounts.NONE;
    SuspendedCounts all = scheduled.plus(inGroups);
    if (all.parts() == 0) {
      blocked = BlockedJoins.NONE;
    }
    return new SuspendedStats(all, inGroups.total(), blocked);
  }
}
