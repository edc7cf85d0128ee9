package io.querator.service.health;

import io.querator.cluster.NodeId;
import io.querator.cluster.Ownership;
import io.querator.cluster.member.ClusterMember;
import io.querator.queue.Partition;
import io.querator.service.finding.Finding;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.storage.Storage;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Finds out from memory why this node's calls to a partition fail right now. An instance is used
/// for one pass over all partitions, on the [io.querator.service.thread.ServiceThread].
final class PartitionCheck {
  static final String FAILING = "partition_failing";
  static final String UNREACHABLE = "partition_unreachable";
  static final String UNOWNED = "partition_unowned";

  /// The kinds of findings, beginning with the one that says most about the cause.
  static final List<String> KINDS = List.of(FAILING, UNREACHABLE, UNOWNED);

  private static final String START_SEEDS =
      "Start a majority of the seed nodes, and check the network between the nodes.";

  private final ClusterMember member;
  private final PeerFindings peers;

  /// What is wrong with all of this node's partitions in a storage, by storage name.
  private final Map<String, Finding> byStorage = new HashMap<>();

  /// A finding about another cluster that uses a storage, by storage name.
  private final Map<String, Finding> fights = new HashMap<>();

  /// During a start, thousands of partitions have the same cause, and choosing a remedy is slow.
  private final Map<String, Finding> byCause = new HashMap<>();

  /// @param outages a finding for each storage that this node cannot use
  /// @param otherClusters the findings of all nodes about `OtherClusters`
  PartitionCheck(
      ClusterMember member,
      PeerFindings peers,
      Collection<Storage> storages,
      List<Finding> outages,
      List<Finding> otherClusters) {
    this.member = member;
    this.peers = peers;
    for (Storage storage : storages) {
      if (storage.full().getAsBoolean()) {
        byStorage.put(
            storage.name(), failing("The database's disk is full, so new items are refused."));
      }
    }
    outages.forEach(outage -> byStorage.put(outage.storage(), failing(outage.cause())));
    otherClusters.forEach(one ->
        fights.putIfAbsent(one.storage(), Finding.critical(FAILING, one.cause(), one.remedy())));
  }

  /// Returns null if nothing is known to be wrong. The finding does not name the partition yet.
  @Nullable Finding of(PartitionSlot slot) {
    Ownership entry = member.view().partitions().find(slot.key());
    NodeId owner = entry == null ? null : entry.owner();
    if (owner != null && slot.isOwnedElsewhere()) {
      return elsewhere(slot, owner);
    }
    Finding ofStorage = byStorage.get(slot.record().storage());
    if (ofStorage != null) {
      return ofStorage;
    }
    Finding own = here(slot, member.node().equals(owner));
    // The locks and delays that another cluster causes are only symptoms.
    return own == null ? null : fights.getOrDefault(slot.record().storage(), own);
  }

  private @Nullable Finding here(PartitionSlot slot, boolean assignedHere) {
    Partition partition = slot.partitionNow();
    if (partition == null) {
      return notOpen(slot, assignedHere);
    }
    String problem = partition.problem();
    return problem == null ? null : failing(problem);
  }

  private @Nullable Finding elsewhere(PartitionSlot slot, NodeId owner) {
    String error = peers.error(owner);
    if (error != null) {
      return member.isUnheard()
          ? Finding.critical(
              UNREACHABLE,
              "The owner, %s, cannot be reached, and neither can a Raft leader that would replace it: %s"
                  .formatted(owner.value(), error),
              START_SEEDS)
          : Finding.critical(
              UNREACHABLE,
              "The owner, %s, cannot be reached: %s".formatted(owner.value(), error),
              "Check the network, and that all nodes have the same cluster.seeds and cluster.secret. If you stop the owner, other nodes take over.");
    }
    return slot.health() == PartitionSlot.Health.SERVING
        ? null
        : Finding.critical(
            UNOWNED,
            "The new owner, %s, has not opened it yet.".formatted(owner.value()),
            "Read that node's log.");
  }

  private Finding notOpen(PartitionSlot slot, boolean assignedHere) {
    String error = slot.openError();
    if (assignedHere && error != null) {
      return failing("The owner cannot open it: " + error);
    }
    if (member.isUnheard()) {
      return Finding.critical(
          UNOWNED, "There is no owner, because no Raft leader can be reached.", START_SEEDS);
    }
    return assignedHere
        ? failing("The owner hangs while it opens or closes it.")
        : Finding.critical(
            UNOWNED,
            "There is no owner, because no node can take partitions.",
            "Start or undrain a node, and check that it reaches the database and the other nodes.");
  }

  private Finding failing(String cause) {
    return byCause.computeIfAbsent(
        cause, _ -> Finding.critical(FAILING, cause, Remedies.of(cause)));
  }
}
