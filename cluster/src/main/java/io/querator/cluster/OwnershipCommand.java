package io.querator.cluster;

import static java.util.Objects.requireNonNull;

import io.querator.storage.PartitionKey;
import java.util.List;
import java.util.UUID;

/// An entry of the Raft log. Only these commands change an [OwnershipTable].
///
/// The *controller* is the leader of the Raft group, and is the only node that submits commands.
public sealed interface OwnershipCommand {
  /// Starts a generation that is higher than any stored in a database. The controller sends this
  /// when the table is new, or is behind a generation that it did not know about.
  ///
  /// @param generation at least 1
  record BeginGeneration(long generation) implements OwnershipCommand {
    public BeginGeneration {
      if (generation < 1) {
        throw new IllegalArgumentException("a generation is at least 1, but not " + generation);
      }
    }
  }

  /// Advances the table's clock and applies the heartbeats that have arrived since the last tick.
  ///
  /// @param controller identifies the leader, with a new value each time that a node becomes leader
  /// @param elapsedMillis the time since the controller's last tick. It is capped at
  ///   [OwnershipTable#ELAPSED_MAX_MILLIS], so that a pause of the controller expires no members.
  ///   The cap is higher only if the table is at rest and the tick renews every member
  /// @param leaseMillis how long a heartbeat keeps a node in the cluster
  record Tick(UUID controller, long elapsedMillis, long leaseMillis, List<Renewal> renewals)
      implements OwnershipCommand {
    public Tick {
      requireNonNull(controller, "controller");
      renewals = List.copyOf(renewals);
    }
  }

  /// Starts moving all partitions off a node, or lets the node own partitions again.
  record Drain(NodeId node, boolean draining) implements OwnershipCommand {
    public Drain {
      requireNonNull(node, "node");
    }
  }

  /// Removes a process that is shutting down gracefully.
  record Leave(NodeId node, UUID incarnation) implements OwnershipCommand {
    public Leave {
      requireNonNull(node, "node");
      requireNonNull(incarnation, "incarnation");
    }
  }

  /// Removes a process that is known to be dead.
  record Evict(NodeId node, UUID incarnation) implements OwnershipCommand {
    public Evict {
      requireNonNull(node, "node");
      requireNonNull(incarnation, "incarnation");
    }
  }

  /// Adds new partitions to the table and removes deleted ones.
  record Define(List<PartitionDefinition> added, List<PartitionKey> removed)
      implements OwnershipCommand {
    public Define {
      added = List.copyOf(added);
      removed = List.copyOf(removed);
    }
  }

  /// Exchanges the owners of two partitions.
  ///
  /// @param changedAt the [OwnershipView#changedAt] on which the decision is based. The command is
  ///   ignored if the table has changed since
  record Swap(PartitionKey first, PartitionKey second, long changedAt) implements OwnershipCommand {
    public Swap {
      requireNonNull(first, "first");
      requireNonNull(second, "second");
    }
  }

  /// A partition that needs an owner.
  ///
  /// @param queue identifies the queue, so that its partitions can be spread over the nodes
  record PartitionDefinition(PartitionKey key, long queue) {
    public PartitionDefinition {
      requireNonNull(key, "key");
    }
  }
}
