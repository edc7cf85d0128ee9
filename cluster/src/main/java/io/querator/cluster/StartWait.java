package io.querator.cluster;

import java.util.Map;
import java.util.Set;

/// After a restart of the whole cluster, lets the seed nodes join in the same tick. Otherwise the
/// first node would be assigned every partition, open it, and then hand most of them over.
///
/// After a crash of all nodes, the table would also penalize some of them for their [Failures],
/// with the same effect. So once the old memberships have expired, the leader runs the table's
/// clock to the end of that penalty. A table without members has nothing else that could expire.
///
/// Like the [ReleaseWait], this is not a rule of the table, and only changes the leader's ticks.
/// The heartbeat of a process that is already a member is never held back.
///
/// Owned by the [Controller].
final class StartWait {
  /// The wait for each partition is a small part of the time that opening it takes.
  private static final long NANOS_PER_PARTITION = 1_000_000;

  private static final long NANOS_MAX = 10_000_000_000L;

  /// The interval between ticks while the leader [#fastForwards].
  static final long FAST_TICK_NANOS = 5_000_000;

  private final Set<NodeId> seeds;
  private boolean begun;
  private long beganAt;
  private boolean over;

  /// When a first penalty of the expired members ends, on the table's clock.
  private long penaltyEnd;

  StartWait(Set<NodeId> seeds) {
    this.seeds = Set.copyOf(seeds);
  }

  /// Returns whether the heartbeats in `heard` should wait for a later tick.
  boolean holds(OwnershipView view, Map<NodeId, Renewal> heard, long nowNanos) {
    if (seeds.size() > 1 && !view.members().isEmpty()) {
      penaltyEnd = view.now() + OwnershipTable.ELAPSED_MAX_MILLIS + Failures.FIRST_MILLIS;
    }
    if (over || heard.isEmpty()) {
      return false;
    }
    if (!begun) {
      begun = true;
      beganAt = nowNanos;
    }
    long leftNanos =
        beganAt - nowNanos + Math.min(NANOS_MAX, view.partitions().size() * NANOS_PER_PARTITION);
    over =
        (heard.keySet().containsAll(seeds) && !canOutwaitPenalty(view, leftNanos))
            || heard.values().stream().anyMatch(renewal -> isMember(renewal, view))
            || leftNanos < Controller.TICK_NANOS;
    return !over;
  }

  /// Returns whether the table's clock should advance as fast as it can.
  boolean fastForwards(OwnershipView view) {
    return begun && !over && view.members().isEmpty() && view.now() < penaltyEnd;
  }

  private boolean canOutwaitPenalty(OwnershipView view, long leftNanos) {
    long leftMillis = leftNanos / Controller.NANOS_PER_MILLI;
    return view.now() < penaltyEnd
        && view.members().stream().allMatch(one -> one.endsWithin(view.now(), leftMillis));
  }

  private static boolean isMember(Renewal renewal, OwnershipView view) {
    return view.members().stream().anyMatch(one -> one.incarnation().equals(renewal.incarnation()));
  }
}
