package io.querator.storage.memory;

import io.querator.storage.Batch;
import io.querator.storage.Claim;
import io.querator.storage.Counting.Counts;
import io.querator.storage.Epoch;
import io.querator.storage.Micros;
import io.querator.storage.OpenResult;
import io.querator.storage.PartitionKey;
import io.querator.storage.item.CountedRows;
import io.querator.storage.item.Due;
import io.querator.storage.item.ItemAttributes;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Move;
import io.querator.storage.item.OriginPage;
import io.querator.storage.item.PageLimit;
import io.querator.storage.item.Position;
import io.querator.storage.item.PositionRange;
import io.querator.storage.item.StoredItem;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.LowWater;
import io.querator.storage.state.StateChanges;
import io.querator.storage.state.StateEntry;
import io.querator.storage.state.StateKey;
import io.querator.storage.state.StateKind;
import io.querator.storage.state.StoredLease;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One partition: its rows and its fence. Guarded by the lock of the store.
final class MemoryPartition {
  private static final Comparator<Claim> BY_DECISION =
      Comparator.comparingLong(Claim::generation).thenComparingLong(Claim::version);

  private final Instant createdAt;
  private final TreeMap<Long, StoredItem> items = new TreeMap<>();

  /// The rows that are not ready.
  private final TreeMap<Due, StoredItem> byDue = new TreeMap<>();

  private final TreeMap<Long, StoredLease> leases = new TreeMap<>();
  private final Map<KeyHash, TreeMap<Integer, KeyEntry>> keys = new HashMap<>();
  private final Map<StateKind, TreeMap<String, StateEntry>> state = new EnumMap<>(StateKind.class);
  private boolean usedState;
  private Epoch epoch = Epoch.NONE;
  private @Nullable Claim claim;
  private LowWater lowWater = LowWater.NONE;

  /// The highest epoch that is being copied in from another partition, or [Epoch#NONE].
  private Epoch filledUpTo = Epoch.NONE;

  MemoryPartition(Instant createdAt) {
    this.createdAt = createdAt;
  }

  Instant createdAt() {
    return createdAt;
  }

  Epoch epoch() {
    return epoch;
  }

  LowWater lowWater() {
    return lowWater;
  }

  @Nullable Claim claim() {
    return claim;
  }

  long generation() {
    return claim == null ? 0 : claim.generation();
  }

  boolean isOlderThan(Claim other) {
    return claim == null || BY_DECISION.compare(claim, other) < 0;
  }

  boolean isHeldBy(Claim other) {
    return other.equals(claim);
  }

  /// Whether `opened` is current. Also checks the incarnation, since a restore can reuse an epoch.
  boolean admits(OpenResult.Opened opened) {
    return epoch.equals(opened.epoch())
        && claim != null
        && claim.incarnation().equals(opened.claim().incarnation());
  }

  /// @param again whether the current owner is reopening the partition
  Epoch raise(PartitionKey key, Epoch seen, Claim by, boolean again) {
    Epoch next = Epoch.after(key, epoch.value(), seen);
    filledUpTo = epoch.equals(Epoch.NONE) && !again ? seen : Epoch.NONE;
    epoch = next;
    claim = by;
    return epoch;
  }

  /// Writes all of `batch`.
  ///
  /// @return how many of the removed and moved rows were there
  /// @throws IllegalArgumentException if the batch breaks a rule
  long apply(Batch batch) {
    if (BatchRules.check(batch, filledUpTo)) {
      filledUpTo = Epoch.NONE;
    }
    long found = 0;
    for (long position : batch.removed()) {
      found += remove(position) == null ? 0 : 1;
    }
    for (Move move : batch.moves()) {
      StoredItem item = remove(move.from());
      if (item != null) {
        found++;
        put(new StoredItem(item.head().after(move), item.content().after(move)));
      }
    }
    batch.items().forEach(this::put);
    for (long id : batch.endedLeases()) {
      leases.remove(id);
    }
    batch.leases().forEach(lease -> leases.put(lease.id(), lease));
    batch.removedKeys().forEach(hash -> forget(hash, KeyEntry.KEPT));
    batch.keys().forEach(this::remember);
    apply(batch.state());
    if (batch.lowWater() != null) {
      rise(batch.lowWater());
    }
    return found;
  }

  private void apply(StateChanges changes) {
    usedState |= !changes.isEmpty();
    changes.deletes().forEach(key -> state(key.kind()).remove(key.name()));
    changes.puts().forEach(entry -> state(entry.key().kind()).put(entry.key().name(), entry));
  }

  private TreeMap<String, StateEntry> state(StateKind kind) {
    return state.computeIfAbsent(kind, _ -> new TreeMap<>());
  }

  List<StateEntry> state(StateKind kind, String after, int max) {
    return state(kind).tailMap(after, false).values().stream().limit(max).toList();
  }

  List<StateEntry> state(Set<StateKey> keys) {
    return keys.stream()
        .flatMap(key -> Stream.ofNullable(state(key.kind()).get(key.name())))
        .toList();
  }

  boolean hasUsedState() {
    return usedState;
  }

  private void rise(LowWater mark) {
    lowWater =
        new LowWater(
            Math.max(lowWater.ready(), mark.ready()),
            Math.max(lowWater.notReady(), mark.notReady()));
  }

  private void remember(KeyEntry entry) {
    keys.computeIfAbsent(entry.hash(), _ -> new TreeMap<>()).put(entry.minute(), entry);
  }

  private void forget(KeyHash hash, int minute) {
    keys.computeIfPresent(
        hash,
        (_, entries) -> {
          entries.remove(minute);
          return entries.isEmpty() ? null : entries;
        });
  }

  void pruneKeys(int beforeMinute) {
    keys.values().forEach(entries -> entries.headMap(beforeMinute).clear());
    keys.values().removeIf(Map::isEmpty);
  }

  private void put(StoredItem item) {
    items.put(item.position(), item);
    if (!Position.isReady(item.position())) {
      byDue.put(placeOf(item.head()), item);
    }
  }

  private @Nullable StoredItem remove(long position) {
    StoredItem item = items.remove(position);
    if (item != null && !Position.isReady(position)) {
      byDue.remove(placeOf(item.head()));
    }
    return item;
  }

  private Collection<StoredItem> rows(Due after, long until) {
    return after.dueAt() > until
        ? List.of()
        : byDue.subMap(after, false, new Due(until, Long.MAX_VALUE), true).values();
  }

  private NavigableMap<Long, StoredItem> rows(PositionRange range) {
    return range.isEmpty() ? new TreeMap<>() : items.subMap(range.from(), true, range.to(), true);
  }

  boolean isEmpty() {
    return leases.isEmpty()
        && items.keySet().stream().noneMatch(at -> at < 0 || at >= lowWater.ready());
  }

  List<StoredItem> items(PositionRange range, PageLimit limit) {
    return page(rows(range).values(), limit);
  }

  List<StoredItem> subqueue(Due after, PageLimit limit) {
    return page(rows(after, after.dueAt()), limit);
  }

  Map<Long, byte[]> extras(long[] positions) {
    Map<Long, byte[]> extras = new HashMap<>();
    for (StoredItem item : items(positions)) {
      byte[] extra = item.content().extra();
      if (extra != null) {
        extras.put(item.position(), ItemAttributes.leaveOutIfLarge(extra));
      }
    }
    return extras;
  }

  private static List<StoredItem> page(Iterable<StoredItem> rows, PageLimit limit) {
    List<StoredItem> page = new ArrayList<>();
    long bytes = 0;
    for (StoredItem item : rows) {
      if (page.size() == limit.items() || bytes >= limit.bytes()) {
        break;
      }
      page.add(
          item.heldBytes() > limit.itemBytes() ? StoredItem.withoutContent(item.head()) : item);
      bytes += page.getLast().heldBytes();
    }
    return page;
  }

  List<StoredItem> items(long[] positions) {
    List<StoredItem> found = new ArrayList<>();
    for (long position : positions) {
      StoredItem item = items.get(position);
      if (item != null) {
        found.add(item);
      }
    }
    return found;
  }

  List<ItemHead> heads(PositionRange range, int max) {
    return rows(range).values().stream().limit(max).map(row -> row.head().abbreviated()).toList();
  }

  OriginPage origins(PositionRange range, Set<String> origins, int max) {
    List<StoredItem> page = rows(range).values().stream().limit(max).toList();
    List<Long> found =
        page.stream()
            .filter(item -> origins.contains(ItemExtra.decode(item.content().extra()).origin()))
            .map(StoredItem::position)
            .toList();
    return page.isEmpty()
        ? OriginPage.EMPTY
        : new OriginPage(found, page.size(), page.getLast().position());
  }

  List<ItemHead> due(Due after, long until, int max) {
    List<ItemHead> heads = new ArrayList<>();
    // a stream would count the whole range first
    for (Iterator<StoredItem> rows = rows(after, until).iterator();
        heads.size() < max && rows.hasNext(); ) {
      heads.add(rows.next().head().abbreviated());
    }
    return heads;
  }

  private static Due placeOf(ItemHead head) {
    return new Due(head.dueAt(), head.position());
  }

  List<StoredLease> leases() {
    return List.copyOf(leases.values());
  }

  Map<KeyHash, KeyEntry> keys(Set<KeyHash> hashes, int fromMinute) {
    Map<KeyHash, KeyEntry> found = new HashMap<>();
    for (KeyHash hash : hashes) {
      TreeMap<Integer, KeyEntry> entries = keys.get(hash);
      if (entries != null && entries.lastKey() >= fromMinute) {
        found.put(hash, entries.lastEntry().getValue());
      }
    }
    return found;
  }

  List<KeyEntry> keysAfter(@Nullable KeyEntry after, int max) {
    return keys.values().stream()
        .flatMap(entries -> entries.values().stream())
        .filter(entry -> after == null || KeyEntry.ORDER.compare(entry, after) > 0)
        .sorted(KeyEntry.ORDER)
        .limit(max)
        .toList();
  }

  Counts count(PositionRange range, CountedRows kind, Instant base) {
    long baseMicros = Micros.of(base);
    long count = 0;
    long sum = 0;
    long retrying = 0;
    for (StoredItem item : rows(range).values()) {
      if (isOf(kind, item.head())) {
        count++;
        retrying += item.head().isRetrying() ? 1 : 0;
        sum += Math.floorDiv(item.head().createdAt() - baseMicros, 1_000L);
      }
    }
    return new Counts(count, sum, retrying);
  }

  private static boolean isOf(CountedRows kind, ItemHead head) {
    return switch (kind) {
      case ALL -> true;
      case IN_SUBQUEUE -> head.isInSubqueue();
      case NOT_QUEUED -> head.countsAsScheduled();
    };
  }
}
