/// Kept items, follow-ups, joins and subscriptions. Start with [io.querator.queue.chain.ChainTurn].
/// All classes belong to the partition loop, except for records and
/// [io.querator.queue.chain.ChainReader]. See ADR 0050.
@NullMarked
package io.querator.queue.chain;

import org.jspecify.annotations.NullMarked;
