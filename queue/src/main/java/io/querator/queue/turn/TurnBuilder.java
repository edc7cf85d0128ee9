package io.querator.queue.turn;

import io.querator.queue.LeaseCommand;
import io.querator.queue.PartitionLimits;
import io.querator.queue.loop.LoopMessage;
import io.querator.queue.loop.PartitionMaintenance;
import io.querator.queue.loop.Submission;
import io.querator.queue.memory.BacklogRows;
import io.querator.queue.memory.CacheShare;
import io.querator.queue.memory.PartitionMemory;
import io.querator.queue.memory.PriorityBacklog;
import io.querator.queue.waiting.WaitingRoom;
import io.querator.storage.PartitionStore;
import io.querator.storage.item.Heads;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.StoredItem;
import java.util.List;
import java.util.function.LongSupplier;

/// Runs the phases of a [Turn] in their fixed order: the results of background tasks, [Chores],
/// commands, and finally the assignment of items to lease requests. Owned by the partition loop.
public final class TurnBuilder {
  /// The most released rows that are read by position.
  private static final int RETURNED_MAX = 16;

  private final PartitionStore store;
  private final PartitionLimits limits;
  private final WaitingRoom room;
  private final PartitionMaintenance maintenance;
  private final LongSupplier clock;

  /// Whether the last turn postponed its assignment; see [#waitsForWoken].
  private boolean postponed;

  /// @param clock returns microseconds since 1970
  public TurnBuilder(
      PartitionStore store,
      PartitionLimits limits,
      WaitingRoom room,
      PartitionMaintenance maintenance,
      LongSupplier clock) {
    this.store = store;
    this.limits = limits;
    this.room = room;
    this.maintenance = maintenance;
    this.clock = clock;
  }

  /// @param now when the turn began
  /// @param continues whether the commands were left over by the previous turn. Chores do not run
  ///   then, so that no lease expires between the parts of a command
  public void fill(
      Turn turn,
      LeaseAssigner assigner,
      List<LoopMessage.Sent> messages,
      List<Submission<?>> commands,
      long now,
      boolean continues) {
    turn.memory().evictExcess();
    for (PriorityBacklog backlog : turn.memory().backlogs.all()) {
      backlog.beginTurn();
    }
    boolean outdated = maintenance.accept(messages, turn, now);
    boolean mayNotWait = beginWaiting(commands, turn.memory());
    readMore(turn, outdated || mayNotWait);
    if (!continues) {
      turn.runChores();
    }
    turn.prepareCheckpoints(commands);
    for (Submission<?> command : commands) {
      if (turn.decide(command)) {
        maintenance.decided(command.command, turn.memory(), now);
      }
    }
    if (turn.settings().dropsDead() && !turn.memory().lanes.dead.isEmpty()) {
      turn.time().removeDead(limits.turnItems());
    }
    turn.completeTopicItems(limits.turnItems());
    turn.finishChains();
    for (PriorityBacklog backlog : turn.memory().backlogs.all()) {
      bringBack(turn, backlog);
    }
    turn.catchUp();
    if (turn.settings().paused() || turn.memory().holdsDeliveries()) {
      turn.memory().leaseMemory.close();
    } else if (turn.unfinished().isEmpty() && !waitsForWoken(turn)) {
      assigner.assign(clock);
      turn.finishAssignment();
    }
    turn.cancels().finish();
    turn.checkDiscardedRows();
    turn.memory().endedLeases.deleteIfDue(turn.changes(), now);
    turn.chooseTransferProtocol();
    turn.memory().writeLowWaterRecords(turn.changes());
    maintenance.markLowWater(turn, now);
    turn.memory().heads.charge();
    turn.reserveForCommit();
  }

  /// Lets the lease requests of `Next` commands start waiting, so that this turn can serve them.
  ///
  /// @return whether there are any
  private boolean beginWaiting(List<Submission<?>> commands, PartitionMemory memory) {
    boolean any = false;
    for (Submission<?> submission : commands) {
      if (submission.command instanceof LeaseCommand.Next next) {
        room.begin(next.waiter(), memory.key());
        any = true;
      }
    }
    return any;
  }

  /// Reads the items that were released in place back into the window. If there are many, truncates
  /// the window before them instead, so that a refill reads them.
  private void bringBack(Turn turn, PriorityBacklog backlog) {
    PartitionMemory memory = turn.memory();
    List<ItemHead> returned = backlog.takeReturned();
    if (returned.isEmpty()) {
      return;
    }
    long[] positions = Heads.positions(returned);
    if (positions.length > RETURNED_MAX) {
      backlog.endWindowBefore(positions[0]);
    } else {
      List<StoredItem> rows =
          Heads.sizeBytes(returned) <= CacheShare.ITEM_BYTES_MAX
              ? store.items(memory.opened(), positions)
              : store.heads(memory.opened(), positions).stream()
                  .map(StoredItem::withoutContent)
                  .toList();
      backlog.bringBack(
          rows.stream().filter(row -> !turn.changes().takes(row.position())).toList());
    }
  }

  /// Reads more rows into the windows if the waiting requests want more items than are cached. A
  /// request must not miss items that were ready before it arrived, but retried items are not
  /// cached, and a background refill may still be running.
  ///
  /// If no cached item is ready, the read is left to the background, unless `atOnce` is set.
  ///
  /// @param atOnce true if a request may be unable to wait, or if a background refill was outdated.
  ///   The latter can repeat indefinitely while workers complete items beyond the window
  private void readMore(Turn turn, boolean atOnce) {
    if (turn.settings().paused()) {
      return;
    }
    PartitionMemory memory = turn.memory();
    if (!atOnce && memory.ready() == 0) {
      return;
    }
    for (PriorityBacklog backlog : memory.backlogs.all()) {
      boolean more = true;
      while (more && backlog.wantsRefill() && isShort(memory)) {
        List<StoredItem> rows =
            backlog.read(new BacklogRows(store, memory.opened(), backlog.dueAt));
        more = backlog.readMore(rows, position -> !turn.changes().takes(position));
      }
      if (backlog.hasBeyond()) {
        return; // Lower priorities must wait for these rows.
      }
    }
  }

  /// Whether the waiting requests want more items than this turn can assign from the windows.
  private boolean isShort(PartitionMemory memory) {
    int ready = memory.backlogs.assignable();
    return ready < limits.turnItems() && room.wantsMore(ready, memory.key());
  }

  /// Whether to postpone the assignment to the next turn. Items that became ready in this turn must
  /// be committed before they can be read, so waiting lets a large request get them together with
  /// the cached items. The assignment is never postponed twice in a row.
  private boolean waitsForWoken(Turn turn) {
    postponed = !postponed && turn.time().hasWoken() && isShort(turn.memory());
    return postponed;
  }
}
