package io.querator.node.metric;

import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.querator.connectors.sqs.SqsAdapter;

/// Counts the requests of the SQS protocol. Thread-safe.
final class SqsMeasures implements SqsAdapter.Observer {
  private final Counter requests;

  SqsMeasures(PrometheusRegistry registry) {
    requests =
        Counter.builder()
            .name("sqs_requests")
            .help(
                "SQS requests, with `OK` or their error code. Their native calls also count in"
                    + " the `http_handler` metrics.")
            .labelNames("action", "code")
            .withoutExemplars()
            .register(registry);
  }

  @Override
  public void answered(String action, String code) {
    requests.labelValues(action, code).inc();
  }
}
