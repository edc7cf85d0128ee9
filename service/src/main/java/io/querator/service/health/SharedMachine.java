package io.querator.service.health;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toCollection;

import io.querator.cluster.NodeId;
import io.querator.service.finding.Finding;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// Warns if the loss of one machine would stop failover, because that machine holds a majority of
/// the seed nodes.
public final class SharedMachine {
  public static final String KIND = "seeds_share_machine";

  private SharedMachine() {}

  /// @param reports those of the nodes that have reported
  static List<Finding> findings(List<NodeId> seeds, Map<NodeId, NodeReport.Seed> reports) {
    Map<String, Set<String>> byMachine =
        reports.entrySet().stream()
            .filter(one -> seeds.contains(one.getKey()) && !one.getValue().machine().isEmpty())
            .collect(
                groupingBy(
                    one -> one.getValue().machine(),
                    mapping(one -> one.getKey().value(), toCollection(TreeSet::new))));
    // A single seed node promises no redundancy.
    int majority = Math.max(2, seeds.size() / 2 + 1);
    return byMachine.entrySet().stream()
        .filter(machine -> machine.getValue().size() >= majority)
        .map(machine -> finding(machine.getKey(), machine.getValue()))
        .toList();
  }

  private static Finding finding(String machine, Set<String> seeds) {
    return Finding.warning(
        KIND,
        "Machine %s holds a majority of the seed nodes (%s). If it is lost, no failover is possible."
            .formatted(machine, String.join(", ", seeds)),
        "Move seed nodes to other machines, one at a time.");
  }
}
