package io.querator.node.check;

import io.querator.cluster.NodeId;
import io.querator.node.check.MarkerReport.Kind;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// Decides from the answers of other nodes whether this node uses the cluster's database.
///
/// The node that has been confirmed for the longest time prevails. If no node is confirmed, as
/// after a start of the whole cluster or a database failover, a majority of the seed nodes decides.
///
/// @param reports the answers by node, including this node's own [Kind#SAME]
record Comparison(Set<NodeId> seeds, Map<NodeId, MarkerReport> reports) {
  enum Verdict {
    CONFIRMED,
    /// The nodes that prevail use a different database.
    OVERRULED,
    /// The nodes use different databases, and neither side prevails yet.
    DISPUTED,
    /// Too few nodes have answered.
    UNDECIDED
  }

  Verdict verdict() {
    long same = longestConfirmed(Kind.SAME);
    long different = longestConfirmed(Kind.DIFFERENT);
    if (same > 0 || different > 0) {
      return same > different ? Verdict.CONFIRMED : Verdict.OVERRULED;
    }
    if (isMajority(votes(Kind.DIFFERENT))) {
      return Verdict.OVERRULED;
    }
    if (votes(Kind.DIFFERENT) > 0) {
      return isMajority(votes(Kind.SAME)) ? Verdict.CONFIRMED : Verdict.DISPUTED;
    }
    // Abstentions count here, so that the first node with a new storage can start.
    return isMajority(votes(Kind.SAME) + votes(Kind.ABSTAINS))
        ? Verdict.CONFIRMED
        : Verdict.UNDECIDED;
  }

  /// Whether the other nodes have lost their database, and this one has all their last markers.
  /// That is weaker than a confirmation, because a very recent copy has those markers too.
  boolean continuesALostDatabase() {
    return Stream.of(Kind.DIFFERENT, Kind.LAST_MARKER_MISSING, Kind.UNKNOWN)
            .allMatch(kind -> nodes(kind).isEmpty())
        && isMajority(votes(Kind.SAME) + votes(Kind.ABSTAINS) + votes(Kind.LAST_MARKER_FOUND));
  }

  /// Whether no node is confirmed, but one that prevailed in `earlier` runs and has not agreed.
  boolean upholds(Comparison earlier) {
    return longestConfirmed(Kind.SAME) == 0
        && longestConfirmed(Kind.DIFFERENT) == 0
        && nodes(Kind.SAME).stream().noneMatch(earlier::isConfirmedElsewhere)
        && Stream.of(Kind.DIFFERENT, Kind.LAST_MARKER_FOUND, Kind.LAST_MARKER_MISSING)
            .flatMap(kind -> nodes(kind).stream())
            .anyMatch(earlier::isConfirmedElsewhere);
  }

  private boolean isConfirmedElsewhere(NodeId node) {
    MarkerReport answer = reports.get(node);
    return answer != null && answer.kind() == Kind.DIFFERENT && answer.confirmedMillis() > 0;
  }

  /// Returns the nodes that gave this kind of answer, sorted by name.
  List<NodeId> nodes(Kind kind) {
    return reports.entrySet().stream()
        .filter(entry -> entry.getValue().kind() == kind)
        .map(Map.Entry::getKey)
        .sorted()
        .toList();
  }

  long longestConfirmed(Kind kind) {
    return reports.values().stream()
        .filter(one -> one.kind() == kind)
        .mapToLong(MarkerReport::confirmedMillis)
        .max()
        .orElse(0);
  }

  private long votes(Kind kind) {
    return nodes(kind).stream().filter(seeds::contains).count();
  }

  private boolean isMajority(long votes) {
    return 2 * votes > seeds.size();
  }
}
