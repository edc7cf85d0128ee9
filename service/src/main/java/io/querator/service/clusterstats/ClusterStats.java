package io.querator.service.clusterstats;

import io.querator.cluster.NodeId;
import io.querator.queue.inspect.LeaseHolder;
import io.querator.service.ServedQueue;
import io.querator.service.routing.PartitionReport;
import io.querator.service.routing.PartitionRouter;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.routing.PartitionSlot.Health;
import io.querator.service.stats.QueueStats;
import io.querator.service.stats.WorkHistory;
import io.querator.storage.Micros;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Collects queue statistics from all nodes and merges them. Each node answers from memory, for the
/// partitions that it owns and the clients that are connected to it. Thread-safe.
public final class ClusterStats {
  /// How long a partition may take to report its lease holders.
  private static final Duration HOLDERS_TIMEOUT = Duration.ofSeconds(1);

  /// How long to wait for a partition that is changing owners.
  private static final Duration MOVE_WAIT_MAX = Duration.ofSeconds(1);

  /// A request that is further past its deadline than this does not ask the owners about failures,
  /// because that can take another second.
  private static final long LATE_MICROS_MAX = 500_000;

  private static final Duration DEAD_LETTERS_WAIT_MAX = Duration.ofSeconds(5);

  private final StatsPeers peers;
  private final PartitionRouter router;
  private final InstantSource clock;
  private final Supplier<Set<String>> unavailable;

  /// @param unavailable returns the names of the storages that this node cannot reach
  public ClusterStats(StatsPeers peers, InstantSource clock, Supplier<Set<String>> unavailable) {
    this.peers = peers;
    router = new PartitionRouter(peers, clock);
    this.clock = clock;
    this.unavailable = unavailable;
  }

  /// Returns this node's part of a queue's statistics.
  public QueueStats here(ServedQueue queue) {
    return queue.stats(unavailable.get());
  }

  /// Returns this node's part of the statistics of several queues, see [ServedQueue#overview].
  /// Queues for which this node has nothing to report are left out.
  public List<QueueStats> here(Collection<ServedQueue> queues) {
    Set<String> silent = unavailable.get();
    return queues.stream()
        .map(queue -> queue.overview(silent))
        .filter(one -> !one.isEmpty())
        .toList();
  }

  /// The statistics of all queues.
  ///
  /// @param queues the statistics by queue name
  /// @param silent the nodes that did not answer, or whose version does not provide statistics
  public record All(Map<String, QueueStats> queues, List<NodeId> silent) {
    public All {
      queues = Collections.unmodifiableMap(queues);
      silent = List.copyOf(silent);
    }
  }

  /// Collects the statistics of all queues with one message to each node. It does not wait for
  /// partitions that are changing owners.
  public All all(Collection<ServedQueue> queues) {
    Map<NodeId, Optional<List<QueueStats>>> others =
        router.onEachNode(node -> peers.stats(node, ""));
    Map<String, List<QueueStats>> parts = HashMap.newHashMap(queues.size());
    queues.forEach(queue -> parts.put(queue.name(), new ArrayList<>(1)));
    List<QueueStats> reports = new ArrayList<>(here(queues));
    List<NodeId> silent = new ArrayList<>();
    others.forEach(
        (node, answer) -> answer.ifPresentOrElse(reports::addAll, () -> silent.add(node)));
    for (QueueStats one : reports) {
      List<QueueStats> known = parts.get(one.queue());
      if (known != null) {
        known.add(one);
      }
    }
    Map<String, QueueStats> all = HashMap.newHashMap(parts.size());
    parts.forEach((queue, known) -> all.put(queue, QueueStats.merged(queue, known)));
    return new All(all, silent);
  }

  /// Collects the statistics of one queue. It waits briefly for a partition that is changing
  /// owners, and leaves out a partition that no node serves.
  public QueueStats of(ServedQueue queue) {
    return router
        .retry(
            Micros.of(clock.instant().plus(MOVE_WAIT_MAX)),
            _ -> gather(queue, peers.others()),
            gathered -> gathered.allAnswered() && moves(queue, gathered.stats()))
        .stats();
  }

  private record Gathered(QueueStats stats, boolean allAnswered) {}

  private Gathered gather(ServedQueue queue, List<NodeId> nodes) {
    Collection<Optional<List<QueueStats>>> others =
        router.onEachNode(nodes, node -> peers.stats(node, queue.name())).values();
    List<QueueStats> parts = new ArrayList<>(List.of(here(queue)));
    others.forEach(answer -> answer.ifPresent(parts::addAll));
    return new Gathered(
        QueueStats.merged(queue.name(), parts), others.stream().allMatch(Optional::isPresent));
  }

  /// Collects a queue's activity from all nodes. Nodes that do not answer are left out.
  public QueueActivity activity(ServedQueue queue, WorkHistory.Reach reach) {
    return router.onEachNode(node -> peers.activity(node, queue.name(), reach)).values().stream()
        .reduce(QueueActivity.here(queue, reach), QueueActivity::and);
  }

  /// A cheaper form of [#of] that asks only the owners of the queue's partitions, once each.
  public QueueStats ofOwners(ServedQueue queue) {
    return gather(queue, router.ownersOf(queue.partitions())).stats();
  }

  /// Counts the waiting items of a queue. Only the owners are asked, once each, so a partition that
  /// is changing owners is left out.
  public long waiting(ServedQueue queue) {
    return ofOwners(queue).partitions().stream().mapToLong(PartitionReport::waiting).sum();
  }

  /// Where a lease request can get items now. Both sets have the indexes of partitions.
  ///
  /// @param deliverable the partitions that have an item which can be leased
  /// @param unknown the partitions that are failing or changing owners, or did not answer
  public record Supply(Set<Integer> deliverable, Set<Integer> unknown) {
    public static final Supply NONE = new Supply(Set.of(), Set.of());
  }

  /// Asks the owners of a queue's partitions, once each, whether they have items. Owners publish
  /// their counts before they acknowledge a change, so no acknowledged item is overlooked.
  public Supply supply(ServedQueue queue) {
    if (queue.record().definition().pause().lease()) {
      return Supply.NONE;
    }
    Set<Integer> deliverable = new HashSet<>();
    Set<Integer> unknown = new HashSet<>();
    queue.partitions().forEach(slot -> unknown.add(slot.index()));
    for (PartitionReport partition :
        gather(queue, router.ownersOf(queue.partitions())).stats().partitions()) {
      if (partition.served() && !partition.stalled()) {
        unknown.remove(partition.index());
        if (partition.canDeliver()) {
          deliverable.add(partition.index());
        }
      }
    }
    return new Supply(deliverable, unknown);
  }

  /// Returns the indexes of the partitions whose failure may have kept items from a lease request.
  /// The owners are asked only if there is a sign of such a failure. A late request gets the
  /// suspected partitions unconfirmed.
  ///
  /// @param deadline the request's deadline, in microseconds since 1970
  public Set<Integer> failing(ServedQueue queue, long deadline) {
    Set<Integer> suspected =
        queue.partitions().stream()
            .filter(slot -> slot.isReportedFailing() || slot.healthForChoice() == Health.FAILING)
            .map(PartitionSlot::index)
            .collect(Collectors.toSet());
    if (suspected.isEmpty() || queue.record().definition().pause().lease()) {
      return Set.of();
    }
    boolean isLate = Micros.of(clock.instant()) - deadline > LATE_MICROS_MAX;
    return isLate ? suspected : supply(queue).unknown();
  }

  /// Waits briefly until the items that have died in a queue are in its dead-letter queue. It does
  /// not wait for a partition or a dead-letter queue that is known to be unavailable.
  public void awaitDeadLetters(ServedQueue queue) {
    var _ =
        router.retry(
            Micros.of(clock.instant().plus(DEAD_LETTERS_WAIT_MAX)),
            _ -> gather(queue, router.ownersOf(queue.partitions())).stats().partitions(),
            reports ->
                reports.stream()
                    .anyMatch(one -> !one.stalled() && (one.returning() || one.sendsDead())));
  }

  /// Returns whether a partition that is not failing is absent from all reports, which means that
  /// it is changing owners.
  private static boolean moves(ServedQueue queue, QueueStats known) {
    Set<Integer> there =
        known.partitions().stream().map(PartitionReport::index).collect(Collectors.toSet());
    return queue.partitions().stream()
        .anyMatch(slot -> !there.contains(slot.index()) && slot.health() != Health.FAILING);
  }

  /// Returns the clients that are known to hold leases in a queue. The client that has held items
  /// for the longest time comes first.
  public List<LeaseHolder> holders(ServedQueue queue) {
    Map<String, LeaseHolder> holders = new HashMap<>();
    Stream.concat(
            queue.holders(Micros.of(clock.instant().plus(HOLDERS_TIMEOUT))).stream(),
            router.onEachNode(node -> peers.holders(node, queue.name())).values().stream()
                .flatMap(List::stream))
        .forEach(holder -> holders.merge(holder.client(), holder, LeaseHolder::and));
    return holders.values().stream().sorted(Comparator.comparingLong(LeaseHolder::since)).toList();
  }
}
