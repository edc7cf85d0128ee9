package io.querator.service.browse;

import io.querator.queue.InspectCommand.KeptRange;
import io.querator.queue.ItemId;
import io.querator.queue.Partition;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionKey;
import io.querator.storage.PartitionStore;
import io.querator.storage.item.Heads;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Position;
import io.querator.storage.item.PositionRange;
import io.querator.storage.job.JobPhase;
import io.querator.storage.state.KeptTenantRecord;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Finds the kept rows of a partition page by page, starting with the one that ended last. It reads
/// no content. An instance is used by one thread, for one listing.
///
/// A tenant's rows are found through their [KeptTenantRecord]s. Older rows that have none yet are
/// scanned, so the result is always complete.
final class KeptRowPages {
  private static final int SCANNED_ROWS = 1_000;
  private static final long EXTRAS_BYTES = 1 << 20;

  private final PartitionKey key;
  private final PartitionStore store;
  private final Opened opened;
  private final KeptRange range;
  private final KeptSelection selection;

  /// The highest position number that has not been examined.
  private long last;

  /// @param selected the rows that may match, newest first
  /// @param oldest the last row that was examined
  record Page(List<ItemId> selected, ItemId oldest) {}

  /// A row or a key that was examined.
  private record Entry(long number, long placedAt, boolean isSelected) {}

  /// Blocks.
  KeptRowPages(PartitionKey key, Partition partition, KeptRange range, KeptSelection selection) {
    this.key = key;
    this.range = range;
    this.selection = selection;
    store = partition.store();
    opened = partition.opened();
    last = range.last() < range.first() || lacksTenant() ? range.first() - 1 : start();
  }

  /// Most partitions have no row of the tenant, which one read shows.
  private boolean lacksTenant() {
    String tenant = selection.tenant();
    return !tenant.isEmpty()
        && range.indexedFrom() == range.first()
        && store
            .keysBetween(
                opened,
                KeptTenantRecord.hash(tenant, KeptTenantRecord.OUTCOMES.getFirst(), Long.MAX_VALUE),
                KeptTenantRecord.hash(tenant, KeptTenantRecord.OUTCOMES.getLast(), 0),
                1)
            .isEmpty();
  }

  private long start() {
    ItemId before = selection.firstExcluded();
    if (before == null) {
      return range.last();
    }
    PositionRange rows =
        new PositionRange(Position.notReady(range.first()), Position.notReady(range.last() + 1));
    long excluded = new PivotSearch(key, store, opened, rows).firstNotBefore(before);
    return Math.min(range.last(), Position.number(excluded) - 1);
  }

  /// Returns the next page, or null if no rows remain. Blocks.
  ///
  /// @param keys how many of a tenant's keys to read for each outcome
  @Nullable Page next(int keys) {
    List<Entry> entries = List.of();
    if (!selection.tenant().isEmpty() && last >= range.indexedFrom()) {
      entries = indexed(keys);
      last = entries.isEmpty() ? range.indexedFrom() - 1 : last;
    }
    if (entries.isEmpty() && last >= range.first()) {
      entries = scanned();
    }
    if (entries.isEmpty() || entries.getFirst().placedAt() < selection.endedFrom()) {
      return null;
    }
    last = entries.getLast().number() - 1;
    return new Page(
        entries.stream()
            .filter(entry -> entry.isSelected() && selection.hasTime(entry.placedAt()))
            .map(this::id)
            .toList(),
        id(entries.getLast()));
  }

  private ItemId id(Entry entry) {
    return ItemId.of(key, entry.placedAt(), Position.notReady(entry.number()));
  }

  private List<Entry> indexed(int max) {
    String tenant = selection.tenant();
    List<Entry> entries = new ArrayList<>();
    for (JobPhase outcome : selection.outcomes()) {
      KeyHash after = KeptTenantRecord.hash(tenant, outcome, last + 1);
      KeyHash end = KeptTenantRecord.hash(tenant, outcome, range.indexedFrom());
      for (KeyEntry row : store.keysBetween(opened, after, end, max)) {
        KeptTenantRecord kept = KeptTenantRecord.decode(row);
        entries.add(new Entry(kept.number(), kept.placedAt(), KeptTenantRecord.isFor(tenant, row)));
      }
    }
    return entries.stream()
        .sorted(Comparator.comparingLong(Entry::number).reversed())
        .limit(max)
        .toList();
  }

  private List<Entry> scanned() {
    List<ItemHead> rows = lastRows();
    List<ItemHead> kept =
        rows.stream().filter(row -> row.isKept() && selection.hasTime(row.placedAt())).toList();
    Set<ItemHead> selected = new HashSet<>();
    for (List<ItemHead> page : Heads.pages(kept, EXTRAS_BYTES)) {
      selected.addAll(selection.tenant().isEmpty() ? page : ofTenant(page));
    }
    return rows.reversed().stream()
        .map(row ->
            new Entry(Position.number(row.position()), row.placedAt(), selected.contains(row)))
        .toList();
  }

  private List<ItemHead> ofTenant(List<ItemHead> rows) {
    Map<Long, byte[]> extras = store.extras(opened, Heads.positions(rows));
    return rows.stream()
        .filter(row ->
            KeptTenantRecord.tenantOf(ItemExtra.decode(extras.get(row.position())))
                .equals(selection.tenant()))
        .toList();
  }

  /// Returns the last rows that have not been examined. The list is empty only if there are none.
  /// Stores read only forwards, and positions have large gaps, so a binary search finds the page.
  private List<ItemHead> lastRows() {
    long first = Position.notReady(range.first());
    long low = first;
    long high = Position.notReady(last);
    // Usually there are rows directly before the position, and one query is enough.
    long from = high - Math.min(SCANNED_ROWS - 2, high - low);
    while (true) {
      List<ItemHead> page = store.heads(opened, new PositionRange(from, high), SCANNED_ROWS);
      if (page.size() == SCANNED_ROWS) {
        low = page.getLast().position();
      } else if (page.isEmpty() && from > low) {
        high = from - 1;
      } else {
        return page;
      }
      from = low == first ? low : low + (high - low) / 2;
    }
  }
}
