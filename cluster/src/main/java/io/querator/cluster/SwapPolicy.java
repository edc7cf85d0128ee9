package io.querator.cluster;

import static java.util.Objects.requireNonNull;

import io.querator.cluster.Ownership.State;
import io.querator.cluster.SwapPlanner.Step;
import io.querator.storage.PartitionKey;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Decides when the leader asks the [SwapPlanner], and hands out the planned swaps one at a time.
/// It belongs to one term of one leader. All times are milliseconds of the table's clock.
///
/// Not thread-safe.
public final class SwapPolicy {
  /// A younger node is still compiling its code, and its load says little.
  static final long MEMBER_AGE_MIN_MILLIS = 60_000;

  /// After a handover, the loads describe the new placement only when their window has passed.
  static final long MEASURE_MILLIS = NodeLoad.WINDOW_MILLIS + 5_000;

  /// A swapped partition stays on its node for this long.
  static final long PINNED_MILLIS = 300_000;

  /// After this long without a handover or a change of load, a plan needs [#REST_MARGIN].
  /// Otherwise, noise would sooner or later carry a steady load across a threshold that it is close
  /// to.
  private static final long REST_MILLIS = 2 * PINNED_MILLIS;

  private static final double REST_MARGIN = 0.05;

  /// The load has changed if a node's use has changed by more than this.
  private static final double CHANGE_MIN = 2 * SwapPlanner.GAIN_MIN;

  /// For how long handovers can postpone a plan, and likewise loads that keep moving.
  private static final long POSTPONED_MAX_MILLIS = 2 * MEASURE_MILLIS;

  private static final long PLAN_INTERVAL_MILLIS = 5_000;

  /// The pause after a plan that has not helped. It doubles with each further one.
  private static final long BACK_OFF_MIN_MILLIS = 120_000;

  private static final long BACK_OFF_MAX_MILLIS = 3_600_000;

  private final long forcedMillis;

  private final Map<PartitionKey, Long> pinnedUntil = new HashMap<>();
  private final Deque<Step> planned = new ArrayDeque<>();
  private final LoadHistory history = new LoadHistory();
  private @Nullable Trial trial;
  private long moves = -1;

  /// The loads at [#restingSince], or none after a handover.
  private Map<NodeId, NodeLoad> resting = Map.of();

  private long restingSince;

  /// When the planner was last asked, or when this term began.
  private long plannedAt;

  /// Since when every plan that was due has met moving loads, or [Long#MAX_VALUE].
  private long movingSince = Long.MAX_VALUE;

  private long planAt;
  private long backOffMillis;

  /// A plan whose effect has not been measured yet.
  ///
  /// @param gap the [SwapPolicy#gap] before the plan
  private record Trial(List<Step> steps, double gap) {}

  /// @param forcedMillis if positive, two arbitrary partitions are swapped at this interval,
  ///   whatever the loads are. This is for tests
  public SwapPolicy(long forcedMillis) {
    this.forcedMillis = forcedMillis;
  }

  /// Returns the swap to submit now, if any. Call this after each tick.
  ///
  /// @param settled see [OwnershipTable#isSettled]
  /// @param loads the latest load of each process. Nodes on which balancing is turned off have none
  public Optional<Step> next(OwnershipView view, boolean settled, Map<UUID, NodeLoad> loads) {
    long now = view.now();
    history.observe(now, loads);
    if (view.moves() != moves) {
      plannedAt = moves < 0 ? now : plannedAt;
      moves = view.moves();
      resting = Map.of();
      // Deleted queues can cause handovers all the time, which must not prevent every plan.
      long measured = Math.min(now + MEASURE_MILLIS, plannedAt + POSTPONED_MAX_MILLIS);
      planAt = Math.max(planAt, forcedMillis > 0 ? now + forcedMillis : measured);
    }
    if (planned.isEmpty() && now < planAt) {
      return Optional.empty();
    }
    Map<NodeId, NodeLoad> members = loadsOfMembers(view, loads);
    if (members.size() < view.members().size()) {
      planned.clear();
      return Optional.empty();
    }
    // The view can be newer than `settled`.
    if (!settled || view.partitions().stream().anyMatch(one -> one.state() != State.SERVING)) {
      return Optional.empty();
    }
    if (planned.isEmpty()) {
      planAt = now + Math.max(PLAN_INTERVAL_MILLIS, forcedMillis);
      if (forcedMillis <= 0 && waitsForSteadyLoads(now, loads)) {
        return Optional.empty();
      }
      plannedAt = now;
      planned.addAll(forcedMillis > 0 ? arbitrary(view) : plan(view, members));
    }
    return take(view);
  }

  /// A plan from averages that still show the old load would take busy partitions for quiet ones.
  /// One change of the load has passed through the averages well within the limit. If they move for
  /// longer, the load is noisy or periodic, and waiting would not improve them.
  private boolean waitsForSteadyLoads(long now, Map<UUID, NodeLoad> loads) {
    if (!history.isMoving(loads)) {
      movingSince = Long.MAX_VALUE;
      return false;
    }
    movingSince = Math.min(movingSince, now);
    return now - movingSince < POSTPONED_MAX_MILLIS;
  }

  /// Leaves out the members that are too young.
  private Map<NodeId, NodeLoad> loadsOfMembers(OwnershipView view, Map<UUID, NodeLoad> loads) {
    Map<NodeId, NodeLoad> known = new HashMap<>();
    for (Member member : view.members()) {
      NodeLoad load = loads.get(member.incarnation());
      boolean warm = view.now() - member.storageSince() >= MEMBER_AGE_MIN_MILLIS;
      if (load != null && (warm || forcedMillis > 0)) {
        known.put(member.id(), load);
      }
    }
    return known;
  }

  private List<Step> plan(OwnershipView view, Map<NodeId, NodeLoad> members) {
    double margin = margin(members, view.now());
    Trial last = trial;
    trial = null;
    if (last != null) {
      boolean helped = gap(last.steps(), members) <= last.gap() - SwapPlanner.GAIN_MIN / 2;
      backOffMillis =
          helped ? 0 : Math.clamp(2 * backOffMillis, BACK_OFF_MIN_MILLIS, BACK_OFF_MAX_MILLIS);
      if (!helped) {
        planAt = view.now() + backOffMillis;
        return List.of();
      }
    }
    pinnedUntil.values().removeIf(until -> until <= view.now());
    List<Step> steps = SwapPlanner.plan(members, view.partitions(), pinnedUntil.keySet(), margin);
    if (!steps.isEmpty()) {
      trial = new Trial(steps, gap(steps, members));
      planAt = view.now() + MEASURE_MILLIS;
    }
    return steps;
  }

  private double margin(Map<NodeId, NodeLoad> members, long now) {
    boolean steady =
        resting.keySet().equals(members.keySet())
            && members.keySet().stream()
                .allMatch(node -> Math.abs(use(members, node) - use(resting, node)) <= CHANGE_MIN);
    if (!steady) {
      resting = members;
      restingSince = now;
    }
    return now - restingSince < REST_MILLIS ? 0 : REST_MARGIN;
  }

  /// Returns by how much the relieved node's use differs from that of the other nodes, on average.
  /// A node that stays saturated can still have been relieved, because its clients now get more
  /// done.
  private static double gap(List<Step> steps, Map<NodeId, NodeLoad> members) {
    return steps.stream()
        .filter(step -> members.containsKey(step.from()) && members.containsKey(step.to()))
        .mapToDouble(step -> Math.abs(use(members, step.from()) - use(members, step.to())))
        .average()
        .orElse(0);
  }

  private static double use(Map<NodeId, NodeLoad> members, NodeId node) {
    return requireNonNull(members.get(node)).use();
  }

  /// Drops the rest of the plan if a partition has moved or has been deleted since.
  private Optional<Step> take(OwnershipView view) {
    Step step = planned.poll();
    if (step == null
        || !isOn(view, step.busy(), step.from())
        || !isOn(view, step.quiet(), step.to())) {
      planned.clear();
      return Optional.empty();
    }
    pinnedUntil.put(step.busy(), view.now() + PINNED_MILLIS);
    pinnedUntil.put(step.quiet(), view.now() + PINNED_MILLIS);
    return Optional.of(step);
  }

  private static boolean isOn(OwnershipView view, PartitionKey key, NodeId node) {
    Ownership partition = view.partitions().find(key);
    return partition != null && node.equals(partition.owner());
  }

  private static List<Step> arbitrary(OwnershipView view) {
    List<Ownership> shuffled =
        view.partitions().stream()
            .sorted(Comparator.comparingLong(one -> Hashes.mix(one.key().bits() ^ view.index())))
            .toList();
    for (Ownership other : shuffled) {
      Ownership first = shuffled.getFirst();
      NodeId from = requireNonNull(first.owner());
      NodeId to = requireNonNull(other.owner());
      if (!from.equals(to)) {
        return List.of(new Step(first.key(), other.key(), from, to, "querator.swap-millis is set"));
      }
    }
    return List.of();
  }
}
