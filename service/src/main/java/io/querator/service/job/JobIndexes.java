package io.querator.service.job;

import static java.util.Objects.requireNonNull;

import io.querator.queue.ItemId;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionStore;
import io.querator.storage.item.ChainRows;
import io.querator.storage.item.Due;
import io.querator.storage.item.DueRange;
import io.querator.storage.item.ItemHead;
import io.querator.storage.state.ChainSummary;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.LocationRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Reads the indexes that lead from origins to rows, for many jobs at once. All methods block.
record JobIndexes(PartitionStore store, Opened opened) {
  /// Few rows share the hash or the position of one origin.
  private static final int ROWS_PER_JOB = 8;

  private static final int KEYS_MAX = 1_000;

  /// Returns the positions to which the jobs have moved. One page of keys serves all the origins
  /// that it covers, so this takes at most about one query for each job, and usually far fewer.
  Set<Long> locations(Collection<ItemId> origins) {
    TreeMap<KeyEntry, List<String>> starts = new TreeMap<>(KeyEntry.ORDER);
    for (ItemId origin : origins) {
      String text = origin.toString();
      starts.computeIfAbsent(LocationRecord.start(text), _ -> new ArrayList<>()).add(text);
    }
    Set<Long> positions = new HashSet<>();
    int size = Math.min(KEYS_MAX, ROWS_PER_JOB * starts.size());
    KeyEntry after = starts.isEmpty() ? null : starts.firstKey();
    while (after != null) {
      KeyHash end = starts.lastKey().hash().lastWithSameHigh();
      List<KeyEntry> page = store.keysBetween(opened, after.hash(), end, size);
      int before = positions.size();
      page.stream()
          .filter(row ->
              candidates(starts, row).stream()
                  .anyMatch(origin -> LocationRecord.isFor(origin, row)))
          .forEach(row -> positions.add(LocationRecord.decode(row).position()));
      if (page.size() < size) {
        break;
      }
      KeyEntry last = page.getLast();
      after = candidates(starts, last).isEmpty() ? starts.higherKey(last) : last;
      starts
          .headMap(requireNonNull(starts.floorKey(last)), candidates(starts, last).isEmpty())
          .clear();
      // Large pages do not help if the wanted keys are far apart, or if few of them are left.
      int wanted = positions.size() - before > 1 ? 2 * size : size / 2;
      size = Math.clamp(Math.min(wanted, ROWS_PER_JOB * starts.size()), ROWS_PER_JOB, KEYS_MAX);
    }
    return positions;
  }

  /// Returns the origins in whose range of keys `row` is.
  private static List<String> candidates(
      NavigableMap<KeyEntry, List<String>> starts, KeyEntry row) {
    Map.Entry<KeyEntry, List<String>> start = starts.floorEntry(row);
    return start != null && start.getKey().hash().high() == row.hash().high()
        ? start.getValue()
        : List.of();
  }

  /// Returns the kept rows of the jobs, and possibly some of other jobs.
  List<ItemHead> kept(Collection<ItemId> origins) {
    Deque<DueRange> unread =
        origins.stream()
            .map(origin -> ChainRows.kept(origin.position()))
            .distinct()
            .sorted()
            .map(dueAt -> new DueRange(new Due(dueAt, Long.MIN_VALUE), dueAt))
            .collect(Collectors.toCollection(ArrayDeque::new));
    List<ItemHead> rows = new ArrayList<>();
    while (!unread.isEmpty()) {
      List<DueRange> ranges = unread.stream().limit(PartitionStore.RANGES_MAX).toList();
      for (List<ItemHead> page : store.firsts(opened, ranges, ROWS_PER_JOB)) {
        DueRange range = unread.removeFirst();
        rows.addAll(page);
        if (page.size() == ROWS_PER_JOB) {
          unread.add(new DueRange(page.getLast().due(), range.until()));
        }
      }
    }
    return rows;
  }

  /// Returns the highest position number at which an unfinished job may lack a location.
  long lastUnindexed() {
    return store.state(opened, Set.of(ChainSummary.KEY)).stream()
        .flatMap(entry -> ChainSummary.decode(entry).stream())
        .mapToLong(summary -> summary.locatedFrom() - 1)
        .filter(number -> number >= 0)
        .findFirst()
        .orElse(Long.MAX_VALUE);
  }
}
