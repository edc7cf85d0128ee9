package io.querator.node.metric;

import io.micrometer.core.instrument.Clock;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.jvm.ClassLoaderMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.core.metrics.Info;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.querator.api.quota.Quotas;
import io.querator.client.message.Outbox;
import io.querator.connectors.outbox.Outboxes;
import io.querator.connectors.sqs.SqsAdapter;
import io.querator.node.config.MetricSettings;
import io.querator.queue.TurnObserver;
import io.querator.queue.budget.MemoryPool;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/// All metrics of a node. Safe for use by many threads.
public final class NodeMetrics implements AutoCloseable {
  /// The value of `Content-Type` that goes with [#text()].
  public static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

  private final PrometheusRegistry prometheus = new PrometheusRegistry();
  private final PrometheusMeterRegistry meters =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT, prometheus, Clock.SYSTEM);

  private final JvmGcMetrics collections = new JvmGcMetrics();
  private final TurnMeasures turns = new TurnMeasures(prometheus);
  private final CallMeasures calls = new CallMeasures(prometheus);
  private final ForwardMeasures forwards = new ForwardMeasures(prometheus);
  private final FailoverMeasures failovers = new FailoverMeasures(prometheus);
  private final AccessMeasures access = new AccessMeasures(prometheus);
  private final SqsMeasures sqs = new SqsMeasures(prometheus);
  private final Scrapes scrapes = new Scrapes(this::write);

  public NodeMetrics(String version) {
    new ClassLoaderMetrics().bindTo(meters);
    new JvmMemoryMetrics().bindTo(meters);
    new JvmThreadMetrics().bindTo(meters);
    new ProcessorMetrics().bindTo(meters);
    new FileDescriptorMetrics().bindTo(meters);
    new UptimeMetrics().bindTo(meters);
    collections.bindTo(meters);
    Info.builder()
        .name("queue_build")
        .help("The version of this node.")
        .labelNames("version")
        .register(prometheus)
        .addLabelValues(version);
  }

  /// Registers the metrics of the queues in `source`.
  ///
  /// @param clock the clock that the queues use for their timestamps
  public void observe(QueueSource source, MetricSettings settings, InstantSource clock) {
    prometheus.register(new QueueCollector(source, settings, clock));
  }

  /// Registers the quota usage of up to `metrics.queues-max` namespaces.
  public void observe(Quotas quotas, MetricSettings settings) {
    GaugeWithCallback.builder()
        .name("namespace_quota_used_ratio")
        .help("How much of a quota is in use across the cluster. 1 means all of it.")
        // Kubernetes adds its own label "namespace", so ours needs another name.
        .labelNames("querator_namespace", "quota")
        .callback(gauge ->
            quotas.ratios(
                settings.queuesMax(),
                (namespace, kind, ratio) -> gauge.call(ratio, namespace, kind.field())))
        .register(prometheus);
  }

  /// Registers the outbox metrics. Only the node that drains an outbox reports its gauges.
  public void observe(Outboxes outboxes) {
    CounterWithCallback.builder()
        .name("outbox_rows_produced")
        .help("Rows that this node has moved from an outbox table to their queues.")
        .labelNames("outbox")
        .callback(
            counter -> outboxes.producedRows().forEach((name, rows) -> counter.call(rows, name)))
        .register(prometheus);
    gauge(
        outboxes,
        "outbox_waiting_rows",
        "Waiting and held rows, counted up to 100,000.",
        Outbox::getWaiting);
    gauge(outboxes, "outbox_refused_rows", "Rows that have an error.", Outbox::getRefused);
    gauge(
        outboxes,
        "outbox_oldest_seconds",
        "Age of the oldest waiting row.",
        Outbox::getOldestSeconds);
    gauge(
        outboxes,
        "outbox_stalled_seconds",
        "For how long the rows of some queue have not moved.",
        Outbox::getStalledSeconds);
    gauge(
        outboxes,
        "outbox_up",
        "1 while the table is being drained, and 0 during an error.",
        one -> one.getError().isEmpty() ? 1 : 0);
  }

  private void gauge(Outboxes outboxes, String name, String help, ToDoubleFunction<Outbox> value) {
    GaugeWithCallback.builder()
        .name(name)
        .help(help)
        .labelNames("outbox")
        .callback(gauge ->
            outboxes
                .ownStatuses()
                .forEach(one -> gauge.call(value.applyAsDouble(one), one.getName())))
        .register(prometheus);
  }

  /// Registers the metrics of push delivery. Call it once.
  public PushMeasures pushes(MetricSettings settings) {
    return new PushMeasures(prometheus, settings.queuesMax());
  }

  public void observe(List<MemoryPool> pools, MetricSettings settings) {
    new MemoryMeasures(prometheus, pools, settings.queuesMax()).register();
  }

  /// Registers a gauge that is read at each scrape.
  ///
  /// @param name with its unit last, such as `http_body_bytes`
  public void gauge(String name, String help, DoubleSupplier value) {
    Gauge.builder(name, value::getAsDouble)
        .description(help)
        .strongReference(true)
        .register(meters);
  }

  /// Registers a gauge with one label, which is read at each scrape.
  ///
  /// @param values returns the gauge's values by the label's value
  public void gauges(
      String name, String help, String label, Supplier<Map<String, ? extends Number>> values) {
    GaugeWithCallback.builder()
        .name(name)
        .help(help)
        .labelNames(label)
        .callback(
            gauge -> values.get().forEach((key, value) -> gauge.call(value.doubleValue(), key)))
        .register(prometheus);
  }

  /// Registers a counter that is read at each scrape.
  ///
  /// @param name without the suffix `_total`
  public void counter(String name, String help, LongSupplier value) {
    CounterWithCallback.builder()
        .name(name)
        .help(help)
        .callback(counter -> counter.call((double) value.getAsLong()))
        .register(prometheus);
  }

  /// Registers one counter for each value of `label`. The set of values must be bounded.
  ///
  /// @param name without the suffix `_total`
  public void counters(
      String name, String help, String label, Map<String, ? extends Number> counts) {
    CounterWithCallback.builder()
        .name(name)
        .help(help)
        .labelNames(label)
        .callback(counter -> counts.forEach((key, count) -> counter.call(count.doubleValue(), key)))
        .register(prometheus);
  }

  /// Registers the metrics for the expiry and the failed reloads of a listener's certificate.
  public void certificate(
      String listener,
      DoubleSupplier secondsLeft,
      DoubleSupplier lifetimeSeconds,
      LongSupplier failures) {
    Gauge.builder("tls_certificate_seconds_left", secondsLeft::getAsDouble)
        .description("Time until the certificate for clients (`api`) or nodes (`cluster`) expires.")
        .tag("listener", listener)
        .strongReference(true)
        .register(meters);
    Gauge.builder("tls_certificate_lifetime_seconds", lifetimeSeconds::getAsDouble)
        .description("The whole validity period of the certificate of a listener.")
        .tag("listener", listener)
        .strongReference(true)
        .register(meters);
    // Micrometer holds the object only weakly, so it gets `this`, which owns the registry.
    FunctionCounter.builder("tls_reload_failures", this, _ -> (double) failures.getAsLong())
        .description("Failed attempts to reload changed TLS files.")
        .tag("listener", listener)
        .register(meters);
  }

  public TurnObserver turns() {
    return turns;
  }

  public CallMeasures calls() {
    return calls;
  }

  public ForwardMeasures forwards() {
    return forwards;
  }

  public AccessMeasures access() {
    return access;
  }

  /// Counts SQS requests.
  public SqsAdapter.Observer sqs() {
    return sqs;
  }

  public FailoverMeasures failovers() {
    return failovers;
  }

  /// Returns the registry for the metrics of connection pools.
  public MeterRegistry registry() {
    return meters;
  }

  /// Returns all metrics in the Prometheus text format. Only one caller renders them at a time.
  public byte[] text() {
    return scrapes.get();
  }

  private byte[] write() {
    ByteArrayOutputStream text = new ByteArrayOutputStream(64 << 10);
    try {
      meters.scrape(text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return text.toByteArray();
  }

  @Override
  public void close() {
    collections.close();
    meters.close();
  }
}
