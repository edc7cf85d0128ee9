package io.querator.cluster;

import static java.util.Objects.requireNonNull;

import io.querator.cluster.Ownership.State;
import io.querator.cluster.OwnershipCommand.BeginGeneration;
import io.querator.cluster.OwnershipCommand.Define;
import io.querator.cluster.OwnershipCommand.PartitionDefinition;
import io.querator.cluster.OwnershipCommand.Swap;
import io.querator.cluster.OwnershipCommand.Tick;
import io.querator.cluster.Renewal.Fate;
import io.querator.cluster.Renewal.Report;
import io.querator.storage.PartitionKey;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;

/// A real table and a real [SwapPolicy], with modelled nodes whose measurements are noisy.
///
/// Each partition demands some processor time. A node that cannot meet all demands shares its
/// processors in proportion to them.
final class LoadSimulation {
  static final NodeId A = new NodeId("a");
  static final NodeId B = new NodeId("b");
  static final NodeId C = new NodeId("c");

  private static final long TICK_MILLIS = 250;
  private static final long SAMPLE_MILLIS = 5_000;

  /// What a node without work uses, in processors.
  private static final double IDLE = 0.03;

  /// The share of a request's processor time that is spent in the partition's loop.
  private static final double IN_LOOP = 0.15;

  /// The processors that each partition would keep busy.
  final Map<PartitionKey, Double> demands = new HashMap<>();

  /// These nodes send no load.
  final Set<NodeId> silent = new HashSet<>();

  /// The table's time of each swap.
  final List<Long> swaps = new ArrayList<>();

  final SplittableRandom random;

  /// The share of the demands that the database lets through.
  double databaseSpeed = 1;

  private final OwnershipTable table = new OwnershipTable();
  private final SwapPolicy policy = new SwapPolicy(0);
  private final SortedMap<NodeId, Node> nodes = new TreeMap<>();
  private final Map<UUID, NodeLoad> loads = new HashMap<>();
  private long index;

  private record Sample(double use, Map<PartitionKey, Double> busy) {}

  private record Node(UUID incarnation, double processors, Deque<Sample> samples) {}

  /// Starts the nodes a, b and c with one processor each.
  LoadSimulation(long seed, int queues, int partitionsEach) {
    random = new SplittableRandom(seed);
    List.of(A, B, C).forEach(node -> add(node, 1));
    List<PartitionDefinition> partitions = new ArrayList<>();
    for (int i = 0; i < queues * partitionsEach; i++) {
      partitions.add(new PartitionDefinition(PartitionKey.random(random), i / partitionsEach));
    }
    table.apply(++index, new BeginGeneration(1));
    tick();
    table.apply(++index, new Define(partitions, List.of()));
    tick();
  }

  void add(NodeId node, double processors) {
    Node before = nodes.get(node);
    UUID incarnation = before == null ? new UUID(0, nodes.size()) : before.incarnation();
    nodes.put(node, new Node(incarnation, processors, new ArrayDeque<>()));
  }

  OwnershipView view() {
    return table.view();
  }

  List<PartitionKey> on(NodeId node) {
    return view().partitions().stream()
        .filter(one -> node.equals(one.owner()))
        .map(Ownership::key)
        .toList();
  }

  /// Makes the first `count` partitions of a node busy.
  void busy(NodeId node, int count, double demand) {
    on(node).subList(0, count).forEach(key -> demands.put(key, demand));
  }

  /// Returns the processors that currently work for partitions.
  double throughput() {
    return nodes.keySet().stream().mapToDouble(node -> demand(node) * served(node)).sum();
  }

  /// Returns how many swaps happened during that time.
  int run(Duration time) {
    int before = swaps.size();
    for (long passed = 0; passed < time.toMillis(); passed += TICK_MILLIS) {
      tick();
      OwnershipView view = view();
      if (view.now() % SAMPLE_MILLIS == 0) {
        nodes.forEach(this::sample);
      }
      policy
          .next(view, table.isSettled(), loads)
          .ifPresent(step -> {
            table.apply(++index, new Swap(step.busy(), step.quiet(), view.changedAt()));
            swaps.add(view.now());
          });
    }
    return swaps.size() - before;
  }

  private void tick() {
    List<Renewal> renewals = new ArrayList<>();
    OwnershipView view = view();
    nodes.forEach((id, node) -> {
      List<Report> reports =
          view.partitions().stream()
              .filter(one -> id.equals(one.owner()) && one.state() != State.SERVING)
              .map(one -> new Report(one.key(), one.version(), one.epoch() + 1, fate(one)))
              .toList();
      renewals.add(new Renewal(id, node.incarnation(), "api", "peer", true, 9, "1", 1, reports));
    });
    table.apply(++index, new Tick(new UUID(1, 1), TICK_MILLIS, 1_500, renewals));
  }

  private static Fate fate(Ownership partition) {
    return partition.state() == State.RELEASING ? Fate.RELEASED : Fate.OPENED;
  }

  private double demand(NodeId node) {
    return on(node).stream().mapToDouble(this::demand).sum();
  }

  private double demand(PartitionKey key) {
    return demands.getOrDefault(key, 0.0) * databaseSpeed;
  }

  /// Returns the share of its demands that a node meets.
  private double served(NodeId node) {
    double free = requireNonNull(nodes.get(node)).processors() - IDLE;
    return demand(node) <= free ? 1 : free / demand(node);
  }

  private void sample(NodeId id, Node node) {
    double served = served(id);
    Map<PartitionKey, Double> busy = new HashMap<>();
    on(id).forEach(key -> busy.put(key, noisy(demand(key) * served * IN_LOOP)));
    double use = noisy((IDLE + demand(id) * served) / node.processors());
    node.samples().add(new Sample(Math.min(1, use), busy));
    if (node.samples().size() > NodeLoad.WINDOW_MILLIS / SAMPLE_MILLIS) {
      node.samples().remove();
    }
    if (!silent.contains(id)) {
      loads.put(node.incarnation(), average(node));
    }
  }

  private double noisy(double value) {
    return value * random.nextDouble(0.9, 1.1);
  }

  private static NodeLoad average(Node node) {
    int count = node.samples().size();
    Map<PartitionKey, Double> busy = new TreeMap<>();
    for (Sample sample : node.samples()) {
      sample.busy().forEach((key, share) -> busy.merge(key, share / count, Double::sum));
    }
    return new NodeLoad(
        node.processors(),
        node.samples().stream().mapToDouble(Sample::use).sum() / count,
        busy.values().stream().mapToDouble(share -> share).sum(),
        busy.entrySet().stream()
            .map(entry -> new NodeLoad.Partition(entry.getKey(), entry.getValue()))
            .sorted(Comparator.comparingDouble(NodeLoad.Partition::busy).reversed())
            .limit(NodeLoad.PARTITIONS_MAX)
            .toList());
  }
}
