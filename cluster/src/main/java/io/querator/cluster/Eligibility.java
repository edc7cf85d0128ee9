package io.querator.cluster;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Which members of an [OwnershipTable] may own partitions at one moment of its time.
record Eligibility(
    Map<NodeId, Member> members,
    Map<NodeId, Failures> failures,
    Predicate<Member> draining,
    long now) {
  /// A node counts as cut off from the storages if another one has reached them for so long while
  /// it could not. Nodes notice a storage that goes away, or comes back, at different times.
  static final long CUT_OFF_MILLIS = 1_500;

  /// Who may own partitions: not those whose storage is away while others reach theirs, and not
  /// those who have failed lately.
  SortedSet<NodeId> eligible() {
    List<Member> candidates =
        members.values().stream().filter(member -> !draining.test(member)).toList();
    List<Member> reaching = candidates.stream().filter(member -> !isCutOff(member)).toList();
    // what those who are cut off own stays where it is if there is nobody else
    return withoutTheWorst(reaching.isEmpty() ? candidates : reaching);
  }

  /// Without those that have failed lately, but for no more than half of all: the rest must not be
  /// overloaded.
  private SortedSet<NodeId> withoutTheWorst(List<Member> candidates) {
    SortedSet<NodeId> eligible = new TreeSet<>();
    List<NodeId> failed = new ArrayList<>();
    for (Member member : candidates) {
      eligible.add(member.id());
      if (isKeptOut(member.id())) {
        failed.add(member.id());
      }
    }
    failed.sort(
        Comparator.comparingLong((NodeId node) -> failuresOf(node).until())
            .reversed()
            .thenComparing(Comparator.naturalOrder()));
    failed.stream().limit(candidates.size() / 2).forEach(eligible::remove);
    return eligible;
  }

  boolean isCutOff(@Nullable NodeId node) {
    Member member = node == null ? null : members.get(node);
    return member != null && isCutOff(member);
  }

  private boolean isCutOff(Member member) {
    return !member.storageReachable()
        && members.values().stream()
            .filter(Member::storageReachable)
            .mapToLong(other -> now - Math.max(other.storageSince(), member.storageSince()))
            .anyMatch(both -> both >= CUT_OFF_MILLIS);
  }

  private boolean isKeptOut(NodeId node) {
    return failuresOf(node).until() > now;
  }

  private Failures failuresOf(NodeId node) {
    return failures.getOrDefault(node, Failures.NONE);
  }
}
