package io.querator.queue.chain;

import io.querator.queue.ItemId;
import io.querator.queue.budget.MemoryPool;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionStore;
import io.querator.storage.item.ChainRows;
import io.querator.storage.item.Due;
import io.querator.storage.item.DueRange;
import io.querator.storage.item.Heads;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.PageLimit;
import io.querator.storage.item.StoredItem;
import io.querator.storage.state.JoinRecord;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.PartReport;
import io.querator.storage.state.PartResults;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;

/// Reads kept items and joins from the store. All methods block, and any thread may call them.

public record ChainReader(PartitionStore store, Opened opened) {
  /// A small page is enough, because kept items rarely have the same due time.
  private static final PageLimit KEPT_PAGE = new PageLimit(4, 16 << 10, 16 << 10);

  /// A block of results that fits into this page is read before its memory is reserved.
  private static final PageLimit SMALL_BLOCK =
      new PageLimit(PartResults.BLOCK_PARTS, 32 << 10, 32 << 10);

  private static final long RESULTS_BYTES_MAX = 4 << 20;

  /// Returns the oldest kept item whose first id is `origin`. A large item is returned without its
  /// content.
  public Optional<StoredItem> kept(ItemId origin) {
    Due after = new Due(ChainRows.kept(origin.position()), Long.MIN_VALUE);
    while (true) {
      List<StoredItem> page = store.subqueue(opened, after, KEPT_PAGE);
      Optional<StoredItem> found =
          page.stream().filter(row -> extra(row).origin().equals(origin.toString())).findFirst();
      if (found.isPresent() || page.isEmpty()) {
        return found;
      }
      after = page.getLast().head().due();
    }
  }

  private ItemExtra extra(StoredItem row) {
    return row.hasContent()
        ? row.extra()
        : ItemExtra.decode(store.extras(opened, new long[] {row.position()}).get(row.position()));
  }

  /// Reads joins in one query.
  ///
  /// @param hashes see [JoinRecord#hash]
  /// @return the rows that exist, by the given hash, even if they are stored under its twin
  Map<KeyHash, KeyEntry> joins(Set<KeyHash> hashes) {
    if (hashes.isEmpty()) {
      return Map.of();
    }
    Set<KeyHash> both = new HashSet<>(hashes);
    hashes.forEach(hash -> both.add(hash.twin()));
    Map<KeyHash, KeyEntry> rows = new HashMap<>();
    store
        .keys(opened, both, KeyEntry.KEPT)
        .forEach((hash, row) -> rows.put(hashes.contains(hash) ? hash : hash.twin(), row));
    return rows;
  }

  /// Returns `rows` with the current counts of their parts.
  public List<StoredItem> withCounts(List<StoredItem> rows) {
    return new Joins(this, RecentJoins.none()).withCounts(rows);
  }

  /// Returns one page of the ended parts of an item's last split, in the order of their numbers.
  ///
  /// @return empty if the item has ended or split again in the meantime, because the results may
  ///   then have been deleted
  public Optional<List<PartReport>> parts(ItemExtra item, int from, int limit) {
    return endedParts(item, from, limit, _ -> {})
        .map(page -> page.stream().map(EndedPart::report).toList());
  }

  /// @param at when the report has arrived, in microseconds since 1970
  public record EndedPart(PartReport report, long at) {}

  /// Like [#parts], with the times of the reports.
  ///
  /// @param reserve gets the memory that the page needs before it is read, and may throw
  public Optional<List<EndedPart>> endedParts(
      ItemExtra item, int from, int limit, LongConsumer reserve) {
    ItemChain.Split split = item.chain().split();
    if (split == null || from >= split.total()) {
      return Optional.of(List.of());
    }
    KeyHash hash = JoinRecord.hash(item.origin(), split.join());
    KeyEntry join = joins(Set.of(hash)).get(hash);
    if (join == null) {
      return Optional.empty();
    }
    List<EndedPart> page = page(JoinRecord.decode(join), from, limit, reserve);
    return hasNoGaps(page, from) || !joins(Set.of(hash)).isEmpty()
        ? Optional.of(page)
        : Optional.empty();
  }

  /// Like [#endedParts], for a join whose parts have all ended. A small join takes a single query.
  public Optional<List<EndedPart>> endedParts(
      JoinRecord complete, int from, int limit, LongConsumer reserve) {
    if (from >= complete.total()) {
      return Optional.of(List.of());
    }
    if (complete.total() <= PartResults.BLOCK_PARTS) {
      Due start = ChainRows.partResults(complete.number(), 0).after();
      List<StoredItem> rows =
          store.subqueue(opened, start, SMALL_BLOCK).stream()
              .filter(StoredItem::hasContent)
              .toList();
      List<ItemHead> heads = rows.stream().map(StoredItem::head).toList();
      if (heads.stream().flatMapToInt(PartResults::parts).count() == complete.total()) {
        reserve.accept(MemoryPool.costOf(heads));
        return Optional.of(decoded(rows).stream().skip(from).limit(limit).toList());
      }
    }
    return Optional.of(page(complete, from, limit, reserve)).filter(page -> hasNoGaps(page, from));
  }

  /// A page without gaps cannot have lost a result to the sweep of a finished join.
  private static boolean hasNoGaps(List<EndedPart> page, int from) {
    return !page.isEmpty() && page.getLast().report().part() == from + page.size() - 1;
  }

  /// Reads the first `limit` results from the part `from` on, or fewer if they are large.
  private List<EndedPart> page(JoinRecord join, int from, int limit, LongConsumer reserve) {
    // The rows of a block are in no order. Those of the first block may come before `from`, and
    // those of the last block may be incomplete.
    DueRange range = ChainRows.partResults(join.number(), PartResults.blockOf(from));
    NavigableMap<Integer, ItemHead> byPart = new TreeMap<>();
    for (ItemHead row :
        store.due(opened, range.after(), range.until(), limit + 2 * PartResults.BLOCK_PARTS)) {
      PartResults.parts(row).forEach(part -> byPart.put(part, row));
    }
    List<ItemHead> wanted = byPart.tailMap(from).values().stream().limit(limit).distinct().toList();
    List<ItemHead> heads = Heads.first(wanted, RESULTS_BYTES_MAX);
    Set<ItemHead> read = Set.copyOf(heads);
    long size =
        byPart.tailMap(from).values().stream().limit(limit).takeWhile(read::contains).count();
    reserve.accept(MemoryPool.costOf(heads));
    return heads.isEmpty()
        ? List.of()
        : results(heads).stream().filter(one -> one.report().part() >= from).limit(size).toList();
  }

  /// The counts of a join, and the rows with the results of its ended parts.
  public record Progress(JoinRecord counts, List<ItemHead> results) {
    /// Returns the numbers of the parts that have ended.
    public IntStream ended() {
      return results.stream().flatMapToInt(PartResults::parts);
    }
  }

  /// Returns the progress of an item's last split, or empty if the join no longer exists.
  public Optional<Progress> progress(String origin, ItemChain.Split split) {
    KeyHash hash = JoinRecord.hash(origin, split.join());
    KeyEntry row = joins(Set.of(hash)).get(hash);
    if (row == null) {
      return Optional.empty();
    }
    JoinRecord join = JoinRecord.decode(row);
    DueRange range = ChainRows.partResults(join.number(), 0);
    List<ItemHead> results =
        join.ended() == 0
            ? List.of()
            : store.due(opened, range.after(), range.until(), join.total());
    // Results are written in the order of their positions. Those after the count are left out.
    List<ItemHead> counted = new ArrayList<>();
    long parts = 0;
    for (ItemHead head :
        results.stream().sorted(Comparator.comparingLong(ItemHead::position)).toList()) {
      if (parts < join.ended()) {
        counted.add(head);
        parts += PartResults.parts(head).count();
      }
    }
    return Optional.of(new Progress(join, counted));
  }

  /// Reads the reports in the rows of a [Progress], in the order of their parts. The caller must
  /// have reserved their memory.
  public List<EndedPart> results(List<ItemHead> heads) {
    return decoded(store.items(opened, Heads.positions(heads)));
  }

  private static List<EndedPart> decoded(List<StoredItem> rows) {
    return rows.stream()
        .flatMap(row ->
            PartResults.decode(row).reports().stream()
                .map(report -> new EndedPart(report, row.head().placedAt())))
        .sorted(Comparator.comparingInt(one -> one.report().part()))
        .toList();
  }

  /// Whether the partition has any of the [ChainRows].
  public boolean hasRows() {
    return !store.due(opened, new Due(ChainRows.MIN, Long.MIN_VALUE), ChainRows.MAX, 1).isEmpty();
  }
}
