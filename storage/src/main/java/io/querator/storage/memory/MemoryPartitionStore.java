package io.querator.storage.memory;

import static java.util.Objects.requireNonNull;

import io.querator.storage.Batch;
import io.querator.storage.Claim;
import io.querator.storage.CommitResult;
import io.querator.storage.Counting;
import io.querator.storage.Epoch;
import io.querator.storage.Limits;
import io.querator.storage.Micros;
import io.querator.storage.OpenResult;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionKey;
import io.querator.storage.PartitionStore;
import io.querator.storage.StorageException;
import io.querator.storage.item.CountedRows;
import io.querator.storage.item.Due;
import io.querator.storage.item.DueRange;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.OriginPage;
import io.querator.storage.item.PageLimit;
import io.querator.storage.item.PositionRange;
import io.querator.storage.item.StoredItem;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.StateEntry;
import io.querator.storage.state.StateKey;
import io.querator.storage.state.StateKind;
import io.querator.storage.state.StoredLease;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Keeps partitions in the memory of this process.
///
/// Safe for use by many threads: one lock guards everything, since a store is shared by all
/// partition loops of a process and has no thread of its own. It is stricter than a database where
/// the caller breaks the port's rules: a position that is not of the caller's epoch, in a partition
/// that is not being filled, is an [IllegalArgumentException].
public final class MemoryPartitionStore implements PartitionStore {
  private static final Limits LIMITS = new Limits(100_000, 256L << 20, 128L << 20);

  private final InstantSource clock;
  private final Object lock = new Object();
  private final Map<PartitionKey, MemoryPartition> partitions = new HashMap<>();

  /// @param clock plays the part of the database's clock
  public MemoryPartitionStore(InstantSource clock) {
    this.clock = requireNonNull(clock, "clock");
  }

  @Override
  public Limits limits() {
    return LIMITS;
  }

  @Override
  public void create(PartitionKey key) {
    synchronized (lock) {
      partitions.computeIfAbsent(key, _ -> new MemoryPartition(clock.instant()));
    }
  }

  @Override
  public void drop(PartitionKey key) {
    synchronized (lock) {
      partitions.remove(key);
    }
  }

  @Override
  public Set<PartitionKey> created(Instant before) {
    synchronized (lock) {
      Set<PartitionKey> keys = new HashSet<>();
      partitions.forEach((key, partition) -> {
        if (partition.createdAt().isBefore(before)) {
          keys.add(key);
        }
      });
      return keys;
    }
  }

  @Override
  public long highestGeneration() {
    synchronized (lock) {
      return partitions.values().stream().mapToLong(MemoryPartition::generation).max().orElse(0);
    }
  }

  @Override
  public Optional<Claim> claim(PartitionKey key) {
    synchronized (lock) {
      return Optional.ofNullable(partitions.get(key)).map(MemoryPartition::claim);
    }
  }

  @Override
  public List<OpenResult> open(Map<PartitionKey, Epoch> highestSeen, Claim claim) {
    synchronized (lock) {
      List<OpenResult> results = new ArrayList<>(highestSeen.size());
      highestSeen.forEach((key, seen) -> {
        try {
          results.add(open(key, seen, claim));
        } catch (StorageException e) {
          if (highestSeen.size() == 1) {
            throw e;
          }
          results.add(new OpenResult.Failed(key, e));
        }
      });
      return results;
    }
  }

  private OpenResult open(PartitionKey key, Epoch seen, Claim claim) {
    MemoryPartition partition = partitions.get(key);
    if (partition == null) {
      return new OpenResult.Missing(key);
    }
    return partition.isOlderThan(claim)
        ? opened(key, partition, seen, claim, false)
        : new OpenResult.Stale(key);
  }

  @Override
  public OpenResult reopen(Opened last) {
    synchronized (lock) {
      MemoryPartition partition = partitions.get(last.key());
      if (partition == null) {
        return new OpenResult.Missing(last.key());
      }
      Claim claim = last.claim();
      return partition.isHeldBy(claim) || partition.isOlderThan(claim)
          ? opened(last.key(), partition, last.epoch(), claim, true)
          : new OpenResult.Stale(last.key());
    }
  }

  private Opened opened(
      PartitionKey key, MemoryPartition partition, Epoch seen, Claim claim, boolean again) {
    boolean historyLost = partition.epoch().compareTo(seen) < 0;
    Epoch epoch = partition.raise(key, seen, claim, again);
    return new Opened(
        key,
        claim,
        epoch,
        databaseTime(),
        partition.lowWater(),
        historyLost,
        partition.isEmpty(),
        partition.hasUsedState(),
        server());
  }

  @Override
  public List<CommitResult> commit(List<Batch> batches) {
    synchronized (lock) {
      return batches.stream().map(this::commit).toList();
    }
  }

  private CommitResult commit(Batch batch) {
    Opened opened = batch.partition();
    MemoryPartition partition = partitions.get(opened.key());
    if (partition == null || !partition.admits(opened)) {
      return new CommitResult.Fenced(false);
    }
    long removedFound = partition.apply(batch);
    return new CommitResult.Committed(opened.epoch(), OptionalLong.of(removedFound));
  }

  @Override
  public List<StoredItem> items(Opened opened, PositionRange range, PageLimit limit) {
    return read(opened, partition -> partition.items(range, limit));
  }

  @Override
  public List<StoredItem> items(Opened opened, long[] positions) {
    return read(opened, partition -> partition.items(positions));
  }

  @Override
  public List<ItemHead> heads(Opened opened, PositionRange range, int max) {
    return read(opened, partition -> partition.heads(range, max));
  }

  @Override
  public List<ItemHead> heads(Opened opened, long[] positions) {
    return read(
        opened,
        partition ->
            partition.items(positions).stream().map(row -> row.head().abbreviated()).toList());
  }

  @Override
  public OriginPage origins(Opened opened, PositionRange range, Set<String> origins, int max) {
    return read(opened, partition -> partition.origins(range, origins, max));
  }

  @Override
  public List<ItemHead> due(Opened opened, Due after, long until, int max) {
    return read(opened, partition -> partition.due(after, until, max));
  }

  @Override
  public List<List<ItemHead>> firsts(Opened opened, List<DueRange> ranges, int each) {
    return read(
        opened,
        partition ->
            ranges.stream()
                .map(range -> partition.due(range.after(), range.until(), each))
                .toList());
  }

  @Override
  public List<StoredItem> subqueue(Opened opened, Due after, PageLimit limit) {
    return read(opened, partition -> partition.subqueue(after, limit));
  }

  @Override
  public Map<Long, byte[]> extras(Opened opened, long[] positions) {
    return read(opened, partition -> partition.extras(positions));
  }

  @Override
  public List<StoredLease> leases(Opened opened) {
    return read(opened, MemoryPartition::leases);
  }

  @Override
  public Map<KeyHash, KeyEntry> keys(Opened opened, Set<KeyHash> hashes, int fromMinute) {
    return read(opened, partition -> partition.keys(hashes, fromMinute));
  }

  @Override
  public List<KeyEntry> keysAfter(Opened opened, @Nullable KeyEntry after, int max) {
    PartitionStore.checkKeysMax(max);
    return read(opened, partition -> partition.keysAfter(after, max));
  }

  @Override
  public List<StateEntry> state(Opened opened, StateKind kind, String after, int max) {
    PartitionStore.checkStatePage(max);
    return read(opened, partition -> partition.state(kind, after, max));
  }

  @Override
  public List<StateEntry> state(Opened opened, Set<StateKey> keys) {
    PartitionStore.checkStatePage(keys.size());
    return read(opened, partition -> partition.state(keys));
  }

  @Override
  public Counting count(Opened opened, PositionRange range, CountedRows kind, Instant base) {
    Counting.Counts counts = read(opened, partition -> partition.count(range, kind, base));
    return new MemoryCounting(counts);
  }

  @Override
  public void pruneKeys(Opened opened, int beforeMinute) {
    synchronized (lock) {
      MemoryPartition partition = partitions.get(opened.key());
      if (partition != null && partition.admits(opened)) {
        partition.pruneKeys(beforeMinute);
      }
    }
  }

  @Override
  public Set<PartitionKey> superseded(Map<PartitionKey, Epoch> mine) {
    synchronized (lock) {
      Set<PartitionKey> lost = new HashSet<>();
      mine.forEach((key, epoch) -> {
        MemoryPartition partition = partitions.get(key);
        if (partition == null || !partition.epoch().equals(epoch)) {
          lost.add(key);
        }
      });
      return lost;
    }
  }

  @Override
  public Instant databaseTime() {
    return Micros.instant(Micros.of(clock.instant()));
  }

  @Override
  public void close() {}

  /// Reads are not fenced. A former owner can do no harm with the result, because it cannot write.
  private <T> T read(Opened opened, Function<MemoryPartition, T> reader) {
    synchronized (lock) {
      MemoryPartition partition = partitions.get(opened.key());
      if (partition == null) {
        throw new StorageException.Fenced("partition " + opened.key() + " does not exist");
      }
      return reader.apply(partition);
    }
  }

  private record MemoryCounting(Counts counts) implements Counting {
    @Override
    public Counts await() {
      return counts;
    }

    @Override
    public void close() {}
  }
}
