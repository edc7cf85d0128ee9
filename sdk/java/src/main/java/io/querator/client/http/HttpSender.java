package io.querator.client.http;

import java.io.IOException;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.net.http.HttpClient;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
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
/// It uses blocking sockets, which take a fraction of the processor time of `java.net.http` because
/// no other thread takes part in a request. It uses `java.net.http` if the application supplies a
/// client, or if the JVM is configured with an HTTP proxy for the server.
public final class HttpSender implements AutoCloseable {
  private final Connector connector;
  private final SocketSender sockets;
  private final @Nullable JdkSender supplied;
  private final boolean untrusted;

  /// For each server, the client that reaches it through a proxy, if it needs one.
  private final Map<String, Optional<JdkSender>> proxied = new ConcurrentHashMap<>();

  private final Set<Exchange> inFlight = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;

  /// @param tls null for the default of the JVM
  /// @param supplied sends all requests with its own settings, and is not closed; may be null
  public HttpSender(
      Duration connectTimeout, @Nullable SSLContext tls, @Nullable HttpClient supplied) {
    this(new Connector(connectTimeout, tls, Resolver.SYSTEM, null), supplied, false);
  }

  private HttpSender(Connector connector, @Nullable HttpClient supplied, boolean untrusted) {
    this.connector = connector;
    this.sockets = new SocketSender(connector, untrusted);
    this.supplied = supplied == null ? null : new JdkSender(supplied);
    this.untrusted = untrusted;
  }

  /// Returns a sender for servers that other people run. It connects only to the addresses that
  /// `resolver` returns, and ignores the proxy settings of the JVM. A response is returned as
  /// [truncated][Response#truncated()] if it has over 16 KiB of headers, or if its body breaks off
  /// or is late. If a reused connection fails before any response, the request is sent once more on
  /// a new connection, so the servers must tolerate duplicates.
  ///
  /// @param tls null for the default of the JVM
  public static HttpSender forUntrustedServers(
      Duration connectTimeout, @Nullable SSLContext tls, Resolver resolver) {
    return forUntrustedServers(connectTimeout, tls, resolver, null);
  }

  /// Like the method above, but all connections go through `proxy` unless it is null.
  public static HttpSender forUntrustedServers(
      Duration connectTimeout,
      @Nullable SSLContext tls,
      Resolver resolver,
      @Nullable HttpProxy proxy) {
    return new HttpSender(new Connector(connectTimeout, tls, resolver, proxy), null, true);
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
      JdkSender jdk = supplied == null && !untrusted ? proxyFor(request.origin()) : supplied;
      return jdk == null ? sockets.send(request, exchange) : jdk.send(request, exchange);
    } finally {
      inFlight.remove(exchange);
    }
  }

  private @Nullable JdkSender proxyFor(Origin origin) {
    return proxied
        .computeIfAbsent(
            origin.toString(),
            url -> hasProxy(url) ? Optional.of(JdkSender.proxied(connector)) : Optional.empty())
        .orElse(null);
  }

  private static boolean hasProxy(String url) {
    URI uri = URI.create(url);
    ProxySelector selector = ProxySelector.getDefault();
    // Neither a selector nor java.net.http accepts a host name with an underscore.
    List<Proxy> proxies =
        selector == null || uri.getHost() == null ? List.of() : selector.select(uri);
    return !proxies.isEmpty() && proxies.get(0).type() == Proxy.Type.HTTP;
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
    // Unlike close(), shutdownNow() does not block.
    proxied.values().forEach(sender -> sender.ifPresent(jdk -> jdk.http().shutdownNow()));
  }
}
