package io.querator.node.http.transport;

import io.helidon.common.buffers.BufferData;
import io.helidon.webserver.ConnectionContext;
import io.helidon.webserver.Router;
import io.helidon.webserver.Routing;
import io.helidon.webserver.http.HttpRouting;
import io.helidon.webserver.http1.Http1Config;
import io.helidon.webserver.http1.Http1ConnectionSelector;
import io.helidon.webserver.spi.ServerConnection;
import io.helidon.webserver.spi.ServerConnectionSelector;
import io.querator.node.http.Tls;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Treats every connection as HTTP/1.1, and wraps it to enforce size limits and timeouts.
public final class ConnectionSelector implements ServerConnectionSelector {
  private final Http1ConnectionSelector http1;
  private volatile Router router;
  private final ConnectionWatchdog watchdog;
  private final DedicatedThreads dedicated;
  private final @Nullable Tls tls;

  /// @param tls null disables TLS
  public ConnectionSelector(
      Http1Config config,
      HttpRouting routing,
      ConnectionWatchdog watchdog,
      DedicatedThreads dedicated,
      @Nullable Tls tls) {
    this.http1 = Http1ConnectionSelector.builder().config(config).build();
    this.router = new SingleRouter(routing);
    this.watchdog = watchdog;
    this.dedicated = dedicated;
    this.tls = tls;
  }

  @Override
  public int bytesToIdentifyConnection() {
    return http1.bytesToIdentifyConnection();
  }

  @Override
  public Support supports(BufferData data) {
    return Support.SUPPORTED;
  }

  @Override
  public Set<String> supportedApplicationProtocols() {
    return http1.supportedApplicationProtocols();
  }

  @Override
  public ServerConnection connection(ConnectionContext context) {
    Connection connection = new Connection(context, router, watchdog, tls);
    return new WatchedConnection(http1.connection(connection), connection, watchdog, dedicated);
  }

  /// Forgets the routing after the server has stopped. Helidon never cancels its idle timer, which
  /// would otherwise keep this selector, and through it the whole node, reachable.
  public void detach() {
    router = Router.empty();
  }

  /// Sends all requests to the same routing.
  private record SingleRouter(HttpRouting routing) implements Router {
    @Override
    public <T extends Routing> T routing(Class<T> type, T otherwise) {
      return type.isInstance(routing) ? type.cast(routing) : otherwise;
    }

    @Override
    public List<? extends Routing> routings() {
      return List.of(routing);
    }

    @Override
    public void beforeStart() {
      routing.beforeStart();
    }

    @Override
    public void afterStop() {
      routing.afterStop();
    }
  }
}
