package io.querator.node.api;

import static io.opentelemetry.api.common.AttributeKey.doubleKey;
import static io.opentelemetry.api.common.AttributeKey.longKey;
import static io.opentelemetry.api.common.AttributeKey.stringKey;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.querator.node.trace.Tracing;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The spans of one node. Those of several are tested in the module tests/sdk.
@Tag("slow")
final class SpansTest {
  private static final String FIRST = "a".repeat(32);
  private static final String SECOND = "b".repeat(32);
  private static final String CALLER = "c".repeat(16);
  private static final String UNSAMPLED = "00-" + FIRST + "-" + CALLER + "-02";
  private static final InMemorySpanExporter SPANS = InMemorySpanExporter.create();

  @AutoClose private static final Tracing TRACING = tracing();
  @AutoClose private static final TestNode NODE = new TestNode(TRACING.calls());

  private final String queue = NODE.queue("");

  private static Tracing tracing() {
    OpenTelemetrySdk sdk =
        OpenTelemetrySdk.builder()
            .setTracerProvider(
                SdkTracerProvider.builder()
                    .addSpanProcessor(SimpleSpanProcessor.create(SPANS))
                    .build())
            .build();
    return Tracing.by(sdk, new Tracing.Source("node", "1", InstantSource.system()), sdk::close);
  }

  @BeforeEach
  void forgetSpans() {
    SPANS.reset();
  }

  @Test
  void showsASharedCommitOnceInEachTrace() {
    produce(queue, UNSAMPLED, sampled(FIRST), sampled(SECOND), sampled(SECOND));

    List<SpanData> spans = SPANS.getFinishedSpanItems();
    SpanData call = spans.getLast();
    assertThat(spans)
        .extracting(SpanData::getName, SpanData::getTraceId, SpanData::getParentSpanId)
        .containsExactly(
            tuple("commit " + queue, FIRST, call.getSpanId()),
            tuple("commit " + queue, SECOND, CALLER),
            tuple("queue.produce " + queue, FIRST, CALLER));
    SpanData commit = spans.get(1);
    assertThat(commit.getLinks().getFirst().getSpanContext()).isEqualTo(call.getSpanContext());
    assertThat(commit.getAttributes().get(longKey("querator.commit.rows"))).isEqualTo(4);
    assertThat(commit.getAttributes().get(longKey("querator.epoch"))).isPositive();
    assertThat(commit.getAttributes().get(doubleKey("querator.mailbox.seconds")))
        .isBetween(0.0, 60.0);
  }

  @Test
  void showsTheWaitOfAnItemInTheTraceOfItsProducer() {
    produce(queue, sampled(SECOND));
    SPANS.reset();

    lease(UNSAMPLED, "1m");

    assertThat(SPANS.getFinishedSpanItems())
        .extracting(
            SpanData::getName,
            SpanData::getTraceId,
            span -> span.getAttributes().get(longKey("querator.attempts")))
        .containsExactly(tuple("wait " + queue, SECOND, 1L));
  }

  @Test
  void makesNoneForWhatIsUnsampledOrMalformed() {
    produce(queue, UNSAMPLED, "", "1".repeat(55), sampled("0".repeat(32)));

    assertThat(lease("nonsense", "1m").body().path("items")).hasSize(4);
    assertThat(SPANS.getFinishedSpanItems()).isEmpty();
  }

  @Test
  void marksARefusalAsAnErrorButNotAnEmptyQueue() {
    produce("x".repeat(10_000), sampled(FIRST));
    lease(sampled(FIRST), "100ms");

    assertThat(SPANS.getFinishedSpanItems())
        .extracting(
            SpanData::getName,
            span -> span.getStatus().getStatusCode(),
            span -> span.getAttributes().get(stringKey("error.type")))
        .containsExactly(
            tuple("queue.produce", StatusCode.ERROR, "no-queue"),
            tuple("queue.lease " + queue, StatusCode.UNSET, null));
  }

  private static String sampled(String trace) {
    return "00-" + trace + "-" + CALLER + "-03";
  }

  private static void produce(String name, String... traceParents) {
    String items =
        Arrays.stream(traceParents)
            .map("{'headers':{'traceparent':'%s'}}"::formatted)
            .collect(Collectors.joining(","));
    NODE.post("/v1/queue.produce", "{'queue_name':'%s','items':[%s]}".formatted(name, items));
  }

  private TestNode.Answer lease(String traceParent, String timeout) {
    return NODE.postWith(
        "/v1/queue.lease",
        "{'queue_name':'%s','client_id':'c','batch_size':9,'request_timeout':'%s'}"
            .formatted(queue, timeout),
        "Accept",
        "application/json",
        "traceparent",
        traceParent);
  }
}
