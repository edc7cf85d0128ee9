package io.querator.chaos.fault;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/// What can be broken. The text of each is its name in lower case with `-`.
public enum FaultKind {
  /// `kill -9` of a node, which starts again later.
  KILL_NODE,
  /// As KILL_NODE, of the node that leads.
  KILL_LEADER,
  /// SIGSTOP of a node for longer than its lease; then SIGCONT.
  PAUSE_NODE,
  /// As PAUSE_NODE, of the node that leads.
  PAUSE_LEADER,
  /// As PAUSE_NODE, while answers are on their way to or from the node.
  PAUSE_MID_CALL,
  /// The connections from one node to the others are reset in turn, while answers are on their way.
  RESET_MID_CALL,
  /// SIGTERM of a node, which starts again later.
  STOP_NODE,
  /// An operator drains a node that hears late of it, and undrains it later.
  DRAIN_NODE,
  /// SIGTERM and start of every node in turn.
  ROLLING_RESTART,
  /// Two further nodes join; later both leave by SIGTERM.
  ADD_NODES,
  /// A node is cut off from the other nodes, not from the database or the clients.
  ISOLATE_NODE,
  /// A node is cut off from the database, not from the other nodes.
  CUT_DATABASE,
  /// One direction of the links from one node to the others is cut.
  CUT_ONE_WAY,
  /// One direction between a node and the database is cut.
  CUT_DATABASE_ONE_WAY,
  /// Clients cannot reach a node, or its answers do not reach them.
  CUT_CLIENTS,
  /// `kill -9` of more than half of the seeds; all start again later.
  LOSE_MAJORITY,
  /// All links between nodes, and to the database, are slow.
  SLOW_LINKS,
  /// All partitions are moved from one of two databases to the other, and back.
  MOVE_PARTITIONS,
  /// `kill -9` of the database, which starts again at once.
  KILL_DATABASE,
  /// The database is stopped, and starts again later.
  STOP_DATABASE,
  /// The database ends all connections and refuses new ones.
  REFUSE_DATABASE,
  /// A connection to the database is lost as soon as it answers: what was committed is not known.
  LOSE_COMMITS,
  /// The wall clock of a node is an hour ahead or behind.
  MOVE_CLOCK,
  /// A node cannot write any file that is longer than a few bytes.
  FILL_DISK,
  /// A node is killed, and starts again without its part of the table of who owns what.
  WIPE_NODE,
  /// Every packet from and to a node is lost. Needs namespaces.
  UNPLUG_NODE,
  /// A node is killed after its packets are lost, so that nobody hears of its end. Needs
  /// namespaces.
  POWER_OFF_NODE,
  /// `kill -9` of the database's primary. A replica takes over, and the old primary rejoins later.
  FAIL_OVER,
  /// As FAIL_OVER, but the primary is frozen by SIGSTOP, so its connections stay open.
  FREEZE_PRIMARY,
  /// Replication stops, so that commits wait, and resumes later.
  STANDBY_AWAY,
  /// Replication stops, an operator cancels the commits that wait, and the database fails over.
  CANCEL_WAITS,
  /// Asynchronous replication stops, and the database fails over later. This loses commits.
  PROMOTE_LAGGING,
  /// MongoDB's primary hands over to a secondary.
  STEP_DOWN,
  /// Replication stops, and MongoDB fails over later. The old primary rolls its last writes back.
  ROLL_BACK,
  /// A node restarts on a restored copy of the database.
  START_ON_COPY,
  /// The database connections of a serving node end, and its new connections lead to a copy.
  REDIRECT_TO_COPY,
  /// A seed node restarts under a new address, which only its own list of seeds has.
  MOVE_SEED,
  /// The table of one partition is locked, and its owner is killed and restarted.
  LOCK_TABLE,
  /// A node's wall clock jumps forward by an hour to the right time, as after a sleep.
  JUMP_CLOCK,
  /// The database password and the nodes' password file change, and all sessions end.
  ROTATE_PASSWORD,
  /// PostgreSQL's owner turns `synchronous_commit` off and holds a snapshot, and the server
  /// crashes.
  BULK_IMPORT,
  /// The disk under the data folder of a seed node is full, or the disks of a majority are.
  FILL_RAFT_DISK,
  /// Each sync of a seed node takes so long that its vote would come too late.
  SLOW_DISK,
  /// A node can call the other nodes, but their calls do not reach it.
  CUT_CALLS,
  /// The service thread of a node is suspended, while its other threads keep running.
  HANG_SERVICE,
  /// Nothing reads the standard output of any node, and the leader is paused meanwhile.
  BLOCK_LOG,
  /// A paused node is replaced under its name. It resumes later, and gets SIGTERM.
  RETURN_OLD_PROCESS,
  /// A majority of the seed nodes restarts without Raft logs. The others return later with theirs.
  LOSE_FOLDERS,
  /// All nodes stop, and start with other seed nodes and their old folders. The same happens back.
  CHANGE_SEEDS,
  /// As CHANGE_SEEDS, but the nodes restart one at a time.
  ROLL_SEEDS;

  /// A part of the cluster that a fault breaks or relies on.
  private enum Part {
    /// Each single node.
    NODES,
    /// More than half of the seeds.
    MAJORITY,
    /// What all nodes use: the database, and the links.
    SHARED
  }

  private Set<Part> breaks() {
    return switch (this) {
      case LOSE_MAJORITY -> Set.of(Part.NODES, Part.MAJORITY);
      case ADD_NODES, SLOW_LINKS, KILL_DATABASE, STOP_DATABASE, REFUSE_DATABASE, LOSE_COMMITS ->
          Set.of(Part.SHARED);
      case ROLLING_RESTART, MOVE_PARTITIONS -> Set.of();
      case CANCEL_WAITS, PROMOTE_LAGGING -> Set.of(Part.values());
      default -> Set.of(needsReplicas() ? Part.SHARED : Part.NODES);
    };
  }

  /// What must be whole from its beginning until it is repaired.
  private Set<Part> needs() {
    return switch (this) {
      case ROLLING_RESTART, CANCEL_WAITS, PROMOTE_LAGGING -> Set.of(Part.values());
      case LOSE_MAJORITY -> Set.of(Part.NODES, Part.MAJORITY);
      case ADD_NODES -> Set.of(Part.MAJORITY, Part.SHARED);
      case SLOW_LINKS, KILL_DATABASE, STOP_DATABASE, REFUSE_DATABASE, LOSE_COMMITS ->
          Set.of(Part.SHARED);
      default -> Set.of(needsReplicas() ? Part.SHARED : Part.MAJORITY);
    };
  }

  /// Whether one of them cannot begin, or not be repaired, while the other is under way.
  boolean excludes(FaultKind other) {
    return isAlone()
        || other.isAlone()
        || !Collections.disjoint(breaks(), other.needs())
        || !Collections.disjoint(needs(), other.breaks());
  }

  private boolean isAlone() {
    return isMistake() || isLasting();
  }

  /// Whether a node that starts would wait for its end.
  boolean breaksShared() {
    return breaks().contains(Part.SHARED);
  }

  /// Whether it ends with the start of what it has ended.
  boolean startsNodes() {
    return switch (this) {
      case KILL_NODE, KILL_LEADER, WIPE_NODE, STOP_NODE, LOSE_MAJORITY, POWER_OFF_NODE -> true;
      default -> false;
    };
  }

  /// Whether it is what operators do, from which nobody is to suffer.
  boolean planned() {
    return switch (this) {
      case STOP_NODE, DRAIN_NODE, ROLLING_RESTART, ADD_NODES, MOVE_PARTITIONS -> true;
      default -> false;
    };
  }

  /// Whether it is one of the [Mistakes], which a run injects only on request.
  public boolean isMistake() {
    return switch (this) {
      case START_ON_COPY,
          REDIRECT_TO_COPY,
          MOVE_SEED,
          LOCK_TABLE,
          JUMP_CLOCK,
          ROTATE_PASSWORD,
          BULK_IMPORT ->
          true;
      default -> false;
    };
  }

  /// Whether it is one of the [LastingFaults].
  public boolean isLasting() {
    return switch (this) {
      case FILL_RAFT_DISK,
          SLOW_DISK,
          CUT_CALLS,
          HANG_SERVICE,
          BLOCK_LOG,
          RETURN_OLD_PROCESS,
          LOSE_FOLDERS,
          CHANGE_SEEDS,
          ROLL_SEEDS ->
          true;
      default -> false;
    };
  }

  /// Whether each node must have a network of its own for it.
  public boolean needsNamespaces() {
    return this == UNPLUG_NODE || this == POWER_OFF_NODE;
  }

  /// Whether it is done to the database's own server, which must be durable.
  public boolean needsServer() {
    return this == KILL_DATABASE || this == STOP_DATABASE;
  }

  /// Whether it is done to a database with replicas.
  public boolean needsReplicas() {
    return fitsReplicas(true) || fitsReplicas(false);
  }

  /// Whether it is a fault of the replicas of a SQL database, or else of those of MongoDB.
  public boolean fitsReplicas(boolean sql) {
    return switch (this) {
      case FAIL_OVER, FREEZE_PRIMARY, STANDBY_AWAY -> true;
      case CANCEL_WAITS, PROMOTE_LAGGING -> sql;
      case STEP_DOWN, ROLL_BACK -> !sql;
      default -> false;
    };
  }

  /// Whether it is done to the links from nodes to the database alone.
  public boolean needsDatabaseLinks() {
    return switch (this) {
      case CUT_DATABASE, CUT_DATABASE_ONE_WAY, REFUSE_DATABASE, LOSE_COMMITS -> true;
      default -> false;
    };
  }

  /// Such as `kill-node`.
  public String text() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /// The kind of a text.
  public static Optional<FaultKind> of(String text) {
    return Arrays.stream(values()).filter(kind -> kind.text().equals(text)).findFirst();
  }

  /// All kinds.
  public static List<FaultKind> all() {
    return List.of(values());
  }
}
