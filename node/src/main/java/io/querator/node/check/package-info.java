/// Checks that a node uses the same databases as its cluster, and that the other nodes can reach
/// it. Start with [io.querator.node.check.ClusterChecks]. Each check has its own thread.
@NullMarked
package io.querator.node.check;

import org.jspecify.annotations.NullMarked;
