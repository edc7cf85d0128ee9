/// The statistics that this node keeps about each queue and its partitions.
///
/// Read [QueueStats] first.
@NullMarked
package io.querator.service.stats;

import org.jspecify.annotations.NullMarked;
