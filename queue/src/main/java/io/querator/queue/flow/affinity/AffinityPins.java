package io.querator.queue.flow.affinity;

import io.querator.queue.change.ExpirySweep;
import io.querator.queue.change.TurnChanges;
import io.querator.queue.flow.dedup.KeyFilters;
import io.querator.queue.memory.PartitionMemory;
import io.querator.queue.turn.TurnContext;
import io.querator.storage.item.AffinityKey;
import io.querator.storage.state.AffinityPinRecord;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.KeyKind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Writes and expires *pins*. A pin is a row of the `key` table that keeps an [AffinityKey] in this
/// partition while it has delayed items, a running deduplication period, or a dead job that can be
/// resumed. The subqueues show none of those. Owned by the partition loop.
///
/// A key row cannot be updated in place, so a pin alternates between two hashes, as in
/// [UniqueKeys]. All pins share a hash prefix, so they can be scanned as one range.
public final class AffinityPins {
  private static final int PAGE_KEYS = 1_000;

  /// A pin that is extended for a deduplication period gets this fraction of the period in
  /// addition, up to the maximum below. The next items of a busy group then need not write the pin
  /// again.
  private static final int SLACK_DIVISOR = 10;

  private static final long SLACK_MICROS_MAX = 30_000_000;

  /// Sorts before all pins.
  static final KeyEntry FIRST = KeyKind.AFFINITY_PIN.start();

  public final ExpirySweep sweep = new ExpirySweep();
  public final PinCache cache;

  /// The pins that the current turn has yet to write.
  private final Map<AffinityKey, AffinityPinRecord> wanted = new HashMap<>();

  private KeyEntry last = FIRST;

  /// One page of a scan over the pins.
  ///
  /// @param lasting the affinity keys of the pins that have not expired
  /// @param last the key after which the next page starts, or null if this is the last page
  record Page(List<AffinityKey> lasting, @Nullable KeyEntry last) {}

  public AffinityPins(PinCache cache) {
    this.cache = cache;
  }

  /// Creates or extends a pin. It is written at the end of the turn.
  ///
  /// @param dueAt the due time of a delayed item, or 0
  /// @param until the end of a deduplication period or of a dead job's `keep`, by the database's
  ///   clock, or 0
  public void add(AffinityKey affinityKey, long dueAt, long until) {
    wanted.merge(affinityKey, new AffinityPinRecord(dueAt, until), AffinityPinRecord::max);
  }

  /// Returns the `affinityKeys` that have a pin. Blocks.
  Set<AffinityKey> among(Set<AffinityKey> affinityKeys, TurnContext turn) {
    Set<AffinityKey> pinned = new HashSet<>(stored(affinityKeys, turn).keySet());
    affinityKeys.stream().filter(wanted::containsKey).forEach(pinned::add);
    return pinned;
  }

  /// Writes the pins that were added. Called at the end of a turn, so that one read serves all
  /// commands.
  public void write(TurnContext turn) {
    if (wanted.isEmpty()) {
      return;
    }
    Map<AffinityKey, KeyEntry> current = current(turn);
    wanted.forEach((affinityKey, pin) -> {
      KeyEntry old = current.get(affinityKey);
      KeyEntry row =
          old == null ? create(affinityKey, pin, turn.changes()) : extend(old, pin, turn);
      cache.put(affinityKey, row);
      watch(AffinityPinRecord.decode(row), turn);
    });
    wanted.clear();
  }

  /// Returns the stored rows of the wanted pins, except those that this turn deletes. May block.
  private Map<AffinityKey, KeyEntry> current(TurnContext turn) {
    Map<AffinityKey, KeyEntry> rows = new HashMap<>();
    Set<AffinityKey> unknown = new HashSet<>();
    for (AffinityKey affinityKey : wanted.keySet()) {
      KeyEntry cached = cache.get(affinityKey);
      if (cached != null) {
        rows.put(affinityKey, cached);
      } else if (turn.memory().keyFilters.mayHave(AffinityPinRecord.hash(affinityKey))) {
        unknown.add(affinityKey);
      }
    }
    if (!unknown.isEmpty()) {
      rows.putAll(stored(unknown, turn));
      rows.values().removeIf(row -> turn.changes().removes(row.hash()));
    }
    return rows;
  }

  private static KeyEntry create(
      AffinityKey affinityKey, AffinityPinRecord pin, TurnChanges changes) {
    KeyHash hash = AffinityPinRecord.hash(affinityKey);
    KeyEntry row = pin.encode(changes.removes(hash) ? hash.twin() : hash);
    changes.addKey(row);
    return row;
  }

  /// Returns `old` if it lasts as long as `pin`, and otherwise the row that replaces it.
  private static KeyEntry extend(KeyEntry old, AffinityPinRecord pin, TurnContext turn) {
    AffinityPinRecord stored = AffinityPinRecord.decode(old);
    if (stored.max(pin).equals(stored)) {
      return old;
    }
    long period = pin.until() - (turn.now() + turn.memory().clockOffset);
    long until = pin.until() + Math.clamp(period / SLACK_DIVISOR, 0, SLACK_MICROS_MAX);
    KeyEntry row = stored.max(new AffinityPinRecord(pin.dueAt(), until)).encode(old.hash().twin());
    turn.changes().removeKey(old.hash());
    turn.changes().addKey(row);
    return row;
  }

  /// Prunes one page of pins.
  public void step(TurnContext turn) {
    KeyFilters filters = turn.memory().keyFilters;
    if (sweep.begin()) {
      filters.beginScan(KeyKind.AFFINITY_PIN);
    }
    Page page = prune(last, turn);
    page.lasting().forEach(affinityKey -> filters.retain(AffinityPinRecord.hash(affinityKey)));
    if (page.last() == null) {
      filters.endScan(KeyKind.AFFINITY_PIN);
    }
    last = Objects.requireNonNullElse(page.last(), FIRST);
    int removed = PAGE_KEYS - page.lasting().size();
    sweep.end(page.last() == null, ExpirySweep.isWorthwhile(removed, PAGE_KEYS), turn.now());
  }

  /// Reads the page of pins after `after`, and deletes the expired ones.
  Page prune(KeyEntry after, TurnContext turn) {
    List<KeyEntry> page =
        turn.rows().keysAfter(after, PAGE_KEYS).stream().filter(AffinityPinRecord::is).toList();
    List<AffinityKey> lasting = new ArrayList<>();
    for (KeyEntry key : page) {
      if (lasts(AffinityPinRecord.decode(key), turn)) {
        lasting.add(AffinityPinRecord.affinityKey(key));
        watch(AffinityPinRecord.decode(key), turn);
      } else {
        turn.changes().removeKey(key.hash());
        cache.remove(AffinityPinRecord.affinityKey(key));
      }
    }
    return new Page(lasting, page.size() < PAGE_KEYS ? null : page.getLast());
  }

  /// Whether a pin is still needed. All pins are kept while items are being redriven, because those
  /// items return to their subqueues if the target queue no longer exists.
  private static boolean lasts(AffinityPinRecord pin, TurnContext turn) {
    PartitionMemory memory = turn.memory();
    return pin.until() > turn.now() + memory.clockOffset
        || memory.delayed.firstDue() <= pin.dueAt()
        || (memory.delayed.size() == 0 && !memory.delayed.isComplete())
        || !memory.lanes.redriven.isEmpty()
        || !memory.lanes.redriven.isComplete();
  }

  private void watch(AffinityPinRecord pin, TurnContext turn) {
    sweep.watch(Math.max(pin.dueAt(), pin.until() - turn.memory().clockOffset));
  }

  private static Map<AffinityKey, KeyEntry> stored(
      Set<AffinityKey> affinityKeys, TurnContext turn) {
    Set<KeyHash> hashes = new HashSet<>();
    for (AffinityKey affinityKey : affinityKeys) {
      hashes.add(AffinityPinRecord.hash(affinityKey));
      hashes.add(AffinityPinRecord.hash(affinityKey).twin());
    }
    return turn.rows().keysFrom(KeyEntry.KEPT, hashes).values().stream()
        .collect(Collectors.toMap(AffinityPinRecord::affinityKey, key -> key));
  }
}
