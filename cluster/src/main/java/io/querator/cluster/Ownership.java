package io.querator.cluster;

import io.querator.storage.PartitionKey;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// A partition's entry in the ownership table.
///
/// @param queue identifies the partition's queue
/// @param owner null if the partition is [State#FREE]
/// @param incarnation identifies the owner's process
/// @param version the version of the assignment, which increases within a generation
/// @param epoch the highest epoch that was reported
/// @param next the next owner, if the partition is [State#RELEASING]
/// @param since when the partition entered this state, in milliseconds of the table's clock
public record Ownership(
    PartitionKey key,
    long queue,
    State state,
    @Nullable NodeId owner,
    @Nullable UUID incarnation,
    long version,
    long epoch,
    @Nullable NodeId next,
    long since)
    implements Balancer.Placed {
  public enum State {
    /// The partition has no owner, because no node could take it.
    FREE,
    /// The owner must open the partition.
    ASSIGNED,
    /// The owner has opened the partition.
    SERVING,
    /// The owner must close the partition, so that it can move.
    RELEASING
  }

  static Ownership free(PartitionKey key, long queue, long epoch, long now) {
    return new Ownership(key, queue, State.FREE, null, null, 0, epoch, null, now);
  }

  Ownership freed(long now) {
    return free(key, queue, epoch, now);
  }

  Ownership assigned(Member to, long byVersion, long now) {
    return new Ownership(
        key, queue, State.ASSIGNED, to.id(), to.incarnation(), byVersion, epoch, null, now);
  }

  Ownership releasing(NodeId to, long now) {
    long from = state == State.RELEASING ? since : now;
    return new Ownership(key, queue, State.RELEASING, owner, incarnation, version, epoch, to, from);
  }

  /// Returns the entry after the owner has reported opening the partition with the epoch `at`.
  Ownership opened(long at, long now) {
    boolean begins = state == State.ASSIGNED;
    return new Ownership(
        key,
        queue,
        begins ? State.SERVING : state,
        owner,
        incarnation,
        version,
        Math.max(epoch, at),
        next,
        begins ? now : since);
  }

  Ownership seen(long at) {
    return new Ownership(
        key, queue, state, owner, incarnation, version, Math.max(epoch, at), next, since);
  }

  public boolean isOf(NodeId node, UUID process) {
    return node.equals(owner) && process.equals(incarnation);
  }

  /// Returns the next owner while the partition is being released, and otherwise the current owner.
  @Override
  public @Nullable NodeId home() {
    return state == State.RELEASING ? next : owner;
  }
}
