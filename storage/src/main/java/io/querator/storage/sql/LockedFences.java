package io.querator.storage.sql;

import io.querator.storage.PartitionKey;
import io.querator.storage.StorageException;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/// Keeps partitions whose fence rows stay locked from delaying the takeovers of other partitions.
/// Thread-safe.
///
/// An update of a locked fence row waits for seconds, and terminates sessions. If that does not
/// help, the lock belongs to a client that this store cannot terminate. Such updates therefore run
/// one at a time and at growing intervals. In between, the row is only checked, without waiting.
final class LockedFences {
  private final FenceTable fences;
  private final SqlDialect dialect;
  private final Lanes lanes;
  private final Semaphore waiting = new Semaphore(1);
  private final Map<PartitionKey, Lock> locks = new ConcurrentHashMap<>();

  /// The times are values of [System#nanoTime].
  private record Lock(long since, long nextWait) {}

  LockedFences(FenceTable fences, SqlDialect dialect, Lanes lanes) {
    this.fences = fences;
    this.dialect = dialect;
    this.lanes = lanes;
  }

  /// Runs an update of one partition's fence row.
  <T> T update(PartitionKey key, Supplier<T> update) {
    boolean isLocked =
        (locks.containsKey(key) || lanes.isContended(key)) && !find(Set.of(key)).isEmpty();
    if (isLocked && !(isWaitDue(key) && waiting.tryAcquire())) {
      throw failure(key);
    }
    try {
      T result = update.get();
      locks.remove(key);
      return result;
    } catch (StorageException.Unavailable e) {
      if (!dialect.errors().isCausedByLock(e)) {
        throw e;
      }
      long now = System.nanoTime();
      locks.merge(
          key, new Lock(now, now), (old, _) -> new Lock(old.since(), now + (now - old.since())));
      throw failure(key);
    } finally {
      if (isLocked) {
        waiting.release();
      }
    }
  }

  private boolean isWaitDue(PartitionKey key) {
    Lock lock = locks.get(key);
    return lock == null || System.nanoTime() - lock.nextWait() >= 0;
  }

  /// Returns the partitions whose locked rows made an update of all `keys` fail.
  ///
  /// @throws StorageException.Unavailable `failure` itself, if it has another cause
  Set<PartitionKey> causing(StorageException.Unavailable failure, Set<PartitionKey> keys) {
    if (!dialect.errors().isCausedByLock(failure)) {
      throw failure;
    }
    return find(keys);
  }

  private Set<PartitionKey> find(Set<PartitionKey> keys) {
    Set<PartitionKey> locked = new HashSet<>(fences.read(keys).keySet());
    locked.removeAll(fences.unlocked(keys));
    long now = System.nanoTime();
    locked.forEach(key -> locks.putIfAbsent(key, new Lock(now, now)));
    return locked;
  }

  private StorageException failure(PartitionKey key) {
    return new StorageException.Unavailable(
        "cannot take over partitions: the fence row of the table %s is locked by %s"
            .formatted(dialect.items(key), lanes.blockers(key)),
        null);
  }
}
