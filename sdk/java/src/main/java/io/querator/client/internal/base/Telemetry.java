package io.querator.client.internal.base;

import static io.querator.client.work.Internals.attemptOf;
import static java.util.Objects.requireNonNull;

import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.metrics.DoubleHistogram;
import io.opentelemetry.api.metrics.LongCounter;
import io.opentelemetry.api.metrics.Meter;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import io.querator.client.ClientSettings;
import io.querator.client.QueratorException;
import io.querator.client.TraceParent;
import io.querator.client.http.Origin;
import io.querator.client.internal.worker.Batch;
import io.querator.client.internal.worker.Held;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.work.GiveBack;
import io.querator.client.work.Item;
import io.querator.client.work.Produced;
import io.querator.client.work.RetryLater;
import java.net.URI;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The spans and metrics of one queue. All names from OpenTelemetry's messaging conventions are
/// kept in this class, because they may still change. Thread-safe.
public final class Telemetry {
  private static final String SCOPE = "io.querator.client";
  private static final String PARTITION = "messaging.destination.partition.id";
  private static final String ID = "messaging.message.id";
  private static final String COUNT = "messaging.batch.message_count";
  private static final String ERROR = "error.type";
  private static final int BATCH_LINKS_MAX = 128;
  private static final List<Double> BUCKETS =
      List.of(0.005, 0.01, 0.025, 0.05, 0.075, 0.1, 0.25, 0.5, 0.75, 1.0, 2.5, 5.0, 7.5, 10.0);

  private final Tracer tracer;

  /// False without an OpenTelemetry SDK, in which case no item is searched for links.
  private final boolean traces;

  private final boolean linkOnly;
  private final LongCounter sent;
  private final LongCounter consumed;
  private final Map<String, Type> types = new HashMap<>();

  /// What all operations of one name have in common.
  private record Type(
      String spanName, SpanKind kind, Attributes attributes, DoubleHistogram duration) {}

  /// @param linkOnly whether a handler begins a trace instead of continuing the producer's
  public Telemetry(
      OpenTelemetry openTelemetry, ClientSettings client, String queue, boolean linkOnly) {
    this.tracer = openTelemetry.getTracer(SCOPE);
    this.traces = !tracer.equals(OpenTelemetry.noop().getTracer(SCOPE));
    this.linkOnly = linkOnly;
    Meter meter = openTelemetry.getMeter(SCOPE);
    sent = meter.counterBuilder("messaging.client.sent.messages").setUnit("{message}").build();
    consumed =
        meter.counterBuilder("messaging.client.consumed.messages").setUnit("{message}").build();
    DoubleHistogram calls = histogram(meter, "messaging.client.operation.duration");
    DoubleHistogram handlers = histogram(meter, "messaging.process.duration");
    for (String name : List.of("send", "receive", "process", "complete", "retry", "release")) {
      Attributes attributes = attributes(client.nodes().get(0), queue, name);
      String span = name + " " + queue;
      types.put(
          name,
          switch (name) {
            case "send" -> new Type(span, SpanKind.PRODUCER, attributes, calls);
            case "process" -> new Type(span, SpanKind.CONSUMER, attributes, handlers);
            default -> new Type(span, SpanKind.CLIENT, attributes, calls);
          });
    }
  }

  /// Returns the instance that a Java agent or the program has registered, or else a no-op.
  public static OpenTelemetry global() {
    try {
      return GlobalOpenTelemetry.getOrNoop();
    } catch (NoSuchMethodError e) {
      // A framework has pinned an older API. Its get() prevents any later registration.
      return GlobalOpenTelemetry.get();
    }
  }

  private static DoubleHistogram histogram(Meter meter, String name) {
    return meter
        .histogramBuilder(name)
        .setUnit("s")
        .setExplicitBucketBoundariesAdvice(BUCKETS)
        .build();
  }

  private static Attributes attributes(URI node, String queue, String operation) {
    Origin server = Origin.of(node);
    boolean settles = Set.of("complete", "retry", "release").contains(operation);
    return Attributes.builder()
        .put("messaging.system", "querator")
        .put("messaging.destination.name", queue)
        .put("messaging.operation.name", operation)
        .put("messaging.operation.type", settles ? "settle" : operation)
        .put("server.address", server.host())
        .put("server.port", server.port())
        .build();
  }

  /// Starts a child of the caller's current span. End it with [#sent] or [#notSent].
  public Operation send(int items) {
    return begin(
        "send",
        Context.current(),
        System.nanoTime(),
        span -> {
          if (items > 1) {
            span.setAttribute(COUNT, items);
          }
        });
  }

  public void sent(Operation send, List<Produced> items) {
    Span span = Span.fromContext(send.context());
    if (span.isRecording()) {
      span.setAttribute(PARTITION, String.valueOf(items.get(0).partition()));
      if (items.size() == 1) {
        span.setAttribute(ID, items.get(0).id());
      }
    }
    sent.add(items.size(), send.end(null));
  }

  public void notSent(Operation send, int items, Throwable failure) {
    sent.add(items, send.end(failure));
  }

  /// Runs a lease call. Its span is created afterwards, and only if it returned items.
  public QueueLeaseResponse receive(Supplier<QueueLeaseResponse> call) {
    Instant begunAt = Instant.now();
    long begunNanos = System.nanoTime();
    QueueLeaseResponse answer = call.get();
    if (answer.getItemsCount() > 0) {
      Operation receive =
          begin(
              "receive",
              Context.root(),
              begunNanos,
              span -> {
                span.setStartTimestamp(begunAt)
                    .setAttribute(PARTITION, String.valueOf(answer.getPartition()))
                    .setAttribute(COUNT, answer.getItemsCount());
                for (QueueLeaseItem item : answer.getItemsList()) {
                  if (item.getHeadersCount() > 0) {
                    link(span, TraceHeaders.read(item.getHeadersMap()));
                  }
                }
              });
      consumed.add(answer.getItemsCount(), receive.end(null));
    }
    return answer;
  }

  public Operation process(Item<?> item) {
    Context producer = TraceHeaders.read(item.headers());
    return begin(
        "process",
        linkOnly ? Context.root() : producer,
        System.nanoTime(),
        span -> {
          span.setAttribute(PARTITION, String.valueOf(item.partition()))
              .setAttribute(ID, item.origin());
          link(span, producer);
        });
  }

  /// Begins a new trace for one call of a batch handler, with links to the items' producers.
  public Operation process(List<Held> call) {
    return begin(
        "process",
        Context.root(),
        System.nanoTime(),
        span -> {
          span.setAttribute(COUNT, call.size());
          call.stream()
              .filter(held -> attemptOf(held.item).leased.getHeadersCount() > 0)
              .map(held -> TraceHeaders.span(TraceHeaders.read(held.item.headers())))
              .filter(SpanContext::isValid)
              .distinct()
              .limit(BATCH_LINKS_MAX)
              .forEach(span::addLink);
        });
  }

  /// Runs a call that settles items. Its span is a child of one handler's span, and links to all.
  public <A> A settle(String name, Batch batch, Supplier<A> call) {
    List<Context> handlers = new ArrayList<>();
    for (Held held : batch.items()) {
      // The items of one call of a batch handler follow each other, and share its span.
      if (handlers.isEmpty() || held.trace != handlers.getLast()) {
        handlers.add(held.trace);
      }
    }
    Operation settle =
        begin(
            name,
            TraceHeaders.leading(handlers),
            System.nanoTime(),
            span -> {
              span.setAttribute(PARTITION, String.valueOf(batch.partition()))
                  .setAttribute(COUNT, batch.items().size());
              handlers.forEach(handler -> link(span, handler));
            });
    try {
      A answer = TraceParent.with(TraceHeaders.parent(settle.context()), call);
      settle.end(null);
      return answer;
    } catch (QueratorException e) {
      settle.end(e);
      throw e;
    }
  }

  private static void link(SpanBuilder span, Context other) {
    if (TraceHeaders.span(other).isValid()) {
      span.addLink(TraceHeaders.span(other));
    }
  }

  private Operation begin(
      String name, Context parent, long begunNanos, Consumer<SpanBuilder> details) {
    Type type = requireNonNull(types.get(name), name);
    SpanBuilder span =
        tracer
            .spanBuilder(type.spanName())
            .setSpanKind(type.kind())
            .setParent(parent)
            .setAllAttributes(type.attributes());
    if (traces) {
      details.accept(span);
    }
    return new Operation(type, parent.with(span.startSpan()), begunNanos);
  }

  /// An operation in progress, whose span is in `context`.
  public record Operation(Type type, Context context, long begunNanos) {

    /// Ends the span of a handler, for which postponing an item is not a failure.
    public void endHandler(@Nullable Throwable thrown) {
      end(thrown instanceof GiveBack || thrown instanceof RetryLater ? null : thrown);
    }

    /// @param failure null if it has succeeded
    /// @return the attributes for its metrics
    Attributes end(@Nullable Throwable failure) {
      Span span = Span.fromContext(context);
      Attributes attributes = type.attributes();
      if (failure != null) {
        String error = failure.getClass().getName();
        span.setStatus(StatusCode.ERROR)
            .setAttribute(ERROR, error)
            .recordException(MaskedErrors.mask(failure));
        attributes = attributes.toBuilder().put(ERROR, error).build();
      }
      type.duration().record((System.nanoTime() - begunNanos) / 1e9, attributes, context);
      span.end();
      return attributes;
    }
  }
}
