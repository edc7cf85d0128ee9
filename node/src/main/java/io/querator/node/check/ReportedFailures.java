package io.querator.node.check;

import io.querator.cluster.NodeId;
import io.querator.service.finding.Finding;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/// The findings of nodes that a failed check keeps out of the cluster. They are not members, so
/// `querator doctor` learns of them only through other nodes. Thread-safe.
final class ReportedFailures {
  static final String SUBJECT = "cluster/cannot-join";

  /// A failing node repeats its report every second.
  private static final Duration KEPT = Duration.ofSeconds(5);

  private static final int NODES_MAX = 100;

  private record Report(List<Finding> findings, Instant until) {}

  private final Map<NodeId, Report> reports = new ConcurrentSkipListMap<>();
  private final InstantSource clock;

  ReportedFailures(InstantSource clock) {
    this.clock = clock;
  }

  /// Replaces the previous report of a node.
  void heard(NodeId node, List<Finding> findings) {
    expire();
    if (reports.size() < NODES_MAX || reports.containsKey(node)) {
      reports.put(node, new Report(findings, clock.instant().plus(KEPT)));
    }
  }

  List<Finding> findings() {
    expire();
    return reports.values().stream().flatMap(report -> report.findings().stream()).toList();
  }

  boolean includes(NodeId node) {
    expire();
    Report report = reports.get(node);
    return report != null && !report.findings().isEmpty();
  }

  private void expire() {
    reports.values().removeIf(report -> report.until().isBefore(clock.instant()));
  }
}
