package io.querator.benchmarks.push;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.querator.benchmarks.sides.LoadException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// A web server on the loopback interface. It accepts and counts the requests to [#healthyUrl()],
/// and responds to all others with 503.
final class Receiver implements AutoCloseable {
  private static final String HEALTHY = "/healthy";
  private static final int BACKLOG = 1_000;
  private static final long WAIT_MINUTES = 2;

  private final HttpServer server;
  private volatile CountDownLatch expected = new CountDownLatch(0);
  private volatile long lastNanos;

  Receiver() throws IOException {
    server =
        HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), BACKLOG);
    server.createContext("/", this::receive);
    server.start();
  }

  private void receive(HttpExchange exchange) throws IOException {
    try (exchange) {
      exchange.getRequestBody().readAllBytes();
      boolean healthy = exchange.getRequestURI().getPath().equals(HEALTHY);
      if (healthy) {
        lastNanos = System.nanoTime();
        expected.countDown();
      }
      exchange.sendResponseHeaders(healthy ? 204 : 503, -1);
    }
  }

  String prefix() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  String healthyUrl() {
    return prefix() + HEALTHY;
  }

  /// Runs `cause`, and returns the nanoseconds from its start until `requests` have arrived.
  long nanosUntil(int requests, Runnable cause) throws InterruptedException {
    expected = new CountDownLatch(requests);
    long start = System.nanoTime();
    cause.run();
    if (!expected.await(WAIT_MINUTES, TimeUnit.MINUTES)) {
      throw new LoadException(expected.getCount() + " requests did not arrive");
    }
    return lastNanos - start;
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
