/// Counts the items that wait for parts, wait for signals or sleep. Start with
/// [io.querator.queue.suspend.SuspendedItems]. Mutable classes belong to the partition loop.
@NullMarked
package io.querator.queue.suspend;

import org.jspecify.annotations.NullMarked;
