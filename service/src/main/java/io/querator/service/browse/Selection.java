package io.querator.service.browse;

import io.querator.queue.ItemId;
import io.querator.queue.Partition;
import io.querator.queue.PartitionStats;
import io.querator.queue.memory.LowWaterMarks;
import io.querator.service.browse.ItemReader.Kind;
import io.querator.storage.item.DueRange;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.PositionRange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Determines which rows of a partition a listing reads.
///
/// @param filter the tenant or group to list, or null for all items
/// @param leasedOnly whether items that are not leased may be left out
/// @param ids if not null, only the rows at the positions of these ids are read
public record Selection(
    Kind kind, @Nullable ItemFilter filter, boolean leasedOnly, @Nullable List<ItemId> ids) {
  public Selection(Kind kind, @Nullable ItemFilter filter, boolean leasedOnly) {
    this(kind, filter, leasedOnly, null);
  }

  /// @param ids at most 10,000 ids, all from the partition that is listed
  public static Selection of(Kind kind, List<ItemId> ids) {
    return new Selection(kind, null, false, ids);
  }

  /// @param from returns the first position to include from a range
  List<HeadPages.Source> sources(
      Partition partition,
      HeldPages held,
      LowWaterMarks marks,
      ToLongFunction<PositionRange> from) {
    HeadPages heads = held.heads();
    if (ids != null) {
      return Stream.of(PositionRange.READY, PositionRange.NOT_READY)
          .map(range -> named(ids, heads, rest(range, from)))
          .toList();
    }
    PartitionStats stats = partition.stats();
    if (kind == Kind.KEPT) {
      return List.of(heads.byPosition(rest(PositionRange.NOT_READY, from)).where(ItemHead::isKept));
    }
    boolean inGroups = stats.retrying().inGroups() > 0;
    if (kind == Kind.RETRYING && (filter != null || !inGroups)) {
      // An item of a group waits for its back-off among the queued items.
      return Stream.of(Kind.SCHEDULED, Kind.READY)
          .filter(part -> part == Kind.SCHEDULED || inGroups)
          .flatMap(part ->
              new Selection(part, filter, false).sources(partition, held, marks, from).stream())
          .toList();
    }
    boolean onlySubqueues = marks.hasSubqueues() && stats.exact() && stats.scheduled() == 0;
    if (kind == Kind.RETRYING || kind == Kind.SUSPENDED) {
      HeadPages.Source rows =
          held.marked(
              rest(PositionRange.NOT_READY, from),
              window -> onlySubqueues ? List.of() : List.of(delayed(heads, marks, window)));
      return List.of(filter == null ? rows : filter.among(rows, partition));
    }
    if (kind == Kind.SCHEDULED && onlySubqueues) {
      return List.of();
    }
    if (filter != null) {
      return candidates(filter, heads, from).stream()
          .map(rows -> filter.among(rows, partition))
          .toList();
    }
    if (kind == Kind.SCHEDULED && stats.chains().rows() > 0) {
      // Millions of kept rows may be stored between the scheduled rows, so use the index.
      long first = from.applyAsLong(PositionRange.NOT_READY);
      return HeadPages.NOT_QUEUED.stream().map(range -> heads.byPosition(range, first)).toList();
    }
    RowPages pages = new RowPages(held, marks);
    if (kind == Kind.SCHEDULED) {
      return List.of(pages.notQueued(from.applyAsLong(PositionRange.NOT_READY)));
    }
    List<HeadPages.Source> sources = new ArrayList<>();
    PositionRange ready = rest(PositionRange.READY, from);
    sources.add(leasedOnly ? held.leased(ready) : pages.ready(ready.from()));
    if (marks.hasSubqueues()) {
      PositionRange others = rest(PositionRange.NOT_READY, from);
      sources.addAll(leasedOnly ? List.of(held.leased(others)) : pages.subqueues(others.from()));
    }
    return sources;
  }

  private static PositionRange rest(PositionRange range, ToLongFunction<PositionRange> from) {
    return new PositionRange(from.applyAsLong(range), range.to());
  }

  private static HeadPages.Source delayed(
      HeadPages heads, LowWaterMarks marks, PositionRange range) {
    long first = Math.max(range.from(), marks.notQueued());
    return heads.byPosition(HeadPages.DELAYED, new PositionRange(first, range.to()));
  }

  private HeadPages.Source named(List<ItemId> wanted, HeadPages heads, PositionRange range) {
    long[] positions =
        wanted.stream()
            .mapToLong(ItemId::position)
            .filter(range::contains)
            .sorted()
            .distinct()
            .toArray();
    return heads.at(positions).where(kind::admits);
  }

  private List<HeadPages.Source> candidates(
      ItemFilter named, HeadPages heads, ToLongFunction<PositionRange> from) {
    long first = from.applyAsLong(PositionRange.NOT_READY);
    if (kind == Kind.READY && named.mayBePlain(heads)) {
      PositionRange ready =
          new PositionRange(from.applyAsLong(PositionRange.READY), PositionRange.READY.to());
      return List.of(heads.byPosition(ready), heads.byPosition(HeadPages.SUBQUEUES, first));
    }
    List<DueRange> ranges = kind == Kind.READY ? named.subqueues(heads) : HeadPages.NOT_QUEUED;
    return ranges.stream().map(range -> heads.byPosition(range, first)).toList();
  }
}
