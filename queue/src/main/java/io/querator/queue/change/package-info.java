/// What every feature uses to change a partition: the writes and counters of a turn, and the
/// progress of sweeps. It imports no other package of this module. Owned by the partition loop.
///
/// Read [TurnChanges] first.
@NullMarked
package io.querator.queue.change;

import org.jspecify.annotations.NullMarked;
