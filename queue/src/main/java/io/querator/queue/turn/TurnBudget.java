package io.querator.queue.turn;

import io.querator.queue.PartitionContext;
import io.querator.queue.budget.Account;
import io.querator.queue.budget.MemoryPool;
import io.querator.queue.budget.Reservation;
import io.querator.storage.StorageException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Bounds the turns of one partition by the bytes that the database must move, and holds the memory
/// of the rows that the current turn reads in order to write them again. Owned by the partition
/// loop.
///
/// A commit may fail because it takes the database too long. The limit is therefore halved after a
/// failure, and doubled again after several large turns have succeeded.
public final class TurnBudget {
  /// A smaller turn does not fail because of its size.
  private static final long BYTES_MIN = 1 << 20;

  private static final int SUCCESSES_TO_GROW = 8;

  /// The other holders only wait for their databases, whose timeouts are much shorter.
  private static final Duration MEMORY_TIMEOUT = Duration.ofMinutes(5);

  private final MemoryPool pool;
  private final long configuredBytes;
  private long bytesMax;
  private int successes;
  private Account account = Account.NONE;
  private @Nullable Reservation memory;

  public TurnBudget(PartitionContext context) {
    pool = context.pools().turns();
    configuredBytes = context.limits().turnSize().bytes();
    bytesMax = configuredBytes;
  }

  /// Starts a turn, and returns the limit for its `TurnChanges.bytes`.
  long begin(Account queue) {
    account = queue;
    return bytesMax;
  }

  public void committed(long bytes) {
    if (bytesMax < configuredBytes && bytes >= bytesMax / 2 && ++successes == SUCCESSES_TO_GROW) {
      successes = 0;
      bytesMax = Math.min(configuredBytes, 2 * bytesMax);
    }
  }

  public void failed(long bytes) {
    if (Math.min(bytes, bytesMax) > BYTES_MIN) {
      successes = 0;
      bytesMax = Math.max(BYTES_MIN, Math.min(bytes, bytesMax) / 2);
    }
  }

  /// Reserves memory until [#end]. Blocks.
  ///
  /// @throws StorageException.Unavailable if the memory does not become free
  public void reserve(long bytes) {
    if (!memory().grow(bytes, MEMORY_TIMEOUT)) {
      throw new StorageException.Unavailable(
          "a turn needs " + bytes + " bytes of memory that other turns have not released", null);
    }
  }

  /// Reserves memory if it is free, and returns whether it was.
  public boolean tryReserve(long bytes) {
    return memory().tryGrow(bytes);
  }

  public void release(long bytes) {
    memory().shrinkTo(memory().bytes() - bytes);
  }

  private Reservation memory() {
    if (memory == null) {
      memory = pool.open(account);
    }
    return memory;
  }

  /// Releases all memory of the turn.
  public void end() {
    if (memory != null) {
      memory.close();
      memory = null;
    }
  }
}
