package io.querator.client.work;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.querator.client.Call;
import io.querator.client.ClientSettings;
import io.querator.client.QueratorClient;
import io.querator.client.RefusalCode;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.message.Reply;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;

/// A real HTTP server and a client of it. The test takes each call, and answers when it wants to.
public final class SteppedNode implements AutoCloseable {
  private final HttpServer server;
  private final QueratorClient client;
  private final Map<String, BlockingQueue<Asked<byte[]>>> calls = new ConcurrentHashMap<>();

  /// A call that waits for its answer.
  public record Asked<Q>(Q request, HttpExchange exchange) {
    public Q answer(Message answer) throws IOException {
      return send(200, answer);
    }

    public Q succeed() throws IOException {
      return answer(Reply.newBuilder().setCode(200).build());
    }

    Q refuse(int code, String message) throws IOException {
      return refuse(code, message, Map.of());
    }

    Q refuse(int code, String message, Map<String, String> details) throws IOException {
      return send(
          code,
          Reply.newBuilder().setCode(code).setMessage(message).putAllDetails(details).build());
    }

    Q refuse(int code, RefusalCode reason) throws IOException {
      return refuse(code, reason.text(), Map.of(RefusalCode.DETAIL, reason.text()));
    }

    public Q refuseAsNotLeased(String id) throws IOException {
      return refuse(400, "not leased", Map.of("ids", id));
    }

    public Q refuseAsProxy(int status) throws IOException {
      exchange.sendResponseHeaders(status, -1);
      return drop();
    }

    Q drop() {
      exchange.close();
      return request;
    }

    public @Nullable String header(String name) {
      return exchange.getRequestHeaders().getFirst(name);
    }

    private Q send(int status, Message answer) throws IOException {
      try (exchange) {
        exchange.getResponseHeaders().set("Content-Type", "application/protobuf");
        exchange.sendResponseHeaders(status, 0);
        answer.writeTo(exchange.getResponseBody());
      }
      return request;
    }
  }

  public SteppedNode() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange ->
            at(exchange.getRequestURI().getPath())
                .add(new Asked<>(exchange.getRequestBody().readAllBytes(), exchange)));
    server.start();
    URI uri = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    client =
        new QueratorClient(
            ClientSettings.builder(List.of(uri))
                .connectTimeout(Duration.ofMinutes(1))
                .closeTimeout(Duration.ofMillis(100))
                .build());
  }

  URI uri() {
    return client.settings().nodes().getFirst();
  }

  public QueratorClient client() {
    return client;
  }

  @SuppressWarnings("unchecked") // a message's parser makes messages of its type
  public <Q extends Message> Asked<Q> take(Call<Q, ?> call)
      throws IOException, InterruptedException {
    Asked<byte[]> asked = at(call.path()).take();
    return new Asked<>(
        (Q) call.request().getParserForType().parseFrom(asked.request()), asked.exchange());
  }

  /// Answers every further call of a kind without the test's help.
  void answerAlways(Call<?, ?> call, Message answer) {
    server.createContext(
        call.path(),
        exchange -> new Asked<>(exchange.getRequestBody().readAllBytes(), exchange).answer(answer));
  }

  /// The paths of the calls that the test has not taken.
  List<String> untaken() {
    return calls.keySet().stream().filter(path -> !at(path).isEmpty()).toList();
  }

  /// Items of partition 2 whose payloads are their ids.
  public static QueueLeaseResponse items(String leaseLeft, String... ids) {
    QueueLeaseResponse.Builder answer = QueueLeaseResponse.newBuilder().setPartition(2);
    for (String id : ids) {
      answer
          .addItemsBuilder()
          .setId(id)
          .setOrigin("first-" + id)
          .setBytes(ByteString.copyFromUtf8(id))
          .setLeaseLeft(leaseLeft);
    }
    return answer.build();
  }

  private BlockingQueue<Asked<byte[]>> at(String path) {
    return calls.computeIfAbsent(path, _ -> new LinkedBlockingQueue<>());
  }

  @Override
  public void close() {
    client.close();
    server.stop(0);
  }
}
