package io.querator.queue.change;

import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionStore;
import io.querator.storage.item.ChainRows;
import io.querator.storage.item.Due;
import io.querator.storage.item.DueRange;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Position;
import io.querator.storage.item.PositionRange;
import io.querator.storage.item.Subqueue;
import java.util.List;

/// One pass over a partition's rows, which a sweep reads page by page in successive turns. It
/// ignores the rows that are written meanwhile, so that it ends in a growing queue. Owned by the
/// partition loop.
public final class RowCursor {
  private final long lastNumber;
  private final long lastDue;
  private PositionRange readyRows;
  private Due after;

  private RowCursor(PositionRange readyRows, DueRange range, long lastNumber) {
    this.readyRows = readyRows;
    this.lastNumber = lastNumber;
    after = range.after();
    lastDue = range.until();
  }

  /// Covers the unfinished items up to the position number `lastNumber`. The index of due times
  /// passes over the kept rows, of which there may be millions.
  public static RowCursor ofItems(long firstReady, long lastNumber) {
    return new RowCursor(
        new PositionRange(firstReady, lastNumber),
        new DueRange(Due.FIRST, Subqueue.LAST),
        lastNumber);
  }

  /// Covers the follow-ups, parts and copies that have not been sent.
  public static RowCursor ofOutgoing(long lastNumber) {
    return new RowCursor(
        new PositionRange(0, -1),
        new DueRange(new Due(ChainRows.MIN, Long.MIN_VALUE), ChainRows.LANES_MAX),
        lastNumber);
  }

  /// Reads the next page, which may include rows that the pass does not cover. Blocks.
  public List<ItemHead> read(PartitionStore store, Opened opened, int max) {
    return readyRows.isEmpty()
        ? store.due(opened, after, lastDue, max)
        : store.heads(opened, readyRows, max);
  }

  public boolean covers(ItemHead row) {
    return Position.number(row.position()) <= lastNumber;
  }

  /// Moves beyond `page`, and returns whether there are further pages.
  public boolean advance(List<ItemHead> page, int max) {
    boolean isFull = page.size() == max;
    if (!readyRows.isEmpty()) {
      readyRows =
          new PositionRange((isFull ? page.getLast().position() : lastNumber) + 1, lastNumber);
      return true;
    }
    if (isFull) {
      Due last = page.getLast().due();
      after = covers(page.getLast()) ? last : new Due(last.dueAt() + 1, Long.MIN_VALUE);
    }
    return isFull && after.dueAt() <= lastDue;
  }
}
