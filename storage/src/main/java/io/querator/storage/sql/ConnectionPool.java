package io.querator.storage.sql;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.metrics.micrometer.MicrometerMetricsTrackerFactory;
import io.micrometer.core.instrument.MeterRegistry;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A small pool of connections with the same settings. Thread-safe.
public final class ConnectionPool implements AutoCloseable {
  /// Work on a connection in autocommit mode.
  @FunctionalInterface
  public interface Work<T> {
    T run(Connection connection) throws SQLException;
  }

  private static final Logger log = LoggerFactory.getLogger(ConnectionPool.class);

  private static final Duration WAIT = Duration.ofSeconds(1);

  /// The timeout for validating an idle connection, which a firewall may have dropped silently. It
  /// must be shorter than the wait for a connection.
  private static final Duration VALIDATION = Duration.ofMillis(400);

  private static final Duration IDLE = Duration.ofMinutes(10);
  private static final Duration LIFETIME = Duration.ofMinutes(30);
  private static final Duration KEEP_ALIVE = Duration.ofSeconds(30);
  private static final int VALIDATION_SECONDS = 1;

  private final PatientDataSource source;
  private final HikariDataSource pool;
  private final SqlErrors errors;
  private final int size;
  private final ServerWatch watch;

  /// @param name the pool's name in logs and metrics
  /// @param size the maximum number of connections
  /// @param watch shared by all pools of a store
  /// @param meters the registry for the pool's metrics, or null
  public ConnectionPool(
      String name,
      int size,
      Connector connector,
      SqlErrors errors,
      ServerWatch watch,
      @Nullable MeterRegistry meters) {
    this.size = size;
    this.errors = errors;
    this.watch = watch;
    WatchedConnector watched = new WatchedConnector(connector, watch);
    this.source = new PatientDataSource(() -> watch.limit().connect(watched, errors), errors);
    HikariConfig config = new HikariConfig();
    config.setPoolName(name);
    config.setDataSource(source);
    config.setMaximumPoolSize(size);
    config.setMinimumIdle(0);
    config.setConnectionTimeout(WAIT.toMillis());
    config.setValidationTimeout(VALIDATION.toMillis());
    config.setIdleTimeout(IDLE.toMillis());
    config.setMaxLifetime(LIFETIME.toMillis());
    config.setKeepaliveTime(KEEP_ALIVE.toMillis());
    config.setInitializationFailTimeout(-1);
    config.setAutoCommit(true);
    // Otherwise HikariCP reads the level from the first connection, and if that connection breaks
    // at that moment, it rejects all later ones.
    config.setTransactionIsolation("TRANSACTION_READ_COMMITTED");
    if (meters != null) {
      config.setMetricsTrackerFactory(new MicrometerMetricsTrackerFactory(meters));
    }
    this.pool = new HikariDataSource(config);
    watch.limit().onRefusal(pool.getHikariPoolMXBean()::softEvictConnections);
    watch.onChange(server -> {
      // A demoted primary still answers reads, with rows that the new primary may not have.
      pool.getHikariPoolMXBean().softEvictConnections();
      watched.abortOthers(server);
    });
  }

  /// Takes a connection, which may turn out to be dead. Waits up to a second, plus another if the
  /// first was spent on validating dead idle connections.
  ///
  /// @throws SQLException if no connection is available
  public Connection take() throws SQLException {
    try {
      return pool.getConnection();
    } catch (SQLException e) {
      SQLException cause = source.lastFailure();
      if (cause != null) {
        throw new SQLException(cause.getMessage(), cause.getSQLState(), e);
      }
      if (pool.getHikariPoolMXBean().getActiveConnections() == size) {
        throw e;
      }
      return pool.getConnection();
    }
  }

  /// Opens one connection in advance, so that the first caller does not wait for a login. A failure
  /// is ignored, because that caller will see it too.
  void warmUp() {
    try {
      giveBack(take());
    } catch (SQLException e) {
      log.atDebug().setCause(e).log("cannot warm up a connection pool");
    }
  }

  /// Returns a connection, even a discarded one. A failure here does not undo its committed work.
  public void giveBack(Connection connection) {
    try {
      connection.close();
    } catch (SQLException e) {
      log.atDebug().setCause(e).log("cannot return a connection to its pool");
    }
  }

  /// Closes `connection` and removes it from the pool.
  public void discard(Connection connection) {
    pool.evictConnection(connection);
  }

  /// Runs idempotent work, and retries it on another connection if the first turns out to be dead.
  /// Gives up after one wait if the database is unreachable.
  ///
  /// @param what completes the error message "cannot …"
  public <T> T repeatable(String what, Work<T> work) {
    for (int attempt = 0; ; attempt++) {
      try {
        return run(take(), work);
      } catch (SQLException e) {
        if (attempt == size || isDown() || !mayHelp(e)) {
          throw errors.exception("cannot " + what, e);
        }
      }
    }
  }

  /// Does a [#confirmed] write that may be done twice, like [#repeatable].
  ///
  /// A repeat may find the first attempt's result and change nothing, and a commit without changes
  /// does not wait for the standby. So each repeat ends with a barrier, which does.
  public <T> T repeatableWrite(String what, Work<T> write) {
    AtomicBoolean attempted = new AtomicBoolean();
    return repeatable(
        what,
        confirmed(connection -> {
          boolean repeat = attempted.getAndSet(true);
          T result = write.run(connection);
          if (repeat) {
            watch.barrier(connection);
          }
          return result;
        }));
  }

  /// Wraps a write so that it fails with an unknown outcome unless the synchronous standby, if
  /// there is one, has confirmed it.
  <T> Work<T> confirmed(Work<T> write) {
    return connection -> watch.confirmed(connection, write);
  }

  /// See [io.querator.storage.PartitionStore#confirmWrites].
  void confirmWrites() {
    once("confirm writes", watch::barrier);
  }

  /// Runs a [#confirmed] write that is not idempotent, on a connection that was just validated.
  public <T> T once(String what, Work<T> work) {
    for (int attempt = 0; ; attempt++) {
      try {
        return run(alive(), confirmed(work));
      } catch (SQLException e) {
        boolean executed = errors.meaning(e) != SqlErrors.Meaning.NOT_EXECUTED;
        if (attempt == size || executed || !mayHelp(e)) {
          throw errors.exception("cannot " + what, e);
        }
      }
    }
  }

  /// Whether the last attempt to connect failed.
  private boolean isDown() {
    return source.lastFailure() != null;
  }

  ServerWatch watch() {
    return watch;
  }

  SqlErrors errors() {
    return errors;
  }

  /// Takes a connection and validates it.
  public Connection alive() throws SQLException {
    for (int attempt = 0; attempt < size; attempt++) {
      Connection connection = take();
      if (connection.isValid(VALIDATION_SECONDS)) {
        return connection;
      }
      discard(connection);
    }
    return take();
  }

  private <T> T run(Connection connection, Work<T> work) throws SQLException {
    try {
      return work.run(connection);
    } catch (SQLException e) {
      if (isUnusable(e)) {
        discard(connection);
      }
      throw e;
    } finally {
      giveBack(connection);
    }
  }

  private boolean mayHelp(SQLException error) {
    return !Thread.currentThread().isInterrupted()
        && switch (errors.meaning(error)) {
          case UNKNOWN, WRONG_SERVER -> true;
          case NOT_EXECUTED -> !errors.isLockTimeout(error);
          case DATA, TOO_LARGE, NO_TABLE, SETUP -> false;
        };
  }

  private boolean isUnusable(SQLException error) {
    return switch (errors.meaning(error)) {
      case UNKNOWN, WRONG_SERVER -> true;
      case DATA, TOO_LARGE, NOT_EXECUTED, NO_TABLE, SETUP -> false;
    };
  }

  @Override
  public void close() {
    source.close();
    pool.close();
  }
}
