package io.querator.node.trace;

import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Tracer;
import io.querator.api.CallFilter;
import io.querator.connectors.webhook.PushObserver;
import io.querator.node.config.TraceSettings;
import java.time.InstantSource;

/// Whether this node makes spans. If it does not, handlers are left as they are, and
/// OpenTelemetry's SDK is not loaded.
public final class Tracing implements AutoCloseable {
  public static final Tracing OFF = new Tracing(CallFilter.NONE, (_, _, _, _) -> {}, () -> {});

  private final CallFilter calls;
  private final PushObserver pushes;
  private final Runnable end;

  /// Who makes the spans.
  ///
  /// @param clock by which items are dated
  public record Source(String node, String version, InstantSource clock) {}

  private Tracing(CallFilter calls, PushObserver pushes, Runnable end) {
    this.pushes = pushes;
    this.calls = calls;
    this.end = end;
  }

  /// By a Java agent if there is one, else as the settings or `OTEL_TRACES_EXPORTER` ask.
  ///
  /// @throws IllegalArgumentException if OpenTelemetry's variables are wrong
  public static Tracing start(TraceSettings settings, Source source) {
    if (GlobalOpenTelemetry.isSet()) {
      return by(GlobalOpenTelemetry.get(), source, () -> {});
    }
    String exporter = System.getenv().getOrDefault("OTEL_TRACES_EXPORTER", "").strip();
    boolean asked = settings.endpoint() != null || !(exporter.isEmpty() || exporter.equals("none"));
    return asked ? Exporting.start(settings, source) : OFF;
  }

  /// @param end is run by [#close]
  public static Tracing by(OpenTelemetry telemetry, Source source, Runnable end) {
    Tracer tracer = telemetry.getTracer("io.querator.node", source.version());
    return new Tracing(new TracedCalls(tracer, source.clock()), new PushSpans(tracer), end);
  }

  public CallFilter calls() {
    return calls;
  }

  public PushObserver pushes() {
    return pushes;
  }

  /// Sends the spans that wait, for ten seconds at most.
  @Override
  public void close() {
    end.run();
  }
}
