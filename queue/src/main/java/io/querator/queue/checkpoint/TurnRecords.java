package io.querator.queue.checkpoint;

import static java.util.Objects.requireNonNull;

import io.querator.queue.ItemId;
import io.querator.queue.budget.MemoryPool;
import io.querator.queue.turn.TurnContext;
import io.querator.storage.PartitionStore;
import io.querator.storage.item.ItemHead;
import io.querator.storage.state.StateEntry;
import io.querator.storage.state.StateKey;
import io.querator.storage.state.checkpoint.CheckpointIndex;
import io.querator.storage.state.checkpoint.CheckpointRecord;
import io.querator.storage.state.checkpoint.Round;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The indexes and checkpoints as one turn sees them, including its own changes. Owned by the
/// partition loop; lives for one turn.
///
/// Each getter reads what it lacks. The `prefetch` methods only combine those reads into one query.
final class TurnRecords {
  /// A turn that reads no more than this does not wait for memory behind large items.
  private static final long UNRESERVED_BYTES_MAX = 256 << 10;

  final CheckpointReader reader;

  private final TurnContext turn;
  private final CheckpointMemory cache;
  private final Map<Long, String> origins = new HashMap<>();
  private final Map<String, CheckpointIndex> indexes = new HashMap<>();

  /// A null value means that there is no such checkpoint.
  private final Map<StateKey, @Nullable CheckpointRecord> records = new HashMap<>();

  /// The pages of ids that this turn has written.
  private final Map<StateKey, StateEntry> pages = new HashMap<>();

  /// The name of a signal or a step of the job `origin`.
  record Name(String origin, boolean signal, String text, Round round) {
    static Name of(String origin, CheckpointRecord checkpoint) {
      return new Name(origin, checkpoint.kind().isSignal(), checkpoint.name(), checkpoint.round());
    }
  }

  TurnRecords(PartitionStore store, TurnContext turn) {
    this.turn = turn;
    cache = turn.memory().checkpoints;
    reader = new CheckpointReader(store, turn.memory().opened());
  }

  void prefetchOrigins(List<ItemId> leased) {
    List<ItemId> unknown = leased.stream().filter(id -> knownOrigin(id) == null).toList();
    Map<Long, String> stored = turn.rows().origins(unknown.stream().map(ItemId::position).toList());
    for (ItemId id : unknown) {
      String origin = stored.getOrDefault(id.position(), "");
      origins.put(id.position(), origin.isEmpty() ? rowOf(id).toString() : origin);
    }
  }

  /// The id of a delivery can differ from that of its row.
  private ItemId rowOf(ItemId id) {
    ItemHead leased = turn.memory().leases.find(id);
    return leased == null ? id : ItemId.of(id.partition(), leased);
  }

  /// Returns the first id of a leased job.
  String origin(ItemId leased) {
    if (knownOrigin(leased) == null) {
      prefetchOrigins(List.of(leased));
    }
    return requireNonNull(knownOrigin(leased));
  }

  private @Nullable String knownOrigin(ItemId leased) {
    return origins.computeIfAbsent(leased.position(), cache::origin);
  }

  /// Saves the read for a job whose id this turn has issued, and which has therefore stored
  /// nothing.
  void addNewJob(String origin) {
    indexes.putIfAbsent(origin, CheckpointIndex.none(origin));
  }

  void prefetchIndexes(Collection<String> jobs) {
    indexes.putAll(
        reader.indexes(jobs.stream().filter(origin -> knownIndex(origin) == null).toList()));
  }

  CheckpointIndex index(String origin) {
    if (knownIndex(origin) == null) {
      prefetchIndexes(List.of(origin));
    }
    return requireNonNull(knownIndex(origin));
  }

  private @Nullable CheckpointIndex knownIndex(String origin) {
    return indexes.computeIfAbsent(origin, cache.inUse ? cache::index : CheckpointIndex::none);
  }

  void prefetch(List<Name> names) {
    Set<StateKey> keys = new HashSet<>();
    long bytes = 0;
    for (Name name : names) {
      StateKey key = possibleKey(name);
      if (key != null && !records.containsKey(key) && keys.add(key)) {
        bytes += index(name.origin()).sizeOf(1);
      }
    }
    if (bytes > UNRESERVED_BYTES_MAX) {
      turn.budget().reserve(MemoryPool.costOf(bytes));
    }
    keys.forEach(key -> records.put(key, null));
    reader.read(keys).forEach((key, entry) -> records.put(key, CheckpointRecord.decode(entry)));
  }

  @Nullable CheckpointRecord find(Name name) {
    StateKey key = possibleKey(name);
    if (key == null) {
      return null;
    }
    if (!records.containsKey(key)) {
      prefetch(List.of(name));
    }
    return records.get(key);
  }

  /// Returns null if the index shows that the checkpoint does not exist.
  private @Nullable StateKey possibleKey(Name name) {
    CheckpointIndex index = index(name.origin());
    String id = index.id(name.signal(), name.text(), name.round());
    return index.mayHave(id) ? index.recordKey(id) : null;
  }

  /// Returns a job's ids from this number on. Those of a missing page are left out.
  List<String> idsFrom(CheckpointIndex index, int number) {
    List<StateKey> keys = index.pageKeys(number, index.end());
    Map<StateKey, StateEntry> found =
        reader.read(keys.stream().filter(key -> !pages.containsKey(key)).toList());
    found.putAll(pages);
    return index.ids(number, index.end(), found);
  }

  /// Replaces the ids from `pageStart` on.
  CheckpointIndex withIds(CheckpointIndex before, int pageStart, List<String> ids) {
    before.pageKeys(pageStart, before.end()).forEach(turn.changes()::deleteState);
    CheckpointIndex index = before.truncated(pageStart);
    for (String id : ids) {
      index = index.plus(id, this::putPage);
    }
    return index;
  }

  /// Deletes a checkpoint. The caller must also remove it from the index.
  void delete(CheckpointIndex index, String id) {
    records.put(index.recordKey(id), null);
    index.keysToDelete(id).forEach(turn.changes()::deleteState);
  }

  void putPage(StateEntry page) {
    pages.put(page.key(), page);
    turn.changes().putState(page);
  }

  void put(StateKey key, CheckpointRecord checkpoint) {
    turn.useJobFormat();
    turn.chain().trackDepartures();
    cache.inUse = true;
    if (checkpoint.isLarge() || checkpoint.round().isLoop()) {
      turn.useLoopAndHandlerFormat();
    }
    CheckpointRecord replaced = records.put(key, checkpoint);
    if (checkpoint.isLarge()) {
      turn.changes().putContent(checkpoint.encode(CheckpointRecord.largeKey(key)));
      turn.changes().putContent(checkpoint.withoutValue(key).encode(key));
      return;
    }
    turn.changes().putContent(checkpoint.encode(key));
    if (replaced != null && replaced.isLarge()) {
      turn.changes().deleteState(CheckpointRecord.largeKey(key));
    }
  }

  /// Stores an index, or deletes it together with the last of its checkpoints.
  void put(CheckpointIndex index) {
    boolean isNeeded = index.deleted() < index.end();
    if (isNeeded) {
      turn.changes().putState(index.encode());
    } else {
      turn.changes().deleteState(CheckpointIndex.key(index.origin()));
    }
    CheckpointIndex stored = isNeeded ? index : CheckpointIndex.none(index.origin());
    indexes.put(index.origin(), stored);
    cache.changed(stored);
  }
}
