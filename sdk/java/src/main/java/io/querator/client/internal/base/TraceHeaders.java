package io.querator.client.internal.base;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.opentelemetry.context.propagation.TextMapPropagator;
import io.querator.client.Limits;
import io.querator.client.Text;
import io.querator.client.TraceParent;
import io.querator.client.message.QueueProduceItem;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Carries a trace in the headers of items, as W3C Trace Context, which nodes and all SDKs read.
public final class TraceHeaders implements TextMapGetter<Map<String, String>> {
  private static final TextMapPropagator W3C = W3CTraceContextPropagator.getInstance();

  private TraceHeaders() {}

  static Context read(Map<String, String> headers) {
    return W3C.extract(Context.root(), headers, new TraceHeaders());
  }

  /// Adds the trace context to an item, unless it already has one or its headers would be too
  /// large.
  public static QueueProduceItem add(QueueProduceItem item, Context context) {
    if (!span(context).isValid() || item.containsHeaders(TraceParent.HEADER)) {
      return item;
    }
    QueueProduceItem traced = item.toBuilder().putAllHeaders(of(context)).build();
    int bytes =
        traced.getHeadersMap().entrySet().stream()
            .mapToInt(header -> Text.utf8Bytes(header.getKey() + header.getValue()))
            .sum();
    return bytes <= Limits.ITEM_HEADERS_BYTES_MAX ? traced : item;
  }

  /// Returns the `traceparent` value, or an empty string if there is no trace.
  public static String parent(Context context) {
    return of(context).getOrDefault(TraceParent.HEADER, "");
  }

  static SpanContext span(Context context) {
    return Span.fromContext(context).getSpanContext();
  }

  /// The trace that a call for several items belongs to: the first that is sampled, else the first.
  public static Context leading(List<Context> contexts) {
    return contexts.stream()
        .filter(context -> span(context).isSampled())
        .findFirst()
        .orElse(contexts.get(0));
  }

  private static Map<String, String> of(Context context) {
    Map<String, String> headers = new HashMap<>();
    W3C.inject(context, headers, (carrier, name, value) -> headers.put(name, value));
    return headers;
  }

  @SuppressWarnings("deprecation") // older versions of the API, which frameworks choose, need it
  @Override
  public Iterable<String> keys(Map<String, String> headers) {
    return headers.keySet();
  }

  @Override
  public @Nullable String get(@Nullable Map<String, String> headers, String name) {
    return headers == null ? null : headers.get(name);
  }
}
