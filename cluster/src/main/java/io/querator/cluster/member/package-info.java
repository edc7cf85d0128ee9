/// Makes a process a member of the cluster. A member sends heartbeats, follows the ownership table,
/// and updates the table while it is the Raft leader. Read
/// [io.querator.cluster.member.ClusterMember] first.
///
/// The decisions are made in [io.querator.cluster]. This package adds the threads and messages.
@NullMarked
package io.querator.cluster.member;

import org.jspecify.annotations.NullMarked;
