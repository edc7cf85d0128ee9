package io.querator.queue.chain;

import io.querator.queue.budget.MemoryPool;
import io.querator.queue.turn.TurnContext;
import io.querator.storage.item.Heads;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.PageLimit;
import io.querator.storage.item.Position;
import io.querator.storage.item.PositionRange;
import io.querator.storage.item.StoredItem;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads pages of rows for the [Subscriptions], within the turn's memory. Cursors at the same place
/// share the last page, and later turns find it in the [KeptCache]. Owned by the partition loop;
/// lives for one turn.
final class KeptPages {
  private static final long BYTES = 4 << 20;

  /// Up to these sizes, contents are read together with their heads, which saves a query.
  private static final long SMALL_ITEM_BYTES = 16 << 10;

  private static final long SMALL_PAGE_BYTES = 1 << 20;

  final ChainMemory chains;

  /// The size of the copies that the turn has made.
  long copiedBytes;

  private final TurnContext turn;
  private final ChainReader reader;
  private @Nullable PositionRange range;
  private final int itemsMax;
  private List<CopySource> rows = List.of();
  private long reserved;

  KeptPages(TurnContext turn, ChainReader reader) {
    this.turn = turn;
    this.reader = reader;
    chains = turn.memory().chains;
    itemsMax = turn.memory().limits.deadItems();
  }

  /// Returns the first rows after the position number `after`, up to and including `last`.
  List<CopySource> between(long after, long last) {
    long place = Math.max(after, chains.keptFrom - 1);
    if (chains.keptCache.hasRowsAfter(place)) {
      List<CopySource> cached = chains.keptCache.rowsAfter(place).stream().limit(itemsMax).toList();
      return cached.subList(0, fitting(cached.stream().map(CopySource::head).toList()).size());
    }
    List<CopySource> page =
        page(new PositionRange(Position.notReady(place + 1), Position.notReady(last)));
    chains.keptCache.add(place, page);
    return page;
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
  List<CopySource> at(long position) {
    return page(new PositionRange(position, position));
  }

  private List<CopySource> page(PositionRange wanted) {
    if (!wanted.equals(range)) {
      range = wanted;
      rows = List.of();
      resize(0);
      if (!wanted.isEmpty()) {
        rows =
            read(wanted).stream().map(row -> new CopySource(row, turn.settings().queue())).toList();
      }
    }
    return rows;
  }

  /// Returns the first rows whose copies the turn could still write.
  private List<ItemHead> fitting(List<ItemHead> heads) {
    return Heads.first(heads, Math.min(BYTES, turn.changes().movableBytes()));
  }

  private List<StoredItem> read(PositionRange wanted) {
    long guess =
        Math.min(
            SMALL_PAGE_BYTES,
            Math.min(itemsMax, wanted.to() - wanted.from() + 1) * SMALL_ITEM_BYTES);
    reserved = turn.budget().tryReserve(MemoryPool.costOf(guess)) ? MemoryPool.costOf(guess) : 0;
    PageLimit limit = new PageLimit(itemsMax, guess, reserved == 0 ? 0 : SMALL_ITEM_BYTES);
    List<StoredItem> found = reader.store().items(reader.opened(), wanted, limit);
    List<ItemHead> page = fitting(found.stream().map(StoredItem::head).toList());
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
