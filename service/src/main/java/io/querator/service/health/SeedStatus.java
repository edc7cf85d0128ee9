package io.querator.service.health;

import io.querator.cluster.NodeId;
import io.querator.service.health.NodeReport.Seed;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/// How many of the seed nodes could vote in an election, as one node sees it.
///
/// @param seeds the seed nodes of the leader's list, or else of this node's list, sorted
/// @param missing the seed nodes that do not count, sorted. They are not in the ownership table, or
///   cannot vote. Without a leader the table is outdated, and these are the seed nodes that are not
///   known to answer
/// @param unableToVote those of `missing` that are members of the cluster
/// @param hasLeader whether this node reaches a Raft leader
public record SeedStatus(
    List<NodeId> seeds, List<NodeId> missing, List<NodeId> unableToVote, boolean hasLeader) {
  public SeedStatus {
    seeds = List.copyOf(seeds);
    missing = List.copyOf(missing);
    unableToVote = List.copyOf(unableToVote);
  }

  /// @param answers whether a node answers this node's calls
  static SeedStatus leaderless(Set<NodeId> seeds, Predicate<NodeId> answers) {
    List<NodeId> sorted = seeds.stream().sorted().toList();
    return new SeedStatus(sorted, those(sorted, answers.negate()), List.of(), false);
  }

  /// @param configured this node's seed list
  /// @param members the nodes in the ownership table
  /// @param reports a member without a report counts, because it may not have been asked yet
  /// @param unreachable whether this node's questions to a member keep failing. The two nodes could
  ///   then not vote for each other, even if both reach the leader
  static SeedStatus ledBy(
      NodeId leader,
      Set<NodeId> configured,
      Set<NodeId> members,
      Map<NodeId, Seed> reports,
      Predicate<NodeId> unreachable) {
    Set<NodeId> list = reports.get(leader) instanceof Seed report ? report.seeds() : configured;
    List<NodeId> seeds = list.stream().sorted().toList();
    Predicate<NodeId> present = seed -> seed.equals(leader) || members.contains(seed);
    Predicate<NodeId> unable =
        unreachable.or(seed ->
            reports.get(seed) instanceof Seed report
                && !(report.votes() && report.seeds().equals(list)));
    return new SeedStatus(
        seeds, those(seeds, present.negate().or(unable)), those(seeds, present.and(unable)), true);
  }

  private static List<NodeId> those(List<NodeId> seeds, Predicate<NodeId> condition) {
    return seeds.stream().filter(condition).toList();
  }

  /// Returns how many more seed nodes can fail without stopping failover, or -1 if there is no
  /// leader.
  public int failuresTolerated() {
    int majority = seeds.size() / 2 + 1;
    // A leader proves a majority. A seed node can vote before it is a member.
    return hasLeader ? Math.max(0, seeds.size() - missing.size() - majority) : -1;
  }
}
