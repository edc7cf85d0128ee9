package io.querator.service.stats;

import io.querator.cluster.NodeId;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// How many of the seed nodes take part in the cluster, as one node sees it.
///
/// @param seeds all configured seed nodes, sorted
/// @param missing the seed nodes that the ownership table does not list, sorted. Without a leader
///   the table is outdated, and these are the seed nodes that are not known to answer
/// @param hasLeader whether this node reaches a Raft leader
public record SeedStatus(List<NodeId> seeds, List<NodeId> missing, boolean hasLeader) {
  public SeedStatus {
    seeds = List.copyOf(seeds);
    missing = List.copyOf(missing);
  }

  /// @param members the nodes in the ownership table
  /// @param answers whether a node answers this node's calls
  static SeedStatus of(
      Set<NodeId> seeds, Set<NodeId> members, @Nullable NodeId leader, Predicate<NodeId> answers) {
    Predicate<NodeId> present =
        leader == null ? answers : seed -> seed.equals(leader) || members.contains(seed);
    List<NodeId> sorted = seeds.stream().sorted().toList();
    return new SeedStatus(
        sorted, sorted.stream().filter(present.negate()).toList(), leader != null);
  }

  /// Returns how many more seed nodes can fail without stopping failover, or -1 if there is no
  /// leader.
  public int failuresTolerated() {
    int majority = seeds.size() / 2 + 1;
    // A leader proves a majority. A seed node can vote before it is a member.
    return hasLeader ? Math.max(0, seeds.size() - missing.size() - majority) : -1;
  }
}
