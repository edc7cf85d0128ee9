package io.querator.cli.process;

import java.util.Map;
import java.util.OptionalDouble;
import java.util.TreeMap;
import java.util.stream.Stream;

/// One node's metrics, in the text format of Prometheus.
public record MetricsPage(String text) {
  /// Returns the sum of a metric's series, or empty if there are none.
  ///
  /// @param name may be followed by the first labels, as in `jvm_memory_used_bytes{area="heap"`
  public OptionalDouble find(String name) {
    return series(name).mapToDouble(MetricsPage::value).reduce(Double::sum);
  }

  /// Like [#find], but rounded, and 0 if there are no series.
  public long sum(String name) {
    return Math.round(find(name).orElse(0));
  }

  /// Returns the series of a metric that has one label, by the value of that label.
  public Map<String, Long> byLabel(String name) {
    Map<String, Long> values = new TreeMap<>();
    for (String line : series(name).toList()) {
      String label = line.substring(line.indexOf('"') + 1, line.lastIndexOf('"'));
      values.put(label, Math.round(value(line)));
    }
    return values;
  }

  private Stream<String> series(String name) {
    return text.lines()
        .filter(line -> line.startsWith(name) && " {,}".indexOf(line.charAt(name.length())) >= 0);
  }

  private static double value(String line) {
    return Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1));
  }
}
