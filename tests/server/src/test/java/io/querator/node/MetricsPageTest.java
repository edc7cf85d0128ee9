package io.querator.node;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.prometheus.metrics.model.registry.Collector;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.SummarySnapshot;
import io.querator.node.config.CommandLine;
import io.querator.node.config.SettingsReader;
import io.querator.node.reference.GeneratedBlocks;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks the metrics reference against the registry of a running node. The name of a block lists
/// the prefixes of its metrics.
@Tag("slow")
class MetricsPageTest {
  private static final String LIBRARY_PREFIXES = "jvm_ process_ system_";

  @Test
  void thePageIsUpToDate(@TempDir Path directory) throws IOException {
    Map<String, List<String>> rows = rowsOfANode(directory);

    String page =
        GeneratedBlocks.assertUpToDate(
            Path.of("../../docs/reference/metrics.md"),
            prefixes ->
                GeneratedBlocks.table(
                    List.of("Metric", "Meaning"),
                    rows.entrySet().stream()
                        .filter(row -> startsWithAny(row.getKey(), prefixes))
                        .map(Map.Entry::getValue)));

    assertThat(rows.values())
        .as("metrics whose prefix has no block")
        .allMatch(row -> page.contains(row.getFirst()));
  }

  private static Map<String, List<String>> rowsOfANode(Path directory) throws IOException {
    Path queues = Files.writeString(directory.resolve("queues.yaml"), "queues: {orders: {}}");
    List<String> flags =
        List.of(
            "--listen=127.0.0.1:0", "--storage=memory", "--data=" + directory, "--apply=" + queues);
    try (Node node = new Node(SettingsReader.read(CommandLine.parse(flags), Map.of()).settings())) {
      node.start();
      // Only a node with TLS registers these metrics by itself.
      node.metrics().certificate("api", () -> 0, () -> 0, () -> 0);
      PrometheusRegistry registry =
          ((PrometheusMeterRegistry) node.metrics().registry()).getPrometheusRegistry();
      return await("an open partition")
          .atMost(Duration.ofMinutes(1))
          .until(() -> rows(registry), rows -> rows.containsKey("queue_waiting_items"));
    }
  }

  private static Map<String, List<String>> rows(PrometheusRegistry registry)
      throws ReflectiveOperationException {
    Map<String, Set<String>> declared = declaredLabels(registry);
    Map<String, List<String>> rows = new TreeMap<>();
    for (MetricSnapshot metric : registry.scrape()) {
      String name = name(metric);
      if (!startsWithAny(name, LIBRARY_PREFIXES)) {
        Set<String> labels = new TreeSet<>(declared.getOrDefault(name, Set.of()));
        metric
            .getDataPoints()
            .forEach(point -> point.getLabels().forEach(label -> labels.add(label.getName())));
        String series = labels.isEmpty() ? name : name + "{" + String.join(",", labels) + "}";
        String help = requireNonNull(metric.getMetadata().getHelp(), name + " has no help text");
        rows.put(name, List.of(GeneratedBlocks.code(series) + type(metric), help));
      }
    }
    return rows;
  }

  /// A scrape shows no labels for a metric without samples, and the registry has no method that
  /// lists its collectors.
  private static Map<String, Set<String>> declaredLabels(PrometheusRegistry registry)
      throws ReflectiveOperationException {
    Field collectors = PrometheusRegistry.class.getDeclaredField("collectors");
    collectors.setAccessible(true);
    Map<String, Set<String>> labels = new HashMap<>();
    for (Object element : (Set<?>) collectors.get(registry)) {
      Collector collector = (Collector) element;
      labels.put(
          name(collector.collect()),
          requireNonNull(collector.getMetricFamilyDescriptor()).getLabelNames());
    }
    return labels;
  }

  private static String name(MetricSnapshot metric) {
    String name = metric.getMetadata().getPrometheusName();
    return switch (metric) {
      case CounterSnapshot _ -> name + "_total";
      case InfoSnapshot _ -> name + "_info";
      default -> name;
    };
  }

  private static String type(MetricSnapshot metric) {
    return switch (metric) {
      case HistogramSnapshot _ -> " (histogram)";
      case SummarySnapshot _ -> " (summary)";
      default -> "";
    };
  }

  private static boolean startsWithAny(String name, String prefixes) {
    return Stream.of(prefixes.split(" ")).anyMatch(name::startsWith);
  }
}
