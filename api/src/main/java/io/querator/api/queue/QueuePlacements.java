package io.querator.api.queue;

import io.querator.api.CallAccess;
import io.querator.client.message.PartitionInfo;
import io.querator.client.message.QueueInfo;
import io.querator.service.ServedQueue;
import io.querator.service.relocation.PartitionMoves;
import io.querator.service.relocation.RebalancePlan;
import io.querator.service.routing.QueueView;
import io.querator.service.storage.Storages;
import io.querator.storage.catalog.PartitionRecord;
import java.util.List;
import java.util.function.BooleanSupplier;

/// Describes queues together with the storages of their partitions, and with what a rebalance would
/// change. A description mentions no other queue.
public record QueuePlacements(
    Storages storages, PartitionMoves moves, BooleanSupplier allNodesAreNew) {
  public static final String REBALANCE_REFUSED =
      "rebalance is refused; no storage backend can take partitions, raise an affinity with storage/backends.update";

  private static final String AVAILABLE = "available";
  private static final String DRAINING = "draining";

  /// Returns a partition's state in the API. A partition drains while it leaves its storage.
  public static String state(PartitionRecord partition) {
    return partition.state() == PartitionRecord.State.DRAINING || partition.relocation() != null
        ? DRAINING
        : AVAILABLE;
  }

  List<QueueInfo> describe(List<ServedQueue> queues, CallAccess access) {
    // Previous release: its nodes refuse these fields when a client sends the response back in
    // JSON.
    if (!allNodesAreNew.getAsBoolean()) {
      return queues.stream().map(queue -> QueueInfos.of(queue, access)).toList();
    }
    RebalancePlan plan = moves.preview();
    String refusal = storages.takePartitions() ? "" : REBALANCE_REFUSED;
    return queues.stream()
        .map(queue -> describe(queue, plan, access).setRebalanceRefused(refusal).build())
        .toList();
  }

  private static QueueInfo.Builder describe(
      ServedQueue queue, RebalancePlan plan, CallAccess access) {
    QueueView view = queue.view();
    QueueInfo.Builder info = QueueInfos.of(view, access).toBuilder().clearPartitions();
    for (PartitionRecord partition : view.record().partitions()) {
      info.addPartitions(partition(partition.index(), partition.storage(), state(partition)));
    }
    for (RebalancePlan.Move move : plan.of(queue.name())) {
      info.getPendingBuilder()
          .addCreate(partition(move.index(), move.to(), AVAILABLE))
          .addDrain(partition(move.index(), move.from(), DRAINING));
    }
    return info;
  }

  private static PartitionInfo partition(int index, String storage, String state) {
    return PartitionInfo.newBuilder()
        .setPartition(index)
        .setStorageName(storage)
        .setState(state)
        .build();
  }
}
