package io.querator.benchmarks.features;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.UUID;

/// A web server on the loopback interface that accepts pushed items at once.
final class Receiver implements AutoCloseable {
  static final String HOST = "127.0.0.1";

  private static final int BACKLOG = 1_000;
  private static final int NO_CONTENT = 204;

  private final HttpServer server;

  Receiver() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral(HOST), 0), BACKLOG);
    server.start();
  }

  /// Returns a URL whose requests count as the arrivals of the trial's items.
  String reportTo(Trial trial) {
    String path = "/" + UUID.randomUUID();
    Ledger ledger = trial.ledger();
    server.createContext(
        path,
        exchange -> {
          try (exchange) {
            String payload = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            exchange.sendResponseHeaders(NO_CONTENT, -1);
            trial.start(() -> ledger.arrive(ledger.number(payload), 0));
          }
        });
    return "http://" + HOST + ":" + server.getAddress().getPort() + path;
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
