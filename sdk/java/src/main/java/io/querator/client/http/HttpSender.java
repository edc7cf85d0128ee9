package io.querator.client.http;

import java.io.IOException;
import java.net.http.HttpClient;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// Sends HTTP requests, and blocks until the response is complete. Each request is sent at most
/// once, except [to untrusted servers][#forUntrustedServers]. Thread-safe.
///
/// It uses Apache HttpCore on blocking sockets, which takes a fraction of the processor time of
/// `java.net.http` because no other thread takes part in a request. It follows no redirects, keeps
/// no cookies, answers no challenges and decompresses nothing.
public final class HttpSender implements AutoCloseable {
  private static final int HEAD_BYTES_MAX = 256 * 1024;
  private static final int UNTRUSTED_HEAD_BYTES_MAX = 16 * 1024;

  private final SocketSender sockets;
  private final @Nullable JdkSender supplied;
  private final Set<Exchange> inFlight = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;

  /// Creates a sender that follows the proxy settings of the JVM.
  ///
  /// @param tls null for the default of the JVM
  /// @param supplied sends all requests with its own settings, and is not closed; may be null
  public HttpSender(
      Duration connectTimeout, @Nullable SSLContext tls, @Nullable HttpClient supplied) {
    this(
        new Connector(connectTimeout, tls, Resolver.SYSTEM, HttpProxy::ofJvm, HEAD_BYTES_MAX),
        supplied,
        false);
  }

  private HttpSender(Connector connector, @Nullable HttpClient supplied, boolean untrusted) {
    this.sockets = new SocketSender(connector, untrusted);
    this.supplied = supplied == null ? null : new JdkSender(supplied);
  }

  /// Returns a sender for servers that other people run. It connects only to the addresses that
  /// `resolver` returns, and ignores the proxy settings of the JVM. A response is returned as
  /// [truncated][Response#truncated()] if it has over 16 KiB of headers, or if its body breaks off
  /// or is late. If a reused connection fails before any response, the request is sent once more on
  /// a new connection, so the servers must tolerate duplicates.
  ///
  /// @param tls null for the default of the JVM
  /// @param proxy null for direct connections
  public static HttpSender forUntrustedServers(
      Duration connectTimeout,
      @Nullable SSLContext tls,
      Resolver resolver,
      @Nullable HttpProxy proxy) {
    Connector connector =
        new Connector(
            connectTimeout,
            tls,
            resolver,
            _ -> Optional.ofNullable(proxy),
            UNTRUSTED_HEAD_BYTES_MAX);
    return new HttpSender(connector, null, true);
  }

  /// After any exception, [Exchange#wasSent()] says whether the server may have the request.
  ///
  /// @throws TimeoutException if the timeout of the exchange has passed
  /// @throws CancellationException if the exchange was cancelled or this sender was closed
  public Response send(Request request, Exchange exchange)
      throws IOException, InterruptedException, TimeoutException {
    inFlight.add(exchange);
    try {
      if (closed) {
        exchange.cancel();
      }
      exchange.throwIfEnded();
      return supplied == null ? sockets.send(request, exchange) : supplied.send(request, exchange);
    } finally {
      inFlight.remove(exchange);
    }
  }

  /// Whether a failure was caused by a server certificate that is untrusted, expired or issued for
  /// another host name.
  public static boolean isUntrusted(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof CertificateException) {
        return true;
      }
    }
    return false;
  }

  /// Cancels the requests in flight and closes the connections.
  @Override
  public void close() {
    closed = true;
    inFlight.forEach(Exchange::cancel);
    sockets.close();
  }
}
