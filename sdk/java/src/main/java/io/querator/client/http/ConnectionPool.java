package io.querator.client.http;

import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.hc.core5.io.CloseMode;
import org.apache.hc.core5.pool.PoolEntry;
import org.apache.hc.core5.pool.StrictConnPool;
import org.apache.hc.core5.util.TimeValue;

/// Keeps idle connections for a while. Callers limit their own concurrency, so a lease never waits.
///
/// Thread-safe. All methods take this object's lock, because otherwise HttpCore's pool may let one
/// thread complete the lease of another, which an interrupt could then abandon.
final class ConnectionPool {
  /// Less than the minute after which common load balancers drop an idle connection.
  private static final TimeValue IDLE_TIMEOUT = TimeValue.ofSeconds(30);

  private static final int SWEEP_SECONDS = 2;

  private final StrictConnPool<Origin, Connection> pool =
      new StrictConnPool<>(Integer.MAX_VALUE, Integer.MAX_VALUE);
  private final int idleMax;
  private final ScheduledExecutorService timer;
  private boolean sweeping;
  private boolean closed;

  /// @param idleMax for all servers together
  ConnectionPool(int idleMax, ScheduledExecutorService timer) {
    this.idleMax = idleMax;
    this.timer = timer;
  }

  /// Returns an entry with the most recently used connection to `server`, or with none. The caller
  /// must [#release] it.
  synchronized PoolEntry<Origin, Connection> lease(Origin server) throws InterruptedException {
    Future<PoolEntry<Origin, Connection>> lease = pool.lease(server, null);
    if (lease.isCancelled() && Thread.interrupted()) {
      throw new InterruptedException();
    }
    return lease.resultNow();
  }

  /// Keeps the entry's connection, or closes it.
  synchronized void release(PoolEntry<Origin, Connection> entry, boolean reusable) {
    entry.updateExpiry(IDLE_TIMEOUT);
    pool.release(entry, reusable && !closed && idle() < idleMax);
    sweepSoon();
  }

  private int idle() {
    return pool.getTotalStats().getAvailable();
  }

  private void sweepSoon() {
    if (!sweeping) {
      sweeping = true;
      var _ = timer.schedule(this::sweep, SWEEP_SECONDS, TimeUnit.SECONDS);
    }
  }

  /// Also makes the pool forget the servers to which it has no connection.
  private synchronized void sweep() {
    sweeping = false;
    pool.closeExpired();
    if (idle() > 0) {
      sweepSoon();
    }
  }

  /// Closes the idle connections. Those in use are closed when they are released.
  synchronized void close() {
    closed = true;
    pool.enumAvailable(entry -> entry.discardConnection(CloseMode.IMMEDIATE));
  }
}
