package io.querator.cluster;

import io.querator.storage.PartitionKey;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;

/// Remembers the loads of the last seconds, to tell whether they still describe the nodes. Not
/// thread-safe.
///
/// A [NodeLoad] is a moving average, so it keeps moving for as long as its window mixes an old load
/// with a new one. For example, if a saturated node becomes idle, its reported use falls by a sixth
/// every five seconds.
final class LoadHistory {
  private static final long INTERVAL_MILLIS = 5_000;

  /// The oldest snapshot is then at least ten seconds old, so each node has taken a sample since.
  private static final int SNAPSHOTS = 3;

  /// A smaller movement of an average is noise, as a share of the node's processors.
  private static final double MOVEMENT_MIN = SwapPlanner.GAIN_MIN / 2;

  private record Snapshot(long millis, Map<UUID, NodeLoad> loads) {}

  private final Deque<Snapshot> snapshots = new ArrayDeque<>();

  /// @param loads the latest load of each process
  void observe(long nowMillis, Map<UUID, NodeLoad> loads) {
    if (snapshots.isEmpty() || nowMillis - snapshots.getLast().millis() >= INTERVAL_MILLIS) {
      snapshots.add(new Snapshot(nowMillis, Map.copyOf(loads)));
      if (snapshots.size() > SNAPSHOTS) {
        snapshots.remove();
      }
    }
  }

  /// Whether the use of some node or partition is moving. Call [#observe] first.
  boolean isMoving(Map<UUID, NodeLoad> loads) {
    return snapshots.getFirst().loads().entrySet().stream()
        .anyMatch(
            then -> differ(then.getValue(), loads.getOrDefault(then.getKey(), then.getValue())));
  }

  private static boolean differ(NodeLoad then, NodeLoad now) {
    Map<PartitionKey, Double> changes = new HashMap<>();
    now.partitions().forEach(one -> changes.put(one.key(), now.useOf(one)));
    then.partitions().forEach(one -> changes.merge(one.key(), -then.useOf(one), Double::sum));
    return Math.abs(now.use() - then.use()) > MOVEMENT_MIN
        || changes.values().stream().anyMatch(change -> Math.abs(change) > MOVEMENT_MIN);
  }
}
