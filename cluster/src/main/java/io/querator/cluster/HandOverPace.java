package io.querator.cluster;

import io.querator.cluster.Ownership.State;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Limits when an [OwnershipTable] moves partitions away from live owners, and how many at a time.
record HandOverPace(
    Map<NodeId, Member> members,
    Collection<Ownership> partitions,
    Predicate<Member> draining,
    long now) {
  /// The lowest limit on concurrent moves to one node. Moves are limited because the node opens the
  /// partitions together, and all of them are unavailable until it has finished.
  static final int MOVES_MIN = 2;

  /// In a larger table, the limit is a node's share of the partitions divided by this number.
  static final int MOVES_SHARE = 16;

  /// A partition that is still not open after this time no longer counts against the limit.
  static final long OPEN_MAX_MILLIS = 5_000;

  /// For this long after a node has joined or regained its databases, it takes no partitions from
  /// settled nodes. It has not warmed up and would open them slowly, while they are unavailable. It
  /// still takes unowned partitions immediately.
  static final long SETTLE_MILLIS = 3_000;

  /// A settled node also waits while any other node is settling, because a starting node slows down
  /// the nodes that share its processors. The wait does not apply to the partitions of a draining
  /// node, and ends once the waiting node has been available for this long.
  static final long CALM_MAX_MILLIS = 3 * SETTLE_MILLIS;

  int movesMax(SortedSet<NodeId> eligible) {
    return Math.max(MOVES_MIN, partitions.size() / Math.max(1, eligible.size()) / MOVES_SHARE);
  }

  /// Counts the partitions that are moving to each node: those being released or being opened.
  Map<NodeId, Integer> moving() {
    Map<NodeId, Integer> moving = new HashMap<>();
    for (Ownership partition : partitions) {
      boolean opening =
          partition.state() == State.ASSIGNED && now - partition.since() < OPEN_MAX_MILLIS;
      NodeId to = partition.home();
      if (to != null && (opening || partition.state() == State.RELEASING)) {
        moving.merge(to, 1, Integer::sum);
      }
    }
    return moving;
  }

  /// Whether a partition may start to move between these nodes now.
  boolean mayMove(@Nullable NodeId from, NodeId to) {
    if (!isSettled(from)) {
      return true;
    }
    Member leaving = from == null ? null : members.get(from);
    return isSettled(to) && ((leaving != null && draining.test(leaving)) || isCalm(to));
  }

  /// Whether all members have settled, or `node` has waited long enough for them.
  private boolean isCalm(NodeId node) {
    return isThereFor(node, CALM_MAX_MILLIS) || members.keySet().stream().allMatch(this::isSettled);
  }

  private boolean isSettled(@Nullable NodeId node) {
    return isThereFor(node, SETTLE_MILLIS);
  }

  private boolean isThereFor(@Nullable NodeId node, long millis) {
    Member member = node == null ? null : members.get(node);
    return member != null && now - member.storageSince() >= millis;
  }
}
