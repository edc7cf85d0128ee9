package io.querator.api.admin;

import io.querator.api.CallHandler;
import io.querator.api.RequestContext;
import io.querator.api.queue.QueuePlacements;
import io.querator.client.message.BackendPartition;
import io.querator.client.message.BackendPending;
import io.querator.client.message.BackendPendingQueue;
import io.querator.client.message.StorageBackend;
import io.querator.client.message.StorageBackendsListRequest;
import io.querator.client.message.StorageBackendsListResponse;
import io.querator.service.Queues;
import io.querator.service.ServedQueue;
import io.querator.service.clusterstats.ClusterStats;
import io.querator.service.relocation.PartitionMoves;
import io.querator.service.relocation.RebalancePlan;
import io.querator.service.relocation.RebalancePlan.Move;
import io.querator.service.routing.PartitionReport;
import io.querator.service.stats.QueueStats;
import io.querator.service.storage.Storages;
import io.querator.storage.catalog.PartitionRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Handles `storage/backends.list`, with one message to each node.
record ListBackendsHandler(
    Storages storages, Queues queues, ClusterStats stats, PartitionMoves moves)
    implements CallHandler<StorageBackendsListRequest, StorageBackendsListResponse> {
  private static final int NOT_READY = -1;

  @Override
  public StorageBackendsListResponse handle(
      StorageBackendsListRequest request, RequestContext context) {
    Map<String, StorageBackend.Builder> backends = new LinkedHashMap<>();
    storages
        .affinities()
        .forEach((name, affinity) ->
            backends.put(name, unconfigured(name).setConfigured(true).setAffinity(affinity)));

    List<ServedQueue> all = List.copyOf(queues.all());
    Map<String, QueueStats> counts = stats.all(all).queues();
    for (ServedQueue queue : all) {
      Map<Integer, PartitionReport> reports = new HashMap<>();
      counts
          .getOrDefault(queue.name(), QueueStats.none(queue.name()))
          .partitions()
          .forEach(report -> reports.put(report.index(), report));
      for (PartitionRecord partition : queue.record().partitions()) {
        backends
            .computeIfAbsent(partition.storage(), ListBackendsHandler::unconfigured)
            .addPartitions(partition(queue.name(), partition, reports.get(partition.index())));
      }
    }

    RebalancePlan plan = moves.preview();
    StorageBackendsListResponse.Builder answer = StorageBackendsListResponse.newBuilder();
    backends.forEach((name, backend) ->
        answer.addBackends(
            backend.setPending(
                BackendPending.newBuilder()
                    .addAllCreate(pending(plan, Move::to, name))
                    .addAllDrain(pending(plan, Move::from, name)))));
    return answer.build();
  }

  private static StorageBackend.Builder unconfigured(String name) {
    return StorageBackend.newBuilder().setBackend(name).setConfigured(false);
  }

  /// @param report null if no node has reported the partition
  private static BackendPartition.Builder partition(
      String queue, PartitionRecord record, @Nullable PartitionReport report) {
    BackendPartition.Builder partition =
        BackendPartition.newBuilder()
            .setQueueName(queue)
            .setPartition(record.index())
            .setState(QueuePlacements.state(record));
    if (report == null || !report.served() || report.stalled()) {
      return partition.setFailures(NOT_READY);
    }
    return partition
        .setUnleased(clamped(report.waiting()))
        .setLeased(clamped(report.leased()))
        .setScheduled(clamped(report.scheduled()))
        .setFailures(report.exact() ? 0 : NOT_READY);
  }

  private static int clamped(long count) {
    return Math.clamp(count, 0, Integer.MAX_VALUE);
  }

  /// Returns the moves that have `storage` at the given end.
  private static List<BackendPendingQueue> pending(
      RebalancePlan plan, Function<Move, String> end, String storage) {
    List<BackendPendingQueue> pending = new ArrayList<>();
    plan.byQueue()
        .forEach((queue, moves) -> {
          List<Integer> indexes =
              moves.stream()
                  .filter(move -> end.apply(move).equals(storage))
                  .map(Move::index)
                  .toList();
          if (!indexes.isEmpty()) {
            pending.add(
                BackendPendingQueue.newBuilder()
                    .setQueueName(queue)
                    .addAllPartitions(indexes)
                    .build());
          }
        });
    return pending;
  }
}
