package io.querator.service.member;

import static java.util.Objects.requireNonNull;

import io.querator.cluster.NodeId;
import io.querator.cluster.member.ClusterMember;
import io.querator.cluster.member.OwnershipHost;
import java.util.UUID;
import java.util.function.Function;

/// What a [io.querator.service.wiring.NodeService] needs in order to join its cluster.
///
/// @param incarnation a random id that is new for each start of the process
/// @param join creates the cluster member, which decides which partitions this node owns
public record Membership(
    NodeId node, UUID incarnation, NodePeers peers, Function<OwnershipHost, ClusterMember> join) {
  public Membership {
    requireNonNull(node, "node");
    requireNonNull(incarnation, "incarnation");
    requireNonNull(peers, "peers");
    requireNonNull(join, "join");
  }
}
