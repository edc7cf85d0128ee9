package io.querator.queue.checkpoint;

import static java.util.Objects.requireNonNull;

import io.querator.queue.ItemId;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionKey;
import io.querator.storage.PartitionStore;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.StoredItem;
import io.querator.storage.state.StateEntry;
import io.querator.storage.state.StateKey;
import io.querator.storage.state.checkpoint.CheckpointIndex;
import io.querator.storage.state.checkpoint.CheckpointRecord;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/// Reads checkpoints from the store. All methods block, and any thread may call them.
public record CheckpointReader(PartitionStore store, Opened opened) {
  Map<StateKey, StateEntry> read(Collection<StateKey> keys) {
    Map<StateKey, StateEntry> found = new HashMap<>();
    keys.stream()
        .gather(Gatherers.windowFixed(PartitionStore.STATE_PAGE_MAX))
        .flatMap(page -> store.state(opened, Set.copyOf(page)).stream())
        .forEach(entry -> found.put(entry.key(), entry));
    return found;
  }

  /// Returns an index for each of `origins`.
  Map<String, CheckpointIndex> indexes(List<String> origins) {
    Map<String, CheckpointIndex> indexes = new HashMap<>();
    origins.forEach(origin -> indexes.put(origin, CheckpointIndex.none(origin)));
    read(origins.stream().map(CheckpointIndex::key).toList())
        .forEach((key, entry) -> indexes.put(key.name(), CheckpointIndex.decode(entry)));
    return indexes;
  }

  /// Returns a job's checkpoints with the numbers from `from` up to but excluding `to`. Large
  /// values are omitted.
  ///
  /// @return empty if some of them have been deleted since `index` was read
  public Optional<List<CheckpointRecord>> page(CheckpointIndex index, int from, int to) {
    List<StateKey> keys = index.recordKeys(from, to, read(index.pageKeys(from, to)));
    Map<StateKey, StateEntry> found = read(keys);
    return found.size() < to - from
        ? Optional.empty()
        : Optional.of(
            keys.stream()
                .map(key -> CheckpointRecord.decode(requireNonNull(found.get(key))))
                .toList());
  }

  /// Returns `checkpoints` with their omitted values.
  ///
  /// @return empty if one of those values has been deleted since its checkpoint was read
  public Optional<List<CheckpointRecord>> withValues(List<CheckpointRecord> checkpoints) {
    List<StateKey> keys =
        checkpoints.stream()
            .map(CheckpointRecord::omitted)
            .filter(Objects::nonNull)
            .map(CheckpointRecord.Omitted::key)
            .toList();
    Map<StateKey, StateEntry> found = read(keys);
    if (found.size() < keys.size()) {
      return Optional.empty();
    }
    return Optional.of(
        checkpoints.stream()
            .map(one ->
                one.omitted() == null
                    ? one
                    : CheckpointRecord.decode(requireNonNull(found.get(one.omitted().key()))))
            .toList());
  }

  /// Returns `rows` with a flag on the unfinished jobs that have checkpoints. The rows of other
  /// jobs got the flag when they ended.
  public List<StoredItem> withFlags(PartitionKey partition, List<StoredItem> rows) {
    Map<Long, String> origins = origins(partition, rows);
    Map<String, CheckpointIndex> indexes = indexes(List.copyOf(origins.values()));
    return rows.stream()
        .map(row -> withFlag(row, indexes.get(origins.get(row.position()))))
        .toList();
  }

  /// Returns the first ids of the unfinished jobs among `rows`, by position.
  static Map<Long, String> origins(PartitionKey partition, List<StoredItem> rows) {
    Map<Long, String> origins = new HashMap<>();
    for (StoredItem row : rows) {
      if (row.head().isUnfinished()) {
        String origin = row.extra().origin();
        origins.put(
            row.position(),
            origin.isEmpty() ? ItemId.of(partition, row.head()).toString() : origin);
      }
    }
    return origins;
  }

  static StoredItem withFlag(StoredItem row, @Nullable CheckpointIndex index) {
    if (index == null || index.isEmpty()) {
      return row;
    }
    ItemExtra extra = row.extra();
    return new StoredItem(
        row.head(), row.content().with(extra.with(extra.chain().withCheckpoints())));
  }
}
