/// The Raft group that replicates the [io.querator.cluster.OwnershipTable]. This is the only
/// package that uses Atomix 3.1.
///
/// It runs one `RaftServer` with one service, and supplies its own messaging and membership.
/// Atomix's facade, partition groups and other primitives are not used, because their timers are
/// fixed and snapshots mix up the sessions of different services.
@NullMarked
package io.querator.cluster.atomix;

import org.jspecify.annotations.NullMarked;
