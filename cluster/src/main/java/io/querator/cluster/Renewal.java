package io.querator.cluster;

import static java.util.Objects.requireNonNull;

import io.querator.storage.PartitionKey;
import java.util.List;
import java.util.UUID;

/// The heartbeat that a node sends regularly to remain a member of the cluster.
///
/// @param incarnation a new value for each start of the process
/// @param api the `host:port` for clients
/// @param peer the `host:port` for other nodes
/// @param storageReachable whether the node can reach the databases
/// @param featureLevel the features that the node supports. The cluster uses only those that all
///   members support
/// @param version the software version, for display
/// @param generation the highest generation that the node has seen, or 0. A table with a lower
///   generation has lost its state
/// @param reports the partitions that were opened or released since the last successful heartbeat.
///   Repeating a report is harmless
public record Renewal(
    NodeId node,
    UUID incarnation,
    String api,
    String peer,
    boolean storageReachable,
    int featureLevel,
    String version,
    long generation,
    List<Report> reports) {
  public Renewal {
    requireNonNull(node, "node");
    requireNonNull(incarnation, "incarnation");
    requireNonNull(api, "api");
    requireNonNull(peer, "peer");
    requireNonNull(version, "version");
    reports = List.copyOf(reports);
  }

  /// Whether this heartbeat would only extend a membership lease in `view`.
  boolean isKnownTo(OwnershipView view) {
    return reports.isEmpty()
        && generation <= view.generation()
        && view.members().stream().anyMatch(one -> one.saysTheSameAs(one.renewed(this, 0, 0)));
  }

  /// Reports that a node has opened or released a partition.
  ///
  /// @param version the version of the assignment. A report on an outdated assignment is ignored
  /// @param epoch the epoch that the database returned, or 0
  public record Report(PartitionKey partition, long version, long epoch, Fate fate) {
    public Report {
      requireNonNull(partition, "partition");
      requireNonNull(fate, "fate");
    }
  }

  /// What a node did with a partition.
  public enum Fate {
    /// The node serves the partition.
    OPENED,
    /// The node does not serve the partition, and will no longer write to it.
    RELEASED
  }
}
