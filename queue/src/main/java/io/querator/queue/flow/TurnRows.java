package io.querator.queue.flow;

import static java.util.Objects.requireNonNull;

import io.querator.queue.change.TurnChanges;
import io.querator.queue.memory.DelayedItems;
import io.querator.queue.memory.PartitionMemory;
import io.querator.storage.PartitionStore;
import io.querator.storage.StorageException;
import io.querator.storage.item.Due;
import io.querator.storage.item.DueRange;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemFlow;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Move;
import io.querator.storage.item.PositionRange;
import io.querator.storage.item.StoredItem;
import io.querator.storage.item.Subqueue;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.KeyKind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads the rows of subqueues as the current turn sees them: the stored rows combined with the
/// turn's uncommitted changes. Owned by the partition loop; lives for one turn. Its reads block.
public final class TurnRows {
  private static final int POSITIONS_MAX = 1_000;

  /// The bounds of `extras`. They are small, because no memory is reserved for it.
  private static final int EXTRAS_MAX = 128;

  private static final int EXTRA_BYTES_MAX = 1_024;

  private final PartitionStore store;
  private final PartitionMemory memory;
  private final TurnChanges changes;

  /// Rows that the turn writes. They are sorted into `writtenByDue` only when a read needs them.
  private final List<ItemHead> written = new ArrayList<>();

  private final TreeMap<Due, ItemHead> writtenByDue = new TreeMap<>();

  /// The positions of the rows that the turn has assigned to requests, but whose leases do not
  /// exist yet.
  private final Set<Long> assigned = new HashSet<>();

  /// The first `extra` values that the turn has read, by position. A null value means that there is
  /// none.
  private final Map<Long, byte @Nullable []> extras = new HashMap<>();

  private @Nullable TenantNumbers tenants;

  public TurnRows(PartitionStore store, PartitionMemory memory, TurnChanges changes) {
    this.store = store;
    this.memory = memory;
    this.changes = changes;
  }

  public TenantNumbers tenants() {
    if (tenants == null) {
      tenants = new TenantNumbers(memory, this);
    }
    return tenants;
  }

  public void written(ItemHead head) {
    written.add(head);
  }

  void assigned(ItemHead head) {
    assigned.add(head.position());
  }

  /// Whether a row that was read is not deleted, moved, cleared or leased. This is also true of
  /// delayed items and of rows that await a transfer.
  public boolean waits(ItemHead head) {
    long position = head.position();
    return !changes.takes(position)
        && !memory.leases.holds(position)
        && !assigned.contains(position)
        && memory.marks().isLive(head);
  }

  /// Whether a row that was read is an item whose delay has not ended. An item of a group does not
  /// move when its delay ends, so its marker decides.
  public boolean isDelayed(ItemHead head) {
    return waits(head)
        && (head.isScheduled()
            || (head.hasGroup() && memory.flow().groups.delayOf(head.position()) != null));
  }

  /// Like [PartitionStore#firsts], but for any number of ranges, and including the rows that this
  /// turn writes. The caller must filter the rows with [#waits].
  public List<List<ItemHead>> firsts(List<DueRange> ranges, int each) {
    written.forEach(head -> writtenByDue.put(DelayedItems.due(head), head));
    written.clear();
    List<List<ItemHead>> pages = new ArrayList<>();
    while (pages.size() < ranges.size()) {
      int to = Math.min(ranges.size(), pages.size() + PartitionStore.RANGES_MAX);
      for (List<ItemHead> stored :
          store.firsts(memory.opened(), ranges.subList(pages.size(), to), each)) {
        pages.add(withWritten(memory.checkOwn(stored), ranges.get(pages.size()), each));
      }
    }
    return pages;
  }

  /// Returns the priorities that have rows with a tenant or group, including rows that do not wait.
  public List<Integer> keyedPriorities() {
    List<DueRange> keyed =
        IntStream.rangeClosed(Subqueue.PRIORITY_FIRST, Subqueue.PRIORITY_LAST)
            .mapToObj(priority ->
                new DueRange(
                    new Due(Subqueue.of(priority, 1), Long.MIN_VALUE),
                    Subqueue.of(priority, Subqueue.key(Subqueue.LAST))))
            .toList();
    return firsts(keyed, 1).stream().flatMap(List::stream).map(ItemHead::priority).toList();
  }

  private List<ItemHead> withWritten(List<ItemHead> stored, DueRange range, int each) {
    Due last = new Due(range.until(), Long.MAX_VALUE);
    Collection<ItemHead> more = writtenByDue.subMap(range.after(), false, last, true).values();
    return more.isEmpty()
        ? stored
        : Stream.concat(stored.stream(), more.stream().limit(each))
            .sorted(Comparator.comparing(DelayedItems::due))
            .limit(each)
            .toList();
  }

  /// The first `max` stored rows of `range`.
  public List<ItemHead> heads(PositionRange range, int max) {
    return memory.checkOwn(store.heads(memory.opened(), range, max));
  }

  /// Returns the rows at `positions` that are stored or that this turn writes, by position.
  public Map<Long, ItemHead> heads(Collection<Long> positions) {
    Map<Long, ItemHead> heads = new HashMap<>();
    Map<Long, Long> stored =
        storedAt(positions, (position, item) -> heads.put(position, item.head()));
    inPages(
        stored.keySet(),
        page -> {
          for (ItemHead head : memory.checkOwn(store.heads(memory.opened(), page))) {
            long position = requireNonNull(stored.get(head.position()));
            Move move = changes.movedTo(position);
            heads.put(position, move == null ? head : head.after(move));
          }
        });
    return heads;
  }

  /// Returns the contents of the rows at `positions`, by position.
  Map<Long, ItemContent> contents(Collection<Long> positions) {
    Map<Long, ItemContent> contents = new HashMap<>();
    Map<Long, Long> stored =
        storedAt(positions, (position, item) -> contents.put(position, item.content()));
    inPages(
        stored.keySet(),
        page -> {
          for (StoredItem row : store.items(memory.opened(), page)) {
            long position = requireNonNull(stored.get(row.position()));
            Move move = changes.movedTo(position);
            contents.put(position, move == null ? row.content() : row.content().after(move));
          }
        });
    return contents;
  }

  /// Returns `items` with the contents that were left out. The caller must have reserved their
  /// memory.
  ///
  /// @throws StorageException.Unavailable if a row is missing, which happens after another owner or
  ///   another database server has taken over
  public List<StoredItem> withContents(List<StoredItem> items) {
    List<Long> unread =
        items.stream().filter(item -> !item.hasContent()).map(StoredItem::position).toList();
    Map<Long, ItemContent> contents = contents(unread);
    if (contents.size() < unread.size()) {
      throw new StorageException.Unavailable(
          "expected %d rows in partition %s but storage has %d of them"
              .formatted(unread.size(), memory.key(), contents.size()),
          null);
    }
    return items.stream()
        .map(item ->
            item.hasContent()
                ? item
                : new StoredItem(item.head(), requireNonNull(contents.get(item.position()))))
        .toList();
  }

  /// Returns the tenant and group names of the rows at `positions`, by position, without reading
  /// payloads.
  public Map<Long, ItemFlow> flows(Collection<Long> positions) {
    return fromExtras(positions, ItemExtra::flow);
  }

  /// Like [#flows], for the names of the aliases.
  public Map<Long, String> aliases(Collection<Long> positions) {
    return fromExtras(positions, extra -> extra.alias().name());
  }

  /// Returns the chains of the rows at `positions`, by position, without this turn's additions. It
  /// is missing for a row without an `extra`.
  public Map<Long, ItemChain> chains(Collection<Long> positions) {
    return fromExtras(positions, ItemExtra::chain);
  }

  private <T> Map<Long, T> fromExtras(Collection<Long> positions, Function<ItemExtra, T> field) {
    Map<Long, T> values = new HashMap<>();
    Map<Long, Long> stored =
        storedAt(positions, (position, item) -> values.put(position, field.apply(item.extra())));
    inPages(
        stored.keySet(),
        page ->
            storedExtras(page)
                .forEach((at, extra) ->
                    values.put(stored.get(at), field.apply(ItemExtra.decode(extra)))));
    return values;
  }

  /// Returns the [ItemExtra#origin] of the rows at `positions`, by position. It is missing or empty
  /// for a row that has never moved.
  public Map<Long, String> origins(Collection<Long> positions) {
    Map<Long, String> origins = new HashMap<>();
    Map<Long, Long> stored =
        storedAt(positions, (position, item) -> origins.put(position, item.extra().origin()));
    for (long position : stored.values()) {
      Move move = changes.movedTo(position);
      if (move != null) {
        origins.put(position, requireNonNull(move.noted()).origin());
      }
    }
    inPages(
        stored.keySet(),
        page ->
            storedExtras(page)
                .forEach((at, extra) -> {
                  String origin = ItemExtra.decode(extra).origin();
                  if (!origin.isEmpty()) {
                    origins.put(stored.get(at), origin);
                  }
                }));
    return origins;
  }

  /// Like [PartitionStore#extras], without this turn's changes. Several steps of a turn need the
  /// `extra` of a row that is cancelled or woken, so a repeated read of few rows needs no query.
  public Map<Long, byte[]> storedExtras(long[] positions) {
    if (!Arrays.stream(positions).allMatch(extras::containsKey)) {
      Map<Long, byte[]> stored = store.extras(memory.opened(), positions);
      for (int i = 0; i < positions.length && extras.size() < EXTRAS_MAX; i++) {
        byte[] extra = stored.get(positions[i]);
        if (extra == null || extra.length <= EXTRA_BYTES_MAX) {
          extras.put(positions[i], extra);
        }
      }
      return stored;
    }
    Map<Long, byte[]> known = new HashMap<>();
    for (long position : positions) {
      known.computeIfAbsent(position, extras::get);
    }
    return known;
  }

  /// Finds where rows are stored before this turn's commit.
  ///
  /// @param inserted receives the rows that this turn inserts, which are not stored yet
  /// @return for the other rows, a map from the stored position to the position in `positions`
  private Map<Long, Long> storedAt(
      Collection<Long> positions, BiConsumer<Long, StoredItem> inserted) {
    Map<Long, Long> stored = new HashMap<>();
    for (long position : positions) {
      StoredItem item = changes.inserted(position);
      Move move = changes.movedTo(position);
      if (item != null) {
        inserted.accept(position, item);
      } else {
        stored.put(move == null ? position : move.from(), position);
      }
    }
    return stored;
  }

  /// Reads the keys with these `hashes` that are stored under `minute` or a later minute.
  public Map<KeyHash, KeyEntry> keysFrom(int minute, Set<KeyHash> hashes) {
    return store.keys(memory.opened(), hashes, minute);
  }

  /// The first `max` stored keys after `after` that have the prefix of its [KeyKind].
  public List<KeyEntry> keysAfter(KeyEntry after, int max) {
    return keysBetween(after.hash(), KeyKind.lastWithPrefixOf(after.hash()), max);
  }

  /// See [PartitionStore#keysBetween].
  public List<KeyEntry> keysBetween(KeyHash after, KeyHash last, int max) {
    return store.keysBetween(memory.opened(), after, last, max);
  }

  private static void inPages(Collection<Long> positions, Consumer<long[]> read) {
    long[] sorted = positions.stream().mapToLong(Long::longValue).sorted().distinct().toArray();
    for (int from = 0; from < sorted.length; from += POSITIONS_MAX) {
      read.accept(Arrays.copyOfRange(sorted, from, Math.min(sorted.length, from + POSITIONS_MAX)));
    }
  }
}
