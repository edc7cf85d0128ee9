/// Lists and summarizes the parts of a split, on the thread of the call. Start with
/// [io.querator.api.part.PartsHandler].
@NullMarked
package io.querator.api.part;

import org.jspecify.annotations.NullMarked;
