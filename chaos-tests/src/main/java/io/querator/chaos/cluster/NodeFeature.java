package io.querator.chaos.cluster;

/// An optional feature that the nodes of a [Cluster] are set up for.
public enum NodeFeature {
  /// The nodes drain an outbox in the first database.
  OUTBOX,
  /// The nodes drain an outbox in a separate PostgreSQL, which they reach through Pgpool-II.
  PGPOOL_OUTBOX,
  /// The nodes read their database password from a file, and the cluster offers [Maintenance].
  MAINTENANCE,
  /// The nodes may push items to 127.0.0.1.
  PUSH,
  /// The nodes begin a new Raft log file after a few entries, so that they compact their logs as
  /// often as Atomix allows.
  SMALL_RAFT_FILES,
  /// Each of the first seed nodes has its data folder on a disk that can be filled. Needs Linux and
  /// root.
  SMALL_DISKS,
  /// The syncs of each of the first seed nodes can be slowed down. Needs Linux and a C compiler.
  SLOW_DISKS,
  /// The nodes accept a debugger on a loopback port.
  DEBUG_PORTS
}
