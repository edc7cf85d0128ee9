package io.querator.node.peer;

import io.querator.node.config.HostPort;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Keeps idle connections to other nodes, and limits the number of connections to each node and to
/// all nodes together. Thread-safe: the pool's monitor guards the routes, and is never held while a
/// thread waits.
final class PeerPool {
  private final int connectionsMax;

  /// One permit for each further request that may be in flight.
  private final Semaphore allPermits;

  private final Map<String, Route> routes = new HashMap<>();
  private int idleCount;
  private boolean closed;

  private record Idle(PeerConnection connection, long sinceNanos) {}

  /// The connections to one address.
  static final class Route {
    private final HostPort host;
    private final Semaphore permits;

    /// The most recently used connection comes first, so that surplus connections expire.
    private final Deque<Idle> idle = new ArrayDeque<>();

    /// The requests that hold a permit or wait for one.
    private int users;

    private Route(HostPort host, int connectionsMax) {
      this.host = host;
      permits = new Semaphore(connectionsMax, true);
    }

    HostPort host() {
      return host;
    }
  }

  /// @param connectionsMax to one node
  /// @param allMax to all nodes together
  PeerPool(int connectionsMax, int allMax) {
    this.connectionsMax = connectionsMax;
    allPermits = new Semaphore(allMax, true);
  }

  /// Waits until the caller may use one connection to `address`. The caller must then [#release]
  /// the route.
  ///
  /// @param endNanos a value of [System#nanoTime()]
  /// @return null if too many requests are still in flight at `endNanos`
  /// @throws IllegalArgumentException if `address` is not `host:port`
  @Nullable Route acquire(String address, long endNanos) throws InterruptedException {
    Route route = enter(address);
    boolean toNode = false;
    boolean toAll = false;
    try {
      toNode = route.permits.tryAcquire(endNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
      toAll = toNode && allPermits.tryAcquire(endNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
      return toAll ? route : null;
    } finally {
      if (!toAll) {
        leave(route, null);
        route.permits.release(toNode ? 1 : 0);
      }
    }
  }

  private synchronized Route enter(String address) {
    Route route =
        routes.computeIfAbsent(address, _ -> new Route(HostPort.parse(address), connectionsMax));
    route.users++;
    return route;
  }

  /// Takes an idle connection of an acquired route.
  ///
  /// @return null if there is none, and the caller may open one. If that would exceed the limit, an
  ///   idle connection to another node has been closed
  synchronized @Nullable PeerConnection poll(Route route) {
    if (!route.idle.isEmpty()) {
      idleCount--;
      return route.idle.removeFirst().connection();
    }
    for (Route other : routes.values()) {
      while (idleCount > allPermits.availablePermits() && !other.idle.isEmpty()) {
        closeOldest(other);
      }
    }
    return null;
  }

  /// @param reusable the connection to keep for the next request, if any
  void release(Route route, @Nullable PeerConnection reusable) {
    leave(route, reusable);
    allPermits.release();
    route.permits.release();
  }

  private synchronized void leave(Route route, @Nullable PeerConnection reusable) {
    route.users--;
    if (reusable != null && closed) {
      reusable.close();
    } else if (reusable != null) {
      route.idle.addFirst(new Idle(reusable, System.nanoTime()));
      idleCount++;
    }
  }

  /// Closes the connections that have been idle for at least `nanos`.
  synchronized void closeIdle(long nanos) {
    long now = System.nanoTime();
    for (Route route : routes.values()) {
      while (!route.idle.isEmpty() && now - route.idle.getLast().sinceNanos() >= nanos) {
        closeOldest(route);
      }
    }
    routes.values().removeIf(route -> route.users == 0 && route.idle.isEmpty());
  }

  private void closeOldest(Route route) {
    route.idle.removeLast().connection().close();
    idleCount--;
  }

  /// Closes the idle connections, and those that are released later.
  synchronized void close() {
    closed = true;
    closeIdle(0);
  }
}
