package io.querator.cli.demo;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.querator.client.QueratorClient;
import io.querator.client.message.Push;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueueProduceRequest;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Writer;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The queue that the cluster pushes to the shop's customers, and a web server on the loopback
/// interface that stands in for their servers.
final class DemoWebhooks implements AutoCloseable {
  /// The only address that the nodes of the demo may call.
  static final String HOST = "127.0.0.1";

  private static final String QUEUE = "webhooks.deliver";
  private static final Duration TICK = Duration.ofSeconds(1);
  private static final int BACKLOG = 40;
  private static final DemoItems ITEMS =
      new DemoItems("order.shipped", "{\"type\": \"order.shipped\", \"data\": {\"order\": \"#\"}}");

  /// The status and the body with which each customer responds.
  private static final Map<String, Answer> ANSWERS =
      Map.of(
          "acme", new Answer(200, "{\"received\": true}"),
          "hooli", new Answer(202, "queued"),
          "stark", new Answer(200, "ok"),
          "wayne", new Answer(200, "ok"),
          "globex", new Answer(503, "down for maintenance"),
          "initech", new Answer(410, "this endpoint was removed"));

  private static final List<String> CUSTOMERS = ANSWERS.keySet().stream().sorted().toList();
  private static final Logger log = LoggerFactory.getLogger(DemoWebhooks.class);

  private record Answer(int status, String body) {}

  private final ServerSocket server = new ServerSocket(0, 0, InetAddress.ofLiteral(HOST));

  DemoWebhooks() throws IOException {
    Thread.startVirtualThread(this::accept);
  }

  /// Creates the queue, and returns the step that produces its next item.
  DemoPace.Step begin(QueratorClient client, DemoPace pace, RandomGenerator random) {
    QueueInfo.Builder queue =
        QueueInfo.newBuilder()
            .setNamespace("shop")
            .setLeaseTimeout("30s")
            .setExpireTimeout("24h")
            .setRequestedPartitions(1);
    client.createQueue(queue.setQueueName(QUEUE + ".dead").build());
    client.createQueue(
        queue
            .setQueueName(QUEUE)
            .setDeadQueue(QUEUE + ".dead")
            .setMaxAttempts(10)
            .setKeep("1h")
            .build());
    client.putPush(Push.newBuilder().setQueueName(QUEUE).addPrefixes(prefix()).build());
    produce(client, BACKLOG, random);
    return () -> {
      produce(client, 1, random);
      pace.pause(TICK);
    };
  }

  private String prefix() {
    return "http://" + HOST + ":" + server.getLocalPort() + "/";
  }

  private void produce(QueratorClient client, int count, RandomGenerator random) {
    QueueProduceRequest.Builder request = QueueProduceRequest.newBuilder().setQueueName(QUEUE);
    for (int i = 0; i < count; i++) {
      String customer = CUSTOMERS.get(random.nextInt(CUSTOMERS.size()));
      request.addItems(
          ITEMS.next(random).setTenant(customer).putHeaders("push-url", prefix() + customer));
    }
    client.produce(request.build());
  }

  private void accept() {
    try {
      while (true) {
        Socket connection = server.accept();
        Thread.startVirtualThread(() -> respond(connection));
      }
    } catch (IOException e) {
      log.atDebug().setCause(e).log("the receiver of webhooks is closed");
    }
  }

  /// Only the path of the request matters. The rest is read so that closing sends no reset.
  private static void respond(Socket connection) {
    try (connection) {
      BufferedReader request =
          new BufferedReader(new InputStreamReader(connection.getInputStream(), ISO_8859_1));
      String customer = String.valueOf(request.readLine()).replaceFirst("POST /(\\w+) .*", "$1");
      Answer answer = ANSWERS.getOrDefault(customer, new Answer(404, "no such customer"));
      String head =
          "HTTP/1.1 "
              + answer.status()
              + " \r\nConnection: close\r\nContent-Length: "
              + answer.body().length();
      connection.getOutputStream().write((head + "\r\n\r\n" + answer.body()).getBytes(ISO_8859_1));
      request.transferTo(Writer.nullWriter());
    } catch (IOException e) {
      log.atDebug().setCause(e).log("a connection has ended");
    }
  }

  @Override
  public void close() throws IOException {
    server.close();
  }
}
