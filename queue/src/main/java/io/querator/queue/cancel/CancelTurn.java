package io.querator.queue.cancel;

import static java.util.Objects.requireNonNull;

import io.querator.queue.CancelResult;
import io.querator.queue.ItemId;
import io.querator.queue.JobCommand;
import io.querator.queue.memory.PartitionMemory;
import io.querator.queue.turn.RemovalCommands;
import io.querator.queue.turn.TurnContext;
import io.querator.storage.PartitionStore;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.JobRuns;
import io.querator.storage.item.Move;
import io.querator.storage.item.PartQueues;
import io.querator.storage.item.StoredItem;
import io.querator.storage.job.JobRules;
import io.querator.storage.state.cancel.CancelMark;
import io.querator.storage.state.cancel.CancelScope;
import io.querator.storage.state.cancel.Cancellation;
import io.querator.storage.state.cancel.Tombstone;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Gatherers;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Adds cancellations to a turn. Owned by the partition loop; lives for one turn.
///
/// A waiting item ends at once. A leased item gets a [CancelMark], and ends with its lease. If the
/// item has sent parts, the same commit stores an [OutgoingCancellation]. [CancelDelivery] takes it
/// to the partitions of the parts, where [CancelledParts] finds them and cancels them in turn.
///
/// In a partition in which nothing is cancelled, nothing is read or written.
public final class CancelTurn {
  // One query reads the `extra` of consecutive rows. It reads many only while they are asked for in
  // that order, which is rarely the case with tenants or groups.
  private static final int READ_AHEAD_MIN = 8;
  private static final int READ_AHEAD_MAX = 256;

  private final PartitionStore store;
  private final TurnContext turn;
  private final PartitionMemory memory;
  private final CancelMemory cancels;
  private final CancelTargets targets;
  private @Nullable Cascade cascade;
  private Map<Long, ItemExtra> readAhead = Map.of();
  private int skipped;

  public CancelTurn(PartitionStore store, TurnContext turn, CancelTargets targets) {
    this.store = store;
    this.turn = turn;
    this.targets = targets;
    memory = turn.memory();
    cancels = memory.cancels;
  }

  /// Returns the error that is stored with a cancelled item.
  public static String error(String reason) {
    return reason.isEmpty() ? ItemChain.Ending.CANCELLED.reason() : reason;
  }

  public CancelledParts parts() {
    return new CancelledParts(store, turn, targets);
  }

  /// Executes a cancel. Repeating it sends the cancellation to the parts again, because the new
  /// caller may have rights in more queues. Blocks.
  ///
  /// @param stored the rows that were prefetched for the turn's commands, by position
  public CancelResult cancel(JobCommand.Cancel command, Map<Long, ItemHead> stored) {
    Cancellation cause = new Cancellation(List.of(), command.reason(), command.scope());
    Map<ItemId, ItemHead> named = new LinkedHashMap<>();
    for (ItemId id : command.ids()) {
      ItemHead row = stored.get(id.position());
      if (row != null && id.partition().equals(memory.key()) && id.names(row)) {
        named.put(id, row);
      }
    }
    List<ItemHead> rows = named.values().stream().distinct().toList();
    Map<ItemHead, CancelResult.State> states = new HashMap<>();
    Set<String> partQueues = new TreeSet<>();
    List<String> parents = new ArrayList<>();
    List<Long> leased = new ArrayList<>();
    turn.chain()
        .withExtras(
            rows,
            (row, extra) -> {
              CancelResult.State state = cancel(row, extra, command);
              states.put(row, state);
              if (state == CancelResult.State.CANCELLING) {
                leased.add(row.position());
              }
              if (state != CancelResult.State.MOVED && !extra.chain().partQueues().isEmpty()) {
                // The parts that a dead job sends after a redrive must still run.
                List<String> names =
                    state == CancelResult.State.DEAD ? JobRuns.of(extra) : List.of(extra.origin());
                cascade().add(extra, names, cause);
                parents.addAll(names);
                partQueues.addAll(extra.chain().partQueues());
              }
            });
    mark(leased, command.reason());
    return new CancelResult(
        command.ids().stream()
            .map(id -> states.getOrDefault(named.get(id), CancelResult.State.MOVED))
            .toList(),
        List.copyOf(partQueues),
        parents);
  }

  private CancelResult.State cancel(ItemHead row, ItemExtra extra, JobCommand.Cancel command) {
    if (extra.chain().part() != null && extra.chain().part().required()) {
      memory.chains.use(); // In a dead-letter queue, this may be the first item that must report.
    }
    if (!row.isItem() && !row.isKept()) {
      return CancelResult.State.MOVED;
    }
    return switch (JobRules.cancel(turn.phases().of(row, extra.chain()), command.partsOfDead())) {
      case END -> {
        if (!turn.rows().waits(row) || turn.defers(row)) {
          yield CancelResult.State.MOVED;
        }
        endWaiting(row, command.reason());
        yield CancelResult.State.CANCELLED;
      }
      case MARK -> CancelResult.State.CANCELLING;
      case REPEAT -> CancelResult.State.CANCELLED;
      case PARTS -> CancelResult.State.DEAD;
      case TOO_LATE -> CancelResult.State.MOVED;
    };
  }

  private void endWaiting(ItemHead head, String reason) {
    new RemovalCommands(turn, Map.of()).takeUnleased(head);
    turn.cancel(head, reason);
  }

  /// Ends a part that is waiting or delayed.
  void endWaiting(ItemHead head, ItemExtra extra, Tombstone tombstone) {
    cascade().add(extra, tombstone.cancellation());
    endWaiting(head, tombstone.cancellation().reason());
  }

  /// Marks leased items as cancelled. An item that is marked already keeps its first reason.
  void mark(List<Long> leased, String reason) {
    List<Long> positions = leased.stream().filter(at -> !cancels.leases.isCancelled(at)).toList();
    if (!positions.isEmpty()) {
      CancelMark mark = new CancelMark(memory.nextLease(), reason, positions);
      turn.useJobFormat();
      turn.changes().putState(mark.encode());
      cancels.leases.add(mark, memory.leases::holds);
      positions.forEach(memory.chains.watches::changed);
    }
  }

  void addTombstone(Cancellation cancellation, boolean unsentOnly) {
    Tombstone tombstone = new Tombstone(memory.nextLease(), cancellation, unsentOnly);
    turn.changes().putState(tombstone.encode());
    cancels.tombstones.add(tombstone);
  }

  /// Records that parts of this queue have sent parts to `queues`, which cancellations then visit.
  public void addNestedQueues(List<String> queues) {
    List<String> before = memory.chains.nestedQueues();
    List<String> after = PartQueues.bounded(Stream.concat(queues.stream(), before.stream()));
    if (after.contains(PartQueues.ANY) && !before.contains(PartQueues.ANY)) {
      // Deleted queues make room.
      after =
          PartQueues.bounded(
              Stream.concat(
                  queues.stream(), before.stream().filter(name -> targets.queue(name) != null)));
    }
    memory.chains.use();
    memory.chains.nestedQueues(after);
  }

  // The checks for parts that the sweeps have not reached yet

  /// Whether a waiting item is a part of a cancelled job. May block.
  public boolean isCancelled(StoredItem item) {
    return !cancels.tombstones.isEmpty()
        && (!item.hasContent() || ItemChain.mayHavePart(item.content().extra()))
        && cancels.tombstones.ofItem(extra(item)) != null;
  }

  /// Ends an item that is next to be leased, and for which [#isCancelled] is true.
  ///
  /// @return false if that must be left to the next turn
  public boolean skip(StoredItem item) {
    if (turn.changes().writes(item.position())
        || turn.changes().isFull()
        || skipped++ >= PartSweep.PAGE_ROWS) {
      return false;
    }
    ItemExtra extra = extra(item);
    endWaiting(item.head(), extra, requireNonNull(cancels.tombstones.ofItem(extra)));
    return true;
  }

  /// Ends an item as cancelled if it is a part of a cancelled job. The caller has taken it from its
  /// window in order to end it in another way. May block.
  public boolean endIfCancelled(ItemHead head) {
    if (cancels.tombstones.isEmpty()) {
      return false;
    }
    ItemExtra extra = extra(StoredItem.withoutContent(head));
    Tombstone tombstone = cancels.tombstones.ofItem(extra);
    if (tombstone != null) {
      cascade().add(extra, tombstone.cancellation());
      turn.cancel(head, tombstone.cancellation().reason());
    }
    return tombstone != null;
  }

  /// Deletes an outgoing row if it is a part of a cancelled job. A row in an open batch stays until
  /// its target has decided about that batch.
  ///
  /// @return whether the row was deleted
  public boolean endIfCancelled(ItemHead outgoing, ItemExtra extra) {
    Tombstone tombstone =
        cancels.tombstones.above(extra).filter(one -> covers(one, extra)).findFirst().orElse(null);
    if (tombstone == null) {
      return false;
    }
    if (!memory.lanes.withdraw(outgoing)) {
      cancels.tombstones.unsent.addLater(tombstone.number(), turn.now());
      return false;
    }
    turn.totals().cancelled++;
    turn.chain().cancelUnsent(outgoing, extra.chain(), error(tombstone.cancellation().reason()));
    return true;
  }

  private boolean covers(Tombstone tombstone, ItemExtra outgoing) {
    CancelScope scope = tombstone.cancellation().scope();
    CancelTargets.Target queue = targets.queue(requireNonNull(outgoing.chain().send()).queue());
    return queue == null ? scope.equals(CancelScope.ALL) : queue.isIn(scope);
  }

  /// Writes and deletes the records that follow from the turn. Must be called after the assignment.
  public void finish() {
    if (cascade != null) {
      cascade.write(turn);
    }
    cancels.leases.deleteEnded(turn.changes());
    cancels.tombstones.deleteSwept(turn.changes());
  }

  Cascade cascade() {
    if (cascade == null) {
      cascade = new Cascade();
    }
    return cascade;
  }

  private ItemExtra extra(StoredItem item) {
    StoredItem known = item.hasContent() ? item : turn.changes().inserted(item.position());
    if (known != null) {
      return known.extra();
    }
    Move move = turn.changes().movedTo(item.position());
    long position = move == null ? item.position() : move.from();
    if (!readAhead.containsKey(position)) {
      int rows =
          readAhead.containsKey(position - 1)
              ? Math.min(READ_AHEAD_MAX, 4 * readAhead.size())
              : READ_AHEAD_MIN;
      readAhead = turn.chain().extras(LongStream.range(position, position + rows).boxed().toList());
    }
    return requireNonNull(readAhead.get(position));
  }

  /// Divides ids or positions into pages that fit into one record.
  static <T> List<List<T>> pages(Collection<T> all) {
    return all.stream().gather(Gatherers.windowFixed(Cancellation.IDS_MAX)).toList();
  }
}
