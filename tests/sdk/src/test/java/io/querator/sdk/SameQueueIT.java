package io.querator.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.client.QueratorClient;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueuesInfoRequest;
import io.querator.client.work.LocalNode;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Given only a name, the command line and each SDK create the same queue as a plain HTTP request.
/// `DashboardIT` checks the dashboard's form.
final class SameQueueIT {

  private enum Way {
    COMMAND_PUT,
    COMMAND_CREATE,
    PYTHON,
    TYPESCRIPT,
    JAVA
  }

  @TempDir private static Path directory;
  private static String command;
  @AutoClose private static LocalNode node;

  @BeforeAll
  static void declareOverHttp() throws Exception {
    command = Nodes.command(directory);
    node = LocalNode.start(Nodes.server(directory));
    HttpRequest put =
        HttpRequest.newBuilder(node.uri().resolve("/v1/queues.put"))
            .POST(HttpRequest.BodyPublishers.ofString("{\"queue_name\": \"http\"}"))
            .build();
    try (HttpClient http = HttpClient.newHttpClient()) {
      assertThat(http.send(put, HttpResponse.BodyHandlers.ofString()).body())
          .isEqualTo("{\"result\":\"created\"}");
    }
  }

  private static void declare(Way way, URI url, String queue) throws Exception {
    Map<String, String> environment = Map.of("QUERATOR_URL", url.toString(), "QUEUE", queue);
    String log = "declare-" + queue;
    switch (way) {
      case COMMAND_PUT -> Script.run(log, environment, command, "queues", "put", queue);
      case COMMAND_CREATE -> Script.run(log, environment, command, "queues", "create", queue);
      case PYTHON ->
          Script.run(
              log,
              environment,
              Toolchain.PYTHON.file(".venv/bin/python"),
              "-c",
              "import os, querator; querator.Client().put_queue(os.environ['QUEUE'])");
      case TYPESCRIPT ->
          Script.run(
              log,
              environment,
              "node",
              "-e",
              "import(process.argv[1]).then(({ Client }) => new Client().putQueue(process.env.QUEUE))",
              Toolchain.TYPESCRIPT.file("dist/index.js"));
      case JAVA -> {
        try (QueratorClient client = QueratorClient.to(url)) {
          client.putQueue(queue);
        }
      }
    }
  }

  /// The settings of a queue and of its dead-letter queue, without names and times.
  private static List<QueueInfo> settings(URI url, String queue) {
    try (QueratorClient client = QueratorClient.to(url)) {
      return List.of(queue, queue + "-dead").stream()
          .map(name -> client.queueInfo(QueuesInfoRequest.newBuilder().setQueueName(name).build()))
          .map(info ->
              info.toBuilder()
                  .clearQueueName()
                  .clearCreatedAt()
                  .clearUpdatedAt()
                  .setDeadQueue(info.getDeadQueue().replace(queue, "NAME"))
                  .build())
          .toList();
    }
  }

  @ParameterizedTest
  @EnumSource
  void createsTheSameQueue(Way way) throws Exception {
    declare(way, node.uri(), way.name());

    assertThat(settings(node.uri(), way.name())).isEqualTo(settings(node.uri(), "http"));
  }
}
