package io.querator.cluster;

import io.querator.cluster.Ownership.State;
import io.querator.storage.PartitionKey;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;

/// Gives a live owner more time than [OwnershipTable#RELEASE_MAX_MILLIS] to release a partition. It
/// may be waiting for the outcome of a commit, which it could no longer find out after a takeover.
///
/// The extra time is not a rule of the table, because a stored log must lead to the same decisions
/// when it is replayed. Instead, the leader's ticks stop advancing the table's clock. They advance
/// it again when a node has failed, so that the table can react and can time the failover.
///
/// Owned by the [Controller].
final class ReleaseWait {
  /// The clock stops when a release has taken this long. A node that joined before the release
  /// began has settled by then, so the owner's other partitions can still move to it.
  static final long SLOW_MILLIS = HandOverPace.SETTLE_MILLIS;

  /// The longest time for which the clock stops at once, however many releases are slow. It covers
  /// the default commit timeout twice.
  static final long STOP_MAX_MILLIS = 25_000;

  private long stoppedMillis;

  /// When the release of each releasing partition of [#followed] began.
  private final Map<PartitionKey, Long> releases = new LinkedHashMap<>();

  private OwnershipList followed = OwnershipList.EMPTY;

  /// Returns how far a tick should advance the clock when `elapsedMillis` have passed.
  ///
  /// @param isSilent whether a node has sent no heartbeat for a whole membership lease
  long advance(OwnershipView view, Predicate<NodeId> isSilent, long elapsedMillis) {
    if (!hasSlowRelease(view)) {
      stoppedMillis = 0;
      return elapsedMillis;
    }
    if (stoppedMillis >= STOP_MAX_MILLIS || hasFailure(view, isSilent)) {
      return elapsedMillis;
    }
    stoppedMillis += elapsedMillis;
    return 0;
  }

  private boolean hasSlowRelease(OwnershipView view) {
    for (OwnershipList.Change change : view.partitions().changesSince(followed)) {
      Ownership entry = change.entry();
      if (entry != null && entry.state() == State.RELEASING) {
        releases.put(change.key(), entry.since());
      } else {
        releases.remove(change.key());
      }
    }
    followed = view.partitions();
    return releases.values().stream().anyMatch(since -> view.now() - since >= SLOW_MILLIS);
  }

  /// A database that no node reaches does not count, because a new owner could not use it either.
  private static boolean hasFailure(OwnershipView view, Predicate<NodeId> isSilent) {
    return view.members().stream().map(Member::id).anyMatch(isSilent)
        || view.members().stream().map(Member::storageReachable).distinct().count() > 1
        || view.failovers().stream()
            .anyMatch(one ->
                !one.waiting().isEmpty() && one.durationMillis(view.now()) < STOP_MAX_MILLIS);
  }
}
