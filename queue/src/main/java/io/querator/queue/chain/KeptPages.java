package io.querator.queue.chain;

import io.querator.queue.budget.MemoryPool;
import io.querator.queue.turn.TurnContext;
import io.querator.storage.item.Heads;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.PageLimit;
import io.querator.storage.item.Position;
import io.querator.storage.item.PositionRange;
import io.querator.storage.item.StoredItem;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reads pages of rows for the [Subscriptions], within the turn's memory. Cursors at the same place
/// share the last page. Owned by the partition loop; lives for one turn.
final class KeptPages {
  private static final int ITEMS = 1_000;
  private static final long BYTES = 4 << 20;

  /// Up to these sizes, contents are read together with their heads, which saves a query.
  private static final long SMALL_ITEM_BYTES = 16 << 10;

  private static final long SMALL_PAGE_BYTES = 1 << 20;

  private static final long SHARED_EXTRA_BYTES = 2 << 10;

  final ChainMemory chains;

  /// The size of the copies that the turn has written.
  long copiedBytes;

  private final TurnContext turn;
  private final ChainReader reader;
  private @Nullable PositionRange range;
  private List<StoredItem> rows = List.of();
  private final Map<Long, ItemExtra> extras = new HashMap<>();
  private long reserved;

  KeptPages(TurnContext turn, ChainReader reader) {
    this.turn = turn;
    this.reader = reader;
    chains = turn.memory().chains;
  }

  /// Returns the first rows after the position number `after`, up to and including `last`.
  List<StoredItem> between(long after, long last) {
    return page(
        new PositionRange(
            Position.notReady(Math.max(after + 1, chains.keptFrom)), Position.notReady(last)));
  }

  /// Returns the positions of the damaged kept rows that [#between] leaves out.
  List<Long> damagedBetween(long after, long last) {
    return turn.memory()
        .damage
        .heads()
        .filter(ItemHead::isKept)
        .map(ItemHead::position)
        .filter(at -> after < Position.number(at) && Position.number(at) <= last)
        .toList();
  }

  /// Returns the row at `position`, if it exists.
  List<StoredItem> at(long position) {
    return page(new PositionRange(position, position));
  }

  private List<StoredItem> page(PositionRange wanted) {
    if (!wanted.equals(range)) {
      range = wanted;
      rows = List.of();
      extras.clear();
      resize(0);
      if (!wanted.isEmpty()) {
        rows = read(wanted);
      }
    }
    return rows;
  }

  /// Returns the `extra` of a row of the last page. A small row is decoded only once.
  ItemExtra extra(StoredItem row) {
    return row.heldBytes() > SHARED_EXTRA_BYTES
        ? row.extra()
        : extras.computeIfAbsent(row.position(), _ -> row.extra());
  }

  private List<StoredItem> read(PositionRange wanted) {
    long guess =
        Math.min(
            SMALL_PAGE_BYTES, Math.min(ITEMS, wanted.to() - wanted.from() + 1) * SMALL_ITEM_BYTES);
    reserved = turn.budget().tryReserve(MemoryPool.costOf(guess)) ? MemoryPool.costOf(guess) : 0;
    PageLimit limit = new PageLimit(ITEMS, guess, reserved == 0 ? 0 : SMALL_ITEM_BYTES);
    List<StoredItem> found = reader.store().items(reader.opened(), wanted, limit);
    List<ItemHead> page =
        Heads.first(
            found.stream().map(StoredItem::head).toList(),
            Math.min(BYTES, turn.changes().movableBytes()));
    resize(MemoryPool.costOf(page));
    return turn.rows().withContents(found.subList(0, page.size()));
  }

  private void resize(long bytes) {
    if (bytes > reserved) {
      turn.budget().reserve(bytes - reserved);
    } else {
      turn.budget().release(reserved - bytes);
    }
    reserved = bytes;
  }
}
