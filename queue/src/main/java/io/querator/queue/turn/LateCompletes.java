package io.querator.queue.turn;

import io.querator.queue.Completion;
import io.querator.queue.ItemId;
import io.querator.queue.flow.Groups;
import io.querator.queue.memory.ExpiredDeliveries;
import io.querator.queue.memory.Lease;
import io.querator.queue.memory.PartitionMemory;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.StoredItem;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Lets a worker complete an item after its lease has run out, so that a job which outlasts its
/// lease does not succeed again and again until it dies. Owned by the partition loop; lives for one
/// turn.
///
/// [ExpiredDeliveries] leads from the worker's id to the item, unless that has ended, split or
/// waited since. The item then ends as with any complete, and so only once. If another worker holds
/// it, that worker's lease is lost. The complete is refused where that would do harm:
///
/// - The item is cancelled.
/// - Another worker holds the item, and it has a group or checkpoints. The group's next item would
///   start beside that worker, or the job would stop between two steps.
/// - Another item of its group is leased or comes before it.
record LateCompletes(TurnContext turn, RemovalCommands removals) {
  /// Returns the rows of the items that may be completed, by those of the `lost` ids that count.
  /// Blocks if one of the items is not leased.
  ///
  /// @param all the ids of the command
  Map<ItemId, ItemHead> find(List<ItemId> lost, List<ItemId> all) {
    Map<Long, ItemId> wanted = wanted(lost, all);
    Map<ItemId, ItemHead> late = new LinkedHashMap<>();
    Set<Long> accepted = new HashSet<>();
    // A reload would forget these deliveries, so none of them can be left to the next turn.
    long bytesLeft =
        turn.settings().keeping().keeps()
            ? turn.changes().movableByCommand()
            : turn.changes().deletableByCommand();
    for (ItemHead row : rows(wanted.keySet())) {
      if (bytesLeft > 0 && (!row.hasGroup() || isFirstInGroup(row, accepted))) {
        late.put(wanted.get(row.position()), row);
        accepted.add(row.position());
        bytesLeft -= row.sizeBytes();
      }
    }
    return late;
  }

  /// Returns one expired delivery for each position. If the command also has the item's current id,
  /// that id completes it.
  private Map<Long, ItemId> wanted(List<ItemId> lost, List<ItemId> all) {
    Map<Long, ItemId> wanted = new HashMap<>();
    for (ItemId id : lost) {
      if (turn.memory().expiredDeliveries.positionOf(id) instanceof Long position) {
        wanted.putIfAbsent(position, id);
      }
    }
    if (!wanted.isEmpty()) {
      all.stream()
          .filter(id -> turn.memory().leasedAs(id) != null)
          .forEach(id -> wanted.remove(id.position()));
    }
    return wanted;
  }

  /// Returns the rows that no cancel or holder protects, with those of a group in its order.
  private List<ItemHead> rows(Set<Long> positions) {
    PartitionMemory memory = turn.memory();
    List<ItemHead> rows = new ArrayList<>();
    List<Long> unleased = new ArrayList<>();
    for (long position : positions) {
      Lease lease = memory.leases.find(position);
      if (lease == null) {
        unleased.add(position);
      } else if (mayTakeFromHolder(lease.head(position))) {
        rows.add(lease.head(position));
      }
    }
    for (ItemHead row : turn.rows().heads(unleased).values()) {
      if (turn.rows().waits(row) && !turn.cancels().isCancelled(StoredItem.withoutContent(row))) {
        rows.add(row);
      }
    }
    rows.sort(
        Comparator.comparingLong(
            row -> row.hasGroup() ? memory.flow().groups.place(row.position()) : row.position()));
    return rows;
  }

  private boolean mayTakeFromHolder(ItemHead leased) {
    return !leased.hasGroup()
        && !turn.memory().cancels.leases.isCancelled(leased.position())
        && !turn.checkpoints().existFor(leased);
  }

  /// An item that comes before one that was delivered has been delivered too, so it has a marker.
  ///
  /// @param accepted the positions of the items that the command completes before this one
  private boolean isFirstInGroup(ItemHead row, Set<Long> accepted) {
    Groups groups = turn.memory().flow().groups;
    long place = groups.place(row.position());
    return groups
        .delivered(row.subqueue())
        .filter(other -> !accepted.contains(other.position()))
        .noneMatch(other ->
            turn.memory().leases.holds(other.position())
                || (groups.place(other.position()) < place
                    && (other.subqueue() == row.subqueue() || turn.settings().strictOrder())));
  }

  /// Completes an item that [#find] has returned.
  void complete(ItemHead row, Completion completion) {
    if (turn.memory().leases.holds(row.position())) {
      turn.attempts().end(row, new AttemptEnd.Completed(completion));
    } else {
      removals.takeUnleased(row);
      turn.complete(row, completion);
    }
  }
}
