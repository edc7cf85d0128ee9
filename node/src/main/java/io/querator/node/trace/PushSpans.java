package io.querator.node.trace;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.querator.api.TraceParent;
import io.querator.client.work.Item;
import io.querator.connectors.webhook.PushObserver;
import java.time.Duration;
import java.time.Instant;

/// Adds a span for each push request to its item's trace, if that trace is sampled.
record PushSpans(Tracer tracer) implements PushObserver {
  @Override
  public void requested(Item<?> item, String host, String result, Duration took) {
    SpanContext producer = SpanContexts.sampled(item.headers().getOrDefault(TraceParent.NAME, ""));
    if (producer == null) {
      return;
    }
    Instant now = Instant.now();
    Span span =
        new QueueSpans(tracer, item.queue())
            .span("push", producer)
            .setSpanKind(SpanKind.CLIENT)
            .setAttribute(Names.ITEM, item.origin())
            .setAttribute(Names.ATTEMPTS, item.attempts())
            .setAttribute(Names.PUSH_HOST, host)
            .setStartTimestamp(now.minus(took))
            .startSpan();
    if (!result.equals("2xx")) {
      span.setStatus(StatusCode.ERROR).setAttribute(Names.ERROR, result);
    }
    span.end(now);
  }
}
