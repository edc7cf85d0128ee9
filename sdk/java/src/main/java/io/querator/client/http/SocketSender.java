package io.querator.client.http;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// Sends requests over a pool of blocking connections. Thread-safe: a lock guards the pool.
///
/// The pool never holds more connections to a server than were once in use at the same time.
final class SocketSender {
  /// Less than the minute after which common load balancers drop an idle connection.
  private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(30);

  private static final int HEAD_BYTES_MAX = 256 * 1024;
  private static final int UNTRUSTED_HEAD_BYTES_MAX = 16 * 1024;

  /// For all untrusted servers together, of which there may be any number.
  private static final int UNTRUSTED_IDLE_MAX = 1000;

  private record Idle(Connection connection, Alarms.Alarm expiry) {}

  private final Connector connector;
  private final boolean untrusted;
  private final Alarms alarms = new Alarms();

  /// The most recently used connection comes first, so that surplus connections expire.
  private final Map<String, Deque<Idle>> pool = new HashMap<>();

  private int idleCount;
  private boolean closed;

  /// @param untrusted see [HttpSender#forUntrustedServers]
  SocketSender(Connector connector, boolean untrusted) {
    this.untrusted = untrusted;
    this.connector = connector;
  }

  Response send(Request request, Exchange exchange)
      throws IOException, InterruptedException, TimeoutException {
    String server = request.origin().toString();
    Alarms.Alarm deadline = alarms.set(exchange.deadlineNanos(), exchange::timeOut);
    Connection connection = null;
    boolean reusable = false;
    try {
      connection = reuse(server);
      Response response = connection == null ? null : sendOnReused(connection, request, exchange);
      if (connection == null || response == null) {
        connection = connector.open(request.origin(), exchange);
        response = sendOn(connection, request, exchange);
      }
      reusable = connection.isReusable();
      return response;
    } catch (IOException e) {
      if (Thread.interrupted()) {
        throw (InterruptedException) new InterruptedException().initCause(e);
      }
      Response unfinished = untrusted && connection != null ? connection.unfinished() : null;
      if (unfinished != null) {
        return unfinished;
      }
      exchange.throwIfEnded();
      throw e;
    } finally {
      deadline.cancel();
      boolean pooled =
          exchange.detach() && reusable && connection != null && offer(server, connection);
      if (!pooled) {
        discard(connection);
      }
    }
  }

  private Response sendOn(Connection connection, Request request, Exchange exchange)
      throws IOException, TimeoutException {
    exchange.onAbort(connection::close);
    exchange.throwIfEnded();
    exchange.markSent();
    return connection.exchange(
        request, untrusted ? UNTRUSTED_HEAD_BYTES_MAX : HEAD_BYTES_MAX, connector.proxy());
  }

  /// A server may close an idle connection while a request is on its way. Some servers announce
  /// that with the status 408 (RFC 9110 section 15.5.9).
  ///
  /// @return null if the connection is closed, and the request should be sent on a new one
  private @Nullable Response sendOnReused(Connection connection, Request request, Exchange exchange)
      throws IOException, TimeoutException {
    long bytesBefore = connection.bytesRead();
    try {
      Response response = sendOn(connection, request, exchange);
      if (!untrusted || response.status() != 408 || connection.isReusable()) {
        return response;
      }
    } catch (IOException e) {
      if (!untrusted
          || connection.bytesRead() > bytesBefore
          || Thread.currentThread().isInterrupted()) {
        throw e;
      }
    }
    connection.close();
    exchange.throwIfEnded();
    return null;
  }

  private @Nullable Connection reuse(String server) throws IOException {
    for (Connection connection = poll(server); connection != null; connection = poll(server)) {
      if (connector.isCurrent(connection) && !connection.isStale()) {
        return connection;
      }
      connection.close();
    }
    return null;
  }

  private synchronized @Nullable Connection poll(String server) {
    Deque<Idle> idle = pool.get(server);
    while (idle != null && !idle.isEmpty()) {
      Idle next = idle.removeFirst();
      removed(server, idle);
      if (next.expiry().cancel()) {
        return next.connection();
      }
    }
    return null;
  }

  private synchronized boolean offer(String server, Connection connection) {
    if (closed || (untrusted && idleCount >= UNTRUSTED_IDLE_MAX)) {
      return false;
    }
    Deque<Idle> idle = pool.computeIfAbsent(server, absent -> new ArrayDeque<>());
    Alarms.Alarm expiry =
        alarms.set(System.nanoTime() + IDLE_TIMEOUT.toNanos(), () -> expire(server, connection));
    idleCount++;
    idle.addFirst(new Idle(connection, expiry));
    return true;
  }

  private void expire(String server, Connection connection) {
    synchronized (this) {
      Deque<Idle> idle = pool.get(server);
      if (idle != null && idle.removeIf(one -> one.connection().equals(connection))) {
        removed(server, idle);
      }
    }
    connection.close();
  }

  /// Counts a connection that has left `idle`. Call it with the lock held.
  private void removed(String server, Deque<Idle> idle) {
    idleCount--;
    if (idle.isEmpty()) {
      pool.remove(server);
    }
  }

  private void discard(@Nullable Connection connection) {
    if (connection != null) {
      connection.close();
    }
    alarms.wake();
  }

  /// Closes the idle connections. Those in use are closed when their exchanges end.
  void close() {
    List<Idle> idle = new ArrayList<>();
    synchronized (this) {
      closed = true;
      pool.values().forEach(idle::addAll);
      pool.clear();
    }
    for (Idle one : idle) {
      one.expiry().cancel();
      one.connection().close();
    }
    alarms.wake();
  }
}
