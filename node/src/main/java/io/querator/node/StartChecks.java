package io.querator.node;

import io.querator.cluster.NodeId;
import io.querator.cluster.member.ClusterMember;
import io.querator.node.check.ClusterChecks;
import io.querator.node.check.SelfCheck;
import io.querator.node.config.NodeSettings;
import io.querator.storage.StorageException;
import io.querator.storage.catalog.Catalogue;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// Holds a node's start until it has passed its [ClusterChecks]. A node without seed nodes has
/// nothing to prove.
///
/// A node that fails a check keeps waiting beyond `start-timeout`. The fix may be on other nodes,
/// and `querator doctor` can name the node only while it runs. Each method therefore returns the
/// deadline for the rest of the start, as a value of [System#nanoTime].
record StartChecks(NodeSettings settings, ClusterChecks checks, StopRequest stop) {
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(1);

  long awaitDatabase(long deadlineNanos) {
    return isAlone()
        ? deadlineNanos
        : await(checks.whenConfirmed(), deadlineNanos, this::noMajority);
  }

  long awaitCallBack(long deadlineNanos) {
    return isAlone() ? deadlineNanos : await(checks.whenReached(), deadlineNanos, this::noMajority);
  }

  /// The node must have started its service. It may become the Raft leader of the old nodes while
  /// it waits, and then has to follow their queue definitions.
  long awaitReleases(ClusterMember member, long deadlineNanos) {
    return isAlone()
        ? deadlineNanos
        : await(checks.whenReleasesFit(), deadlineNanos, () -> noLeader(member));
  }

  /// Call this after [#awaitReleases], so that a start by mistake leaves the old nodes able to
  /// restart.
  void lockOutOldReleases(Catalogue catalogue, long deadlineNanos) {
    while (true) {
      try {
        catalogue.lockOutOldReleases();
        return;
      } catch (StorageException.Unavailable e) {
        if (System.nanoTime() - deadlineNanos > 0) {
          throw new StartException("cannot write to the first storage: " + e.getMessage(), e);
        }
        stop.await(REPORT_INTERVAL);
      }
    }
  }

  private boolean isAlone() {
    return settings.cluster().seeds() == null;
  }

  private long await(
      CompletableFuture<?> passed, long deadlineNanos, Supplier<StartException> timedOut) {
    long deadline = deadlineNanos;
    while (!stop.await(passed, REPORT_INTERVAL) || !checks.setupFailures().isEmpty()) {
      if (!checks.failures().isEmpty()) {
        checks.reportFailures();
        deadline = System.nanoTime() + settings.startTimeout().toNanos();
        stop.await(passed.isDone() ? REPORT_INTERVAL : Duration.ZERO);
      } else if (System.nanoTime() - deadline > 0) {
        throw timedOut.get();
      }
    }
    if (deadline != deadlineNanos) {
      checks.reportFailures();
    }
    return deadline;
  }

  /// Says why this node has found no Raft leader.
  StartException noLeader(ClusterMember member) {
    if (member.logFailure().orElse(null) instanceof String error) {
      return new StartException(
          "cannot write the Raft log in " + settings.data() + ": " + error, null);
    }
    List<NodeId> others = member.otherSeedLists();
    return others.isEmpty()
        ? noMajority()
        : new StartException(
            "there is no Raft leader, and the seed nodes %s have other names in cluster.seeds. %s"
                .formatted(others, SelfCheck.SEEDS_REMEDY),
            null);
  }

  private StartException noMajority() {
    return new StartException(
        "most of the nodes in cluster.seeds cannot be reached, or have another cluster.secret or cluster.tls-authority: "
            + settings.cluster().seeds()
            + (isAlone() || checks.whenConfirmed().isDone() ? "" : "; " + checks.obstacle()),
        null);
  }
}
