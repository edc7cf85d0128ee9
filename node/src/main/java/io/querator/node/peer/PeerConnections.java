package io.querator.node.peer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.querator.client.http.Response;
import io.querator.client.http.ResponseReader;
import io.querator.cluster.NodeId;
import io.querator.cluster.link.PeerException;
import io.querator.cluster.link.PeerException.Kind;
import io.querator.node.config.HostPort;
import io.querator.node.peer.PeerPool.Route;
import io.querator.storage.alarm.Alarm;
import io.querator.storage.alarm.Alarms;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// Sends requests to other nodes over pooled connections. A request is sent at most once, by the
/// thread of its caller. Thread-safe.
final class PeerConnections implements AutoCloseable {
  private static final long IDLE_NANOS_MAX = Duration.ofSeconds(30).toNanos();
  private static final long IDLE_CHECK_SECONDS = 5;

  /// The largest array that every JVM can allocate.
  private static final int ANSWER_BYTES_MAX = Integer.MAX_VALUE - 16;

  private final PeerPool pool;
  private final PeerNames names;
  private final @Nullable Supplier<SSLContext> tls;
  private final Set<Exchange> inFlight = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;

  /// @param connectionsMax to one node. Each carries one request at a time, and further requests
  ///   wait within their timeouts
  /// @param allMax connections to all nodes together
  /// @param watchdog closes idle connections. The caller shuts it down
  /// @param tls for the next connection, or null if connections are not encrypted
  PeerConnections(
      int connectionsMax,
      int allMax,
      PeerNames names,
      ScheduledExecutorService watchdog,
      @Nullable Supplier<SSLContext> tls) {
    this.tls = tls;
    this.names = names;
    pool = new PeerPool(connectionsMax, allMax);
    var _ =
        watchdog.scheduleWithFixedDelay(
            () -> pool.closeIdle(IDLE_NANOS_MAX),
            IDLE_CHECK_SECONDS,
            IDLE_CHECK_SECONDS,
            TimeUnit.SECONDS);
  }

  /// A request and its answer. Owned by the caller's thread, but any thread may [#abort] it.
  final class Exchange implements AutoCloseable {
    private final NodeId to;
    private final long endNanos;

    /// The thread that takes the connection out of here closes it or returns it to the pool.
    private final AtomicReference<@Nullable PeerConnection> held = new AtomicReference<>();

    /// Aborts the exchange when its time is over, whether it is connecting, writing or reading.
    private final Alarm limit;

    private @Nullable Route route;

    /// Null until any part of the request may have been sent.
    private @Nullable ResponseReader reader;

    private int status;

    private Exchange(NodeId to, Duration timeout) {
      this.to = to;
      endNanos = System.nanoTime() + timeout.toNanos();
      limit = Alarms.set(this::abort, timeout.toNanos());
    }

    private void send(
        String address, String path, Map<String, String> headers, byte[] body, int length)
        throws IOException, InterruptedException {
      checkActive();
      route = pool.acquire(address, endNanos);
      if (route == null) {
        throw new PeerException(
            Kind.NOT_EXECUTED, "too many requests to " + to + " are under way", null);
      }
      byte[] head = head(route.host(), path, headers, length);
      PeerConnection connection = connect(route);
      reader = connection.reader();
      connection.send(head, body, length);
      status = reader.readHead();
    }

    /// An idle connection is reused only if the host name still resolves to its address.
    private PeerConnection connect(Route acquired) throws IOException {
      HostPort host = acquired.host();
      Duration left = Duration.ofNanos(endNanos - System.nanoTime());
      InetSocketAddress address =
          new InetSocketAddress(names.address(host.host(), left), host.port());
      for (PeerConnection idle = pool.poll(acquired); idle != null; idle = pool.poll(acquired)) {
        if (idle.address().equals(address) && !idle.isStale()) {
          return hold(idle);
        }
        idle.close();
      }
      PeerConnection opened = hold(new PeerConnection(address));
      opened.connect(tls == null ? null : tls.get(), host.host());
      return opened;
    }

    private PeerConnection hold(PeerConnection connection) {
      held.set(connection);
      checkActive(); // An earlier abort has not seen the connection.
      return connection;
    }

    private void checkActive() {
      if (closed) {
        throw new PeerException(Kind.NOT_EXECUTED, "this node stops", null);
      }
      if (limit.hasRung()) {
        throw new PeerException(Kind.NOT_EXECUTED, to + " cannot be reached in time", null);
      }
    }

    int status() {
      return status;
    }

    /// Reads the whole body of the answer.
    ///
    /// @throws PeerException if the body is incomplete
    byte[] whole() {
      try {
        Response answer = requireNonNull(reader).readBody(ANSWER_BYTES_MAX);
        if (answer.truncated()) {
          throw new IOException("the answer has over " + ANSWER_BYTES_MAX + " bytes");
        }
        return answer.body();
      } catch (IOException e) {
        throw failed(e);
      }
    }

    /// Returns the body of the answer as it arrives. Closing the stream closes the exchange.
    InputStream stream() {
      return new FilterInputStream(requireNonNull(reader).streamBody()) {
        @Override
        public void close() {
          Exchange.this.close();
        }
      };
    }

    private PeerException failed(Exception cause) {
      if (reader == null) {
        return cause instanceof ConnectException
            ? new PeerException(Kind.REFUSED, to + " is not there", cause)
            : new PeerException(Kind.NOT_EXECUTED, to + " cannot be reached", cause);
      }
      String what = limit.hasRung() ? " does not answer in time" : " broke the connection";
      return new PeerException(Kind.UNKNOWN, to + what, cause);
    }

    private void abort() {
      PeerConnection connection = held.getAndSet(null);
      if (connection != null) {
        connection.close();
      }
    }

    /// Keeps the connection for another request if the answer was read to its end, and otherwise
    /// closes it.
    @Override
    public void close() {
      Alarms.cancel(limit);
      inFlight.remove(this);
      PeerConnection connection = held.getAndSet(null);
      if (connection != null && (status == 0 || !connection.isReusable())) {
        connection.close();
        connection = null;
      }
      if (route != null) {
        pool.release(route, connection);
        route = null;
      }
    }
  }

  /// Sends a request, and waits for the head of its answer.
  ///
  /// @param address `host:port`
  /// @param headers besides `Host` and `Content-Length`
  /// @param length how much of `bytes` is the body
  /// @param timeout for everything, until the exchange is closed
  /// @return the exchange, which the caller must close
  /// @throws PeerException if no answer came
  Exchange post(
      NodeId to,
      String address,
      String path,
      Map<String, String> headers,
      byte[] bytes,
      int length,
      Duration timeout) {
    Exchange exchange = new Exchange(to, timeout);
    inFlight.add(exchange);
    boolean answered = false;
    try {
      exchange.send(address, path, headers, bytes, length);
      answered = true;
      return exchange;
    } catch (IOException | IllegalArgumentException e) {
      throw exchange.failed(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw exchange.failed(e);
    } finally {
      if (!answered) {
        exchange.close();
      }
    }
  }

  /// The head is in UTF-8, so that a client's header value arrives as it was signed.
  ///
  /// @throws IllegalArgumentException if a header value contains a line break
  private static byte[] head(HostPort host, String path, Map<String, String> headers, int length) {
    StringBuilder head = new StringBuilder(512);
    head.append("POST ").append(path).append(" HTTP/1.1\r\nHost: ").append(host);
    head.append("\r\nContent-Length: ").append(length);
    headers.forEach((name, value) -> {
      if (value.indexOf('\r') >= 0 || value.indexOf('\n') >= 0) {
        throw new IllegalArgumentException("the header " + name + " must be a single line");
      }
      head.append("\r\n").append(name).append(": ").append(value);
    });
    return head.append("\r\n\r\n").toString().getBytes(UTF_8);
  }

  /// Aborts the requests that are in flight, and refuses new ones.
  @Override
  public void close() {
    closed = true;
    pool.close();
    inFlight.forEach(Exchange::abort);
  }
}
