package io.querator.sdk;

import com.sun.net.httpserver.HttpExchange;
import io.querator.client.Call;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/// A proxy before a node that gives up on calls and loses answers, and says so in HTML.
final class FaultyProxy implements AutoCloseable {
  private static final List<String> PASSED = List.of("Content-Type", "Accept", "Idempotency-Key");
  private static final byte[] PAGE =
      "<html><h1>Gateway error</h1></html>".getBytes(StandardCharsets.UTF_8);

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final Set<String> toLose = ConcurrentHashMap.newKeySet();
  private final AtomicInteger faults = new AtomicInteger();
  private volatile boolean down;
  private final URI node;
  private final Duration timeout;
  private final LocalServer server;

  /// @param timeout after which it hangs up on the node, and answers 504
  FaultyProxy(URI node, Duration timeout) throws IOException {
    this.node = node;
    this.timeout = timeout;
    server = new LocalServer("/", this::pass);
  }

  /// The next such call is executed, and answered by 502.
  void loseAnswerOf(Call<?, ?> call) {
    toLose.add(call.path());
  }

  /// Whether every call given to [#loseAnswerOf] has come.
  boolean hasLostAll() {
    return toLose.isEmpty();
  }

  /// How many answers were its own.
  int faults() {
    return faults.get();
  }

  /// While the proxy is down, it answers every call with 503.
  void setDown(boolean value) {
    down = value;
  }

  URI uri() {
    return server.uri();
  }

  private void pass(HttpExchange exchange) throws IOException {
    if (down) {
      try (exchange) {
        fail(exchange, 503);
      }
      return;
    }
    String path = exchange.getRequestURI().getPath();
    HttpRequest.Builder request =
        HttpRequest.newBuilder(node.resolve(path))
            .timeout(timeout)
            .POST(HttpRequest.BodyPublishers.ofByteArray(exchange.getRequestBody().readAllBytes()));
    for (String name : PASSED) {
      Optional.ofNullable(exchange.getRequestHeaders().getFirst(name))
          .ifPresent(value -> request.header(name, value));
    }
    try {
      HttpResponse<byte[]> answer =
          http.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
      if (answer.statusCode() == 200 && toLose.remove(path)) {
        fail(exchange, 502);
      } else {
        LocalServer.answer(
            exchange,
            answer.statusCode(),
            answer.headers().firstValue("Content-Type").orElseThrow(),
            answer.body());
      }
    } catch (HttpTimeoutException e) {
      fail(exchange, 504);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      exchange.close();
    }
  }

  private void fail(HttpExchange exchange, int status) throws IOException {
    faults.incrementAndGet();
    LocalServer.answer(exchange, status, "text/html", PAGE);
  }

  @Override
  public void close() {
    server.close();
    http.shutdownNow();
  }
}
