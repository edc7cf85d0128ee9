package io.querator.storage.sql;

import io.querator.storage.Claim;
import io.querator.storage.Epoch;
import io.querator.storage.OpenResult;
import io.querator.storage.OpenResult.Missing;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.OpenResult.Stale;
import io.querator.storage.PartitionKey;
import io.querator.storage.StorageException;
import io.querator.storage.sql.FenceTable.Mark;
import io.querator.storage.state.LowWater;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Raises epochs. Once that is committed, no statement of an older epoch can take effect, however
/// late it arrives. A running statement has locked its fence row, so the takeover waits for it.
final class TakeOver {

  /// Partitions taken over in one statement.
  private static final int CHUNK = 1_000;

  /// How often a reopening may lose a race against another reopening of the same claim.
  private static final int ATTEMPTS = 5;

  private final FenceTable fences;
  private final ServerWatch watch;
  private final LockedFences locks;

  TakeOver(FenceTable fences, ServerWatch watch, LockedFences locks) {
    this.locks = locks;
    this.fences = fences;
    this.watch = watch;
  }

  List<OpenResult> open(Map<PartitionKey, Epoch> highestSeen, Claim claim) {
    if (highestSeen.size() == 1) {
      return locks.update(
          highestSeen.keySet().iterator().next(),
          () -> orThrow(results(highestSeen, claim, fences.take(highestSeen, claim))));
    }
    List<OpenResult> results = new ArrayList<>(highestSeen.size());
    Map<PartitionKey, Epoch> chunk = new LinkedHashMap<>();
    highestSeen.forEach((key, seen) -> {
      chunk.put(key, seen);
      if (chunk.size() == CHUNK) {
        results.addAll(openChunk(chunk, claim));
        chunk.clear();
      }
    });
    if (!chunk.isEmpty()) {
      results.addAll(openChunk(chunk, claim));
    }
    return results;
  }

  private static List<OpenResult> orThrow(List<OpenResult> single) {
    if (single.getFirst() instanceof OpenResult.Failed failed) {
      throw failed.cause();
    }
    return single;
  }

  /// If some fence rows stay locked, takes over the other partitions without them.
  private List<OpenResult> openChunk(Map<PartitionKey, Epoch> seen, Claim claim) {
    Map<PartitionKey, Epoch> unlocked = new LinkedHashMap<>(seen);
    List<OpenResult> results = new ArrayList<>();
    Map<PartitionKey, Raised> raised;
    try {
      raised = fences.take(seen, claim);
    } catch (StorageException.Unavailable e) {
      for (PartitionKey key : locks.causing(e, seen.keySet())) {
        unlocked.remove(key);
        results.add(new OpenResult.Failed(key, e));
      }
      raised = unlocked.isEmpty() ? Map.of() : fences.take(unlocked, claim);
    }
    results.addAll(results(unlocked, claim, raised));
    return results;
  }

  private List<OpenResult> results(
      Map<PartitionKey, Epoch> seen, Claim claim, Map<PartitionKey, Raised> raised) {
    raised.values().forEach(one -> watch.saw(one.server()));
    Map<PartitionKey, Mark> found = fences.marks(raised.keySet());
    Map<PartitionKey, Fence> stored =
        raised.size() == seen.size() ? Map.of() : fences.read(seen.keySet());
    List<OpenResult> results = new ArrayList<>(seen.size());
    seen.forEach((key, epoch) -> {
      Raised epochs = raised.get(key);
      try {
        results.add(
            epochs == null
                ? refused(key, stored.get(key), claim, epoch)
                : opened(key, claim, epochs, epoch, found));
      } catch (StorageException e) {
        results.add(new OpenResult.Failed(key, e));
      }
    });
    return results;
  }

  /// The update is conditional on the stored epoch, so it has no effect if it arrives late over a
  /// lost connection.
  OpenResult reopen(Opened last) {
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      Fence stored = fences.read(Set.of(last.key())).get(last.key());
      if (stored == null || !stored.mayBeHeldBy(last.claim())) {
        return refused(last.key(), stored, last.claim(), last.epoch());
      }
      requireNextEpoch(last.key(), stored, last.epoch());
      Optional<Raised> raised =
          locks.update(last.key(), () -> fences.raise(last, new Epoch(stored.epoch())));
      if (raised.isPresent()) {
        watch.saw(raised.get().server());
        Map<PartitionKey, Mark> found = fences.marks(Set.of(last.key()));
        return opened(last.key(), last.claim(), raised.get(), last.epoch(), found);
      }
    }
    throw new StorageException.Unavailable(
        "the epoch of partition " + last.key() + " is raised by somebody else all the time", null);
  }

  /// Whether the partition exists, and no newer claim has taken it over.
  boolean isHeld(Opened last) {
    Fence stored = fences.read(Set.of(last.key())).get(last.key());
    return stored != null && stored.mayBeHeldBy(last.claim());
  }

  /// Explains why a partition's epoch was not raised.
  ///
  /// @throws StorageException.Corrupt if no claim can take the partition over
  private static OpenResult refused(
      PartitionKey key, @Nullable Fence stored, Claim claim, Epoch seen) {
    if (stored == null) {
      return new Missing(key);
    }
    if (stored.format() > Fence.FORMAT) {
      throw new StorageException.Corrupt(
          "partition %s has format %d, this version knows up to %d"
              .formatted(key, stored.format(), Fence.FORMAT),
          null);
    }
    if (stored.mayBeHeldBy(claim)) {
      requireNextEpoch(key, stored, seen);
    }
    return new Stale(key);
  }

  private static void requireNextEpoch(PartitionKey key, Fence stored, Epoch seen) {
    var _ = Epoch.after(key, stored.epoch(), seen);
  }

  private static Opened opened(
      PartitionKey key, Claim claim, Raised epochs, Epoch seen, Map<PartitionKey, Mark> marks) {
    boolean historyLost = epochs.previous().compareTo(seen) < 0;
    Mark mark = marks.get(key);
    if (mark == null) {
      throw new StorageException.Unavailable(
          "partition " + key + " vanished while it was opened", null);
    }
    return new Opened(
        key,
        claim,
        epochs.now(),
        mark.databaseTime(),
        lowWater(key, mark),
        historyLost,
        false,
        epochs.format() >= Fence.STATE_FORMAT,
        epochs.server());
  }

  private static LowWater lowWater(PartitionKey key, Mark mark) {
    try {
      return new LowWater(mark.ready(), mark.notReady());
    } catch (IllegalArgumentException e) {
      throw new StorageException.Corrupt(
          "the low-water mark of partition " + key + " is damaged: " + e.getMessage(), e);
    }
  }

  /// Marks a partition as dropped, which fences its owner permanently.
  void condemn(PartitionKey key) {
    locks.update(
        key,
        () -> {
          fences.condemn(key);
          return true;
        });
  }
}
