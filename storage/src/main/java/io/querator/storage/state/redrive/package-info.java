/// What a partition stores so that a dead job can be redriven and resumed. See ADR 59.
///
/// All types are immutable. Start with [JobHistory].
@NullMarked
package io.querator.storage.state.redrive;

import org.jspecify.annotations.NullMarked;
