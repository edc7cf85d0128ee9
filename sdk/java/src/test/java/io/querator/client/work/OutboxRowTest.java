package io.querator.client.work;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.context.Scope;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class OutboxRowTest {
  @Test
  void putsTheOtherFieldsIntoTheOptions() {
    NewItem item =
        NewItem.json(Map.of("order", 17))
            .kind("receipt")
            .at(Instant.parse("2030-01-01T10:00:00.5Z"))
            .header("note", "\"é\"")
            .priority(1)
            .replace()
            .maxDelay(Duration.ofSeconds(5))
            .uniqueKey("k");

    assertThat(OutboxRow.of("mail", item))
        .isEqualTo(
            new OutboxRow(
                "mail",
                "receipt",
                "{\"order\":17}",
                """
                {"encoding":"json","enqueue_at":"2030-01-01T10:00:00.500Z",\
                "headers":{"note":"\\"é\\""},"priority":1,"replace":true,"max_delay":"5s",\
                "unique_key":"k"}\
                """));
  }

  @Test
  void putsAttributesIntoTheOptionsAsTheApiWritesThem() {
    NewItem item = NewItem.text("a").attribute("n", 3).attribute("raw", new byte[] {-1});

    assertThat(OutboxRow.of("q", item).options())
        .contains(
            """
            "attributes":[{"name":"n","type":"Number","text":"3"},\
            {"name":"raw","type":"Binary","bytes":"/w=="}]\
            """);
  }

  @Test
  void putsAPayloadThatATextColumnCannotHoldIntoTheOptions() {
    assertThat(OutboxRow.of("q", NewItem.bytes(new byte[] {-1}).encoding("image/png")))
        .isEqualTo(
            new OutboxRow("q", null, null, "{\"encoding\":\"image/png\",\"bytes\":\"/w==\"}"));
    assertThat(OutboxRow.of("q", NewItem.text("\0")))
        .isEqualTo(new OutboxRow("q", null, null, "{\"encoding\":\"text\",\"bytes\":\"AA==\"}"));
  }

  @Test
  void carriesTheCurrentTrace() {
    SpanContext span =
        SpanContext.create(
            "a".repeat(32), "b".repeat(16), TraceFlags.getSampled(), TraceState.getDefault());

    try (Scope _ = Span.wrap(span).makeCurrent()) {
      assertThat(OutboxRow.of("q", NewItem.text("")).options())
          .contains(
              "\"traceparent\":\"00-%s-%s-01\"".formatted(span.getTraceId(), span.getSpanId()));
    }
  }

  @Test
  void turnsBackIntoItsItem() {
    NewItem item =
        NewItem.bytes(new byte[] {-1})
            .kind("k")
            .at(Instant.EPOCH.plusMillis(1))
            .header("a", "b")
            .attribute("raw", new byte[] {1})
            .priority(2)
            .alias("x");

    assertThat(OutboxRow.of("q", item).toItem()).isEqualTo(item);
    assertThatIllegalArgumentException()
        .isThrownBy(new OutboxRow("q", null, "", "{\"dealy\":\"1s\"}")::toItem)
        .withMessageContaining("dealy");
  }

  @Test
  void refusesWhatANodeWouldRefuse() {
    NewItem item = NewItem.text("");

    for (NewItem bad :
        List.of(
            item.header("X_Request_Id", "1"),
            item.replace(),
            item.alias("a").uniqueKey("k"),
            item.queue("other"))) {
      assertThatIllegalArgumentException().isThrownBy(() -> OutboxRow.of("q", bad));
    }
    assertThatIllegalArgumentException()
        .isThrownBy(() -> OutboxRow.of("q", NewItem.bytes(new byte[4_000_000])))
        .withMessageContaining("http.produce-body-max");
  }

  @Test
  void refusesAnIdempotencyKey() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> OutboxRow.of("q", NewItem.text("").idempotencyKey("k")))
        .withMessageContaining("use uniqueKey");
  }
}
