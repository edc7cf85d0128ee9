package io.querator.queue.turn;

import static java.util.Objects.requireNonNull;

import io.querator.queue.CancelResult;
import io.querator.queue.Completion;
import io.querator.queue.ItemId;
import io.querator.queue.JobCommand;
import io.querator.queue.RemovalCommand;
import io.querator.queue.change.TurnChanges;
import io.querator.queue.flow.GroupHeadMarker;
import io.querator.queue.flow.GroupOrder;
import io.querator.queue.flow.Groups;
import io.querator.queue.memory.Lease;
import io.querator.queue.memory.PartitionMemory;
import io.querator.queue.memory.PriorityBacklog;
import io.querator.queue.transfer.TransferLane;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.StoredItem;
import io.querator.storage.item.Subqueue;
import io.querator.storage.job.JobPhase;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Executes the commands that remove items without processing them: clear, delete and redrive.
/// Owned by the partition loop; lives for one turn.
public final class RemovalCommands {
  private static final int PAGE_ROWS = 1_000;

  private final TurnContext turn;
  private final PartitionMemory memory;
  private final Map<Long, ItemHead> stored;

  /// @param stored the rows that were prefetched for the turn's commands, by position
  public RemovalCommands(TurnContext turn, Map<Long, ItemHead> stored) {
    this.turn = turn;
    this.memory = turn.memory();
    this.stored = stored;
  }

  boolean clear(RemovalCommand.Clear clear) {
    if (clear.ready() && !clear.scheduled() && sparesJobInGroup(clear)) {
      return false; // A low-water mark cannot spare single rows.
    }
    if (clear.scheduled() && !clear.ready() && !clearSuspendedInGroups(clear)) {
      turn.hasDeferred = true;
      return true;
    }
    if (clear.ready()) {
      if (clear.leased()) {
        memory.leases.leases().forEach(lease -> turn.changes().endLease(lease.id));
        if (memory.hasFlow()) {
          memory.leases.forEach(head -> memory.flow().ended(head, Lease.BEFORE_MEMORY));
        }
        memory.leases.forEach(head -> memory.chains.cleared.leaseCleared(head.position()));
        memory.leases.clear();
        memory.chains.watches.leasesCleared();
        memory.cancels.leases.leasesCleared();
      }
      memory.clearQueued(turn.changes());
    }
    if (clear.scheduled()) {
      memory.clearNotQueued();
      memory.chains.suspended.clearScheduled();
    }
    memory.expiredDeliveries.forgetAll();
    memory.chains.watches.allChanged();
    turn.changes().lowWater(memory.lowWater());
    return true;
  }

  /// Returns the rows that delay their groups, and that may be suspended jobs.
  private Stream<ItemHead> maySuspendGroups() {
    if (!memory.chains.isInUse()) {
      return Stream.empty();
    }
    Groups groups = memory.flow().groups;
    return groups.markers().stream()
        .map(GroupHeadMarker::head)
        .filter(head -> groups.delayOf(head.position()) != null)
        .filter(head -> JobPhase.dependsOnChain(head, JobPhase.Hold.GROUP_DELAY));
  }

  /// Whether a group has a suspended job that `clear` must not delete. May block.
  private boolean sparesJobInGroup(RemovalCommand.Clear clear) {
    return maySuspendGroups()
        .gather(Gatherers.windowFixed(PAGE_ROWS))
        .anyMatch(page -> covered(page, clear).size() < page.size());
  }

  /// @return false if some of the jobs are left to the next turn
  private boolean clearSuspendedInGroups(RemovalCommand.Clear clear) {
    int deleted = 0;
    for (List<ItemHead> page :
        maySuspendGroups().gather(Gatherers.windowFixed(PAGE_ROWS)).toList()) {
      for (ItemHead job : covered(page, clear)) {
        if (deleted++ == memory.limits.turnItems() || turn.defers(job)) {
          return false;
        }
        deleteUnleased(job);
      }
    }
    return true;
  }

  /// Returns those of the items that `clear` deletes. May block.
  private List<ItemHead> covered(List<ItemHead> items, RemovalCommand.Clear clear) {
    Map<Long, JobPhase> phases = turn.phases().of(items);
    return items.stream()
        .filter(item -> clear.covers(requireNonNull(phases.get(item.position())), item.hasGroup()))
        .toList();
  }

  RemovalCommand.ClearedPage clear(RemovalCommand.ClearPage page) {
    boolean changed = false;
    List<ItemHead> present = new ArrayList<>();
    for (ItemId id : page.ids()) {
      ItemHead head = stored.get(id.position());
      if (head == null || turn.changes().takes(id.position())) {
        changed = true;
      } else if (memory.leases.holds(id.position()) || memory.marks().isLive(head)) {
        present.add(head);
      }
    }
    for (ItemHead head : covered(present, page.clear())) {
      delete(ItemId.of(memory.key(), head));
      changed = true;
    }
    return new RemovalCommand.ClearedPage(changed, memory.placedAt(turn.now()));
  }

  boolean delete(RemovalCommand.Delete delete) {
    for (ItemId id : delete.ids()) {
      if (id.partition().equals(memory.key())) {
        delete(id);
        deleteDamaged(id);
      }
    }
    return true;
  }

  Set<ItemId> delete(RemovalCommand.DeleteUnfinished delete) {
    Set<ItemId> deleted = new HashSet<>();
    for (ItemId id : delete.ids()) {
      ItemHead row = stored.get(id.position());
      if (id.partition().equals(memory.key())
          && (row == null || row.isUnfinished())
          && delete(id)) {
        deleted.add(id);
      }
    }
    return deleted;
  }

  private void deleteDamaged(ItemId id) {
    ItemHead row = memory.damage.find(id);
    if (row != null && !turn.changes().takes(row.position()) && !turn.defers(row)) {
      turn.chain().deleteDamaged(row);
      if (row.isUnfinished()) {
        turn.forgetKeys(row);
      }
    }
  }

  CancelResult cancel(JobCommand.Cancel cancel) {
    return turn.cancels().cancel(cancel, stored);
  }

  RemovalCommand.Redriven redrive(RemovalCommand.Redrive redrive) {
    int sent = 0;
    for (RemovalCommand.RedriveItem item : redrive.redriven()) {
      ItemHead head = ready(item.id());
      if (head != null && !turn.defers(head)) {
        takeFromWindow(head);
        turn.redrive(head, item.to());
        sent++;
      }
    }
    TransferLane lane = memory.lanes.redriven;
    boolean arrived = lane.isEmpty() && lane.isComplete();
    return new RemovalCommand.Redriven(sent, arrived, lane.isPassOver(), lane.unavailable());
  }

  /// Returns the item with this id if it is waiting, otherwise null.
  private @Nullable ItemHead ready(ItemId id) {
    long position = id.position();
    boolean may = id.partition().equals(memory.key()) && !memory.leases.holds(position);

    ItemHead head = may ? unleased(position) : null;
    return head != null && head.isQueued() && id.names(head) ? head : null;
  }

  /// @return whether this turn has deleted the item
  private boolean delete(ItemId id) {
    long position = id.position();
    ItemHead row = stored.get(position);
    if (row != null && turn.defers(row)) {
      return false;
    }
    ItemHead leased = memory.leases.find(id);
    if (leased != null) {
      turn.attempts().end(leased, new AttemptEnd.Deleted());
      return true;
    }

    if (row != null && row.isKept() && id.names(row) && !turn.changes().takes(position)) {
      turn.chain().deleteKept(row);
      return true;
    }
    ItemHead head = memory.leases.holds(position) ? null : unleased(position);
    if (head == null || !id.names(head)) {
      return false;
    }
    deleteUnleased(head);
    return true;
  }

  /// Completes an item that is waiting or delayed.
  void completeUnleased(ItemHead head) {
    takeUnleased(head);
    turn.complete(head, Completion.NONE);
  }

  /// Removes a waiting or delayed item from the caches, so that it can be moved or deleted.
  public void takeUnleased(ItemHead head) {
    if (head.isQueued()) {
      takeFromWindow(head);
    } else if (memory.delayed.remove(head.position()) == null) {
      memory.touchRange();
    }
  }

  /// Completes up to `max` waiting items of a topic. An item that this turn has added is stored
  /// only as a kept row, which adds nothing to the turn's size. An item that this turn has moved is
  /// left to the next turn, with all items behind it.
  void completeWaiting(int max) {
    GroupOrder order = new GroupOrder(turn);
    memory.flow().reindexBacklogs();
    int left = max;
    for (int priority = Subqueue.PRIORITY_FIRST; priority <= Subqueue.PRIORITY_LAST; priority++) {
      for (; left > 0; left--) {
        ItemHead first = memory.flow().first(priority);
        ItemHead head = first != null && first.hasGroup() ? order.oldest(first) : first;
        if (head == null || !canComplete(head)) {
          break;
        }
        completeUnleased(head);
      }
    }
  }

  private boolean canComplete(ItemHead head) {
    TurnChanges changes = turn.changes();
    return changes.writes(head.position())
        ? changes.inserted(head.position()) != null
        : !changes.isFull();
  }

  public void deleteUnleased(ItemHead head) {
    if (head.isQueued()) {
      deleteReady(head);
    } else {
      deleteNotReady(head);
    }
  }

  private void deleteReady(ItemHead head) {
    takeFromWindow(head);
    turn.removeReady(head);
  }

  void takeFromWindow(ItemHead head) {
    if (head.isKeyed()) {
      memory.flow().remove(head);
      return;
    }
    PriorityBacklog backlog = memory.backlogs.of(head.subqueue());
    StoredItem item = backlog.window.remove(head.position());
    if (item == null) {
      memory.touchRow(head.position());
    } else {
      backlog.released(item);
    }
  }

  private void deleteNotReady(ItemHead head) {
    long position = head.position();
    if (memory.delayed.remove(position) == null
        && memory.lanes.dead.remove(position) == null
        && memory.lanes.redriven.remove(position) == null) {
      memory.touchRange();
    }
    turn.removeNotReady(head);
    if (head.isScheduled()) {
      turn.forgetSource(head);
    }
  }

  /// Returns the prefetched item at `position`, or null if it is missing, cleared, or already moved
  /// or deleted by this turn. It does not check whether the row is leased.
  @Nullable ItemHead unleased(long position) {
    ItemHead head = turn.changes().takes(position) ? null : stored.get(position);
    return head != null && memory.marks().isLive(head) ? head : null;
  }
}
