package io.querator.api.diagnose;

import io.querator.api.RequestContext;
import io.querator.api.route.NodeCall;
import io.querator.client.message.LineupTenant;
import io.querator.client.message.QueueExplainRequest;
import io.querator.client.message.QueueExplainResponse;
import io.querator.client.message.QueueLineup;
import io.querator.queue.InspectCommand;
import io.querator.queue.Outcome;
import io.querator.queue.inspect.Lineup;
import io.querator.service.ServedQueue;
import io.querator.service.clusterstats.ClusterStats;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.stats.QueueStats;
import io.querator.storage.Micros;
import io.querator.storage.Parallel;
import io.querator.storage.catalog.TenantRule;
import io.querator.storage.item.Subqueue;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Collects a queue's [Lineup]: the tenants that are served next, and the tenants and groups that
/// are held back. It sends one `queue.explain` to each other owner, which answers with only its own
/// lineup.
public record Lineups(
    ClusterStats clusterStats,
    InstantSource clock,
    NodeCall<QueueExplainRequest, QueueExplainResponse> nodes) {
  static final QueueLineup NONE = QueueLineup.getDefaultInstance();

  private static final QueueLineup SILENT = QueueLineup.newBuilder().setIncomplete(true).build();
  static final Duration TIMEOUT = Duration.ofSeconds(1);

  /// Returns the lineup of the whole queue. It is [#NONE] if no waiting item uses flow control, and
  /// no limit holds items back.
  QueueLineup of(ServedQueue queue, QueueStats stats, RequestContext context) {
    List<PartitionSlot> slots = worthAsking(queue, stats);
    if (slots.isEmpty()) {
      return NONE;
    }
    QueueExplainRequest request =
        QueueExplainRequest.newBuilder().setQueueName(queue.name()).build();
    List<QueueLineup> parts = new ArrayList<>();
    nodes
        .askOwners(slots, request, context)
        .forEach(answer -> parts.add(answer.map(QueueExplainResponse::getLineup).orElse(SILENT)));
    parts.add(here(queue));
    parts.addAll(plain(queue, stats));
    QueueLineup all = LineupMessages.merged(parts);
    boolean named = all.getTenantsList().stream().anyMatch(tenant -> !tenant.getName().isEmpty());
    return named ? all : all.toBuilder().clearTenants().build();
  }

  QueueLineup here(ServedQueue queue) {
    long deadline = Micros.of(clock.instant().plus(TIMEOUT));
    return LineupMessages.merged(
        Parallel.map(
            worthAsking(queue, clusterStats.here(queue)),
            slot ->
                queue.call(slot, new InspectCommand.WhoIsNext(), deadline)
                        instanceof Outcome.Done<Lineup>(var lineup)
                    ? LineupMessages.of(lineup, slot.index())
                    : SILENT));
  }

  private static List<PartitionSlot> worthAsking(ServedQueue queue, QueueStats stats) {
    return stats.partitions().stream()
        .filter(one -> one.flow() != null && !one.stalled())
        .filter(one -> one.waiting() > 0 || !one.exact() || one.retrying().blockedGroups() > 0)
        .flatMap(one -> Stream.ofNullable(queue.partition(one.index())))
        .toList();
  }

  /// Returns the lineups of the partitions that have never used flow control. They are derived from
  /// the statistics, without asking those partitions.
  private static List<QueueLineup> plain(ServedQueue queue, QueueStats stats) {
    double weight =
        queue.record().definition().flow().tenants().stream()
            .filter(rule -> rule.name().isEmpty() && rule.weight() > 0)
            .mapToDouble(TenantRule::weight)
            .findAny()
            .orElse(1);
    return stats.partitions().stream()
        .filter(one -> one.flow() == null && one.waiting() > 0)
        .map(one ->
            LineupTenant.newBuilder()
                .setPartition(one.index())
                .setPriority(Subqueue.PRIORITY_NORMAL)
                .setWeight(weight)
                .setLeased(OverviewLines.clamped(one.leased()))
                .setWaiting(OverviewLines.clamped(one.waiting()))
                .setAtLeast(!one.exact()))
        .map(tenant -> QueueLineup.newBuilder().addTenants(tenant).build())
        .toList();
  }
}
