package io.querator.node.http;

import io.helidon.common.mapper.MapperManager;
import io.helidon.common.socket.SocketOptions;
import io.helidon.http.DirectHandler;
import io.helidon.http.HttpLogConfig;
import io.helidon.webserver.ErrorHandling;
import io.helidon.webserver.WebServer;
import io.helidon.webserver.http.DirectHandlers;
import io.helidon.webserver.http1.Http1Config;
import io.querator.node.http.transport.ConnectionSelector;
import io.querator.node.http.transport.ConnectionWatchdog;
import io.querator.node.http.transport.DedicatedThreads;
import io.querator.node.http.transport.HeadBudget;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketOption;
import java.time.Duration;
import java.util.Map;
import jdk.net.ExtendedSocketOptions;
import org.jspecify.annotations.Nullable;

/// One listen address of a server. It has its own connection limit, because Helidon counts
/// connections per address.
///
/// All of Helidon's limits are set here. Other classes enforce those that it lacks: read and write
/// timeouts, chunk sizes and memory. Helidon's body limit stays off, because each call has its own
/// limit, which must be checked in the order that the API specifies.
final class Endpoint implements AutoCloseable {
  private static final int HEADER_BYTES_MAX = 16 * 1024;
  static final int REQUEST_LINE_BYTES_MAX = 4 * 1024;
  private static final int BACKLOG = 1024;

  /// Longer than any call may wait: idle connections are closed by [ConnectionWatchdog], long
  /// before this.
  private static final Duration HELIDON_IDLE_TIMEOUT = Duration.ofDays(2);

  /// TCP keepalive: probe a peer after 30 idle seconds, and drop it after three failed probes.
  private static final Map<SocketOption<Integer>, Integer> DEAD_PEER_DETECTION =
      Map.of(
          ExtendedSocketOptions.TCP_KEEPIDLE, 30,
          ExtendedSocketOptions.TCP_KEEPINTERVAL, 10,
          ExtendedSocketOptions.TCP_KEEPCOUNT, 3);

  static {
    fixMappers();
  }

  private final InetSocketAddress address;
  private final WebServer server;
  private final ConnectionSelector selector;
  private final ConnectionWatchdog watchdog;

  /// @param heads the budget that all addresses of the server share
  /// @param tls null disables TLS
  Endpoint(
      InetSocketAddress address,
      HttpSettings settings,
      Dispatcher dispatcher,
      HeadBudget heads,
      @Nullable Tls tls) {
    this.address = address;
    int connectionsMax = settings.connectionsMax();
    watchdog = new ConnectionWatchdog(settings, heads);
    Http1Config http1 =
        Http1Config.builder()
            .maxHeadersSize(HEADER_BYTES_MAX)
            .maxPrologueLength(REQUEST_LINE_BYTES_MAX)
            .validateRequestHeaders(false) // see RequestHead
            .validatePath(false) // paths are compared as a whole
            .validatePrologue(false) // queries are ignored
            .log(HttpLogConfig.builder().receiveLog(false).sendLog(false).build())
            .build();
    selector =
        new ConnectionSelector(
            http1, dispatcher, watchdog, new DedicatedThreads(dispatcher.urgentPaths()), tls);
    server =
        WebServer.builder()
            .host(address.getHostString())
            .port(address.getPort())
            .backlog(BACKLOG)
            .useNio(false) // Helidon's NIO socket splits a response into writes of 8 KiB
            .maxTcpConnections(connectionsMax) // This also limits concurrent requests.
            .idleConnectionTimeout(HELIDON_IDLE_TIMEOUT)
            .idleConnectionPeriod(HELIDON_IDLE_TIMEOUT)
            .shutdownGracePeriod(settings.drainTimeout())
            .shutdownHook(false)
            .connectionOptions(connectionOptions())
            .protocolsDiscoverServices(false)
            .featuresDiscoverServices(false)
            .mediaContext(JsonMedia.CONTEXT)
            .addConnectionSelector(selector)
            .errorHandling(ErrorHandling.builder().includeEntity(true).build())
            .directHandlers(directHandlers(dispatcher.date()))
            .build();
  }

  /// Without this, Helidon looks up its mappers under a lock for every `Content-Length` it parses.
  @SuppressWarnings("removal") // Helidon's headers still use this class
  private static void fixMappers() {
    MapperManager.global(MapperManager.builder().useBuiltIn(true).build());
  }

  /// Accepts connections when this returns.
  ///
  /// @throws UncheckedIOException if the address cannot be bound
  void start() {
    server.start();
    if (!server.isRunning()) {
      throw cannotListen();
    }
    watchdog.start();
  }

  int port() {
    return server.port();
  }

  int connections() {
    return watchdog.connections();
  }

  @Override
  public void close() {
    server.stop();
    watchdog.abortAll();
    watchdog.close();
    selector.detach();
  }

  /// Helidon only logs why it failed to start, so this binds the address again to get the cause.
  private UncheckedIOException cannotListen() {
    String message = "cannot listen on " + address.getHostString() + ":" + address.getPort();
    try {
      probe(address);
      return new UncheckedIOException(message, new IOException("the reason is in the log"));
    } catch (IOException e) {
      return new UncheckedIOException(message + ": " + e.getMessage(), e);
    }
  }

  /// @throws IOException if the address cannot be bound
  static void probe(InetSocketAddress address) throws IOException {
    try (ServerSocket probe = new ServerSocket()) {
      probe.setReuseAddress(true);
      probe.bind(address);
    }
  }

  private static SocketOptions connectionOptions() {
    SocketOptions.Builder options = SocketOptions.builder().tcpNoDelay(true).socketKeepAlive(true);
    try (ServerSocket socket = new ServerSocket()) {
      DEAD_PEER_DETECTION.forEach((option, value) -> {
        if (socket.supportedOptions().contains(option)) {
          options.putSocketOption(option, value);
        }
      });
    } catch (IOException e) {
      throw new UncheckedIOException("asking for socket options", e);
    }
    return options.build();
  }

  private static DirectHandlers directHandlers(DateHeader date) {
    DirectHandlers.Builder handlers = DirectHandlers.builder();
    UnroutedErrors errors = new UnroutedErrors(date);
    for (DirectHandler.EventType type : DirectHandler.EventType.values()) {
      handlers.addHandler(type, errors);
    }
    return handlers.build();
  }
}
