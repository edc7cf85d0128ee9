package io.querator.queue.cancel;

import io.querator.queue.memory.PartitionMemory;
import io.querator.queue.turn.ItemMoves;
import io.querator.storage.PartitionStore;
import io.querator.storage.item.ChainRows;
import io.querator.storage.item.Due;
import io.querator.storage.item.DueRange;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Position;
import io.querator.storage.item.PositionRange;
import io.querator.storage.item.Subqueue;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/// Reads the partition's items, or its outgoing rows, one page in each turn. One *round* over the
/// rows serves all tombstones that existed when it began. Owned by the partition loop.
final class PartSweep {
  static final int PAGE_ROWS = 1_000;

  /// After so many pages without a cancelled part, the sweep leaves more time to other work.
  private static final int QUICK_PAGES = 10;

  private static final long PAGE_PAUSE_MICROS = 20_000;
  private static final long RETRY_MICROS = 500_000;

  private final boolean readsReadyRows;
  private final DueRange range;

  // The numbers of the tombstones of the current round, and of those that wait for the next.
  private final Set<Long> current = new HashSet<>();
  private final Set<Long> waiting = new HashSet<>();

  private long nextRound = Long.MIN_VALUE;
  private long nextPage = Long.MIN_VALUE;
  private int idlePages;

  /// The round ignores rows with a higher position number, so that it ends in a growing queue.
  private long lastNumber;

  private PositionRange readyRows = new PositionRange(0, -1);
  private Due after;

  private PartSweep(boolean readsReadyRows, DueRange range) {
    this.readsReadyRows = readsReadyRows;
    this.range = range;
    after = range.after();
  }

  /// The index of due times passes over the kept rows, of which there may be millions.
  static PartSweep ofItems() {
    return new PartSweep(true, new DueRange(Due.FIRST, Subqueue.LAST));
  }

  static PartSweep ofUnsentParts() {
    return new PartSweep(
        false, new DueRange(new Due(ChainRows.MIN, Long.MIN_VALUE), ChainRows.LANES_MAX));
  }

  void add(long tombstone) {
    waiting.add(tombstone);
    nextRound = Long.MIN_VALUE;
  }

  /// Like [#add], but the next round begins after a pause unless another tombstone needs it.
  void addLater(long tombstone, long now) {
    if (waiting.isEmpty()) {
      nextRound = now + RETRY_MICROS;
    }
    waiting.add(tombstone);
  }

  boolean has(long tombstone) {
    return current.contains(tombstone) || waiting.contains(tombstone);
  }

  long nextStep() {
    if (!current.isEmpty()) {
      return nextPage;
    }
    return waiting.isEmpty() ? Long.MAX_VALUE : nextRound;
  }

  /// Reads the next page if that is due. Blocks in that case.
  ///
  /// @param cancel ends the cancelled parts among some rows until the turn is full
  /// @return the tombstones whose round has ended
  Set<Long> step(PartitionStore store, ItemMoves moves, Consumer<List<ItemHead>> cancel) {
    if (moves.now < nextStep()) {
      return Set.of();
    }
    PartitionMemory memory = moves.memory;
    if (current.isEmpty()) {
      beginRound(memory);
    }
    int max = Math.min(PAGE_ROWS, memory.limits.chunkItems());
    List<ItemHead> page =
        readyRows.isEmpty()
            ? store.due(memory.opened(), after, range.until(), max)
            : store.heads(memory.opened(), readyRows, max);
    long before = moves.totals.cancelled;
    cancel.accept(
        page.stream().filter(row -> !isNew(row) && !moves.changes.takes(row.position())).toList());
    idlePages = moves.totals.cancelled == before ? idlePages + 1 : 0;
    nextPage = idlePages > QUICK_PAGES ? moves.now + PAGE_PAUSE_MICROS : Long.MIN_VALUE;
    if (moves.changes.isFull() || advance(page, page.size() == max)) {
      return Set.of();
    }
    Set<Long> ended = Set.copyOf(current);
    current.clear();
    return ended;
  }

  private void beginRound(PartitionMemory memory) {
    current.addAll(waiting);
    waiting.clear();
    idlePages = 0;
    lastNumber = memory.lastNumber();
    readyRows = new PositionRange(memory.marks().ready(), readsReadyRows ? lastNumber : -1);
    after = range.after();
  }

  private boolean isNew(ItemHead row) {
    return Position.number(row.position()) > lastNumber;
  }

  /// Moves beyond `page`, and returns whether the round has further pages.
  private boolean advance(List<ItemHead> page, boolean isFull) {
    if (!readyRows.isEmpty()) {
      readyRows =
          new PositionRange((isFull ? page.getLast().position() : lastNumber) + 1, lastNumber);
      return true;
    }
    if (isFull) {
      Due last = page.getLast().due();
      after = isNew(page.getLast()) ? new Due(last.dueAt() + 1, Long.MIN_VALUE) : last;
    }
    return isFull && after.dueAt() <= range.until();
  }
}
