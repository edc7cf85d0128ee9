package io.querator.queue.flow.dedup;

import io.querator.queue.change.ExpirySweep;
import io.querator.queue.flow.FlowControl;
import io.querator.queue.turn.IncomingItems;
import io.querator.queue.turn.TurnContext;
import io.querator.storage.Micros;
import io.querator.storage.item.ItemFlow;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.StoredItem;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.KeyKind;
import io.querator.storage.state.UniqueRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The stored keys that point to the last unique item of a group, or of an [ItemFlow#uniqueKey].
/// Removes the keys that are no longer needed. Owned by the partition loop.
///
/// A group needs a key only while its item is delayed or its deduplication period lasts, because
/// the group's subqueues show the rest. A unique key also needs one until its item is first leased,
/// because the item may be anywhere in a long subqueue. From then on, `Groups` knows the item.
///
/// A key has two hashes and alternates between them, since a turn cannot remove and add the same
/// hash. All keys of one [KeyKind] have the same prefix, so that they are read together.
public final class UniqueKeys {

  private static final int PAGE_KEYS = 1_000;
  private static final long EXTENDED_CHECK_MICROS = Micros.of(Duration.ofHours(1));

  private final KeyKind kind;
  private final ExpirySweep sweep = new ExpirySweep();
  private KeyEntry last;

  /// Whether a key may be needed only because its item waits in its subqueue.
  private boolean pointsToQueued;

  /// @param kind [KeyKind#UNIQUE_GROUP] or [KeyKind#UNIQUE_KEY]
  public UniqueKeys(KeyKind kind) {
    this.kind = kind;
    last = kind.start();
  }

  /// Returns the key with `hash` or its twin, including this turn's changes, or null.
  static @Nullable KeyEntry find(KeyHash hash, IncomingItems incoming) {
    KeyEntry key = incoming.known(hash);
    return key == null ? incoming.known(hash.twin()) : key;
  }

  /// Points the key with `hash` to a new item. A deduplication period that has begun is kept.
  ///
  /// @param windowMicros the deduplication period that begins otherwise, or 0
  /// @return when the period ends, by the database's clock
  public static long remember(
      KeyHash hash, ItemHead head, long windowMicros, TurnContext turn, IncomingItems incoming) {
    long now = turn.now() + turn.memory().clockOffset;
    KeyEntry old = find(hash, incoming);
    long until =
        old != null && UniqueRecord.decode(old).until() > now
            ? UniqueRecord.decode(old).until()
            : now + windowMicros;
    if (old != null) {
      turn.changes().removeKey(old.hash());
      if (isRedriven(head, turn)) {
        new FirstIds(turn).remember(UniqueRecord.decode(old), head);
        new FirstIds(turn).shorten(UniqueRecord.decode(old), head);
      }
    }
    write(hash, head, until, turn);
    return until;
  }

  private static boolean isRedriven(ItemHead head, TurnContext turn) {
    StoredItem item = head.sourceId().isEmpty() ? null : turn.changes().inserted(head.position());
    return item != null && !item.extra().origin().isEmpty();
  }

  /// Returns the keys that point to delayed items that are about to become due, by position.
  /// Blocks.
  ///
  /// @param flows the flows of those items, by position
  public static Map<Long, KeyEntry> ofWaking(Map<Long, ItemFlow> flows, TurnContext turn) {
    Set<KeyHash> hashes =
        flows.values().stream()
            .filter(flow -> !flow.uniqueKey().isEmpty())
            .flatMap(flow -> UniqueRecord.hashes(flow).stream())
            .collect(Collectors.toSet());
    return hashes.isEmpty()
        ? Map.of()
        : turn.rows().keysFrom(KeyEntry.KEPT, hashes).values().stream()
            .filter(key -> !turn.changes().removes(key.hash()))
            .collect(Collectors.toMap(key -> UniqueRecord.decode(key).position(), key -> key));
  }

  /// Reads the stored keys for [#rescheduled]. Blocks if one of `flows` has a group.
  public static Map<KeyHash, KeyEntry> read(List<ItemFlow> flows, TurnContext turn) {
    Set<KeyHash> hashes =
        flows.stream()
            .filter(flow -> !flow.group().isEmpty())
            .flatMap(flow -> UniqueRecord.hashes(flow).stream())
            .collect(Collectors.toSet());
    return hashes.isEmpty() ? Map.of() : turn.rows().keysFrom(KeyEntry.KEPT, hashes);
  }

  /// Lets duplicates still find an item that has been moved to another time.
  public static void rescheduled(
      ItemFlow flow,
      ItemHead before,
      ItemHead after,
      Map<KeyHash, KeyEntry> stored,
      TurnContext turn) {
    if (flow.group().isEmpty()) {
      return;
    }
    List<KeyHash> hashes = UniqueRecord.hashes(flow);
    KeyEntry key =
        hashes.stream()
            .filter(hash -> !turn.changes().removes(hash))
            .flatMap(
                hash -> Stream.ofNullable(stored.getOrDefault(hash, turn.changes().added(hash))))
            .findFirst()
            .orElse(null);
    if (key != null && UniqueRecord.decode(key).position() == before.position()) {
      follow(key, after, turn);
      new FirstIds(turn).shorten(UniqueRecord.decode(key), after);
    } else if (before.isQueued() && (key == null || isObsolete(UniqueRecord.decode(key), turn))) {
      if (key != null) {
        turn.changes().removeKey(key.hash());
      }
      write(hashes.getFirst(), after, turn.now() + turn.memory().clockOffset, turn);
    }
  }

  /// Whether the next scan would delete the key. May block.
  private static boolean isObsolete(UniqueRecord key, TurnContext turn) {
    return key.until() <= turn.now() + turn.memory().clockOffset
        && !turn.changes().writes(key.position())
        && turn.rows().heads(List.of(key.position())).values().stream()
            .noneMatch(turn.rows()::waits);
  }

  /// Points a stored key to the new position of its item.
  public static void follow(KeyEntry key, ItemHead moved, TurnContext turn) {
    turn.changes().removeKey(key.hash());
    write(key.hash(), moved, UniqueRecord.decode(key).until(), turn);
    new FirstIds(turn).remember(UniqueRecord.decode(key), moved);
  }

  /// @param hash either of the key's two hashes
  private static void write(KeyHash hash, ItemHead head, long until, TurnContext turn) {
    KeyHash free = turn.changes().removes(hash) ? hash.twin() : hash;
    turn.changes().addKey(new UniqueRecord(head.position(), head.placedAt(), until).encode(free));
    FlowControl flow = turn.memory().flow();
    UniqueKeys keys = KeyKind.UNIQUE_GROUP.isPrefixOf(hash) ? flow.groupKeys : flow.uniqueKeys;
    long periodEnd = until - turn.memory().clockOffset;
    if (periodEnd > turn.now()) {
      keys.watch(periodEnd);
    } else {
      keys.watchItem(head);
    }
  }

  /// Schedules a scan for when an item no longer needs its key.
  private void watchItem(ItemHead head) {
    sweep.watch(neededUntil(head));
    pointsToQueued |= head.isQueued();
  }

  /// Returns the latest time until which a waiting item needs its key, by the loop's clock, or 0 if
  /// it needs none.
  private long neededUntil(ItemHead head) {
    if (head.isScheduled()) {
      return head.delayedUntil();
    }
    return kind == KeyKind.UNIQUE_KEY && head.isQueued() ? head.expireAt() : 0;
  }

  /// An item has stopped waiting in its subqueue, so its key may no longer be needed.
  public void itemLeft(long now) {
    if (pointsToQueued) {
      sweep.watch(now);
    }
  }

  /// Schedules a scan for `time`, at which a key may expire, by the loop's clock.
  public void watch(long time) {
    sweep.watch(time);
  }

  public long nextStep() {
    return sweep.nextStep();
  }

  /// Scans one page of keys, and deletes those that are no longer needed. Must be called before the
  /// turn's commands.
  public void step(TurnContext turn) {
    KeyFilters filters = turn.memory().keyFilters;
    if (sweep.begin()) {
      filters.beginScan(kind);
      last = kind.start();
      pointsToQueued = false;
    }
    List<KeyEntry> page =
        turn.rows().keysAfter(last, PAGE_KEYS).stream()
            .filter(key -> kind.isPrefixOf(key.hash()))
            .toList();
    int removed = prune(page.stream().filter(UniqueRecord::is).toList(), turn);
    page.stream()
        .map(KeyEntry::hash)
        .filter(hash -> !turn.changes().removes(hash))
        .forEach(filters::retain);
    boolean isLastPage = page.size() < PAGE_KEYS;
    if (isLastPage) {
      filters.endScan(kind);
    } else {
      last = page.getLast();
    }
    sweep.end(isLastPage, ExpirySweep.isWorthwhile(removed, PAGE_KEYS), turn.now());
  }

  /// Deletes the `keys` that are no longer needed, and returns their number. A key's item is read
  /// only after the deduplication period has ended.
  private int prune(List<KeyEntry> keys, TurnContext turn) {
    List<KeyEntry> ended = new ArrayList<>();
    for (KeyEntry key : keys) {
      long periodEnd = turn.memory().deletableAt(UniqueRecord.decode(key).until());
      if (periodEnd > turn.now()) {
        sweep.watch(periodEnd);
      } else {
        ended.add(key);
      }
    }
    Map<Long, ItemHead> heads =
        turn.rows().heads(ended.stream().map(key -> UniqueRecord.decode(key).position()).toList());
    turn.holds().prefetch(heads.values(), turn.now());
    int removed = 0;
    for (KeyEntry key : ended) {
      ItemHead head = heads.get(UniqueRecord.decode(key).position());
      if (head != null && neededUntil(head) != 0 && turn.rows().waits(head)) {
        watchItem(head.isQueued() ? withExtendedExpiry(head, turn) : head);
      } else {
        turn.changes().removeKey(key.hash());
        removed++;
      }
    }
    return removed;
  }

  /// A pause or a hold on its group lets an item wait beyond its stored expiry time. Either can end
  /// early, so the key is checked again after [#EXTENDED_CHECK_MICROS] at the latest.
  private static ItemHead withExtendedExpiry(ItemHead head, TurnContext turn) {
    return head.expireAt() > turn.now()
        ? head
        : head.withExpireAt(Math.min(turn.expiry(head), turn.now() + EXTENDED_CHECK_MICROS));
  }
}
