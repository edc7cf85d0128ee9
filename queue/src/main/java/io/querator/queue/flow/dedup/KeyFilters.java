package io.querator.queue.flow.dedup;

import io.querator.queue.loop.TurnPrefetch;
import io.querator.queue.memory.CacheShare;
import io.querator.queue.memory.PartitionMemory;
import io.querator.queue.time.LoopClock;
import io.querator.storage.PartitionStore;
import io.querator.storage.StorageException;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.KeyKind;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Shows which idempotency keys, unique keys and pins are certainly not stored, so that a turn
/// needs no query for a new key. Owned by the partition loop, and lost with its memory.
///
/// The loop is the only writer of its keys, so a [BloomFilter] that has seen the stored keys stays
/// complete. Until a filter is complete, every key may be stored. A node that has lost the
/// partition does not see the new owner's keys. Therefore only a caller that goes on to write the
/// missing key may ask, because the commit then proves that this node is still the owner.
///
/// A Bloom filter cannot forget a key, so filters are replaced. Idempotency keys have one filter
/// for each *period* of five minutes. The other filters are rebuilt by the scans for expired keys.
public final class KeyFilters {
  private static final int PERIOD_MINUTES = 5;

  /// The stored keys are read at this lookup, so that a rarely used partition does not read them.
  private static final int LOAD_AT_LOOKUP = 4;

  private static final List<KeyKind> SCANNED =
      List.of(KeyKind.UNIQUE_KEY, KeyKind.UNIQUE_GROUP, KeyKind.AFFINITY_PIN);

  private static final Logger log = LoggerFactory.getLogger(KeyFilters.class);

  private final CacheShare share;
  private final LoopClock clock;
  private final TreeMap<Integer, BloomFilter> byPeriod = new TreeMap<>();
  private final Map<KeyKind, BloomFilter> complete = new EnumMap<>(KeyKind.class);
  private final Map<KeyKind, BloomFilter> rebuilding = new EnumMap<>(KeyKind.class);
  private int lookups;
  private boolean loaded;

  public KeyFilters(CacheShare share, LoopClock clock) {
    this.share = share;
    this.clock = clock;
  }

  /// Must be called before a turn that looks keys up. Blocks once, to read one page of keys.
  public void beginLookup(PartitionStore store, PartitionMemory memory, long now) {
    if (!loaded && ++lookups >= LOAD_AT_LOOKUP) {
      loaded = true;
      try {
        load(store, memory, now);
      } catch (StorageException.Unavailable e) {
        // A long transaction can leave so many deleted keys that the read always times out. If it
        // failed the turn, the partition would reload and fail in the same way again.
        log.atWarn()
            .addKeyValue("partition", memory.key())
            .setCause(e)
            .log("cannot read the stored keys; each key is looked up instead");
        ofMinute(memory.keyMinute(now)).discard();
      }
    }
  }

  /// Returns when all keys of the oldest period have expired, or [Long#MAX_VALUE].
  public long nextStep() {
    if (byPeriod.isEmpty()) {
      return Long.MAX_VALUE;
    }
    long minute = (byPeriod.firstKey() + 1L) * PERIOD_MINUTES + TurnPrefetch.KEY_MINUTES;
    return clock.keyHold().postpone(TimeUnit.MINUTES.toMicros(minute) - clock.databaseOffset());
  }

  /// Drops the filters of the periods that have expired.
  public void advanceTime(long now) {
    while (!byPeriod.isEmpty() && nextStep() <= now) {
      byPeriod.pollFirstEntry().getValue().discard();
    }
  }

  /// Adds the first page of the keys that have not expired.
  private void load(PartitionStore store, PartitionMemory memory, long now) {
    KeyEntry start = KeyEntry.startOf(memory.firstKeyMinute(now));
    int max = Math.min(memory.limits.refillItems(), PartitionStore.KEYS_MAX);
    List<KeyEntry> page = store.keysAfter(memory.opened(), start, max);
    if (page.size() < max) {
      SCANNED.forEach(kind -> complete.putIfAbsent(kind, new BloomFilter(share)));
    } else if (page.getLast().minute() != KeyEntry.KEPT) {
      // Reading millions of idempotency keys would delay the turns after a failover. Instead, all
      // keys are looked up until the unread keys have expired.
      ofMinute(memory.keyMinute(now)).discard();
    }
    add(page);
  }

  /// Whether an idempotency key may be stored and not yet expired.
  public boolean mayHaveRequest(KeyHash hash) {
    for (BloomFilter filter : byPeriod.values()) {
      if (filter.mayContain(hash)) {
        return true;
      }
    }
    return !loaded;
  }

  /// Whether a unique key or a pin may be stored under `hash` or its twin.
  public boolean mayHave(KeyHash hash) {
    BloomFilter filter = find(complete, hash);
    return filter == null || filter.mayContain(hash);
  }

  /// Must be called with the keys of every commit.
  public void add(List<KeyEntry> keys) {
    for (KeyEntry key : keys) {
      if (key.minute() == KeyEntry.KEPT) {
        addTo(complete, key.hash());
        addTo(rebuilding, key.hash());
      } else if (loaded) {
        ofMinute(key.minute()).add(key.hash());
      }
    }
  }

  /// Starts a new filter for `kind`. The caller must pass every stored key of that kind to
  /// [#retain] or delete it, and then call [#endScan].
  public void beginScan(KeyKind kind) {
    discard(rebuilding.put(kind, new BloomFilter(share)));
  }

  public void retain(KeyHash hash) {
    addTo(rebuilding, hash);
  }

  public void endScan(KeyKind kind) {
    discard(complete.put(kind, rebuilding.remove(kind)));
  }

  /// Discards the filters if other caches need their memory.
  public void evictExcess() {
    if (share.excess() > 0) {
      byPeriod.values().forEach(BloomFilter::discard);
      complete.values().forEach(BloomFilter::discard);
      rebuilding.values().forEach(BloomFilter::discard);
    }
  }

  private BloomFilter ofMinute(int minute) {
    return byPeriod.computeIfAbsent(minute / PERIOD_MINUTES, _ -> new BloomFilter(share));
  }

  private static void addTo(Map<KeyKind, BloomFilter> filters, KeyHash hash) {
    BloomFilter filter = find(filters, hash);
    if (filter != null) {
      filter.add(hash);
    }
  }

  private static @Nullable BloomFilter find(Map<KeyKind, BloomFilter> filters, KeyHash hash) {
    for (KeyKind kind : SCANNED) {
      if (kind.isPrefixOf(hash)) {
        return filters.get(kind);
      }
    }
    return null;
  }

  private static void discard(@Nullable BloomFilter filter) {
    if (filter != null) {
      filter.discard();
    }
  }
}
