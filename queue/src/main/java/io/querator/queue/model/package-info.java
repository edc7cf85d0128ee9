/// Immutable records that several features share, such as a [Transfer] or a [Suspension]. It
/// imports no other package of this module.
@NullMarked
package io.querator.queue.model;

import org.jspecify.annotations.NullMarked;
