package io.querator.node.command;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.querator.client.Call;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/// A proxy in front of a node, with which a test acts between two calls of a command. Closing it
/// fails the test if one of these actions has failed.
final class Interceptor implements AutoCloseable {
  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final Map<String, Consumer<byte[]>> actions = new ConcurrentHashMap<>();
  private final List<Throwable> failures = new CopyOnWriteArrayList<>();
  private final Map<String, Edit> edits = new ConcurrentHashMap<>();
  private final HttpServer server;
  private final URI node;

  /// Computes the body that the command gets in place of the node's response.
  interface Edit {
    byte[] apply(byte[] request, byte[] response) throws IOException;
  }

  Interceptor(URI node) throws IOException {
    this.node = node;
    server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext("/", this::forward);
    server.start();
  }

  URI uri() {
    return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
  }

  /// Gives the body of each such call to `action` before the node gets it.
  void beforeEach(Call<?, ?> call, Consumer<byte[]> action) {
    actions.put(call.path(), action);
  }

  void beforeNext(Call<?, ?> call, Runnable action) {
    beforeEach(
        call,
        _ -> {
          actions.remove(call.path());
          action.run();
        });
  }

  /// Edits each successful response to such a call.
  void afterEach(Call<?, ?> call, Edit edit) {
    edits.put(call.path(), edit);
  }

  private void forward(HttpExchange exchange) throws IOException {
    try (exchange) {
      byte[] body = exchange.getRequestBody().readAllBytes();
      String path = exchange.getRequestURI().getPath();
      try {
        actions.getOrDefault(path, _ -> {}).accept(body);
      } catch (RuntimeException | AssertionError e) {
        failures.add(e);
      }
      HttpRequest.Builder request =
          HttpRequest.newBuilder(node.resolve(path))
              .method(exchange.getRequestMethod(), HttpRequest.BodyPublishers.ofByteArray(body));
      for (String name : List.of("Content-Type", "Accept", "Authorization")) {
        exchange
            .getRequestHeaders()
            .getOrDefault(name, List.of())
            .forEach(value -> request.header(name, value));
      }
      HttpResponse<byte[]> response =
          client.sendAsync(request.build(), HttpResponse.BodyHandlers.ofByteArray()).join();
      exchange
          .getResponseHeaders()
          .put("Content-Type", response.headers().allValues("Content-Type"));
      Edit edit = response.statusCode() == 200 ? edits.get(path) : null;
      byte[] answer = edit == null ? response.body() : edit.apply(body, response.body());
      exchange.sendResponseHeaders(response.statusCode(), answer.length == 0 ? -1 : answer.length);
      exchange.getResponseBody().write(answer);
    }
  }

  @Override
  public void close() {
    server.stop(0);
    client.shutdownNow();
    if (!failures.isEmpty()) {
      throw new AssertionError("an action between two calls has failed", failures.getFirst());
    }
  }
}
