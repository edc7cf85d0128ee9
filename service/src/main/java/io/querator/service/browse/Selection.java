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
      Partition partition, LowWaterMarks marks, ToLongFunction<PositionRange> from) {
    if (ids != null) {
      return Stream.of(PositionRange.READY, PositionRange.NOT_READY)
          .map(range ->
              named(ids, partition, marks, new PositionRange(from.applyAsLong(range), range.to())))
          .toList();
    }
    PartitionStats stats = partition.stats();
    HeadPages heads = new HeadPages(partition.store(), partition.opened());
    RowPages pages = new RowPages(partition.store(), partition.opened(), marks);
    if (kind == Kind.KEPT) {
      PositionRange range = new PositionRange(from.applyAsLong(PositionRange.NOT_READY), -1);
      return List.of(heads.byPosition(range).where(ItemHead::isKept));
    }
    if (kind == Kind.SUSPENDED) {
      List<HeadPages.Source> sources =
          new ArrayList<>(
              new Selection(Kind.SCHEDULED, filter, false).sources(partition, marks, from));
      sources.add(pages.leasedInSubqueues(from.applyAsLong(PositionRange.NOT_READY)));
      return sources;
    }
    if (kind == Kind.RETRYING) {
      // An item of a group waits for its back-off among the queued items.
      boolean inGroups = stats.retrying().inGroups() + stats.retrying().blockedGroups() > 0;
      return Stream.of(Kind.SCHEDULED, Kind.READY)
          .filter(part -> part == Kind.SCHEDULED || inGroups)
          .flatMap(
              part -> new Selection(part, filter, false).sources(partition, marks, from).stream())
          .toList();
    }
    boolean onlySubqueues = marks.hasSubqueues() && stats.exact() && stats.scheduled() == 0;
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
    if (kind == Kind.SCHEDULED) {
      return List.of(pages.notQueued(from.applyAsLong(PositionRange.NOT_READY)));
    }
    List<HeadPages.Source> sources = new ArrayList<>();
    sources.add(pages.ready(from.applyAsLong(PositionRange.READY)));
    if (marks.hasSubqueues()) {
      long first = from.applyAsLong(PositionRange.NOT_READY);
      sources.addAll(leasedOnly ? List.of(pages.leasedInSubqueues(first)) : pages.subqueues(first));
    }
    return sources;
  }

  private HeadPages.Source named(
      List<ItemId> wanted, Partition partition, LowWaterMarks marks, PositionRange range) {
    long[] positions =
        wanted.stream()
            .mapToLong(ItemId::position)
            .filter(range::contains)
            .sorted()
            .distinct()
            .toArray();
    return new RowPages(partition.store(), partition.opened(), marks)
        .at(positions)
        .where(kind::admits);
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
