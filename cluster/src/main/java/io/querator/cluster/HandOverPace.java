package io.querator.cluster;

import io.querator.cluster.Ownership.State;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// When, and how many at a time, an [OwnershipTable] takes partitions from owners that serve them.
record HandOverPace(
    Map<NodeId, Member> members,
    Collection<Ownership> partitions,
    Predicate<Member> draining,
    long now) {
  /// How many partitions may be on their way to a node at a time, at least. It opens them together,
  /// and nobody serves any of them until it has.
  static final int MOVES_MIN = 2;

  /// A larger table moves so much of a node's share at a time.
  static final int MOVES_SHARE = 16;

  /// A partition that a node has not opened after this time holds up no others.
  static final long OPEN_MAX_MILLIS = 5_000;

  /// A node that has come, or has come back to its storages, so lately takes nothing from one that
  /// has been there for longer: its program is not warm, and whatever it takes is served by nobody
  /// while it opens it slowly. What nobody owns it takes at once.
  static final long SETTLE_MILLIS = 3_000;

  /// While another node has come so lately, a node takes nothing either, but for what a draining
  /// one gives up: where nodes share processors, one that starts makes the others slow. A node that
  /// has been there for so long waits for no others.
  static final long CALM_MAX_MILLIS = 3 * SETTLE_MILLIS;

  int movesMax(SortedSet<NodeId> eligible) {
    return Math.max(MOVES_MIN, partitions.size() / Math.max(1, eligible.size()) / MOVES_SHARE);
  }

  /// How many partitions are on their way to each node: not served, or not for long.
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

  /// Whether a partition may be taken from the one and given to the other now.
  boolean mayMove(@Nullable NodeId from, NodeId to) {
    if (!isSettled(from)) {
      return true;
    }
    Member leaving = from == null ? null : members.get(from);
    return isSettled(to) && ((leaving != null && draining.test(leaving)) || isCalm(to));
  }

  /// Whether nobody else has come lately, or that has held up `node` for long enough.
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
