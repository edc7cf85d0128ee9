package io.querator.cli.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.querator.cli.process.MetricsPage;
import io.querator.client.http.Exchange;
import io.querator.client.http.HttpSender;
import io.querator.client.http.Request;
import io.querator.client.http.Response;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.concurrent.TimeoutException;

/// Reads the Prometheus metrics of the nodes.
final class Metrics implements AutoCloseable {
  private static final String COMMITS = "queue_commit_seconds_count";
  private static final String CPU = "process_cpu_time_ns_total";
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int OK = 200;

  private final HttpSender http = new HttpSender(TIMEOUT, null, null);
  private final List<Request> requests;

  Metrics(List<Endpoint> nodes) {
    requests = nodes.stream().map(Metrics::request).toList();
  }

  private static Request request(Endpoint node) {
    Map<String, String> headers =
        node.authorization().map(key -> Map.of("Authorization", key)).orElse(Map.of());
    return Request.to(node.uri().resolve("/metrics"), headers, null, Long.MAX_VALUE);
  }

  /// The pages of all nodes at about one moment, in Prometheus' text format.
  record Pages(List<String> pages) {
    Pages {
      pages = List.copyOf(pages);
    }

    /// Commits of all partitions since the nodes started.
    ///
    /// @return nothing if a node does not publish them
    OptionalDouble commits() {
      return sum(COMMITS);
    }

    /// Processor time of all nodes since they started, in nanoseconds.
    ///
    /// @return nothing if a node does not publish it
    OptionalDouble cpuNanos() {
      return sum(CPU);
    }

    private OptionalDouble sum(String name) {
      double sum = 0;
      for (String page : pages) {
        OptionalDouble value = new MetricsPage(page).find(name);
        if (value.isEmpty()) {
          return value;
        }
        sum += value.getAsDouble();
      }
      return OptionalDouble.of(sum);
    }
  }

  /// @throws BenchException if a node does not answer
  Pages read() throws InterruptedException {
    List<String> pages = new ArrayList<>();
    for (Request request : requests) {
      try {
        Response answer = http.send(request, new Exchange(TIMEOUT));
        pages.add(answer.status() == OK ? new String(answer.body(), UTF_8) : "");
      } catch (IOException | TimeoutException e) {
        throw new BenchException("no answer from " + request.url() + ": " + e, e);
      }
    }
    return new Pages(pages);
  }

  @Override
  public void close() {
    http.close();
  }
}
