/// A node's monotonic time and calendar time, and how a partition follows a jump of the clock.
/// Start with [io.querator.queue.time.NodeClock].
@NullMarked
package io.querator.queue.time;

import org.jspecify.annotations.NullMarked;
