package io.querator.api.diagnose;

import io.querator.api.diagnose.QueueCondition.Unserved;
import io.querator.cluster.NodeId;
import io.querator.cluster.Ownership;
import io.querator.cluster.Ownership.State;
import io.querator.cluster.member.ClusterMember;
import io.querator.service.ServedQueue;
import io.querator.service.routing.PartitionReport;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.stats.QueueStats;
import io.querator.storage.PartitionKey;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Finds the partitions that cannot deliver items, and for how long that has been so. An instance
/// is used for one request.
final class UnservedPartitions {
  /// A planned change of owner takes less time than this.
  private static final Duration MOVE = Duration.ofSeconds(1);

  private final ClusterMember member;
  private @Nullable Map<PartitionKey, Ownership> owners;

  UnservedPartitions(ClusterMember member) {
    this.member = member;
  }

  List<Unserved> of(ServedQueue queue, QueueStats stats) {
    List<PartitionReport> known = stats.partitions();
    if (known.size() == queue.partitions().size() && !stats.isStalled()) {
      return List.of();
    }
    Map<Integer, Boolean> stalled =
        known.stream().collect(Collectors.toMap(PartitionReport::index, PartitionReport::stalled));
    return queue.partitions().stream()
        .filter(slot -> stalled.getOrDefault(slot.index(), true))
        .map(slot -> unserved(slot, stalled.containsKey(slot.index())))
        .toList();
  }

  /// Counts the partitions that are known not to be served. It leaves out those that are just
  /// changing owners, and those whose owner merely did not answer.
  int count(ServedQueue queue, QueueStats stats) {
    int count = 0;
    for (Unserved one : of(queue, stats)) {
      count += one.storageUnavailable() || one.since().compareTo(MOVE) > 0 ? 1 : 0;
    }
    return count;
  }

  /// @param storageUnavailable whether the partition's owner reports that its storage is
  ///   unavailable
  private Unserved unserved(PartitionSlot slot, boolean storageUnavailable) {
    String storage = slot.record().storage();
    Ownership ownership = owners().get(slot.key());
    if (ownership == null || ownership.state() == State.SERVING) {
      return new Unserved(slot.index(), storage, storageUnavailable, Duration.ZERO, null);
    }
    NodeId next = ownership.home();
    Duration since = Duration.ofMillis(Math.max(0, member.now() - ownership.since()));
    return new Unserved(
        slot.index(), storage, storageUnavailable, since, next == null ? null : next.value());
  }

  private Map<PartitionKey, Ownership> owners() {
    Map<PartitionKey, Ownership> known = owners;
    if (known == null) {
      known =
          member.view().partitions().stream()
              .collect(Collectors.toMap(Ownership::key, Function.identity()));
      owners = known;
    }
    return known;
  }
}
