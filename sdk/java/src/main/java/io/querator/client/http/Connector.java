package io.querator.client.http;

import java.io.IOException;
import java.net.ConnectException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/// Opens connections: resolves the host, races its addresses, and sets up TLS.
///
/// @param timeout for each address, and for each step of the TLS handshake
/// @param tls null for the default of the JVM
/// @param proxies returns the proxy for a server, or empty for a direct connection
/// @param headBytesMax see [BoundedSocket]
record Connector(
    Duration timeout,
    @Nullable SSLContext tls,
    Resolver resolver,
    Function<Origin, Optional<HttpProxy>> proxies,
    int headBytesMax) {
  /// @throws ConnectException if no address accepts a connection
  Connection open(Origin origin, Exchange exchange)
      throws IOException, InterruptedException, TimeoutException {
    HttpProxy proxy = proxies.apply(origin).orElse(null);
    SocketChannel channel =
        proxy == null
            ? connect(origin, resolver, exchange)
            : connectThrough(proxy, origin, exchange);
    boolean opened = false;
    try {
      channel.socket().setTcpNoDelay(true);
      HttpProxy forwarder = proxy != null && proxy.forwardsTo(origin) ? proxy : null;
      Connection connection =
          origin.secure() ? handshake(origin, channel) : plain(channel, forwarder);
      opened = true;
      return connection;
    } finally {
      if (!opened) {
        Connection.close(channel);
      }
    }
  }

  /// Whether a connection was opened with the certificates that a new connection would use.
  boolean isCurrent(Connection connection) throws SSLException {
    return connection.sessions() == null
        || connection.sessions().equals(context().getClientSessionContext());
  }

  private SocketChannel connectThrough(HttpProxy via, Origin origin, Exchange exchange)
      throws IOException, InterruptedException, TimeoutException {
    List<String> hosts =
        via.resolvesNames()
            ? List.of(origin.host())
            : resolve(origin, resolver, exchange).stream().map(Connector::literal).toList();
    IOException first = null;
    for (String host : hosts) {
      SocketChannel channel = null;
      try {
        channel = connect(via.origin(), Resolver.SYSTEM, exchange);
        if (!via.forwardsTo(origin)) {
          channel.socket().setSoTimeout(timeoutMillis());
          via.tunnel(plain(channel, null), host, origin.port());
          channel.socket().setSoTimeout(0);
        }
        return channel;
      } catch (IOException e) {
        if (channel != null) {
          Connection.close(channel);
        }
        exchange.throwIfEnded();
        first = first == null ? e : first;
      }
    }
    throw cannotConnect(first == null ? null : "proxy: " + first.getMessage(), first);
  }

  private static String literal(InetAddress address) {
    return address instanceof Inet6Address
        ? "[" + address.getHostAddress() + "]"
        : address.getHostAddress();
  }

  private SocketChannel connect(Origin origin, Resolver names, Exchange exchange)
      throws IOException, InterruptedException, TimeoutException {
    List<InetSocketAddress> addresses =
        resolve(origin, names, exchange).stream()
            .map(address -> new InetSocketAddress(address, origin.port()))
            .toList();
    if (addresses.isEmpty()) {
      throw cannotConnect("the host name " + origin.host() + " has no address", null);
    }
    try {
      SocketChannel channel = ConnectRace.connect(addresses, timeoutMillis(), exchange);
      exchange.onAbort(() -> Connection.close(channel));
      return channel;
    } catch (IOException e) {
      exchange.throwIfEnded();
      throw cannotConnect(e.getMessage(), e);
    }
  }

  /// Resolves on another thread, because a lookup can be neither interrupted nor given a timeout.
  private static List<InetAddress> resolve(Origin origin, Resolver names, Exchange exchange)
      throws ConnectException, InterruptedException, TimeoutException {
    FutureTask<List<InetAddress>> lookup = new FutureTask<>(() -> names.resolve(origin.host()));
    exchange.onAbort(() -> lookup.cancel(false));
    if (origin.host().matches("\\[.*|\\d+(\\.\\d+){3}")) {
      lookup.run();
    } else {
      Threads.daemon("querator-http-resolver", lookup).start();
    }
    try {
      return lookup.get();
    } catch (ExecutionException e) {
      throw cannotConnect("cannot resolve the host name " + origin.host(), e.getCause());
    } catch (CancellationException e) {
      exchange.throwIfEnded();
      throw e;
    }
  }

  private static ConnectException cannotConnect(@Nullable String why, @Nullable Throwable cause) {
    ConnectException failure = new ConnectException(why);
    failure.initCause(cause);
    return failure;
  }

  private Connection plain(SocketChannel channel, @Nullable HttpProxy forwarder)
      throws IOException {
    return new Connection(
        channel, new BoundedSocket(channel.socket(), headBytesMax), null, forwarder);
  }

  private Connection handshake(Origin origin, SocketChannel channel) throws IOException {
    SSLContext context = context();
    Socket plain = channel.socket();
    SSLSocketFactory factory = context.getSocketFactory();
    SSLSessionContext sessions = context.getClientSessionContext();
    SSLSocket socket =
        (SSLSocket) factory.createSocket(plain, origin.bareHost(), origin.port(), true);
    SSLParameters parameters = socket.getSSLParameters();
    // Without this, a socket accepts a certificate for any host name.
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    socket.setSSLParameters(parameters);
    plain.setSoTimeout(timeoutMillis());
    socket.startHandshake();
    plain.setSoTimeout(0);
    return new Connection(channel, new BoundedSocket(socket, headBytesMax), sessions, null);
  }

  private SSLContext context() throws SSLException {
    try {
      return tls == null ? SSLContext.getDefault() : tls;
    } catch (NoSuchAlgorithmException e) {
      throw new SSLException("the default TLS settings of the JVM cannot be used", e);
    }
  }

  private int timeoutMillis() {
    return Math.clamp(timeout.toMillis(), 1, Integer.MAX_VALUE);
  }
}
