package io.querator.node;

import io.querator.cluster.Failover;
import io.querator.cluster.NodeId;
import io.querator.cluster.NodeLoad;
import io.querator.cluster.Ownership;
import io.querator.cluster.OwnershipView;
import io.querator.cluster.member.ClusterMember;
import io.querator.node.config.MetricSettings;
import io.querator.node.metric.FailoverMeasures;
import io.querator.node.metric.NodeMetrics;
import io.querator.service.health.NodeLoads.QueueLoad;
import io.querator.service.health.SeedStatus;
import io.querator.service.health.SharedMachine;
import io.querator.service.wiring.NodeService;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Exports cluster metrics from one member's view. Views are delivered by one thread at a time.
final class ClusterReadings {
  private static final double MILLIS = 1_000.0;

  private final FailoverMeasures failovers;
  private final Set<Long> told = new HashSet<>();
  private final AtomicLong moves = new AtomicLong();
  private long movesInLastView;
  private boolean begun;

  private ClusterReadings(FailoverMeasures failovers) {
    this.failovers = failovers;
    for (Failover.Cause cause : Failover.Cause.values()) {
      failovers.expect(label(cause));
    }
  }

  /// Registers the metrics.
  static void show(NodeMetrics metrics, NodeService service, MetricSettings settings) {
    ClusterMember member = service.member();
    Supplier<OwnershipView> view = member::view;
    metrics.gauge("cluster_nodes", "Nodes that are alive.", () -> view.get().members().size());
    metrics.gauge(
        "cluster_partitions_owned", "Partitions that this node owns.", () -> owned(member).count());
    metrics.gauge(
        "cluster_partition_epoch_max",
        "The highest epoch of a partition that this node owns.",
        () -> owned(member).mapToLong(Ownership::epoch).max().orElse(0));
    metrics.gauge(
        "cluster_partitions_not_serving",
        "Partitions that have no owner, or are failing or unreachable. Take the maximum"
            + " over nodes.",
        service::unservedPartitions);
    showSeeds(metrics, service.clusterFindings()::seeds);
    metrics.gauge(
        "cluster_seed_majority_on_one_machine",
        "1 if one machine holds a majority of the seed nodes, according to cluster.machine, and otherwise 0.",
        () ->
            service.clusterFindings().all().stream()
                .filter(one -> one.finding().kind().equals(SharedMachine.KIND))
                .count());
    showLoad(metrics, service, settings.queuesMax());
    metrics.gauge(
        "cluster_renewal_age_seconds",
        "Time since the Raft leader last received a heartbeat from this node.",
        () -> member.silence().toMillis() / MILLIS);
    ClusterReadings readings = new ClusterReadings(metrics.failovers());
    metrics.counter(
        "cluster_moves",
        "Planned handovers of partitions in the whole cluster. Do not sum over nodes.",
        readings.moves::get);
    metrics.counter(
        "cluster_renewals_late",
        "Heartbeats that took longer than half of the heartbeat timeout.",
        member::lateRenewals);
    metrics.counter("cluster_terms", "How often this node became the Raft leader.", member::terms);
    metrics.counter(
        "cluster_swaps",
        "Swaps of two partitions that this node started as the leader.",
        member::swaps);
    member.onChange(readings::see);
  }

  private static void showLoad(NodeMetrics metrics, NodeService service, int queuesMax) {
    metrics.gauge(
        "cluster_node_cpu_cores",
        "The cores that this node may use.",
        () -> service.load().map(NodeLoad::processors).orElse(Double.NaN));
    metrics.gauge(
        "cluster_node_cpu_ratio",
        "The share of its cores that this node used over 30 s.",
        () -> service.load().map(NodeLoad::use).orElse(Double.NaN));
    metrics.gauges(
        "cluster_queue_cpu_ratio",
        "The estimated CPU share of each of this node's ten busiest queues.",
        "queue",
        () ->
            service.load().stream()
                .flatMap(load -> service.clusterFindings().loads().busiestQueues(load).stream())
                .limit(queuesMax)
                .collect(Collectors.toMap(QueueLoad::queue, QueueLoad::use)));
  }

  private static void showSeeds(NodeMetrics metrics, Supplier<SeedStatus> status) {
    metrics.gauge(
        "cluster_seed_failures_tolerated",
        "How many more seed nodes can fail without stopping failover, or -1 if this node reaches"
            + " no leader.",
        () -> status.get().failuresTolerated());
    metrics.gauges(
        "cluster_seed_missing",
        "1 if the seed node is down, cut off or unable to vote, and otherwise 0.",
        "seed",
        () -> missing(status.get()));
  }

  private static Map<String, Integer> missing(SeedStatus status) {
    return status.seeds().stream()
        .collect(Collectors.toMap(NodeId::value, seed -> status.missing().contains(seed) ? 1 : 0));
  }

  private static Stream<Ownership> owned(ClusterMember member) {
    return member.view().partitions().stream()
        .filter(partition -> member.node().equals(partition.owner()));
  }

  /// Failovers and moves that had ended before this node joined are not counted.
  private void see(OwnershipView view) {
    Set<Long> ended = new HashSet<>();
    for (Failover failover : view.failovers()) {
      if (failover.waiting().isEmpty()) {
        ended.add(failover.index());
        if (begun && !told.contains(failover.index())) {
          failovers.observe(label(failover.cause()), failover.durationMillis(view.now()) / MILLIS);
        }
      }
    }
    told.clear();
    told.addAll(ended);
    if (begun) {
      moves.addAndGet(Math.max(0, view.moves() - movesInLastView));
    }
    movesInLastView = view.moves();
    begun = true;
  }

  private static String label(Failover.Cause cause) {
    return cause.name().toLowerCase(Locale.ROOT);
  }
}
