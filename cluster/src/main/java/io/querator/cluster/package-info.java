/// Assigns partitions to nodes. A replicated state machine chooses the owners, and the database
/// enforces its choice.
///
/// [io.querator.cluster.OwnershipTable] is that state machine, and [io.querator.cluster.Balancer]
/// is its placement rule. Neither depends on the system clock, randomness or hash iteration order,
/// so all replicas that apply the same commands have the same state.
@NullMarked
package io.querator.cluster;

import org.jspecify.annotations.NullMarked;
