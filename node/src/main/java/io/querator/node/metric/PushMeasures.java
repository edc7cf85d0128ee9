package io.querator.node.metric;

import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.querator.client.message.PushStatus;
import io.querator.client.work.Item;
import io.querator.connectors.webhook.PushObserver;
import io.querator.connectors.webhook.Pushers;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToDoubleFunction;

/// The metrics of push delivery. The first `metrics.queues-max` queues that this process pushes get
/// their own label, and all later ones share an empty label. Thread-safe.
public final class PushMeasures implements PushObserver {
  private static final double[] SECONDS = {.005, .025, .1, .25, 1, 2.5, 10, 30, 120, 900};

  private final PrometheusRegistry registry;
  private final int queuesMax;
  private final Set<String> labelled = ConcurrentHashMap.newKeySet();
  private final Counter requests;
  private final Histogram seconds;

  PushMeasures(PrometheusRegistry registry, int queuesMax) {
    this.registry = registry;
    this.queuesMax = queuesMax;
    requests =
        Counter.builder()
            .name("push_requests")
            .help(
                "Push requests. The result is `2xx` to `5xx`, `timeout`, `connection`, or"
                    + " `refused` by `push.allow`.")
            .labelNames("queue", "result")
            .withoutExemplars()
            .register(registry);
    seconds =
        Histogram.builder()
            .name("push_request_seconds")
            .help("The duration of push requests.")
            .labelNames("queue")
            .withoutExemplars()
            .classicOnly()
            .classicUpperBounds(SECONDS)
            .register(registry);
  }

  public void observe(Pushers pushers) {
    gauge(pushers, "push_in_flight", "Push requests that are running.", PushStatus::getInFlight);
    gauge(
        pushers,
        "push_endpoints_resting",
        "Endpoints that rest because they are down or overloaded.",
        PushStatus::getResting);
  }

  private void gauge(
      Pushers pushers, String name, String help, ToDoubleFunction<PushStatus> value) {
    GaugeWithCallback.builder()
        .name(name)
        .help(help)
        .labelNames("queue")
        .callback(gauge -> {
          Map<String, Double> sums = new HashMap<>();
          pushers
              .statuses()
              .forEach((queue, status) ->
                  sums.merge(label(queue), value.applyAsDouble(status), Double::sum));
          sums.forEach((label, sum) -> gauge.call(sum, label));
        })
        .register(registry);
  }

  @Override
  public void requested(Item<?> item, String host, String result, Duration took) {
    String queue = label(item.queue());
    requests.labelValues(queue, result).inc();
    seconds.labelValues(queue).observe(took.toNanos() / 1e9);
  }

  private String label(String queue) {
    if (labelled.size() < queuesMax) {
      labelled.add(queue);
    }
    return labelled.contains(queue) ? queue : "";
  }
}
