package io.querator.service.stats;

import io.querator.cluster.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// Reports the seed nodes that have been missing for longer than a restart takes. One thread calls
/// [#see], and any thread may read the findings.
final class MissingSeeds {
  static final Duration GRACE = Duration.ofSeconds(10);

  private Map<NodeId, Long> missingSince = Map.of();
  private volatile List<Finding> findings = List.of();

  /// @param nowNanos the time of a monotonic clock
  void see(SeedStatus status, long nowNanos) {
    Map<NodeId, Long> before = missingSince;
    missingSince =
        status.missing().stream()
            .collect(Collectors.toMap(seed -> seed, seed -> before.getOrDefault(seed, nowNanos)));
    Duration age =
        Duration.ofNanos(
            missingSince.values().stream().mapToLong(since -> nowNanos - since).max().orElse(0));
    findings = age.compareTo(GRACE) < 0 ? List.of() : List.of(finding(status).lasting(age));
  }

  List<Finding> findings() {
    return findings;
  }

  private static Finding finding(SeedStatus status) {
    String names = status.missing().stream().map(NodeId::value).collect(Collectors.joining(", "));
    String subject = status.missing().size() == 1 ? "Seed node %s is" : "Seed nodes %s are";
    return Finding.warning(
        "seed_missing",
        subject.formatted(names) + " missing. " + consequence(status.failuresTolerated()),
        "Start each missing node. If it is running, read its log, and check its network.");
  }

  private static String consequence(int tolerated) {
    return switch (tolerated) {
      case -1 -> "No Raft leader can be reached, so failover is out of order.";
      case 0 -> "The cluster survives no further failure of a seed node.";
      case 1 -> "The cluster survives 1 further failure of a seed node.";
      default -> "The cluster survives %d further failures of seed nodes.".formatted(tolerated);
    };
  }
}
