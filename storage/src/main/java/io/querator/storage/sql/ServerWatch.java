package io.querator.storage.sql;

import static java.util.Objects.requireNonNull;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tracks which server a store is connected to, and whether its commits are stalled. All connection
/// pools of the store share one instance. Safe for use by many threads.
///
/// A new connection is checked before it enters a pool. It is refused while commits wait for a
/// standby: a waiting session stays on the server even after its socket is closed, so every further
/// write would leave one more session behind.
public final class ServerWatch {
  private static final Logger log = LoggerFactory.getLogger(ServerWatch.class);
  private static final long SUSPECT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final String storage;
  private final SqlServer server;
  private final ConnectionLimit limit;
  private final AtomicReference<String> current = new AtomicReference<>("");
  private final List<Consumer<String>> listeners = new CopyOnWriteArrayList<>();

  /// When the first write since the last confirmed write began, or null if none has.
  private volatile @Nullable Long unconfirmedSinceNanos;

  /// @param storage the name of the storage, for the log
  public ServerWatch(String storage, SqlServer server) {
    this.storage = storage;
    this.server = server;
    this.limit = new ConnectionLimit(storage);
  }

  /// The error for a server whose commits wait for a standby.
  static final class Stalled extends SQLException {
    private Stalled() {
      super("commits wait for a synchronous standby that does not confirm them", "08004");
    }
  }

  ConnectionLimit limit() {
    return limit;
  }

  /// The identity of the server that was seen last; empty before the first connection.
  String current() {
    return requireNonNull(current.get());
  }

  /// Registers a listener that gets the new identity after each change. It must be quick.
  void onChange(Consumer<String> listener) {
    listeners.add(listener);
  }

  /// Records that a statement has just run on the server `identity`.
  void saw(String identity) {
    String before = requireNonNull(current.getAndSet(identity));
    if (!before.equals(identity) && !before.isEmpty()) {
      log.atInfo()
          .addKeyValue("storage", storage)
          .addKeyValue("before", before)
          .addKeyValue("now", identity)
          .log("the database was restarted or has failed over");
      listeners.forEach(listener -> listener.accept(identity));
    }
  }

  /// Asks the server of `connection` for its identity, and records it.
  String identify(Connection connection) throws SQLException {
    String identity = server.identify(connection);
    saw(identity);
    return identity;
  }

  /// @throws Stalled if commits wait for a standby
  void requireFlowingCommits(Connection connection) throws SQLException {
    if (server.commitsAreStalled(connection)) {
      throw new Stalled();
    }
  }

  /// The part of a heartbeat that concerns replication. Listing sessions is costly on a large
  /// server, so stalled commits are only looked for while a write is overdue.
  void heartbeat(Connection connection) throws SQLException {
    Long since = unconfirmedSinceNanos;
    if (since != null && System.nanoTime() - since > SUSPECT_NANOS) {
      requireFlowingCommits(connection);
    }
    identify(connection);
  }

  /// See [SqlServer#confirmed].
  <T> T confirmed(Connection connection, ConnectionPool.Work<T> write) throws SQLException {
    if (unconfirmedSinceNanos == null) {
      unconfirmedSinceNanos = System.nanoTime();
    }
    T result = server.confirmed(connection, write);
    unconfirmedSinceNanos = null;
    return result;
  }

  /// Returns once the synchronous standby has all earlier commits, since it receives them in order.
  boolean barrier(Connection connection) throws SQLException {
    server.writeBarrier(connection);
    return true;
  }
}
