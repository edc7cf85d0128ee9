package io.querator.client.http;

import java.io.IOException;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.hc.core5.io.CloseMode;
import org.apache.hc.core5.pool.PoolEntry;
import org.jspecify.annotations.Nullable;

/// Sends requests over pooled connections, and ends each one at its deadline. Thread-safe.
final class SocketSender {
  /// For all untrusted servers together, of which there may be any number.
  private static final int UNTRUSTED_IDLE_MAX = 1000;

  private final Connector connector;
  private final boolean untrusted;
  private final ConnectionPool pool;

  /// Its thread exists only while there are requests or idle connections. After [#close], it
  /// discards new tasks, because every request has been cancelled.
  private final ScheduledThreadPoolExecutor timer =
      new ScheduledThreadPoolExecutor(
          1,
          task -> Threads.daemon("querator-http-timer", task),
          new ThreadPoolExecutor.DiscardPolicy());

  /// @param untrusted see [HttpSender#forUntrustedServers]
  SocketSender(Connector connector, boolean untrusted) {
    this.untrusted = untrusted;
    this.connector = connector;
    timer.setRemoveOnCancelPolicy(true);
    timer.setKeepAliveTime(5, TimeUnit.SECONDS);
    timer.allowCoreThreadTimeOut(true);
    pool = new ConnectionPool(untrusted ? UNTRUSTED_IDLE_MAX : Integer.MAX_VALUE, timer);
  }

  Response send(Request request, Exchange exchange)
      throws IOException, InterruptedException, TimeoutException {
    long nanos = exchange.deadlineNanos() - System.nanoTime();
    Future<?> deadline = timer.schedule(exchange::timeOut, nanos, TimeUnit.NANOSECONDS);
    try {
      return send(request, exchange, pool.lease(request.origin()));
    } finally {
      deadline.cancel(false);
    }
  }

  private Response send(Request request, Exchange exchange, PoolEntry<Origin, Connection> entry)
      throws IOException, InterruptedException, TimeoutException {
    boolean reusable = false;
    try {
      Response response =
          entry.hasConnection() ? sendOnReused(entry.getConnection(), request, exchange) : null;
      if (response == null) {
        entry.discardConnection(CloseMode.IMMEDIATE);
        entry.assignConnection(connector.open(request.origin(), exchange));
        response = sendOn(entry.getConnection(), request, exchange);
      }
      reusable = entry.getConnection().isReusable();
      return response;
    } catch (IOException e) {
      if (Thread.interrupted()) {
        throw (InterruptedException) new InterruptedException().initCause(e);
      }
      Response unfinished =
          untrusted && entry.hasConnection() ? entry.getConnection().unfinished() : null;
      if (unfinished != null) {
        return unfinished;
      }
      exchange.throwIfEnded();
      throw e;
    } finally {
      pool.release(entry, exchange.detach() && reusable);
    }
  }

  private static Response sendOn(Connection connection, Request request, Exchange exchange)
      throws IOException, TimeoutException {
    exchange.onAbort(connection::close);
    exchange.throwIfEnded();
    exchange.markSent();
    return connection.exchange(request);
  }

  /// A server may close an idle connection while a request is on its way. Some servers announce
  /// that with the status 408 (RFC 9110 section 15.5.9).
  ///
  /// @return null if the request should be sent on a new connection
  private @Nullable Response sendOnReused(Connection connection, Request request, Exchange exchange)
      throws IOException, TimeoutException {
    if (!connector.isCurrent(connection) || connection.isStale()) {
      return null;
    }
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
    exchange.throwIfEnded();
    return null;
  }

  /// Closes the idle connections. Those in use are closed when their exchanges end.
  void close() {
    pool.close();
    timer.shutdownNow();
  }
}
