package io.querator.cluster;

import static java.util.Objects.requireNonNull;

import io.querator.storage.PartitionKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// A pure function that relieves an overloaded node. It swaps busy partitions of that node with
/// quiet partitions of nodes that have spare capacity, so the nodes' partition counts stay equal.
///
/// For example, six equally busy partitions saturate node a, and the nodes b and c are idle. Each
/// partition counts as a sixth of a's use, so the plan gives two to b and two to c.
public final class SwapPlanner {
  /// A plan must lower the highest use among its nodes by this much.
  static final double GAIN_MIN = 0.1;

  /// Each swap of a plan must contribute this much, which is worth a handover.
  private static final double STEP_MIN = 0.005;

  /// If the partitions' loops account for a smaller share of a node's processor time, something
  /// else keeps the node busy, such as the JIT compiler.
  private static final double LOOPS_SHARE_MIN = 0.02;

  static final int SWAPS_MAX = 16;

  /// One planned swap.
  ///
  /// @param busy moves from the overloaded node `from` to `to`
  /// @param quiet moves in the other direction
  public record Step(
      PartitionKey busy, PartitionKey quiet, NodeId from, NodeId to, String reason) {}

  /// @param fromUse the expected use of the overloaded node after the swap
  private record Choice(Ownership busy, Ownership quiet, double fromUse, double toUse) {
    double highest() {
      return Math.max(fromUse, toUse);
    }
  }

  private final SortedMap<NodeId, NodeLoad> loads;
  private final NodeId from;
  private final double gainMin;
  private final double targetUseMax;

  /// The expected use of each node after the swaps so far.
  private final Map<NodeId, Double> uses = new HashMap<>();

  /// How many processors each partition keeps busy. Partitions that no node lists count as idle.
  private final Map<PartitionKey, Double> costs = new HashMap<>();

  /// The partitions that may still move, by owner, the cheapest first.
  private final Map<NodeId, List<Ownership>> movable = new HashMap<>();

  private final HomeCounts homes = new HomeCounts();

  /// Returns the swaps for the busiest node that can be relieved, or none.
  ///
  /// @param loads has every member of the cluster
  /// @param partitions all of them are served
  /// @param pinned these partitions do not move
  /// @param margin by how much the uses and the gain must be beyond their thresholds
  static List<Step> plan(
      Map<NodeId, NodeLoad> loads,
      Collection<Ownership> partitions,
      Set<PartitionKey> pinned,
      double margin) {
    return new TreeMap<>(loads)
        .entrySet().stream()
            .filter(node -> isOverloadedByPartitions(node.getValue(), margin))
            .sorted(Comparator.comparingDouble(node -> -node.getValue().use()))
            .map(node -> new SwapPlanner(loads, node.getKey(), margin).relieve(partitions, pinned))
            .filter(steps -> !steps.isEmpty())
            .findFirst()
            .orElse(List.of());
  }

  private static boolean isOverloadedByPartitions(NodeLoad load, double margin) {
    return load.use() >= NodeLoad.USE_HIGH + margin
        && load.busy() >= LOOPS_SHARE_MIN * load.use() * load.processors();
  }

  private SwapPlanner(Map<NodeId, NodeLoad> loads, NodeId from, double margin) {
    this.loads = new TreeMap<>(loads);
    this.from = from;
    gainMin = GAIN_MIN + margin;
    targetUseMax = NodeLoad.USE_HIGH - margin;
    loads.forEach((node, load) -> {
      uses.put(node, load.use());
      load.partitions().forEach(one -> costs.put(one.key(), estimateCost(load, one)));
    });
  }

  /// A node's other work, such as forwarding, is not charged to its quiet partitions.
  private static double estimateCost(NodeLoad load, NodeLoad.Partition partition) {
    return Math.min(load.useOf(partition) * load.processors(), partition.busy() / LOOPS_SHARE_MIN);
  }

  private List<Step> relieve(Collection<Ownership> partitions, Set<PartitionKey> pinned) {
    double mean = uses.values().stream().mapToDouble(use -> use).average().orElseThrow();
    if (uses.values().stream().allMatch(use -> use >= targetUseMax)) {
      return List.of();
    }
    findMovable(partitions, pinned);
    List<Step> steps = new ArrayList<>();
    double highestTarget = 0;
    double enough = Math.min(mean + GAIN_MIN / 2, load(from).use() - gainMin);
    while (steps.size() < SWAPS_MAX && use(from) > enough) {
      Optional<Choice> best = best().filter(one -> one.highest() <= use(from) - STEP_MIN);
      if (best.isEmpty()) {
        break;
      }
      steps.add(take(best.get()));
      highestTarget = Math.max(highestTarget, best.get().toUse());
    }
    boolean gains = Math.max(use(from), highestTarget) <= load(from).use() - gainMin;
    return gains ? steps : List.of();
  }

  /// A queue that is on every node stays, because its load follows the clients' connections.
  private void findMovable(Collection<Ownership> partitions, Set<PartitionKey> pinned) {
    partitions.forEach(homes::add);
    loads.keySet().forEach(node -> movable.put(node, new ArrayList<>()));
    for (Ownership partition : partitions) {
      boolean everywhere =
          loads.keySet().stream().allMatch(node -> homes.ofQueueOn(partition.queue(), node) > 0);
      if (!everywhere && !pinned.contains(partition.key())) {
        movableOn(owner(partition)).add(partition);
      }
    }
    movable.values().forEach(owned -> owned.sort(Comparator.comparingDouble(this::cost)));
  }

  private Optional<Choice> best() {
    List<Choice> choices = new ArrayList<>();
    List<Ownership> busy = movableOn(from).stream().filter(one -> cost(one) > 0).toList();
    for (NodeId to : loads.keySet()) {
      if (load(to).use() < targetUseMax) {
        Optional<Ownership> quiet =
            movableOn(to).stream().filter(one -> keepsSpread(one, from)).findFirst();
        busy.stream()
            .filter(one -> quiet.isPresent() && keepsSpread(one, to))
            .forEach(one -> choices.add(choice(one, quiet.orElseThrow())));
      }
    }
    return choices.stream()
        .min(Comparator.comparingDouble(Choice::highest).thenComparingDouble(Choice::toUse));
  }

  private boolean keepsSpread(Ownership partition, NodeId to) {
    return homes.ofQueueOn(partition.queue(), to)
        < homes.ofQueueOn(partition.queue(), owner(partition));
  }

  private Choice choice(Ownership busy, Ownership quiet) {
    double moved = cost(busy) - cost(quiet);
    NodeId to = owner(quiet);
    return new Choice(
        busy,
        quiet,
        use(from) - moved / load(from).processors(),
        use(to) + moved / load(to).processors());
  }

  private Step take(Choice choice) {
    NodeId to = owner(choice.quiet());
    move(choice.busy(), to);
    move(choice.quiet(), from);
    uses.put(from, choice.fromUse());
    uses.put(to, choice.toUse());
    String reason =
        String.format(
            Locale.ROOT,
            "node %s uses %.0f%% of its processors and node %s %.0f%%; the partition causes %.0f%%",
            from,
            100 * load(from).use(),
            to,
            100 * load(to).use(),
            100 * cost(choice.busy()) / load(from).processors());
    return new Step(choice.busy().key(), choice.quiet().key(), from, to, reason);
  }

  private void move(Ownership partition, NodeId to) {
    movableOn(owner(partition)).remove(partition);
    homes.remove(partition);
    homes.add(partition.releasing(to, partition.since()));
  }

  private double cost(Ownership partition) {
    return costs.getOrDefault(partition.key(), 0.0);
  }

  private double use(NodeId node) {
    return requireNonNull(uses.get(node));
  }

  private NodeLoad load(NodeId node) {
    return requireNonNull(loads.get(node));
  }

  private List<Ownership> movableOn(NodeId node) {
    return requireNonNull(movable.get(node));
  }

  private static NodeId owner(Ownership partition) {
    return requireNonNull(partition.owner());
  }
}
