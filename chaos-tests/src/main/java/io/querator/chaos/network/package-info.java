/// The load balancer, and the hosts on which nodes run.
///
/// Start reading at [Balancer].
@NullMarked
package io.querator.chaos.network;

import org.jspecify.annotations.NullMarked;
