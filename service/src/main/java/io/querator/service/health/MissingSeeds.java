package io.querator.service.health;

import io.querator.cluster.NodeId;
import io.querator.service.finding.Finding;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Reports the seed nodes that have been missing for longer than a restart takes. One thread calls
/// [#see], and any thread may read the findings.
final class MissingSeeds {
  static final Duration GRACE = Duration.ofSeconds(10);

  private Map<NodeId, Long> missingSince = Map.of();
  private volatile List<Finding> findings = List.of();

  /// @param failsCheck whether a node is known to be running, but to fail one of its checks
  /// @param nowNanos the time of a monotonic clock
  void see(SeedStatus status, Predicate<NodeId> failsCheck, long nowNanos) {
    Map<NodeId, Long> before = missingSince;
    missingSince =
        status.missing().stream()
            .collect(Collectors.toMap(seed -> seed, seed -> before.getOrDefault(seed, nowNanos)));
    Duration age =
        Duration.ofNanos(
            missingSince.values().stream().mapToLong(since -> nowNanos - since).max().orElse(0));
    findings =
        age.compareTo(GRACE) < 0 ? List.of() : List.of(finding(status, failsCheck).lasting(age));
  }

  List<Finding> findings() {
    return findings;
  }

  private static Finding finding(SeedStatus status, Predicate<NodeId> failsCheck) {
    List<NodeId> out =
        status.missing().stream().filter(one -> !status.unableToVote().contains(one)).toList();
    List<NodeId> failing = out.stream().filter(failsCheck).toList();
    List<NodeId> absent = out.stream().filter(one -> !failing.contains(one)).toList();
    List<String> cause = new ArrayList<>();
    List<String> remedy = new ArrayList<>();
    if (!absent.isEmpty()) {
      cause.add(subject(absent) + " missing.");
      remedy.add("Start each missing node. If it is running, read its log, and check its network.");
    }
    if (!failing.isEmpty()) {
      cause.add(subject(failing) + " running, but out of the cluster because of a failed check.");
      remedy.add("Fix the cause that the failed check reports. The node then returns by itself.");
    }
    if (!status.unableToVote().isEmpty()) {
      cause.add(subject(status.unableToVote()) + " running, but could not vote in an election.");
      remedy.add(
          "Follow the warning about the disk or the cluster.seeds of each such node. If there is none, check the network between the nodes.");
    }
    int tolerated = status.failuresTolerated();
    // Whether such a node still votes depends on the check that it fails.
    cause.add(
        tolerated == 0 && !failing.isEmpty()
            ? "The cluster may not survive a further failure of a seed node."
            : consequence(tolerated));
    return Finding.warning("seed_missing", String.join(" ", cause), String.join(" ", remedy));
  }

  private static String subject(List<NodeId> seeds) {
    String names = seeds.stream().map(NodeId::value).collect(Collectors.joining(", "));
    return (seeds.size() == 1 ? "Seed node %s is" : "Seed nodes %s are").formatted(names);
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
