package io.querator.service.browse;

import io.querator.queue.memory.LowWaterMarks;
import io.querator.service.browse.HeadPages.Source;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionStore;
import io.querator.storage.item.Due;
import io.querator.storage.item.DueRange;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.PositionRange;
import io.querator.storage.item.Subqueue;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Finds the rows of a listing, page by page, in the order of their positions. It reads only their
/// heads. Used by one thread.
///
/// Below a low-water mark, only leased rows are read. The other rows there count as deleted, and
/// there may be millions of them.
public final class RowPages {

  private static final int ITEMS = 500;

  /// How many rows are read at a time in order to skip them.
  private static final int PASSED_ITEMS = 10_000;

  private final PartitionStore store;
  private final Opened opened;
  private final HeldPages held;
  private final LowWaterMarks marks;

  RowPages(HeldPages held, LowWaterMarks marks) {
    this.store = held.heads().store();
    this.opened = held.heads().opened();
    this.held = held;
    this.marks = marks;
  }

  /// Returns the ready rows.
  ///
  /// @param from the first position to include, as in the other methods of this class
  Source ready(long from) {
    Source leased = leased(from, marks.ready());
    Source rest = following(Math.max(from, marks.ready()), Long.MAX_VALUE, this::items);
    return () -> {
      List<ItemHead> rows = leased.next();
      return rows.isEmpty() ? rest.next() : rows;
    };
  }

  /// Returns sources that together cover the rows of all subqueues.
  List<Source> subqueues(long from) {
    List<Source> sources = new ArrayList<>();
    sources.add(leased(from, marks.subqueues()));
    // No row is stored at the mark itself.
    long first = Math.max(from, marks.subqueues() + 1);
    if (hasKeyed()) {
      sources.add(held.heads().byPosition(HeadPages.SUBQUEUES, first));
      return sources;
    }
    for (long subqueue : Subqueue.ALL) {
      sources.add(
          following(
              first,
              -1,
              range -> store.due(opened, new Due(subqueue, range.from() - 1), subqueue, ITEMS)));
    }
    return sources;
  }

  /// Returns whether any waiting row has a tenant or a group.
  private boolean hasKeyed() {
    List<DueRange> keyed =
        IntStream.rangeClosed(Subqueue.PRIORITY_FIRST, Subqueue.PRIORITY_LAST)
            .mapToObj(priority ->
                HeadPages.range(
                    Subqueue.of(priority, 1), Subqueue.of(priority, Subqueue.key(Subqueue.LAST))))
            .toList();
    return !store.firsts(opened, keyed, 1).stream().allMatch(List::isEmpty);
  }

  /// Returns the rows that are scheduled, or are being transferred to another queue.
  Source notQueued(long from) {
    return following(Math.max(from, marks.notQueued()), -1, this::notQueued);
  }

  /// Reads the first page of such rows in `range`. Many rows of subqueues may be stored between
  /// them, and those are skipped.
  private List<ItemHead> notQueued(PositionRange range) {
    List<ItemHead> rows = items(range);
    while (!rows.isEmpty() && rows.stream().noneMatch(ItemHead::countsAsScheduled)) {
      PositionRange rest = new PositionRange(rows.getLast().position() + 1, range.to());
      ItemHead first = first(store, opened, rest, ItemHead::countsAsScheduled);
      rows = first == null ? List.of() : items(new PositionRange(first.position(), range.to()));
    }
    return rows.stream().filter(ItemHead::countsAsScheduled).toList();
  }

  /// Returns the first row in a range of not-ready positions that matches `wanted`, or null.
  public static @Nullable ItemHead first(
      PartitionStore store, Opened opened, PositionRange range, Predicate<ItemHead> wanted) {
    List<ItemHead> rows = store.heads(opened, range, 1);
    while (!rows.isEmpty() && rows.stream().noneMatch(wanted)) {
      PositionRange rest = new PositionRange(rows.getLast().position() + 1, range.to());
      rows = store.heads(opened, rest, PASSED_ITEMS);
    }
    return rows.stream().filter(wanted).findFirst().orElse(null);
  }

  private List<ItemHead> items(PositionRange range) {
    return store.heads(opened, range, ITEMS);
  }

  /// @param read returns the first rows of a range
  private static Source following(
      long from, long to, Function<PositionRange, List<ItemHead>> read) {
    return new Source() {
      private long next = from;
      private boolean ended;

      @Override
      public List<ItemHead> next() {
        List<ItemHead> rows = ended ? List.of() : read.apply(new PositionRange(next, to));
        if (rows.isEmpty() || rows.getLast().position() == to) {
          ended = true;
        } else {
          next = rows.getLast().position() + 1;
        }
        return rows;
      }
    };
  }

  /// Returns the leased rows from position `from` up to, but not including, `mark`.
  private Source leased(long from, long mark) {
    return from < mark ? held.leased(new PositionRange(from, mark - 1)) : List::of;
  }
}
