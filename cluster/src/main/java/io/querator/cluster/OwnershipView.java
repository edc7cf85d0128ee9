package io.querator.cluster;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The state of an [OwnershipTable] at one moment.
///
/// @param generation 0 until the first generation begins. No partition has an owner before that
/// @param index the log index of the last applied command
/// @param changedAt the log index of the last command that changed more than membership leases
/// @param now the table's clock, in milliseconds
/// @param controller identifies the leader, or is null before the first tick
/// @param members sorted by node id
/// @param draining the nodes that must give up their partitions
/// @param partitions sorted by key
/// @param moves how many partitions have been handed over between live nodes
/// @param failovers the most recent failovers, oldest first
/// @param failures of the nodes that have failed lately
public record OwnershipView(
    long generation,
    long index,
    long changedAt,
    long now,
    @Nullable UUID controller,
    List<Member> members,
    List<NodeId> draining,
    OwnershipList partitions,
    long moves,
    List<Failover> failovers,
    Map<NodeId, Failures> failures) {
  public OwnershipView {
    members = List.copyOf(members);
    draining = List.copyOf(draining);
    failovers = List.copyOf(failovers);
    failures = Map.copyOf(failures);
  }

  /// Creates a view without failures, from partitions in any order.
  public OwnershipView(
      long generation,
      long index,
      long changedAt,
      long now,
      @Nullable UUID controller,
      List<Member> members,
      List<NodeId> draining,
      List<Ownership> partitions,
      long moves,
      List<Failover> failovers) {
    this(
        generation,
        index,
        changedAt,
        now,
        controller,
        members,
        draining,
        OwnershipList.sorted(partitions),
        moves,
        failovers,
        Map.of());
  }

  /// Returns the process that is a member under this name.
  public Optional<Member> member(NodeId node) {
    return members.stream().filter(one -> one.id().equals(node)).findFirst();
  }

  /// Returns the failures because of which a member gets no partitions.
  ///
  /// @param nowMillis the table's clock, which has advanced since this view was made
  public Optional<Failures> exclusion(Member member, long nowMillis) {
    Map<NodeId, Member> byName = members.stream().collect(Collectors.toMap(Member::id, one -> one));
    Eligibility eligibility =
        new Eligibility(byName, failures, one -> draining.contains(one.id()), nowMillis);
    return Optional.ofNullable(failures.get(member.id()))
        .filter(_ -> eligibility.excludesForFailures(member));
  }

  /// Whether this view is of a later generation, or of a later command in the same generation.
  public boolean isNewerThan(OwnershipView other) {
    return generation > other.generation || (generation == other.generation && index > other.index);
  }

  /// Whether this process is a member.
  public boolean lists(UUID incarnation) {
    return members.stream().anyMatch(one -> one.incarnation().equals(incarnation));
  }

  /// Returns this view with other partitions.
  OwnershipView with(OwnershipList others) {
    return new OwnershipView(
        generation,
        index,
        changedAt,
        now,
        controller,
        members,
        draining,
        others,
        moves,
        failovers,
        failures);
  }
}
