package io.querator.cluster;

import java.util.Map;
import java.util.Set;

/// After a restart of the whole cluster, lets the seed nodes join in the same tick. Otherwise the
/// first node would be assigned every partition, open it, and then hand most of them over.
///
/// Like the [ReleaseWait], this is not a rule of the table. The leader only keeps the heartbeats
/// out of its ticks for a while, and never that of a process which is already a member.
///
/// Owned by the [Controller].
final class StartWait {
  /// The wait for each partition is a small part of the time that opening it takes.
  private static final long NANOS_PER_PARTITION = 1_000_000;

  private static final long NANOS_MAX = 10_000_000_000L;

  private final Set<NodeId> seeds;
  private boolean begun;
  private long beganAt;
  private boolean over;

  StartWait(Set<NodeId> seeds) {
    this.seeds = Set.copyOf(seeds);
  }

  /// Returns whether the heartbeats in `heard` should wait for a later tick.
  boolean holds(OwnershipView view, Map<NodeId, Renewal> heard, long nowNanos) {
    if (over || heard.isEmpty()) {
      return false;
    }
    if (!begun) {
      begun = true;
      beganAt = nowNanos;
    }
    over =
        heard.keySet().containsAll(seeds)
            || heard.values().stream().anyMatch(renewal -> isMember(renewal, view))
            || nowNanos - beganAt + Controller.TICK_NANOS
                > Math.min(NANOS_MAX, view.partitions().size() * NANOS_PER_PARTITION);
    return !over;
  }

  private static boolean isMember(Renewal renewal, OwnershipView view) {
    return view.members().stream().anyMatch(one -> one.incarnation().equals(renewal.incarnation()));
  }
}
