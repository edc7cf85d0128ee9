package io.querator.cluster.atomix;

import io.querator.cluster.NodeId;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a working replica on this seed's folder. ADR 66 states the invariants.
///
/// Atomix neither reports a failed write nor recovers from one. So a replica is stopped when its
/// disk is full or it makes no progress, and a new replica starts when the folder can be written.
/// The folder is only a cache, so a log that is corrupt or belongs to another group is set aside.
///
/// Time is counted in calls of [#check], so that a pause of the process is no failure. This
/// object's lock guards all changes, and readers do not take it.
final class ReplicaSupervisor<R extends ReplicaSupervisor.Replica> {
  /// A stuck leader stops failover. A follower has longer, because it may be waiting for a
  /// snapshot.
  static final int LEADER_STUCK_CHECKS_MAX = 8;

  static final int FOLLOWER_STUCK_CHECKS_MAX = 30;

  /// Fewer checks without a leader can be an ordinary election.
  static final int LEADERLESS_CHECKS_MAX = 3;

  static final int STOPPING_CHECKS_MAX = 10;

  /// Atomix leaks its threads when it fails to open a log, so such attempts must be rare.
  static final int CHECKS_BETWEEN_FAILED_STARTS = 60;

  private static final Logger log = LoggerFactory.getLogger(ReplicaSupervisor.class);

  enum State {
    /// The first replica has opened the log, but has not started.
    OPENED,
    /// The replica runs, and its group has a leader or has only just lost it.
    VOTING,
    /// The replica runs, but has heard no leader of its group for longer than an election takes.
    LEADERLESS,
    /// The replica is closing its files.
    STOPPING,
    /// There is no replica, because the folder cannot be written.
    UNWRITABLE,
    /// There is no replica, because even an empty log could not be opened.
    FAILED,
    CLOSED
  }

  /// A [RaftReplica], or a model of one in a simulation.
  interface Replica {
    /// See [RaftGroup#start].
    CompletableFuture<?> start();

    Status status();

    /// Stops sending and answering at once. The future completes when the files are closed.
    CompletableFuture<?> stop();
  }

  /// @param stuck whether the replica has had work since the previous status, and has done none
  /// @param applied the index of the last applied entry
  record Status(boolean leads, boolean stuck, long applied) {}

  private final Set<NodeId> seeds;
  private final LogStore folder;
  private final GroupFilter filter;
  private final Supplier<R> replicas;
  private final CompletableFuture<Boolean> joined = new CompletableFuture<>();
  private volatile State state = State.OPENED;
  private volatile @Nullable String failure;

  /// The latest replica, which may not have started yet or may have stopped.
  private volatile R replica;

  private CompletableFuture<?> stopped = CompletableFuture.completedFuture(null);

  /// The checks since the state has changed, or since a voting replica last had a leader.
  private int checks;

  private int stuckChecks;

  /// The last index of a replica that got stuck, or -1 if a later replica has passed that index.
  private long stuckAt = -1;

  /// Why the log is to be set aside before the next replica opens it.
  private @Nullable String setAsideBecause;

  /// @param replicas opens the log, and throws if it cannot
  /// @throws RuntimeException if the folder cannot be used
  ReplicaSupervisor(Set<NodeId> seeds, LogStore folder, GroupFilter filter, Supplier<R> replicas) {
    this.seeds = seeds;
    this.folder = folder;
    this.filter = filter;
    this.replicas = replicas;
    replica = open();
  }

  /// Returns a future that completes when a replica has caught up with a leader.
  synchronized CompletableFuture<?> start() {
    if (state != State.CLOSED) {
      replica.start().thenRun(() -> joined.complete(true));
      stuckChecks = 0;
      failure = null;
      enter(State.VOTING);
    }
    return joined;
  }

  State state() {
    return state;
  }

  Optional<R> running() {
    State now = state;
    return now == State.VOTING || now == State.LEADERLESS ? Optional.of(replica) : Optional.empty();
  }

  /// Says why the log cannot be written. A lack of progress alone may only be a busy machine.
  Optional<String> failure() {
    return Optional.ofNullable(failure);
  }

  /// Must be called once a second.
  synchronized void check() {
    checks++;
    switch (state) {
      case OPENED, CLOSED -> {}
      case VOTING, LEADERLESS -> watch();
      case STOPPING -> {
        if (stopped.isDone()) {
          restart();
        } else if (checks >= STOPPING_CHECKS_MAX) {
          failure = "a write hangs";
        }
      }
      case UNWRITABLE -> restart();
      case FAILED -> {
        if (checks >= CHECKS_BETWEEN_FAILED_STARTS) {
          restart();
        }
      }
    }
  }

  private void enter(State next) {
    state = next;
    checks = 0;
  }

  private void watch() {
    Status status = replica.status();
    GroupFilter.State group = filter.state();
    if (group == GroupFilter.State.LED) {
      enter(State.VOTING);
    } else if (state == State.LEADERLESS || checks >= LEADERLESS_CHECKS_MAX) {
      enter(State.LEADERLESS);
      setAsideBecause =
          switch (group) {
            case REPLACED -> "the other seed nodes have begun another log";
            case BLOCKING -> "this node must not lead, and the other seed nodes need its vote";
            case LED, ELECTING -> null;
          };
    }
    if (isStuck(status) || setAsideBecause != null || folder.isFull()) {
      enter(State.STOPPING);
      stopped = replica.stop();
    }
  }

  private boolean isStuck(Status status) {
    stuckAt = status.applied() > stuckAt ? -1 : stuckAt;
    stuckChecks = status.stuck() ? stuckChecks + 1 : 0;
    int checksMax = status.leads() ? LEADER_STUCK_CHECKS_MAX : FOLLOWER_STUCK_CHECKS_MAX;
    if (stuckChecks < checksMax) {
      return false;
    }
    log.warn("the Raft log makes no progress, and is opened again");
    if (stuckAt >= 0) {
      setAsideBecause = "it has made no progress after it was opened again";
    }
    stuckAt = Math.max(stuckAt, status.applied());
    return true;
  }

  private @Nullable String otherVoters(Set<NodeId> voters) {
    return voters.equals(seeds)
        ? null
        : "it belongs to the seed nodes " + voters.stream().sorted().toList();
  }

  private void restart() {
    Optional<String> unwritable = folder.writeError();
    if (unwritable.isPresent()) {
      failure = unwritable.get();
      enter(State.UNWRITABLE);
      return;
    }
    try {
      replica = open();
    } catch (RuntimeException | InternalError e) { // A mapped file fails with an InternalError.
      failure = e.toString();
      enter(State.FAILED);
      return;
    }
    CompletableFuture<?> _ = start();
  }

  /// This is the only place that sets a log aside.
  private R open() {
    try {
      if (setAsideBecause == null) {
        setAsideBecause = otherVoters(folder.storedVoters().orElse(seeds));
      }
      if (setAsideBecause == null) {
        filter.reload();
        return replicas.get();
      }
    } catch (RuntimeException e) {
      if (isFileSystemError(e)) {
        throw e;
      }
      setAsideBecause = "the Raft log is corrupt: " + e;
    }
    log.atWarn()
        .addKeyValue("reason", setAsideBecause)
        .log("setting the local Raft log aside, and beginning with an empty one");
    folder.setAside();
    setAsideBecause = null;
    stuckAt = -1;
    filter.reload();
    return replicas.get();
  }

  /// A full disk or a missing permission, for example, does not mean that the log is corrupt.
  private static boolean isFileSystemError(@Nullable Throwable error) {
    return error != null && (error instanceof IOException || isFileSystemError(error.getCause()));
  }

  /// Returns a future that completes when the files are closed.
  synchronized CompletableFuture<?> close() {
    if (state == State.OPENED || running().isPresent()) {
      stopped = replica.stop();
    }
    enter(State.CLOSED);
    return stopped;
  }
}
