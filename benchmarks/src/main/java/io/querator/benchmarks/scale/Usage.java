package io.querator.benchmarks.scale;

import io.querator.cli.process.MetricsPage;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/// What some nodes used during a measurement.
///
/// @param items that the clients completed while `cpuNanos` and `switches` were counted
/// @param idleCpuNanos the part of `cpuNanos` that the nodes would have used without any load
/// @param switches how often a thread of a node stopped to wait
/// @param repeated calls that were answered with 454 and sent again
record Usage(
    long items, long cpuNanos, long idleCpuNanos, long switches, Counters counters, long repeated) {
  static final Usage NONE = new Usage(0, 0, 0, 0, Counters.NONE, 0);

  private static final double NANOS_PER_MICRO = 1_000;
  private static final double NANOS_PER_SECOND = 1e9;

  /// The counters that the nodes publish. They are read outside the period in which CPU time is
  /// measured, because reading them takes CPU time, so they have an item count of their own.
  ///
  /// @param calls to other nodes, by path
  /// @param nodeNanos for how long the nodes counted, added up over the nodes
  record Counters(long items, long commits, Map<String, Long> calls, long nodeNanos) {
    static final Counters NONE = new Counters(0, 0, Map.of(), 0);

    /// @param nanos the [System#nanoTime] at which the pages were read
    static Counters of(List<MetricsPage> nodes, long nanos) {
      return nodes.stream()
          .map(page ->
              new Counters(
                  page.sum("queue_items_completed_total"),
                  page.sum("queue_commit_seconds_count"),
                  page.byLabel("cluster_calls_total"),
                  nanos))
          .reduce(NONE, (sum, node) -> sum.plus(1, node));
    }

    Counters since(Counters earlier) {
      return plus(-1, earlier);
    }

    private Counters plus(int factor, Counters other) {
      Map<String, Long> sums = new TreeMap<>(calls);
      other.calls.forEach((path, count) -> sums.merge(path, factor * count, Long::sum));
      return new Counters(
          items + factor * other.items,
          commits + factor * other.commits,
          sums,
          nodeNanos + factor * other.nodeNanos);
    }

    double perItem(long count) {
      return (double) count / items;
    }
  }

  Usage plus(Usage other) {
    return new Usage(
        items + other.items,
        cpuNanos + other.cpuNanos,
        idleCpuNanos + other.idleCpuNanos,
        switches + other.switches,
        counters.plus(1, other.counters),
        repeated + other.repeated);
  }

  double cpuMicrosPerItem() {
    return cpuNanos / NANOS_PER_MICRO / items;
  }

  /// Returns the CPU time that depends on the load.
  double marginalCpuMicrosPerItem() {
    return (cpuNanos - idleCpuNanos) / NANOS_PER_MICRO / items;
  }

  double switchesPerItem() {
    return (double) switches / items;
  }

  double commitsPerItem() {
    return counters.perItem(counters.commits());
  }

  double callsPerItem() {
    return callsPerItem(_ -> true);
  }

  /// Clients' requests that a node passed on to the owner of their partition.
  double forwardedPerItem() {
    return callsPerItem(path -> path.startsWith("/v1/"));
  }

  /// Raft's messages and the nodes' heartbeats. Their number depends on time, not on items.
  double heartbeatsPerItem() {
    return callsPerItem(path -> path.matches("/peer/(raft|cluster)/.*"));
  }

  /// The remaining calls, nearly all of which help lease requests to find items.
  double otherCallsPerItem() {
    return callsPerItem(path -> !path.matches("/v1/.*|/peer/(raft|cluster)/.*"));
  }

  /// Heartbeats and other calls. Per item, they also grow when each node gets less CPU time.
  double unforwardedPerNodeSecond() {
    return (heartbeatsPerItem() + otherCallsPerItem())
        * counters.items()
        * NANOS_PER_SECOND
        / counters.nodeNanos();
  }

  private double callsPerItem(Predicate<String> paths) {
    return counters.perItem(
        counters.calls().entrySet().stream()
            .filter(calls -> paths.test(calls.getKey()))
            .mapToLong(Map.Entry::getValue)
            .sum());
  }
}
