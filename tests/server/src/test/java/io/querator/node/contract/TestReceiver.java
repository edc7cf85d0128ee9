package io.querator.node.contract;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/// A web server on the loopback interface that records the requests of push delivery.
public final class TestReceiver implements AutoCloseable {
  /// The flag that lets a node reach it.
  public static final String ALLOW = "--push-allow=127.0.0.1";

  private final HttpServer server;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final Queue<Received> received = new ConcurrentLinkedQueue<>();
  private volatile Script script = _ -> Response.of(200);

  /// @param target the path and the query
  public record Received(String target, Headers headers, String body) {
    /// Returns an empty string if the request has no such header.
    public String header(String name) {
      return requireNonNullElse(headers.getFirst(name), "");
    }
  }

  public record Response(int status, String body, Map<String, String> headers) {
    public static Response of(int status) {
      return of(status, "");
    }

    public static Response of(int status, String body) {
      return new Response(status, body, Map.of());
    }
  }

  /// Decides the response to each request. It may block.
  public interface Script {
    Response respond(Received request) throws InterruptedException;
  }

  public TestReceiver() {
    try {
      server =
          HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 1000);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    server.setExecutor(threads);
    server.createContext("/", this::handle);
    server.start();
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
      Received request =
          new Received(exchange.getRequestURI().toString(), exchange.getRequestHeaders(), body);
      Script current = script;
      received.add(request);
      Response response = current.respond(request);
      byte[] bytes = response.body().getBytes(UTF_8);
      response.headers().forEach(exchange.getResponseHeaders()::add);
      exchange.sendResponseHeaders(response.status(), bytes.length == 0 ? -1 : bytes.length);
      exchange.getResponseBody().write(bytes);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  public void respond(Script next) {
    script = next;
  }

  /// The address and the port.
  public String host() {
    return "127.0.0.1:" + server.getAddress().getPort();
  }

  public String url(String path) {
    return "http://" + host() + path;
  }

  public List<Received> received() {
    return List.copyOf(received);
  }

  public List<String> bodies() {
    return received.stream().map(Received::body).toList();
  }

  /// Waits until at least `count` requests have arrived, and returns all of them.
  public List<Received> awaitRequests(int count) {
    return await().until(this::received, all -> all.size() >= count);
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
