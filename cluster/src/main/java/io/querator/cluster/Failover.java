package io.querator.cluster;

import io.querator.storage.PartitionKey;
import java.util.List;
import java.util.Set;

/// Tracks the recovery of the partitions that a node owned when its membership ended.
///
/// @param index the log index of the command that ended the membership
/// @param since the time of the node's last heartbeat, in milliseconds of the table's clock
/// @param partitions how many partitions the node owned
/// @param waiting the partitions that no node has served since then, sorted by key
/// @param until when the last partition was served again, or 0 while some are waiting
public record Failover(
    NodeId node,
    Cause cause,
    long index,
    long since,
    int partitions,
    List<PartitionKey> waiting,
    long until) {
  /// Why a process is no longer a member.
  public enum Cause {
    /// The process announced that it was leaving.
    LEFT,
    /// The process sent no heartbeat in time.
    SILENT,
    /// The process's port refused connections.
    REFUSED,
    /// A new process joined with the same node id.
    RESTARTED
  }

  public Failover {
    waiting = List.copyOf(waiting);
  }

  /// Returns a copy that no longer waits for `keys`, which are served again or have been deleted.
  Failover without(Set<PartitionKey> keys, long now) {
    List<PartitionKey> left = waiting.stream().filter(one -> !keys.contains(one)).toList();
    if (left.size() == waiting.size()) {
      return this;
    }
    return new Failover(node, cause, index, since, partitions, left, left.isEmpty() ? now : 0);
  }

  /// Returns the longest time that any of the partitions was unavailable, counting up to `now` if
  /// some are still waiting.
  public long durationMillis(long now) {
    return (waiting.isEmpty() ? until : Math.max(now, since)) - since;
  }
}
