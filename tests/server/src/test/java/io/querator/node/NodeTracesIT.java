package io.querator.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import com.sun.net.httpserver.HttpServer;
import io.querator.storage.TestPorts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// How a node reacts to trace context and to the variables of OpenTelemetry.
@Tag("long")
final class NodeTracesIT {
  private static final String TRACE = "a".repeat(32);
  private static final String SPAN = "b".repeat(16);

  @Test
  void namesTheTraceOfARequestInTheLogWithoutLoadingAnExporter(@TempDir Path directory)
      throws IOException, InterruptedException {
    try (NodeProcess node =
            start(directory, Map.of("JAVA_TOOL_OPTIONS", "-Xlog:class+load:file=classes"));
        HttpClient http = HttpClient.newHttpClient()) {
      node.awaitReady();

      http.send(
          create(node, "traced").header("traceparent", "00-" + TRACE + "-" + SPAN + "-01").build(),
          BodyHandlers.discarding());
      http.send(create(node, "plain-queue").build(), BodyHandlers.discarding());

      assertThat(node.awaitOutput("plain-queue").signal("TERM").awaitEnd()).isZero();
      assertThat(node.output().lines().filter(line -> line.contains("trace_id")))
          .isNotEmpty()
          .allSatisfy(
              line -> assertThat(line).contains("traced", "trace_id=" + TRACE, "span_id=" + SPAN));
      assertThat(directory.resolve("classes"))
          .content()
          .contains("io.opentelemetry.api")
          .doesNotContain("io.opentelemetry.sdk");
    }
  }

  @Test
  void refusesAProtocolThatItDoesNotSpeak(@TempDir Path directory)
      throws IOException, InterruptedException {
    try (NodeProcess node =
        start(
            directory,
            Map.of("OTEL_TRACES_EXPORTER", "otlp", "OTEL_EXPORTER_OTLP_PROTOCOL", "grpc"))) {
      assertThat(node.awaitEnd()).isEqualTo(1);
      assertThat(node.output())
          .contains("cannot send spans: OTEL_EXPORTER_OTLP_PROTOCOL must be http/protobuf");
    }
  }

  @Test
  void startsWithTheEndpointAloneWithoutAWarningAboutEntities(@TempDir Path directory)
      throws IOException, InterruptedException {
    String endpoint = "--traces-endpoint=http://127.0.0.1:" + TestPorts.reserve();
    try (NodeProcess node =
        NodeProcess.start(directory, List.of(), Map.of(), "--storage=memory", endpoint)) {
      node.awaitReady();

      assertThat(node.output())
          .contains("sending spans")
          .doesNotContainIgnoringCase("entity", "service.instance");
    }
  }

  @Test
  void warnsOnlyAboutValuesThatItDoesNotSupport(@TempDir Path directory)
      throws IOException, InterruptedException {
    CompletableFuture<String> exported = new CompletableFuture<>();
    HttpServer collector = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    collector.createContext(
        "/v1/traces",
        exchange -> {
          exported.complete(new String(exchange.getRequestBody().readAllBytes(), ISO_8859_1));
          exchange.sendResponseHeaders(200, -1);
          exchange.close();
        });
    collector.start();
    Map<String, String> environment =
        Map.of(
            "QUERATOR_TRACES_ENDPOINT", "http://127.0.0.1:" + collector.getAddress().getPort(),
            "OTEL_PROPAGATORS", "tracecontext,baggage,b3",
            "OTEL_TRACES_SAMPLER", "jaeger_remote",
            "OTEL_BSP_SCHEDULE_DELAY", "100",
            "OTEL_SERVICE_NAME", "shop-queues",
            "OTEL_RESOURCE_ATTRIBUTES", "service.instance.id=pod-1");
    try (NodeProcess node = start(directory, environment);
        HttpClient http = HttpClient.newHttpClient()) {
      node.awaitReady();
      http.send(
          create(node, "traced").header("traceparent", "00-" + TRACE + "-" + SPAN + "-01").build(),
          BodyHandlers.discarding());

      assertThat(exported)
          .succeedsWithin(Duration.ofMinutes(1), STRING)
          .contains("shop-queues", "pod-1", "service.version", "telemetry.sdk.language");
      assertThat(node.output()).doesNotContainIgnoringCase("entity");
      assertThat(node.output().lines().filter(line -> line.contains("unsupported OpenTelemetry")))
          .satisfiesExactly(
              line -> assertThat(line).contains("OTEL_PROPAGATORS", "value=b3"),
              line -> assertThat(line).contains("OTEL_TRACES_SAMPLER", "value=jaeger_remote"));
    } finally {
      collector.stop(0);
    }
  }

  private static NodeProcess start(Path directory, Map<String, String> environment)
      throws IOException {
    return NodeProcess.start(directory, List.of(), environment, "--storage=memory");
  }

  private static HttpRequest.Builder create(NodeProcess node, String queue) {
    String body =
        "{'queue_name':'%s','lease_timeout':'1m','expire_timeout':'1h','requested_partitions':1}";
    return HttpRequest.newBuilder(node.uri().resolve("/v1/queues.create"))
        .header("Content-Type", "application/json")
        .POST(BodyPublishers.ofString(body.formatted(queue).replace('\'', '"')));
  }
}
