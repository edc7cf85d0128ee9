package io.querator.service.health;

import io.querator.cluster.NodeId;
import io.querator.cluster.NodeLoad;
import io.querator.cluster.member.ClusterMember;
import io.querator.service.finding.Finding;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What a node regularly tells the other nodes about itself.
///
/// @param load null if the node has just started
/// @param seed null in a report that has only findings
public record NodeReport(List<Finding> findings, @Nullable NodeLoad load, @Nullable Seed seed) {
  public static final NodeReport EMPTY = new NodeReport(List.of(), null, null);

  /// What a node adds to the redundancy of the cluster, if it is in the leader's seed list.
  ///
  /// @param seeds the names in its seed list
  /// @param votes see [ClusterMember#votes]
  /// @param machine empty if it is unknown
  public record Seed(Set<NodeId> seeds, boolean votes, String machine) {
    public static Seed of(ClusterMember member) {
      return new Seed(member.seeds(), member.votes(), member.machine());
    }
  }
}
