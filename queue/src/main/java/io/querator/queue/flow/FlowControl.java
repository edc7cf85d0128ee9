package io.querator.queue.flow;

import io.querator.queue.Command;
import io.querator.queue.change.TurnChanges;
import io.querator.queue.flow.affinity.AffinityPins;
import io.querator.queue.flow.affinity.DisplacedKeyScan;
import io.querator.queue.flow.affinity.PinCache;
import io.querator.queue.flow.dedup.UniqueKeys;
import io.querator.queue.flow.limit.Throttle;
import io.querator.queue.memory.PartitionMemory;
import io.querator.queue.memory.PriorityBacklog;
import io.querator.storage.catalog.QueueDefinition.Flow;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Position;
import io.querator.storage.item.StoredItem;
import io.querator.storage.item.Subqueue;
import io.querator.storage.state.KeyKind;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The in-memory state for priorities, tenants, groups and limits. Only a partition with subqueues
/// or limits has it. Owned by the partition loop.
///
/// The turn reports each change of a row, with methods such as [#add], [#leased] and [#ended]. This
/// class updates [Tenants], [Groups] and [Subqueues] accordingly, and [NextItemSelector] uses them
/// to choose the next item. For example, [#leased] blocks the item's group and charges its tenant,
/// and [#ended] unblocks the group. See ADR 0036.
public final class FlowControl {
  public final Throttle throttle;
  public final Tenants tenants;
  public final Groups groups;
  public final Subqueues subqueues;
  public final SubqueueReader reader;
  public final ContentCache contents;
  public final SubqueueExpiry expiry = new SubqueueExpiry();
  public final UniqueKeys groupKeys = new UniqueKeys(KeyKind.UNIQUE_GROUP);
  public final UniqueKeys uniqueKeys = new UniqueKeys(KeyKind.UNIQUE_KEY);
  public final AffinityPins pins;
  public final DisplacedKeyScan displacedKeyScan = new DisplacedKeyScan();

  /// How many items have overtaken a lower priority since an overdue item was last leased.
  long sinceOverdue;

  /// Whether the last assignment has stopped early, because it met too many parked jobs.
  boolean needsTurn;

  private final PartitionMemory memory;
  private final SubqueueBudget room;
  private Flow flow = Flow.NONE;
  private long now;

  /// @param loadedAt when `memory` was loaded. All token buckets start empty at that time, so that
  ///   a failover cannot exceed a rate limit
  public FlowControl(PartitionMemory memory, long loadedAt) {
    this.memory = memory;
    now = loadedAt;
    room = new SubqueueBudget(memory.limits, memory.share());
    throttle = new Throttle(loadedAt);
    tenants = new Tenants(room.backlogsMax, loadedAt);
    groups = new Groups(room.markersMax, memory.leases::isHeldBySqs, memory.damage);
    subqueues = new Subqueues(tenants, groups, room);
    reader = new SubqueueReader(memory, subqueues, groups, room);
    contents = new ContentCache(memory.limits, memory.evictableShare());
    pins = new AffinityPins(new PinCache(memory.limits.windowItems(), memory.evictableShare()));
  }

  /// Starts the scans for the subqueues, keys and pins that were stored before the load.
  public void search() {
    subqueues.scan.begin();
    expiry.watch(now);
    groupKeys.watch(now);
    uniqueKeys.watch(now);
    pins.sweep.watch(now);
    displacedKeyScan.keyed(now);
  }

  public void beginTurn(Flow settings, long at) {
    now = at;
    tenants.advanceTime(now, subqueues::reindex);
    groups.advanceTime(now, subqueues::reindexGroup);
    throttle.follow(memory.limit.current(), now);
    if (!settings.tenants().equals(flow.tenants())) {
      tenants.follow(settings.tenants());
      tenants.all().forEach(subqueues::reindex);
    }
    flow = settings;
    needsTurn = false;
  }

  /// Updates which items are leasable after the turn's commands, and reads missing rows. May block.
  public void catchUp(TurnRows rows) {
    // This is always safe, because ParkedJobs checks the next item of such a group again.
    groups.takeBlockingNothing().forEach(this::unblock);
    if (groups.countMarkers()) {
      reader.openMarked(rows);
      subqueues.reindexAll();
    }
    reindexBacklogs();
    reader.read(rows);
  }

  /// Lets [#first] find the items without a tenant or group that the turn has added.
  public void reindexBacklogs() {
    for (PriorityBacklog plain : memory.backlogs.all()) {
      reindex(plain);
    }
  }

  /// Reindexes the items of a priority backlog. They compete for workers as the unnamed tenant.
  void reindex(PriorityBacklog plain) {
    TenantBacklog backlog = subqueues.backlog(plain.dueAt);
    backlog.hasPlain = !plain.window.isEmpty();
    subqueues.reindex(backlog);
  }

  /// Returns when a turn may find further items that can be leased, or [Long#MAX_VALUE].
  public long nextLeasable() {
    if (needsTurn || reader.wants()) {
      return Long.MIN_VALUE;
    }
    long token = Math.min(throttle.nextToken(), tenants.nextToken());
    return Math.min(token, groups.nextEnd());
  }

  /// Returns the number of cached items that can be leased now, within the queue's limits.
  public int ready() {
    int ready = memory.backlogs.size();
    for (int priority = Subqueue.PRIORITY_FIRST; priority <= Subqueue.PRIORITY_LAST; priority++) {
      ready += subqueues.ranking(priority).rows();
    }
    return Math.min(ready, throttle.room());
  }

  /// Returns the markers of the items that `strict_order` keeps first in their groups although they
  /// keep failing.
  public Collection<GroupHeadMarker> failingHeads() {
    return memory.hasStrictOrder() ? groups.failingHeads() : List.of();
  }

  /// Returns the oldest leasable row of the tenant that is next in `priority`, or null if there is
  /// none.
  public @Nullable ItemHead first(int priority) {
    TenantBacklog backlog = subqueues.ranking(priority).first();
    if (backlog == null) {
      return null;
    }
    Map.Entry<Long, SubqueueWindow> keyed = backlog.free.firstEntry();
    StoredItem plain =
        backlog.hasPlain ? memory.backlogs.of(Subqueue.of(priority)).window.peek() : null;
    if (plain != null
        && (keyed == null || Position.number(plain.position()) < Position.number(keyed.getKey()))) {
      return plain.head();
    }
    return keyed == null ? null : keyed.getValue().first();
  }

  /// Returns since when `head` has waited, by the database's clock. An item that competes with an
  /// earlier position than its own has waited longer than its row has existed, so its creation time
  /// is used.
  public long waitsSince(ItemHead head) {
    return groups.rank(head.position()) == head.position()
        ? head.placedAt()
        : head.createdAt() + memory.clockOffset;
  }

  // Changes of rows

  /// Adds a waiting row that has a tenant or group.
  ///
  /// @return whether the row was cached
  public boolean add(ItemHead head) {
    if (!(memory.hasStrictOrder() && head.hasGroup())) {
      expiry.watch(head.expireAt());
    }
    return subqueues.add(head.abbreviated());
  }

  /// Removes a row with a tenant or group that is no longer waiting.
  public void remove(ItemHead head) {
    subqueues.remove(head);
    contents.remove(head.position());
    uniqueKeys.itemLeft(now);
  }

  /// Records that a row is leased, whether or not it has a tenant or group.
  public void leased(ItemHead head) {
    Tenant tenant = tenants.of(head.subqueue());
    throttle.count(1);
    tenants.leased(tenant, head.priority());
    if (head.hasGroup()) {
      groups.leased(head.abbreviated());
    }
    if (head.isKeyed()) {
      remove(head);
    }
    reindex(head, tenant);
  }

  /// Refunds the rate-limit tokens of an item that never reached its worker. Must be called before
  /// [#ended].
  ///
  /// @param since see [Lease#since]
  public void notDelivered(ItemHead head, long since) {
    throttle.refund(since, now);
    tenants.of(head.subqueue()).throttle.refund(since, now);
  }

  /// Records that a row is no longer leased.
  ///
  /// @param since see [Lease#since]
  public void ended(ItemHead head, long since) {
    Tenant tenant = tenants.of(head.subqueue());
    throttle.count(-1);
    tenants.ended(tenant, head.priority(), since);
    if (head.hasGroup()) {
      groups.ended(head);
    }
    reindex(head, tenant);
  }

  private void reindex(ItemHead head, Tenant tenant) {
    if (head.hasGroup()) {
      subqueues.reindexGroup(head.subqueue());
    }
    subqueues.reindex(tenant);
  }

  /// Writes a [GroupHeadMarker] that sorts a new row at `place` and blocks its group until `until`.
  /// Must be called before the row is passed to [#add].
  public void addMarker(ItemHead head, long place, long until, int strikes, TurnChanges changes) {
    GroupHeadMarker marker = new GroupHeadMarker(memory.nextLease(), place, head, until, strikes);
    changes.lease(marker.stored(memory.clockOffset));
    groups.add(marker, now);
    subqueues.reindexGroup(head.subqueue());
  }

  /// Deletes the marker of the row at `position`, if it has one. The row must already have been
  /// removed from its window or lease.
  public void removeMarker(long position, TurnChanges changes) {
    GroupHeadMarker marker = groups.markerOf(position);
    if (marker != null) {
      changes.endLease(marker.id());
      groups.remove(marker);
      subqueues.reindexGroup(marker.head().subqueue());
    }
  }

  /// Lets the row of `delay` be leased now. The row keeps its place in its group.
  public void endDelay(GroupHeadMarker delay, TurnChanges changes) {
    replaceWithoutDelay(delay, delay.strikes(), changes);
  }

  /// Resets the [GroupHeadMarker#strikes] of the job that is leased at `position`.
  public void clearStrikes(long position, TurnChanges changes) {
    GroupHeadMarker marker = groups.markerOf(position);
    if (marker != null && marker.strikes() > 0) {
      replaceWithoutDelay(marker, 0, changes);
    }
  }

  private void replaceWithoutDelay(GroupHeadMarker marker, int strikes, TurnChanges changes) {
    changes.endLease(marker.id());
    groups.remove(marker);
    addMarker(marker.head(), marker.place(), Command.AT_ONCE, strikes, changes);
  }

  /// Makes a waiting row that has no marker sort at `place`.
  void moveForward(ItemHead head, long place, TurnChanges changes) {
    addMarker(head, place, Command.AT_ONCE, 0, changes);
    subqueues.moveForward(head.abbreviated());
  }

  /// Blocks the group of the subqueue `dueAt` until its `parked` job moves or ends, or until that
  /// subqueue has no cached rows.
  void block(long dueAt, ItemHead parked) {
    unblock(parked.position()); // The tenant may have had another number.
    groups.block(dueAt, parked.abbreviated());
    subqueues.reindexGroup(dueAt);
  }

  /// @return whether a parked job at `position` has blocked its group
  boolean unblock(long position) {
    Long dueAt = groups.unblock(position);
    if (dueAt != null) {
      subqueues.reindexGroup(dueAt);
    }
    return dueAt != null;
  }

  /// Forgets all waiting rows and their markers after a clear. Leased rows are kept.
  public void clear(TurnChanges changes) {
    subqueues.clear();
    uniqueKeys.itemLeft(now);
    contents.clear();
    groups.markers().stream()
        .map(marker -> marker.head().position())
        .filter(position -> !memory.leases.holds(position))
        .toList()
        .forEach(position -> removeMarker(position, changes));
  }

  /// Releases the memory budget.
  public void discard() {
    room.clear();
    contents.clear();
  }
}
