/// The stored records of cancelled jobs. Start with
/// [io.querator.storage.state.cancel.Cancellation]. See ADR 0058.
@NullMarked
package io.querator.storage.state.cancel;

import org.jspecify.annotations.NullMarked;
