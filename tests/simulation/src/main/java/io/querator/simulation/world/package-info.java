/// The simulated network, databases and processes. Only one thread runs at a time, and it is not
/// preempted in this package, so these classes need no locks.
@NullMarked
package io.querator.simulation.world;

import org.jspecify.annotations.NullMarked;
