package io.querator.queue.cancel;

import static java.util.Objects.requireNonNull;

import io.querator.queue.change.RowCursor;
import io.querator.queue.memory.PartitionMemory;
import io.querator.queue.turn.TurnContext;
import io.querator.storage.PartitionStore;
import io.querator.storage.item.ItemHead;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Reads the partition's items, or its outgoing rows, one page in each turn. One *round* over the
/// rows serves all tombstones that existed when it began. Owned by the partition loop.
final class PartSweep {
  static final int PAGE_ROWS = 1_000;

  /// After so many pages without a cancelled part, the sweep leaves more time to other work.
  private static final int QUICK_PAGES = 10;

  private static final long PAGE_PAUSE_MICROS = 20_000;
  private static final long RETRY_MICROS = 500_000;

  private final Function<PartitionMemory, RowCursor> rows;

  // The numbers of the tombstones of the current round, and of those that wait for the next.
  private final Set<Long> current = new HashSet<>();
  private final Set<Long> waiting = new HashSet<>();

  private long nextRound = Long.MIN_VALUE;
  private long nextPage = Long.MIN_VALUE;
  private int idlePages;

  private @Nullable RowCursor round;

  private PartSweep(Function<PartitionMemory, RowCursor> rows) {
    this.rows = rows;
  }

  static PartSweep ofItems() {
    return new PartSweep(memory -> RowCursor.ofItems(memory.marks().ready(), memory.lastNumber()));
  }

  static PartSweep ofUnsentParts() {
    return new PartSweep(memory -> RowCursor.ofOutgoing(memory.lastNumber()));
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
  Set<Long> step(PartitionStore store, TurnContext turn, Consumer<List<ItemHead>> cancel) {
    if (turn.now() < nextStep()) {
      return Set.of();
    }
    PartitionMemory memory = turn.memory();
    if (current.isEmpty()) {
      beginRound(memory);
    }
    int max = Math.min(PAGE_ROWS, memory.limits.chunkItems());
    RowCursor cursor = requireNonNull(round);
    List<ItemHead> page = cursor.read(store, memory.opened(), max);
    long before = turn.totals().cancelled;
    cancel.accept(
        page.stream()
            .filter(row -> cursor.covers(row) && !turn.changes().takes(row.position()))
            .toList());
    idlePages = turn.totals().cancelled == before ? idlePages + 1 : 0;
    nextPage = idlePages > QUICK_PAGES ? turn.now() + PAGE_PAUSE_MICROS : Long.MIN_VALUE;
    if (turn.changes().isFull() || cursor.advance(page, max)) {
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
    round = rows.apply(memory);
  }
}
