package io.querator.queue.chain;

import static java.util.Objects.requireNonNull;

import io.querator.queue.AddCommand;
import io.querator.queue.Command;
import io.querator.queue.DropReason;
import io.querator.queue.FollowUp;
import io.querator.queue.SplitRequest;
import io.querator.queue.flow.GroupHolds;
import io.querator.queue.memory.PartitionMemory;
import io.querator.queue.transfer.TransferTargets;
import io.querator.queue.turn.IncomingItems;
import io.querator.queue.turn.TurnContext;
import io.querator.storage.PartitionStore;
import io.querator.storage.StorageException;
import io.querator.storage.item.ChainRows;
import io.querator.storage.item.ItemAttributes;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Move;
import io.querator.storage.item.PositionRange;
import io.querator.storage.item.StoredItem;
import io.querator.storage.state.PartReport;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Adds kept items, follow-ups and joins to a turn. Owned by the partition loop; lives for one
/// turn.
///
/// ## Record first, write later
///
/// What follows from the end of an item depends on its `extra`, which has its first id and says
/// whether it is a part. The loop does not cache that, and a query for each item would be too slow.
/// So while the commands run, [TurnContext] only reports which items leave their positions, and
/// each gets a [Departure]. [#finish] then reads the `extra` of all of them together, and
/// [DepartureEffects] writes the consequences into the same commit.
///
/// For example, a worker completes a part in a queue with `keep`:
///
/// 1. `TurnContext.complete` calls [#ended], and moves the row among the kept rows. A kept row is
///    found by its due time, which encodes the job's first id. That id is not known yet, so the
///    move gets the placeholder [#KEPT_PLACEHOLDER].
/// 2. [#finish] reads the `extra`, and so learns the first id and the parent.
/// 3. `DepartureEffects.keep` amends the move with the real due time and the result, and a report
///    for the parent is inserted as an outgoing row.
/// 4. The turn commits the kept row and the report together, so a crash cannot separate them.
/// 5. A transfer later carries the report to the parent's partition. There [PartArrivals] counts
///    it, and wakes the parent if it was the last. If the parent is in this partition, the same
///    turn does that without an outgoing row; see [LocalParts].
///
/// ## Invariants
///
/// - An item has one departure in a turn, under the position at which its row is stored. A second
///   change of the item updates that departure.
/// - Every departure is written before the commit ([#isSettled]). Otherwise the placeholder would
///   be stored, and the job could not be found by its id.
/// - The totals in [ChainMemory] are stored in the same commit as the rows that they count.
///
/// In a partition that has never used these features, nothing is recorded or read.
public final class ChainTurn {
  /// The due time of a row that moves among the kept rows, until [#finish] knows the real one.
  public static final long KEPT_PLACEHOLDER = ChainRows.kept(0);

  private static final int EXTRAS_MAX = 1_000;
  private static final int KEPT_EXTRAS_MAX = 250;

  /// A turn that reads no more than this does not wait for memory behind large items.
  private static final long UNRESERVED_BYTES_MAX = 256 << 10;

  public final Aliases aliases;
  private final PartitionStore store;
  private final TurnContext turn;
  private final PartitionMemory memory;
  private final ChainMemory chains;

  /// By the position that the item leaves.
  private final Map<Long, Departure> departures = new LinkedHashMap<>();

  /// How many of the first `departures` have had their [DepartureEffects] written.
  private int withEffects;

  private final List<PartReport> reports = new ArrayList<>();
  private final List<ItemHead> deletedKept = new ArrayList<>();
  private final LocalParts local;
  private @Nullable Joins joins;
  private boolean finished;

  public ChainTurn(PartitionStore store, TurnContext turn, TransferTargets targets) {
    this.store = store;
    this.turn = turn;
    memory = turn.memory();
    chains = memory.chains;
    aliases = new Aliases(turn);
    local = new LocalParts(turn, targets);
    chains.locations.beginTurn(turn.settings().keeping().keeps(), memory.lastNumber());
    if (turn.settings().keeping().keeps()) {
      chains.use();
    }
  }

  // What TurnContext reports. Each method must be called before the change is added to the turn.

  /// Records that an attempt of a leased item has failed.
  public void failed(ItemHead head, String error) {
    if (turn.settings().keeping().keeps()) {
      departure(head).failure = error;
    }
  }

  public void moved(ItemHead head, Move move) {
    chains.watches.changed(head.position());
    chains.recentJoins.left(head.position());
    if (chains.isInUse() && head.isItem()) {
      departure(head).move = move;
    }
  }

  /// Records that an item's row is deleted. Unless the item has [#ended], it counts as removed.
  public void removed(ItemHead head) {
    chains.watches.changed(head.position());
    chains.recentJoins.left(head.position());
    if (chains.isInUse() && head.isUnfinished()) {
      Departure departure = departure(head);
      departure.move = null;
      if (departure.ending == null) {
        departure.ending = ItemChain.Ending.REMOVED;
      }
    }
  }

  /// @param error the item's new error, or empty
  public void ended(ItemHead head, ItemChain.Ending ending, String error) {
    if (chains.isInUse()) {
      Departure departure = departure(head);
      departure.ending = ending;
      departure.error = error;
    }
  }

  public void followUp(ItemHead head, List<FollowUp> then) {
    if (!then.isEmpty()) {
      chains.use();
      departure(head).then = then;
    }
  }

  /// Makes the partition follow its items from now on, even if its owner does not know yet that the
  /// queue has `keep`.
  public void trackDepartures() {
    chains.use();
  }

  public void split(ItemHead head, SplitRequest request) {
    chains.use();
    departure(head).split = request;
  }

  private Departure departure(ItemHead head) {
    boolean written = turn.changes().writes(head.position());
    Move earlier = written ? turn.changes().movedTo(head.position()) : null;
    Departure departure =
        departures.computeIfAbsent(
            earlier == null ? head.position() : earlier.from(),
            from ->
                new Departure(
                    earlier == null
                        ? head
                        : turn.rows().heads(new PositionRange(from, from), 1).getFirst()));
    StoredItem inserted = written ? turn.changes().inserted(head.position()) : null;
    if (inserted != null) {
      departure.extra = inserted.extra();
    } else if (!written && departure.extra == null && turn.isKnownWithoutExtra(head)) {
      departure.extra = ItemExtra.NONE;
    }
    return departure;
  }

  /// Returns where the turn's commands have moved the row that is stored at `position`, if at all.
  public long currentPosition(long position) {
    Departure departure = departures.get(position);
    return departure == null || departure.move == null ? position : departure.move.to();
  }

  /// Returns the chains of `rows` by position, including the waits and joins that this turn's
  /// commands have begun. Blocks unless `rows` is empty.
  public Map<Long, ItemChain> chains(List<ItemHead> rows) {
    if (rows.isEmpty()) {
      return Map.of();
    }
    long reserved = reserveExtras(rows.stream());
    Map<Long, ItemChain> stored =
        turn.rows().chains(rows.stream().map(ItemHead::position).toList());
    if (reserved > 0) {
      turn.budget().release(reserved);
    }
    Map<Long, ItemChain> current = new HashMap<>();
    for (ItemHead row : rows) {
      ItemChain chain = stored.getOrDefault(row.position(), ItemChain.NONE);
      Move move = turn.changes().movedTo(row.position());
      Departure departure = move == null ? null : departures.get(move.from());
      SplitRequest split = departure == null ? null : departure.split;
      current.put(row.position(), split == null ? chain : split.begunAt(row.position(), chain));
    }
    return current;
  }

  // Rows of this package

  /// Deletes an outgoing row that its target has stored.
  public void delivered(ItemHead row) {
    turn.changes().remove(row);
    new ChainWriter(turn).left(row);
  }

  /// Returns the follow-ups among outgoing rows, without parts, copies and reports. Blocks.
  public List<ItemHead> followUps(List<ItemHead> rows) {
    Map<Long, ItemExtra> extras = extras(rows.stream().map(ItemHead::position).toList());
    return rows.stream()
        .filter(row -> isFollowUp(requireNonNull(extras.get(row.position())).chain()))
        .toList();
  }

  private static boolean isFollowUp(ItemChain chain) {
    ItemChain.Send send = chain.send();
    return send != null && !send.copy() && chain.parent() != null && chain.part() == null;
  }

  /// Gives up outgoing rows that are in no open batch. Follow-ups and parts die, and copies and
  /// reports are deleted. Blocks.
  public void undeliverable(List<ItemHead> rows, DropReason reason) {
    Map<Long, ItemExtra> extras = extras(rows.stream().map(ItemHead::position).toList());
    ChainWriter writer = new ChainWriter(turn);
    for (ItemHead row : rows) {
      ItemChain chain = requireNonNull(extras.get(row.position())).chain();
      ItemChain.Send send = chain.send();
      if (send == null) {
        // Another owner has taken over and removed the row. The reload will find that out.
        throw new StorageException.Unavailable(
            "expected an outgoing row in partition " + memory.key() + " but storage has none",
            null);
      }
      if (send.copy() || chain.parent() == null) {
        delivered(row);
        continue;
      }
      if (turn.cancels().endIfCancelled(row, requireNonNull(extras.get(row.position())))) {
        continue;
      }
      turn.deadLetterOutgoing(row, send.queue(), reason);
      writer.left(row);
      boolean awaitsRedrive = reason != DropReason.NO_QUEUE && !turn.settings().dropsDead();
      if (chain.part() != null && !(chain.part().required() && awaitsRedrive)) {
        writer.report(chain, "", ItemChain.Ending.failed(TurnContext.text(reason)), "");
      }
    }
  }

  /// Deletes a part that has not been sent, and reports it to its parent as cancelled.
  public void cancelUnsent(ItemHead row, ItemChain chain, String error) {
    delivered(row);
    new ChainWriter(turn).report(chain, "", ItemChain.Ending.CANCELLED, error);
  }

  /// Adds follow-ups, parts and copies that have reached this partition.
  public void arrived(List<AddCommand.NewItem> items, IncomingItems incoming) {
    if (!chains.isInUse()
        && items.stream()
            .map(item -> item.content().extra())
            .filter(ItemChain::mayHavePart)
            .anyMatch(extra -> ItemExtra.decode(extra).chain().part() != null)) {
      chains.use();
    }
    incoming.produce(incoming.behindDueItems(new AddCommand.Produce(items, turn.now(), null)));
  }

  /// Takes a report of an accepted batch.
  public void arrived(PartReport report) {
    if (chains.isInUse()) {
      reports.add(report);
    }
  }

  /// Deletes a kept row, and with it the job's other records; see [JobRecordCleanup].
  public void deleteKept(ItemHead head) {
    new ChainWriter(turn).removeKept(head);
    if (JobRecordCleanup.isNeeded(memory)) {
      deletedKept.add(head);
    } else {
      turn.discards(head);
    }
  }

  /// Deletes a damaged row. Its job is unknown, so nothing is reported to a parent.
  public void deleteDamaged(ItemHead row) {
    switch (row.state()) {
      case KEPT -> {
        new ChainWriter(turn).removeKept(row);
        new RetainedJobs(turn).forget(row);
        chains.tenants.removeUnknown();
      }
      case OUTGOING -> delivered(row);
      case QUEUED, DELAYED, REDRIVEN, DEAD, PART_RESULT, CRON_SCHEDULE ->
          turn.changes().remove(row);
    }
  }

  /// Reads one page of [ExtraAliases], and deletes those that are unused. Blocks.
  public void sweepExtraAliases() {
    chains.extraAliases.step(turn, new ExtraAliases(turn)::deleteUnused);
  }

  /// Writes the consequences of everything that was recorded. Must be called once, after the turn's
  /// commands. May block.
  ///
  /// @param wake ends the delay of items whose parts have all ended, or whose signal has arrived
  public void finish(IncomingItems incoming, Consumer<List<ItemHead>> wake) {
    assert !finished : "a second call would count the reports of parts again";
    finished = true;
    if (!chains.isInUse()) {
      return;
    }
    chains.keptJoins.release(turn, joins());
    if (memory.checkpoints.isInUse()) {
      wake.accept(turn.checkpoints().toWake());
    }
    HandlerJobs handlers = new HandlerJobs(turn, incoming, Command.AT_ONCE);
    writeEffects(handlers);
    List<PartReport> localReports = local.close(incoming);
    if (!reports.isEmpty() || !localReports.isEmpty()) {
      wake.accept(new PartArrivals(turn, joins()).add(reports, localReports));
      writeEffects(handlers);
    }
    writeRecords();
  }

  /// Writes the consequences for expired items that the assignment has dead-lettered since
  /// [#finish]. May block.
  public void finishAssignment(IncomingItems incoming) {
    assert finished : "items were assigned before the commands' consequences were written";
    if (!departures.isEmpty()) {
      // The turn has finished with its subqueues, so a later turn must put new jobs there.
      writeEffects(new HandlerJobs(turn, incoming, incoming.earliestScheduled()));
      writeRecords();
    }
  }

  /// Whether [#finish] has been called.
  public boolean isFinished() {
    return finished;
  }

  /// Whether the consequences of all departures are written, so that the turn may be committed.
  public boolean isSettled() {
    return finished && departures.isEmpty();
  }

  /// Writes the [DepartureEffects] of the departures that were recorded since the last call.
  private void writeEffects(HandlerJobs handlers) {
    Map<Long, Departure> added = new LinkedHashMap<>();
    departures.entrySet().stream()
        .skip(withEffects)
        .forEach(one -> added.put(one.getKey(), one.getValue()));
    withEffects = departures.size();
    readExtras(added);
    if (memory.checkpoints.isInUse()) {
      noteCheckpoints(added);
    }
    new DepartureEffects(turn, joins(), handlers, local).write(added.values());
  }

  /// Writes the records that depend on all departures together.
  private void writeRecords() {
    if (chains.hasParkedJobs) {
      turn.parked()
          .follow(
              departures.values().stream()
                  .filter(Departure::mayBeParked)
                  .map(Departure::change)
                  .toList());
    }
    List<GroupHolds.Change> holds =
        departures.values().stream()
            .filter(one -> one.mayChangeHold(chains.groupHolds.mayExist()))
            .map(one -> one.hold(memory.key()))
            .toList();
    if (!holds.isEmpty()) {
      turn.holds().follow(holds);
    }
    if (JobRecordCleanup.isNeeded(memory)) {
      cleanUpJobRecords();
      aliases.writeArrivals();
    }
    departures.clear();
    withEffects = 0;
    joins().write(turn.changes());
    chains.writeSummary(turn.changes());
  }

  private void readExtras(Map<Long, Departure> some) {
    List<Long> unread = new ArrayList<>();
    List<ItemHead> withExtra = new ArrayList<>();
    some.forEach((position, one) -> {
      if (one.extra == null) {
        unread.add(position);
      }
      if (!ItemExtra.NONE.equals(one.extra)) {
        withExtra.add(one.head);
      }
    });
    if (!withExtra.isEmpty()) {
      reserveExtras(withExtra.stream());
      readExtras(
          unread, (position, stored) -> requireNonNull(departures.get(position)).setExtra(stored));
    }
  }

  /// Finds out which of the jobs that end have checkpoints.
  private void noteCheckpoints(Map<Long, Departure> some) {
    List<Departure> ended = some.values().stream().filter(one -> one.ending != null).toList();
    Set<String> origins =
        turn.checkpoints().existFor(ended.stream().map(one -> one.origin(memory.key())).toList());
    ended.forEach(one -> one.endsWithCheckpoints = origins.contains(one.origin(memory.key())));
    some.keySet().forEach(memory.checkpoints::forget);
  }

  private void cleanUpJobRecords() {
    JobRecordCleanup cleanup = new JobRecordCleanup(turn);
    cleanup.release(ended(one -> one.isLastRow(turn.settings())).toList());
    new RetainedJobs(turn)
        .release(
            ended(one ->
                one.extra().chain().failedJob() != null && !one.leavesKeptCopy(turn.settings())));
    // Deleting the record of a handler's job can add the record of its failed job to the list.
    for (int from = 0; from < deletedKept.size(); ) {
      int to = Math.min(deletedKept.size(), from + KEPT_EXTRAS_MAX);
      List<ItemHead> page = List.copyOf(deletedKept.subList(from, to));
      Map<Long, ItemExtra> extras = checkedExtras(page);
      List<JobRecordCleanup.LastRow> rows = new ArrayList<>();
      for (ItemHead head : page) {
        ItemExtra extra = requireNonNull(extras.get(head.position()));
        rows.add(new JobRecordCleanup.LastRow(extra.origin(), head, extra));
      }
      cleanup.release(rows);
      from = to;
    }
    deletedKept.clear();
  }

  private Stream<JobRecordCleanup.LastRow> ended(Predicate<Departure> selects) {
    return departures.values().stream()
        .filter(one -> one.ending != null && selects.test(one))
        .map(one -> new JobRecordCleanup.LastRow(one.origin(memory.key()), one.head, one.extra()));
  }

  /// Returns items that are being leased, with the counts of their parts. May block.
  public List<StoredItem> withCounts(List<StoredItem> items) {
    return joins().withCounts(items);
  }

  /// Reads the `extra` of stored rows, by position. Blocks.
  public Map<Long, ItemExtra> extras(List<Long> positions) {
    Map<Long, ItemExtra> extras = new HashMap<>();
    readExtras(positions, (position, stored) -> extras.put(position, ItemExtra.decode(stored)));
    return extras;
  }

  private void readExtras(List<Long> positions, BiConsumer<Long, byte @Nullable []> action) {
    long[] sorted = positions.stream().mapToLong(Long::longValue).sorted().distinct().toArray();
    for (int from = 0; from < sorted.length; from += EXTRAS_MAX) {
      long[] page = Arrays.copyOfRange(sorted, from, Math.min(sorted.length, from + EXTRAS_MAX));
      Map<Long, byte[]> stored = turn.rows().storedExtras(page);
      for (long position : page) {
        action.accept(position, stored.get(position));
      }
    }
  }

  /// Passes one page of stored rows to `action` with their `extra`, within the turn's memory.
  /// Blocks.
  public void withExtras(List<ItemHead> page, BiConsumer<ItemHead, ItemExtra> action) {
    long reserved = reserveExtras(page.stream());
    Map<Long, ItemExtra> extras = checkedExtras(page);
    page.forEach(head -> action.accept(head, requireNonNull(extras.get(head.position()))));
    if (reserved > 0) {
      turn.budget().release(reserved);
    }
  }

  /// Like [#extras]. A kept row without an ending is read whole, which reports it as damaged.
  private Map<Long, ItemExtra> checkedExtras(List<ItemHead> rows) {
    Map<Long, ItemExtra> extras = extras(rows.stream().map(ItemHead::position).toList());
    for (ItemHead row : rows) {
      if (row.isKept() && requireNonNull(extras.get(row.position())).chain().ending() == null) {
        var _ = store.items(memory.opened(), new long[] {row.position()});
      }
    }
    return extras;
  }

  /// Reserves the memory for reading the `extra` of `rows`, and returns its size. May block.
  private long reserveExtras(Stream<ItemHead> rows) {
    long bytes =
        rows.mapToLong(row -> Math.min(row.sizeBytes(), ItemAttributes.SMALL_EXTRA_BYTES)).sum();
    if (bytes <= UNRESERVED_BYTES_MAX) {
      return 0;
    }
    turn.budget().reserve(2 * bytes); // Each `extra` exists as text and in decoded form.
    return 2 * bytes;
  }

  public ChainReader reader() {
    return new ChainReader(store, memory.opened());
  }

  private Joins joins() {
    if (joins == null) {
      joins = new Joins(reader(), chains.recentJoins);
    }
    return joins;
  }
}
