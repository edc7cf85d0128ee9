/// The high-level API for producing and processing items.
///
/// Start with [Worker][io.querator.client.work.Worker] and
/// [Producer][io.querator.client.work.Producer], whose threads end when they are closed. A handler
/// receives an [Item][io.querator.client.work.Item]. The implementation is in the packages below
/// `io.querator.client.internal`.
@NullMarked
package io.querator.client.work;

import org.jspecify.annotations.NullMarked;
