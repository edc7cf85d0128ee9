package io.querator.client.internal.base;

import static org.assertj.core.api.Assertions.assertThat;

import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.metrics.SdkMeterProvider;
import io.opentelemetry.sdk.metrics.data.MetricData;
import io.opentelemetry.sdk.testing.exporter.InMemoryMetricReader;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.querator.client.Call;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.work.Codec;
import io.querator.client.work.NewItem;
import io.querator.client.work.Producer;
import io.querator.client.work.SteppedNode;
import io.querator.client.work.Worker;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class TelemetryTest {
  private final SteppedNode node = new SteppedNode();
  private final InMemorySpanExporter spans = InMemorySpanExporter.create();
  private final InMemoryMetricReader metrics = InMemoryMetricReader.create();
  private final OpenTelemetrySdk sdk =
      OpenTelemetrySdk.builder()
          .setTracerProvider(
              SdkTracerProvider.builder()
                  .addSpanProcessor(SimpleSpanProcessor.create(spans))
                  .build())
          .setMeterProvider(SdkMeterProvider.builder().registerMetricReader(metrics).build())
          .build();

  TelemetryTest() throws IOException {}

  @AfterEach
  void close() {
    node.close();
    sdk.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void tracesAnItemFromItsProducerToItsEnd(boolean linkOnly) throws Exception {
    QueueLeaseResponse.Builder leased = SteppedNode.items("1h", "a").toBuilder();
    leased.getItemsBuilder(0).putAllHeaders(produce(sdk, NewItem.text("a")));
    Worker.Builder builder =
        Worker.builder(node.client(), "q")
            .openTelemetry(sdk)
            .maxItems(1)
            .handle(Codec.text(), _ -> sdk.getTracer("test").spanBuilder("own").startSpan().end());

    Worker worker = (linkOnly ? builder.linkTraces() : builder).build().start();
    node.take(Call.QUEUE_LEASE).answer(SteppedNode.items("1h"));
    node.take(Call.QUEUE_LEASE).answer(leased.build());
    var complete = node.take(Call.QUEUE_COMPLETE);
    complete.succeed();
    worker.await();

    List<SpanData> all = spans.getFinishedSpanItems();
    assertThat(all)
        .map(span -> span.getName() + " " + span.getKind())
        .containsExactly(
            "send q PRODUCER",
            "receive q CLIENT",
            "own INTERNAL",
            "process q CONSUMER",
            "complete q CLIENT");
    String send = all.getFirst().getSpanId();
    SpanData process = all.get(3);
    assertThat(process.getParentSpanId()).isEqualTo(linkOnly ? "0".repeat(16) : send);
    assertThat(process.getAttributes().get(AttributeKey.stringKey("messaging.message.id")))
        .isEqualTo("first-a");
    assertThat(process.getLinks())
        .map(link -> link.getSpanContext().getSpanId())
        .containsExactly(send);
    assertThat(List.of(all.get(2), all.getLast()))
        .map(SpanData::getParentSpanId)
        .containsOnly(process.getSpanId());
    assertThat(complete.header("traceparent")).contains(all.getLast().getSpanId());
    assertThat(metrics.collectAllMetrics())
        .map(MetricData::getName)
        .containsExactlyInAnyOrder(
            "messaging.client.sent.messages", "messaging.client.consumed.messages",
            "messaging.client.operation.duration", "messaging.process.duration");
  }

  @Test
  void addsNoHeaderWithoutTracingOrWithoutRoom() throws Exception {
    assertThat(produce(OpenTelemetry.noop(), NewItem.text("a"))).isEmpty();
    assertThat(produce(sdk, NewItem.text("a").header("full", "x".repeat(4090))))
        .containsOnlyKeys("full");
  }

  @Test
  void leavesAnItemWithAKeyTheSameForItsRepeats() throws Exception {
    try (Producer producer = Producer.to(node.client(), "q", sdk)) {
      var _ = producer.produceAsync(NewItem.text("a").idempotencyKey("k"));
      var call = node.take(Call.QUEUE_PRODUCE);

      assertThat(call.succeed().getItems(0).getHeadersMap()).isEmpty();
      assertThat(call.header("traceparent")).isNotEmpty();
    }
  }

  /// @return the headers that the item is sent with
  private Map<String, String> produce(OpenTelemetry openTelemetry, NewItem item) throws Exception {
    try (Producer producer = Producer.to(node.client(), "q", openTelemetry)) {
      var _ = producer.produceAsync(item);
      var call = node.take(Call.QUEUE_PRODUCE);
      Map<String, String> headers = call.succeed().getItems(0).getHeadersMap();
      assertThat(call.header("traceparent")).isEqualTo(headers.get("traceparent"));
      return headers;
    }
  }
}
