package io.querator.queue.chain;

import io.querator.queue.change.RowCursor;
import io.querator.queue.turn.TurnContext;
import io.querator.storage.PartitionStore;
import io.querator.storage.item.ItemHead;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.LocationRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Adds the [LocationRecord]s that older items lack: those that moved before their queue had
/// `keep`, and those that were redriven before the job format. It reads the unfinished items once,
/// a page in each turn. Afterwards no lookup has to scan. Owned by the partition loop.
public final class LocationBackfill {
  private static final int PAGE_ROWS = 500;

  /// The pause between two pages, which leaves most of the loop's time to other work.
  private static final long PAUSE_MICROS = 20_000;

  /// No row has a lower position number.
  private static final long FIRST_NUMBER = 1;

  private long from;
  private @Nullable RowCursor cursor;
  private long notBefore = Long.MIN_VALUE;

  /// See [io.querator.storage.state.ChainSummary#locatedFrom].
  long from() {
    return from;
  }

  void load(long locatedFrom) {
    from = locatedFrom;
    cursor = from > FIRST_NUMBER ? RowCursor.ofItems(0, from - 1) : null;
  }

  /// @param keeps whether the rows that this turn writes get locations
  void beginTurn(boolean keeps, long lastNumber) {
    if (!keeps) {
      load(0);
    } else if (from == 0) {
      load(lastNumber + 1);
    }
  }

  /// Whether no location is waiting to be added.
  boolean isDone() {
    return cursor == null;
  }

  public long nextStep() {
    return cursor == null ? Long.MAX_VALUE : notBefore;
  }

  /// Reads the next page if that is due. This must precede [DepartureEffects], which deletes the
  /// locations of the rows that move in this turn.
  public void step(PartitionStore store, TurnContext turn) {
    while (cursor != null && notBefore <= turn.now()) {
      List<ItemHead> page = cursor.read(store, turn.memory().opened(), PAGE_ROWS);
      addLocations(page.stream().filter(cursor::covers).toList(), turn);
      if (!cursor.advance(page, PAGE_ROWS)) {
        load(FIRST_NUMBER);
      } else if (page.size() == PAGE_ROWS) {
        notBefore = turn.now() + PAUSE_MICROS;
      }
    }
  }

  private static void addLocations(List<ItemHead> page, TurnContext turn) {
    List<ItemHead> items =
        page.stream()
            .filter(row -> turn.rows().waits(row) || turn.memory().leases.holds(row.position()))
            .toList();
    Map<KeyHash, KeyEntry> missing = new HashMap<>();
    turn.chain()
        .withExtras(
            items,
            (row, extra) -> {
              if (!extra.origin().isEmpty()) {
                KeyEntry key =
                    new LocationRecord(row.position(), row.placedAt()).encode(extra.origin());
                missing.put(key.hash(), key);
              }
            });
    if (!missing.isEmpty()) {
      missing.keySet().removeAll(turn.rows().keysFrom(KeyEntry.KEPT, missing.keySet()).keySet());
      missing.values().forEach(turn.changes()::addKey);
    }
  }
}
