package io.querator.api.diagnose;

import io.querator.api.diagnose.QueueCondition.Unserved;
import io.querator.client.message.QueueExplainResponse;
import io.querator.client.message.QueueHolder;
import io.querator.client.message.QueuePartition;
import io.querator.cluster.NodeId;
import io.querator.queue.inspect.LeaseHolder;
import io.querator.queue.model.SuspendedCounts;
import io.querator.service.ServedQueue;
import io.querator.service.routing.PartitionReport;
import io.querator.service.routing.PartitionRouter;
import io.querator.service.routing.PartitionSlot;
import io.querator.storage.catalog.Relocation;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Adds the underlying data to a `queue.explain` response, for the dashboard's page about a queue:
/// its statistics, partitions and lease holders.
///
/// @param here the node that answers the request
record QueueDetails(
    ServedQueue queue, QueueCondition condition, PartitionRouter router, NodeId here) {
  private static final int HOLDERS_MAX = 100;

  void write(OverviewLines lines, QueueExplainResponse.Builder answer) {
    answer.setFigures(lines.complete(lines.line(queue)));
    Map<Integer, PartitionReport> known =
        condition.stats().partitions().stream()
            .collect(Collectors.toMap(PartitionReport::index, Function.identity()));
    Map<Integer, Unserved> unserved =
        condition.unserved().stream()
            .collect(Collectors.toMap(Unserved::index, Function.identity()));
    queue
        .partitions()
        .forEach(slot ->
            answer.addPartitions(
                partition(slot, known.get(slot.index()), unserved.get(slot.index()))));
    condition.holders().stream()
        .limit(HOLDERS_MAX)
        .forEach(holder -> answer.addHolders(holder(holder)));
  }

  private QueuePartition partition(
      PartitionSlot slot, @Nullable PartitionReport known, @Nullable Unserved unserved) {
    Relocation move = slot.record().relocation();
    QueuePartition.Builder partition =
        QueuePartition.newBuilder()
            .setPartition(slot.index())
            .setStorage(slot.record().storage())
            .setNextStorage(move == null ? "" : move.storage())
            .setNode(owner(slot))
            .setNotServed(unserved != null)
            .setNextNode(unserved == null || unserved.next() == null ? "" : unserved.next());
    if (known != null && known.chains().suspended().counts().total() > 0) {
      SuspendedCounts counts = known.chains().suspended().counts();
      partition
          .setWaitingForParts(OverviewLines.clamped(counts.parts()))
          .setWaitingForSignal(OverviewLines.clamped(counts.signal()))
          .setSleeping(OverviewLines.clamped(counts.sleep()))
          .setExclusive(OverviewLines.exclusive(List.of(known)));
    }
    return known == null
        ? partition.build()
        : partition
            .setEpoch(Math.toIntExact(known.epoch()))
            .setWaiting(OverviewLines.clamped(known.waiting()))
            .setLeased(OverviewLines.clamped(known.leased()))
            .setScheduled(OverviewLines.clamped(known.scheduled()))
            .setRetrying(OverviewLines.clamped(known.retrying().total()))
            .setDelayed(OverviewLines.clamped(known.scheduled() - known.retrying().scheduled()))
            .build();
  }

  private String owner(PartitionSlot slot) {
    return router.ownersOf(List.of(slot)).stream()
        .findFirst()
        .map(NodeId::value)
        .orElse(slot.isServedHere() ? here.value() : "");
  }

  private QueueHolder holder(LeaseHolder holder) {
    return QueueHolder.newBuilder()
        .setClientId(holder.client())
        .setItems(holder.items())
        .setSeconds(Math.max(0, condition.now() - holder.since()) / 1e6)
        .build();
  }
}
