package io.querator.storage.sql;

import io.querator.storage.alarm.Sleep;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lets the pools of a store share a database user that may open fewer connections than they want.
/// Safe for use by many threads.
///
/// When the server refuses a login for that reason, all pools close their connections as soon as
/// those are idle. Until the refused pool has connected, the others wait behind it. A busy pool
/// would otherwise take every free connection back at once.
///
/// The limit of the whole server is not handled like this, because an application that leaks
/// connections would take all that the store gives up.
final class ConnectionLimit {
  private static final Logger log = LoggerFactory.getLogger(ConnectionLimit.class);

  private static final int ATTEMPTS = 5;

  /// The server needs a moment to end a session, and does not report when it has.
  private static final Duration PAUSE = Duration.ofMillis(40);

  private static final Duration WARNING_INTERVAL = Duration.ofMinutes(1);

  private final String storage;
  private final List<Runnable> releases = new CopyOnWriteArrayList<>();

  /// Held during logins, but only by the pools' background threads.
  private final ReentrantLock line = new ReentrantLock(true);

  /// Guarded by [#line].
  private long nextWarningNanos = System.nanoTime();

  ConnectionLimit(String storage) {
    this.storage = storage;
  }

  /// Registers the action that makes a pool close its connections. It must be quick.
  void onRefusal(Runnable release) {
    releases.add(release);
  }

  Connection connect(Connector connector, SqlErrors errors) throws SQLException {
    if (!line.isLocked()) {
      try {
        return connector.connect();
      } catch (SQLException e) {
        if (!errors.isUserLimit(e)) {
          throw e;
        }
      }
    }
    line.lock();
    try {
      return connectFirstInLine(connector, errors);
    } finally {
      line.unlock();
    }
  }

  private Connection connectFirstInLine(Connector connector, SqlErrors errors) throws SQLException {
    for (int attempt = 1; ; attempt++) {
      try {
        return connector.connect();
      } catch (SQLException e) {
        if (attempt == ATTEMPTS || !errors.isUserLimit(e)) {
          throw e;
        }
        warn(e);
        releases.forEach(Runnable::run);
        Sleep.forDuration(PAUSE);
      }
    }
  }

  private void warn(SQLException refusal) {
    long nowNanos = System.nanoTime();
    if (nowNanos - nextWarningNanos >= 0) {
      nextWarningNanos = nowNanos + WARNING_INTERVAL.toNanos();
      log.atWarn()
          .addKeyValue("storage", storage)
          .addKeyValue("cause", refusal.getMessage())
          .log("requests are slowed by the database user's connection limit; raise that limit");
    }
  }
}
