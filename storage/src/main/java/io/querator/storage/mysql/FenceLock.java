package io.querator.storage.mysql;

import io.querator.storage.PartitionKey;
import io.querator.storage.StorageException;
import io.querator.storage.sql.ConnectionPool;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Updates fence rows even if a hung session has locked them. The update times out after a second,
/// the suspected blockers are killed, and the update is retried. Thread-safe.
final class FenceLock {
  private static final Logger log = LoggerFactory.getLogger(FenceLock.class);

  private static final Duration WAIT_MAX = Duration.ofSeconds(8);

  /// The limit for an update of several partitions, which all wait for one locked row.
  private static final Duration BATCH_WAIT_MAX = Duration.ofMillis(2_500);

  /// Limits concurrent takeovers. Each needs a connection for its update, then one to kill
  /// blockers.
  private static final int AT_ONCE = 2;

  private static final Duration SLOT_WAIT = Duration.ofSeconds(2);

  private final ConnectionPool pool;
  private final Blockers blockers;
  private final Semaphore slots = new Semaphore(AT_ONCE, true);

  FenceLock(ConnectionPool pool, Blockers blockers) {
    this.pool = pool;
    this.blockers = blockers;
  }

  /// Runs `update`, and retries it after lock timeouts on the fence rows of `keys`.
  <T> T get(Set<PartitionKey> keys, Supplier<T> update) {
    try {
      if (!slots.tryAcquire(SLOT_WAIT.toMillis(), TimeUnit.MILLISECONDS)) {
        throw new StorageException.Unavailable("other take-overs take long", null);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StorageException.Unavailable("a take-over was interrupted", e);
    }
    try {
      return patiently(keys, update);
    } finally {
      slots.release();
    }
  }

  private <T> T patiently(Set<PartitionKey> keys, Supplier<T> update) {
    long deadline = System.nanoTime() + (keys.size() > 1 ? BATCH_WAIT_MAX : WAIT_MAX).toNanos();
    for (Blockers.Suspicion suspicion = Blockers.Suspicion.BUSY;
        ;
        suspicion = suspicion.stronger()) {
      try {
        return update.get();
      } catch (StorageException.Unavailable e) {
        if (!MysqlDialect.ERRORS.isCausedByLock(e) || System.nanoTime() - deadline >= 0) {
          throw e;
        }
      }
      endBlockers(keys, suspicion);
    }
  }

  private void endBlockers(Set<PartitionKey> keys, Blockers.Suspicion suspicion) {
    try {
      pool.repeatable("end blocking sessions", c -> blockers.end(c, keys, suspicion));
    } catch (StorageException.Unavailable e) {
      log.atDebug().setCause(e).log("cannot find the sessions that block a partition takeover");
    } catch (StorageException e) {
      log.atWarn().setCause(e).log("cannot terminate a session that blocks a partition takeover");
    }
  }
}
