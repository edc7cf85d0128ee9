package io.querator.queue;

import io.querator.storage.ItemHead;
import io.querator.storage.LowWater;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionKey;
import io.querator.storage.Position;
import io.querator.storage.PositionRange;
import io.querator.storage.StoredItem;
import io.querator.storage.StoredLease;
import io.querator.storage.Strand;

/// All that a loop remembers of its partition. Owned by the partition loop.
///
/// It can be thrown away at any time and read again with [MemoryLoader]: it holds nothing that is
/// not durable, but for what a turn under way has decided.
final class PartitionMemory {
  final long generation;
  final ItemCounts counts;
  final Lines lines;
  final LeaseTable leases;
  final Schedule schedule;
  final DeadPipeline dead;
  final DeadPipeline redriven;

  final Releases releases = new Releases();
  final UntoldLeases untold;

  final EndedLeases endedLeases = new EndedLeases();

  private final PartitionKey key;
  private final PartitionLimits limits;
  private final MemoryBudget budget;

  /// The database's clock minus the loop's, in microseconds.
  final long clockOffset;

  private final Positions positions;
  private Opened opened;
  private long lastPlacedAt;
  private LowWater lowWater;

  /// Where there are strands, these two take the place of the low-water mark of not-ready rows.
  private final MarkNote strandsMark = new MarkNote(MarkNote.STRANDS);

  private final MarkNote notQueuedMark = new MarkNote(MarkNote.NOT_QUEUED);

  /// Raised when rows that memory does not hold were touched: what was read of them before is out
  /// of date.
  private long rangeGeneration;

  PartitionMemory(
      PartitionKey key,
      Opened opened,
      Positions positions,
      UntoldLeases untold,
      long generation,
      ItemCounts counts,
      long clockOffset,
      PartitionLimits limits,
      LeaseBudget leaseBudget,
      Consumers consumers,
      MemoryBudget budget) {
    this.key = key;
    this.opened = opened;
    this.positions = positions;
    this.untold = untold;
    this.generation = generation;
    this.counts = counts;
    this.clockOffset = clockOffset;
    this.limits = limits;
    this.budget = budget;
    leases = new LeaseTable(leaseBudget, consumers, counts.baseMillis());
    schedule = new Schedule(limits.scheduledItems());
    dead = new DeadPipeline(limits.scheduledItems());
    redriven = new DeadPipeline(limits.scheduledItems());
    lowWater = opened.lowWater();
    PositionRange stored = new PositionRange(lowWater.ready(), positions.last());
    lines = new Lines(new Line(this, limits, budget, ItemHead.READY, stored));
  }

  /// The partition's identity.
  PartitionKey key() {
    return key;
  }

  Opened opened() {
    return opened;
  }

  /// Follows an epoch that the store has raised.
  void opened(Opened raised) {
    opened = raised;
  }

  // Positions and places

  long nextReady() {
    return positions.ready();
  }

  long nextNotReady() {
    return positions.notReady();
  }

  long nextLease() {
    return positions.lease();
  }

  /// When an item that takes a place at `now` is said to have taken it: by the database's clock,
  /// which all owners share, and never before the item in front of it.
  long placedAt(long now) {
    lastPlacedAt = Math.max(lastPlacedAt, now + clockOffset);
    return lastPlacedAt;
  }

  /// A row was read, which no later one is said to be placed before.
  void seen(ItemHead head) {
    lastPlacedAt = Math.max(lastPlacedAt, head.placedAt());
  }

  long rangeGeneration() {
    return rangeGeneration;
  }

  void touchRange() {
    rangeGeneration++;
  }

  // Strands

  /// The line for an item that is to wait at `dueAt`, now or when it is due. From the first that is
  /// not [ItemHead#READY] on, the partition has strands.
  Line lineFor(long dueAt) {
    if (dueAt != ItemHead.READY && !lines.hasStrands()) {
      addStrands(Position.notReady(positions.last()) + 1);
    }
    return lines.of(dueAt);
  }

  /// What is stored says that the partition has strands.
  void foundStrands() {
    // no row is at the mark itself
    addStrands(marks().strands() + 1);
  }

  /// @param from no live row of a strand is below
  private void addStrands(long from) {
    PositionRange stored = new PositionRange(from, Position.notReady(positions.last()));
    lines.add(
        Strand.ALL.stream().map(dueAt -> new Line(this, limits, budget, dueAt, stored)).toList());
    if (!strandsMark.exists()) {
      strandsMark.set(Long.MIN_VALUE); // by which the next owner knows
    }
  }

  /// Takes in what is stored as a lease, if it is a note.
  ///
  /// @return whether it is one
  boolean loadNote(StoredLease lease) {
    return strandsMark.load(lease) || notQueuedMark.load(lease);
  }

  /// Writes the notes that have changed. At the end of a turn, since a note takes a number, and the
  /// items of a produce have numbers without a gap.
  void writeNotes(Changes changes) {
    strandsMark.write(changes, positions);
    notQueuedMark.write(changes, positions);
  }

  // Clear

  LowWater lowWater() {
    return lowWater;
  }

  Marks marks() {
    return new Marks(
        lowWater.ready(),
        Math.max(lowWater.notReady(), strandsMark.mark()),
        Math.max(lowWater.notReady(), notQueuedMark.mark()),
        lines.hasStrands());
  }

  /// Everything that is ready or in a strand now, and under no lease, is gone.
  void clearQueued() {
    lowWater = new LowWater(lines.ready.nextPosition(), lowWater.notReady());
    if (lines.hasStrands()) {
      strandsMark.set(nextNotReady());
    }
    clearLines();
    counts.clearReady(leases.items(), leases.createdSumMillis());
    touchRange();
  }

  /// Everything else is gone.
  void clearNotQueued() {
    schedule.clear();
    dead.clear();
    redriven.clear();
    if (lines.hasStrands()) {
      notQueuedMark.set(nextNotReady());
    } else {
      lowWater = new LowWater(lowWater.ready(), nextNotReady());
    }
    counts.clearScheduled();
    touchRange();
  }

  /// The mark up to which all ready rows are gone. It stays below what is leased, since that may
  /// come back to its place; only a clear passes over leased items.
  LowWater raiseLowWater() {
    StoredItem first = lines.ready.window.peek();
    long waiting = first == null ? lines.ready.windowEnd() + 1 : first.position();
    long ready = Math.min(leases.firstReadyPosition(), waiting);
    lowWater = new LowWater(Math.max(lowWater.ready(), ready), lowWater.notReady());
    return lowWater;
  }

  boolean isCleared(ItemHead head) {
    return marks().isCleared(head);
  }

  /// Gives all budgets back.
  void discard() {
    clearLines();
    leases.clear();
  }

  private void clearLines() {
    for (Line line : lines.all()) {
      line.clear();
    }
  }
}
