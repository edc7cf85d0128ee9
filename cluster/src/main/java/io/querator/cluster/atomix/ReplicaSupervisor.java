package io.querator.cluster.atomix;

import io.querator.cluster.NodeId;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a working [RaftReplica] on this seed's folder.
///
/// Atomix neither reports a failed write nor recovers from one. So a replica is stopped when its
/// disk is full or it makes no progress, and a new replica starts when the folder can be written. A
/// lack of progress alone is no [#failure], because the machine may only be busy.
///
/// The folder is only a cache, because the ownership table can be rebuilt from the database. A log
/// that belongs to another group, or that does not work when it is opened again, is therefore set
/// aside.
///
/// Time is counted in checks, so that a pause of the process is no failure. This object's lock lets
/// only one thread start or stop a replica. Readers do not take it.
final class ReplicaSupervisor {
  /// A stuck leader stops failover. A follower has longer, because it may be waiting for a
  /// snapshot.
  private static final int LEADER_STUCK_CHECKS_MAX = 8;

  private static final int FOLLOWER_STUCK_CHECKS_MAX = 30;

  /// Fewer checks without a leader can be an ordinary election.
  private static final int LEADERLESS_CHECKS_MAX = 3;

  /// Atomix leaks its threads when it fails to open a log, so such attempts must be rare.
  private static final int CHECKS_BETWEEN_FAILED_STARTS = 60;

  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);
  private static final Logger log = LoggerFactory.getLogger(ReplicaSupervisor.class);

  private final RaftSettings settings;
  private final LogFolder folder;
  private final GroupFilter filter;
  private final Supplier<RaftReplica> replicas;
  private final CompletableFuture<Boolean> joined = new CompletableFuture<>();

  /// The latest replica, which may not have started yet or may have stopped.
  private RaftReplica replica;

  private CompletableFuture<?> stopped = CompletableFuture.completedFuture(null);
  private int stuckChecks;
  private int leaderlessChecks;
  private int checksBeforeStart;

  /// How many replicas in a row got stuck, and the last index that any of them applied.
  private int stuckReplicas;

  private long stuckAt;

  /// Why the log is to be set aside before the next replica starts.
  private @Nullable String setAsideBecause;

  private boolean closed;
  private volatile @Nullable RaftReplica running;
  private volatile @Nullable String failure;

  /// @throws RuntimeException if the log cannot be opened
  ReplicaSupervisor(
      RaftSettings settings, LogFolder folder, GroupFilter filter, Supplier<RaftReplica> replicas) {
    this.settings = settings;
    this.folder = folder;
    this.filter = filter;
    this.replicas = replicas;
    folder.storedVoters().flatMap(this::otherVoters).ifPresent(this::setAside);
    filter.reload();
    replica = replicas.get();
  }

  private Optional<String> otherVoters(Set<NodeId> voters) {
    return voters.equals(settings.seeds())
        ? Optional.empty()
        : Optional.of("it belongs to the seed nodes " + voters.stream().sorted().toList());
  }

  /// Returns a future that completes when a replica has caught up with a leader.
  synchronized CompletableFuture<?> start() {
    if (!closed) {
      replica.start().thenRun(() -> joined.complete(true));
      running = replica;
    }
    return joined;
  }

  Optional<RaftReplica> running() {
    return Optional.ofNullable(running);
  }

  Optional<String> failure() {
    return Optional.ofNullable(failure);
  }

  /// Must be called once a second.
  synchronized void check() {
    if (!closed && running != null && mustStop()) {
      stop();
    }
    if (!closed && running == null) {
      failure = restart().orElse(null);
    }
    if (running != null && replica.appliedIndex() > stuckAt) {
      stuckReplicas = 0;
    }
  }

  private boolean mustStop() {
    stuckChecks = replica.isStuck() ? stuckChecks + 1 : 0;
    leaderlessChecks = filter.isLed() ? 0 : leaderlessChecks + 1;
    if (leaderlessChecks >= LEADERLESS_CHECKS_MAX) {
      setAsideBecause = obstacleToElection().orElse(null);
    }
    if (stuckChecks
        >= (replica.isRaftLeader() ? LEADER_STUCK_CHECKS_MAX : FOLLOWER_STUCK_CHECKS_MAX)) {
      stuckReplicas++;
      stuckAt = Math.max(stuckAt, replica.appliedIndex());
      setAsideBecause =
          stuckReplicas > 1 ? "it has made no progress after it was opened again" : setAsideBecause;
      log.atWarn()
          .addKeyValue("folder", folder.path())
          .log("the Raft log makes no progress, and is opened again");
      return true;
    }
    return setAsideBecause != null || folder.isFull();
  }

  private Optional<String> obstacleToElection() {
    if (filter.isReplaced()) {
      return Optional.of("the other seed nodes have begun another log");
    }
    // A seed votes only for a log that is as long as its own. If it must not lead either, the
    // longest log would block every election that needs its vote.
    if (!replica.mayLead() && filter.isAskedToVote()) {
      return Optional.of("this node must not lead, and the other seed nodes need its vote");
    }
    // A leader of 0.6.0 can have replaced the voters since the start.
    return otherVoters(replica.voters());
  }

  private void stop() {
    running = null;
    stuckChecks = 0;
    leaderlessChecks = 0;
    stopped = replica.stop();
    stopped
        .<@Nullable Object>handle((_, _) -> null)
        .completeOnTimeout(null, STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .join();
  }

  /// Returns why no new replica could start.
  private Optional<String> restart() {
    if (!stopped.isDone()) {
      return Optional.of("a write hangs");
    }
    if (checksBeforeStart > 0) {
      checksBeforeStart--;
      return failure();
    }
    Optional<String> unwritable = folder.writeError();
    if (unwritable.isPresent()) {
      return unwritable;
    }
    try {
      replica = reopen();
    } catch (RuntimeException | InternalError e) { // A mapped file fails with an InternalError.
      checksBeforeStart = CHECKS_BETWEEN_FAILED_STARTS;
      return Optional.of(e.toString());
    }
    CompletableFuture<?> _ = start();
    return Optional.empty();
  }

  private RaftReplica reopen() {
    if (setAsideBecause == null) {
      try {
        return replicas.get();
      } catch (RuntimeException e) {
        if (RaftGroup.isFileSystemError(e)) {
          throw e;
        }
        setAsideBecause = "it cannot be opened again: " + e;
      }
    }
    setAside(setAsideBecause);
    setAsideBecause = null;
    return replicas.get();
  }

  private void setAside(String why) {
    log.atWarn()
        .addKeyValue("folder", folder.path())
        .addKeyValue("reason", why)
        .log("setting the local Raft log aside, and beginning with an empty one");
    folder.setAside();
    filter.reload();
    stuckAt = 0;
    stuckReplicas = 0;
  }

  synchronized void close() {
    closed = true;
    stop();
  }
}
