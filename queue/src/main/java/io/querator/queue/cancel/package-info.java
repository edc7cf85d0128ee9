/// Cancelling jobs and their parts. Start with [io.querator.queue.cancel.CancelTurn]. All classes
/// belong to the partition loop, except for the results, [io.querator.queue.cancel.CancelTargets]
/// and [io.querator.queue.cancel.CancelDelivery]. See ADR 0058.
@NullMarked
package io.querator.queue.cancel;

import org.jspecify.annotations.NullMarked;
