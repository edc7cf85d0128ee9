/// Keeps a partition serving while some of its stored rows are damaged. Start with
/// [io.querator.queue.damage.DamageFilter]. All classes are thread-safe.
@NullMarked
package io.querator.queue.damage;

import org.jspecify.annotations.NullMarked;
