package io.querator.service.relocation;

import io.querator.queue.CommitListener;
import io.querator.storage.Batch;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.item.Move;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.StateChanges;
import io.querator.storage.state.StateEntry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// Buffers the changes that a partition loop commits while the partition is being copied. The loop
/// adds changes, and the copying thread takes them.
///
/// When the buffer is full, the loop waits for up to a second. This backpressure ensures that the
/// copy finishes however fast the partition grows.
final class ChangeBuffer implements CommitListener {
  private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

  /// The hard limit for buffered changes. If the loop exceeds it despite waiting, the changes are
  /// discarded and the copy fails.
  private static final int CHANGES_MAX = 1_000_000;

  /// The size of the state records, such as checkpoints, at which the buffer is full.
  private static final long STATE_BYTES_FULL = 2 << 20;

  /// Their hard limit, which works like [#CHANGES_MAX].
  private static final long STATE_BYTES_MAX = 32 << 20;

  private final int max;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition taken = lock.newCondition();

  // The following fields are guarded by the lock.
  private Opened opened;
  private long rows;
  private long[] removed = new long[64];
  private int removedCount;
  private Map<KeyHash, KeyEntry> keys = new LinkedHashMap<>();
  private Set<KeyHash> removedKeys = new HashSet<>();
  private StateChanges.Builder state = new StateChanges.Builder();
  private long stateBytes;
  private boolean lost;
  private boolean closed;

  /// @param opened the partition loop's current handle for the partition
  /// @param max how many rows and keys may change before the loop has to wait
  ChangeBuffer(Opened opened, int max) {
    this.opened = opened;
    this.max = max;
  }

  /// The changes since the previous [#take].
  ///
  /// @param opened the loop's handle for the partition at the last commit
  /// @param rows the number of rows that were added
  /// @param removed the positions of the rows that were deleted, in ascending order
  /// @param keys the idempotency keys that were added
  /// @param removedKeys the idempotency keys that were deleted, which must be applied before `keys`
  /// @param state the last change of each state record
  record Changes(
      Opened opened,
      long rows,
      long[] removed,
      List<KeyEntry> keys,
      List<KeyHash> removedKeys,
      StateChanges state) {}

  @Override
  public void committed(Batch batch) {
    lock.lock();
    try {
      if (closed) {
        return;
      }
      opened = batch.partition();
      rows += batch.items().size() + batch.moves().size();
      Arrays.stream(batch.removed()).forEach(this::remove);
      batch.moves().stream().mapToLong(Move::from).forEach(this::remove);
      batch
          .removedKeys()
          .forEach(hash -> {
            keys.remove(hash);
            removedKeys.add(hash);
          });
      batch.keys().forEach(key -> keys.put(key.hash(), key));
      batch.state().puts().forEach(state::put);
      stateBytes += batch.state().puts().stream().mapToLong(StateEntry::sizeBytes).sum();
      batch.state().deletes().forEach(state::delete);
      await();
    } finally {
      lock.unlock();
    }
  }

  private void remove(long position) {
    if (removedCount == removed.length) {
      removed = Arrays.copyOf(removed, 2 * removed.length);
    }
    removed[removedCount++] = position;
  }

  private void await() {
    long left = WAIT_NANOS;
    try {
      while (isFull() && !closed && left > 0) {
        left = taken.awaitNanos(left);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    if (removedCount + keys.size() + removedKeys.size() > CHANGES_MAX
        || state.size() > StateChanges.MAX
        || stateBytes > STATE_BYTES_MAX) {
      lost = true;
      forget();
    }
  }

  private boolean isFull() {
    return rows + removedCount + keys.size() + removedKeys.size() + state.size() >= max
        || stateBytes >= STATE_BYTES_FULL;
  }

  @Override
  public void lost() {
    lock.lock();
    try {
      lost = true;
    } finally {
      lock.unlock();
    }
  }

  /// Returns the changes that were committed since the previous call, and empties the buffer.
  ///
  /// @throws CopyException if some changes have been lost
  Changes take() {
    lock.lock();
    try {
      if (lost) {
        throw new CopyException("what was written meanwhile is not known in full");
      }
      long[] positions = Arrays.copyOf(removed, removedCount);
      Arrays.sort(positions);
      Changes changes =
          new Changes(
              opened,
              rows,
              positions,
              new ArrayList<>(keys.values()),
              List.copyOf(removedKeys),
              state.build());
      forget();
      taken.signalAll();
      return changes;
    } finally {
      lock.unlock();
    }
  }

  private void forget() {
    rows = 0;
    stateBytes = 0;
    removedCount = 0;
    keys = new LinkedHashMap<>();
    removedKeys = new HashSet<>();
    state = new StateChanges.Builder();
  }

  /// Stops buffering, and releases the loop if it is waiting.
  void close() {
    lock.lock();
    try {
      closed = true;
      forget();
      taken.signalAll();
    } finally {
      lock.unlock();
    }
  }
}
