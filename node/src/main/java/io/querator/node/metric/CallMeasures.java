package io.querator.node.metric;

import io.prometheus.metrics.core.datapoints.DistributionDataPoint;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Summary;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.querator.client.Call;
import io.querator.client.ReplyCode;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Records the duration and status code of each call. Thread-safe.
public final class CallMeasures {
  private static final double NANOS = 1e9;
  private static final double[] QUANTILES = {.5, .9, .99};
  private static final double ERROR = .005;

  private final Map<String, DistributionDataPoint> byPath;
  private final Counter answers;

  CallMeasures(PrometheusRegistry registry) {
    Summary.Builder summary =
        Summary.builder()
            .name("http_handler_duration")
            .help("Request duration in seconds, including the waiting time of long polls.")
            .labelNames("path")
            .withoutExemplars();
    for (double quantile : QUANTILES) {
      summary.quantile(quantile, ERROR);
    }
    Summary all = summary.register(registry);
    byPath =
        Call.all().stream()
            .map(Call::path)
            .collect(Collectors.toUnmodifiableMap(Function.identity(), all::labelValues));
    answers =
        Counter.builder()
            .name("http_handler_answers")
            .help("Responses.")
            .labelNames("path", "code")
            .withoutExemplars()
            .register(registry);
  }

  /// @param nanos the time from receiving the request headers until the response was ready
  public void answered(Call<?, ?> call, ReplyCode code, long nanos) {
    DistributionDataPoint duration = byPath.get(call.path());
    if (duration != null) {
      duration.observe(nanos / NANOS);
      answers.labelValues(call.path(), Integer.toString(code.code())).inc();
    }
  }
}
