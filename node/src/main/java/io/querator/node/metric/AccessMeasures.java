package io.querator.node.metric;

import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.model.registry.PrometheusRegistry;

/// Counts authentication and authorization failures. Thread-safe.
public final class AccessMeasures {
  private final Counter refusals;

  AccessMeasures(PrometheusRegistry registry) {
    refusals =
        Counter.builder()
            .name("access_refusals")
            .help(
                "Requests that failed authentication or authorization. `enforced` is false if"
                    + " an open node served them anyway.")
            .labelNames("reason", "enforced")
            .withoutExemplars()
            .register(registry);
  }

  /// @param enforced false if the call was allowed only because keys are not required
  public void refused(String reason, boolean enforced) {
    refusals.labelValues(reason, Boolean.toString(enforced)).inc();
  }
}
