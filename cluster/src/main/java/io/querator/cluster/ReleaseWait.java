package io.querator.cluster;

import io.querator.cluster.Ownership.State;
import java.util.function.Predicate;

/// Gives a live owner more time than [OwnershipTable#RELEASE_MAX_MILLIS] to release a partition. It
/// may be waiting for the outcome of a commit, which it could no longer find out after a takeover.
///
/// The extra time is not a rule of the table, because seed nodes of older versions must make the
/// same decisions. Instead, the leader's ticks stop advancing the table's clock. They advance it
/// again as soon as a node may have failed, so that the table can react.
///
/// Owned by the [Controller].
final class ReleaseWait {
  /// The clock stops when a release has taken this long. The rest of the table's limit is left for
  /// the moments in which a heartbeat is late.
  static final long SLOW_MILLIS = 1_000;

  /// The longest time for which the clock stops. It covers the default commit timeout twice.
  static final long STOP_MAX_MILLIS = 25_000;

  private long stoppedMillis;

  /// Returns how far a tick should advance the clock when `elapsedMillis` have passed.
  long advance(OwnershipView view, Predicate<NodeId> isSilent, long elapsedMillis) {
    if (!hasSlowRelease(view)) {
      stoppedMillis = 0;
      return elapsedMillis;
    }
    if (stoppedMillis >= STOP_MAX_MILLIS || mayHaveFailure(view, isSilent)) {
      return elapsedMillis;
    }
    stoppedMillis += elapsedMillis;
    return 0;
  }

  private static boolean hasSlowRelease(OwnershipView view) {
    return view.partitions().stream()
        .anyMatch(one -> one.state() == State.RELEASING && view.now() - one.since() >= SLOW_MILLIS);
  }

  /// A database that no node reaches does not count, because a new owner could not use it either.
  private static boolean mayHaveFailure(OwnershipView view, Predicate<NodeId> isSilent) {
    return view.members().stream().map(Member::id).anyMatch(isSilent)
        || view.members().stream().map(Member::storageReachable).distinct().count() > 1;
  }
}
