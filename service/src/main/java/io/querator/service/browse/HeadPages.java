package io.querator.service.browse;

import io.querator.queue.ItemId;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionKey;
import io.querator.storage.PartitionStore;
import io.querator.storage.item.Due;
import io.querator.storage.item.DueRange;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.PositionRange;
import io.querator.storage.item.Subqueue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Reads item rows without their content, page by page. Each [Source] is used by one thread.
public record HeadPages(PartitionStore store, Opened opened) {
  static final int ROWS = 1_000;

  /// The range of all rows that wait in subqueues.
  static final DueRange SUBQUEUES = range(Subqueue.MIN, Subqueue.LAST);

  /// The range of the rows that are scheduled.
  static final DueRange DELAYED = new DueRange(Due.FIRST, Subqueue.MIN - 1);

  /// The ranges of the rows that are scheduled, or are being transferred to another queue.
  static final List<DueRange> NOT_QUEUED =
      List.of(DELAYED, new DueRange(Due.FIRST_REDRIVEN, ItemHead.NEVER));

  /// A sequence of pages. `next` returns an empty list only when there are no more rows.
  @FunctionalInterface
  public interface Source {
    List<ItemHead> next();

    /// Returns a source that applies `filter` to each page, and skips pages that become empty.
    default Source narrowed(UnaryOperator<List<ItemHead>> filter) {
      return () -> {
        for (List<ItemHead> page = next(); !page.isEmpty(); page = next()) {
          List<ItemHead> chosen = filter.apply(page);
          if (!chosen.isEmpty()) {
            return chosen;
          }
        }
        return List.of();
      };
    }

    default Source where(Predicate<ItemHead> wanted) {
      return narrowed(page -> page.stream().filter(wanted).toList());
    }
  }

  /// Returns the range of the rows whose due times are between `first` and `last`, inclusive.
  public static DueRange range(long first, long last) {
    return new DueRange(new Due(first, Long.MIN_VALUE), last);
  }

  /// Returns the rows of `range` in the order of the due-time index.
  public Source byDue(DueRange range) {
    return paged(
        last -> store.due(opened, last == null ? range.after() : last.due(), range.until(), ROWS));
  }

  public Source byPosition(PositionRange range) {
    return paged(last ->
        store.heads(
            opened,
            last == null ? range : new PositionRange(last.position() + 1, range.to()),
            ROWS));
  }

  /// Returns the rows of `range` that got their positions in the second of `time` or later.
  ///
  /// @param range either all ready positions or all not-ready positions
  public Source placedSince(PartitionKey partition, PositionRange range, long time) {
    ItemId first = ItemId.of(new PartitionKey(0), time, 0);
    long from = new PivotSearch(partition, store, opened, range).firstNotBefore(first);
    return byPosition(new PositionRange(from, range.to()));
  }

  /// Returns the rows of `range` in the order of their positions, starting at `from`.
  ///
  /// The index provides that order only within one subqueue. For a wider range, see [Sorted].
  Source byPosition(DueRange range, long from) {
    long first = range.after().dueAt();
    if (first == range.until()) {
      return byDue(new DueRange(new Due(first, Math.max(from, Long.MIN_VALUE + 1) - 1), first));
    }
    return byPosition(range, new PositionRange(from, -1));
  }

  /// Returns the rows that are in both ranges, in the order of their positions.
  Source byPosition(DueRange range, PositionRange positions) {
    return new Sorted(this, range, positions);
  }

  /// Returns the rows at `positions`, which must be in ascending order.
  Source at(long[] positions) {
    return at(positions, ROWS);
  }

  /// Returns the same rows as the method above, in pages of at most `pageRows`.
  Source at(long[] positions, int pageRows) {
    return new Source() {
      private int next;

      @Override
      public List<ItemHead> next() {
        while (next < positions.length) {
          int to = Math.min(positions.length, next + pageRows);
          List<ItemHead> rows = store.heads(opened, Arrays.copyOfRange(positions, next, to));
          next = to;
          if (!rows.isEmpty()) {
            return rows;
          }
        }
        return List.of();
      }
    };
  }

  /// Finds each page in two ways, which take turns until one of them has it. Reading the whole
  /// range from the index is faster if the range has few rows. Scanning all not-ready rows is
  /// faster if few of them are outside the range, which is not the case in a queue with many kept
  /// items.
  private static final class Sorted implements Source {
    /// The scan returns a page as soon as it has found so many rows.
    private static final int SCANNED_MIN = 100;

    private final HeadPages pages;
    private final DueRange range;
    private PositionRange rest;

    private Sorted(HeadPages pages, DueRange range, PositionRange positions) {
      this.pages = pages;
      this.range = range;
      rest = positions;
    }

    @Override
    public List<ItemHead> next() {
      if (rest.isEmpty()) {
        return List.of();
      }
      Source index = pages.byDue(range);
      Source scan = pages.byPosition(rest);
      TreeMap<Long, ItemHead> lowest = new TreeMap<>();
      List<ItemHead> scanned = new ArrayList<>();
      while (true) {
        List<ItemHead> rows = index.next();
        rows.stream()
            .filter(head -> rest.contains(head.position()))
            .forEach(head -> lowest.put(head.position(), head));
        while (lowest.size() > ROWS) {
          lowest.pollLastEntry();
        }
        if (rows.size() < ROWS) {
          continueAfter(lowest.size() < ROWS ? rest.to() : lowest.lastKey());
          return List.copyOf(lowest.values());
        }
        rows = scan.next();
        rows.stream().filter(range::covers).forEach(scanned::add);
        if (rows.size() < ROWS || scanned.size() >= SCANNED_MIN) {
          continueAfter(rows.size() < ROWS ? rest.to() : rows.getLast().position());
          return scanned;
        }
      }
    }

    private void continueAfter(long position) {
      rest = new PositionRange(position + 1, rest.to());
    }
  }

  /// @param read returns the page after the given row, or the first page for null. A page that is
  ///   not full is the last
  private static Source paged(Function<@Nullable ItemHead, List<ItemHead>> read) {
    return new Source() {
      private @Nullable ItemHead last;
      private boolean ended;

      @Override
      public List<ItemHead> next() {
        List<ItemHead> page = ended ? List.of() : read.apply(last);
        ended = page.size() < ROWS;
        last = ended ? null : page.getLast();
        return page;
      }
    };
  }
}
