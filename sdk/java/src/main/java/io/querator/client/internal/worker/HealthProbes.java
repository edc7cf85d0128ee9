package io.querator.client.internal.worker;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.querator.client.http.Threads;
import io.querator.client.work.WorkerHealth;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;

/// Serves a worker's liveness and readiness probes on threads of its own. Thread-safe.
public final class HealthProbes implements AutoCloseable {
  private final Supplier<WorkerHealth> health;
  private final HttpServer server;
  private final ExecutorService threads =
      Executors.newCachedThreadPool(task -> Threads.daemon("querator-health", task));

  /// @throws UncheckedIOException if the address is in use
  public HealthProbes(InetSocketAddress address, Supplier<WorkerHealth> health) {
    this.health = health;
    try {
      server = HttpServer.create(address, 0);
    } catch (IOException e) {
      throw new UncheckedIOException(
          "cannot serve the health probes on " + address + ": " + e.getMessage(), e);
    }
    server.setExecutor(threads);
    server.createContext("/", this::answer);
    // The server's thread is a daemon only if the thread that starts it is one.
    CompletableFuture.runAsync(server::start, threads).join();
  }

  public int port() {
    return server.getAddress().getPort();
  }

  private void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      WorkerHealth now = health.get();
      switch (exchange.getRequestURI().getPath()) {
        case "/health/live" -> send(exchange, now == WorkerHealth.STUCK ? now : WorkerHealth.OK);
        case "/health/ready" -> send(exchange, now);
        default -> exchange.sendResponseHeaders(HttpURLConnection.HTTP_NOT_FOUND, -1);
      }
    }
  }

  private static void send(HttpExchange exchange, WorkerHealth health) throws IOException {
    int status =
        health == WorkerHealth.OK ? HttpURLConnection.HTTP_OK : HttpURLConnection.HTTP_UNAVAILABLE;
    exchange.getResponseHeaders().set("Content-Type", "text/plain");
    if (exchange.getRequestMethod().equals("HEAD")) {
      exchange.sendResponseHeaders(status, -1);
      return;
    }
    byte[] body = (health.name().toLowerCase(Locale.ROOT) + "\n").getBytes(UTF_8);
    exchange.sendResponseHeaders(status, body.length);
    exchange.getResponseBody().write(body);
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
