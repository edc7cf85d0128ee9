package io.querator.node.metric;

import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;

/// Records how long partitions were unavailable after their node failed or left.
public final class FailoverMeasures {
  private static final double[] SECONDS = {.1, .2, .5, 1, 2, 3, 4, 6, 8, 10, 15, 30, 60};

  private final Histogram seconds;

  FailoverMeasures(PrometheusRegistry registry) {
    seconds =
        Histogram.builder()
            .name("cluster_failover_seconds")
            .help(
                "How long a failed node's partitions were unavailable. The cause is `left`,"
                    + " `silent`, `refused` or `restarted`. Every node counts all failovers.")
            .labelNames("cause")
            .withoutExemplars()
            .classicOnly()
            .classicUpperBounds(SECONDS)
            .register(registry);
  }

  /// Reports a count of 0 for a cause, so that `increase()` sees its first failover.
  public void expect(String cause) {
    seconds.initLabelValues(cause);
  }

  /// @param cause the reason for the failover, from a bounded set of label values
  public void observe(String cause, double took) {
    seconds.labelValues(cause).observe(took);
  }
}
